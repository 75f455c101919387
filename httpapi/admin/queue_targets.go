package admin

import (
	"iter"
	"net/http"

	"holdfast.internal/internal/httpapi/adminapi"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/services/eventbridge/targetadmin"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
	"holdfast.internal/trouble"
)

// deadLetterTargets returns the first targets that use a queue for dead letters, and whose rule or schedule the caller
// may read. Such targets are always in the queue's account.
func (s *server) deadLetterTargets(r *http.Request, queue arns.Key) (found []targetadmin.Redrivable) {
	viewer, ok := s.Node.(stateViewer)
	if !ok {
		return nil
	}
	type keyed struct {
		key sns.SubscriptionKey
		target.Target
	}
	from := func(v raftfsm.View, first keyed) iter.Seq[keyed] {
		return func(yield func(keyed) bool) {
			for key, t := range v.Topics().Targets(first.key) {
				if key.Topic.Account != queue.Account || !yield(keyed{key, t}) {
					return
				}
			}
		}
	}
	settings, c := s.Node.Settings(), callerOf(r)
	first := keyed{key: sns.SubscriptionKey{Topic: sns.TopicKey{Account: queue.Account}}}
	for t := range targetadmin.Scan(viewer, first, from, targetadmin.Keep) {
		if target.ParseDestination(t.DeadLetterARN).Name != queue.Name ||
			c.user != nil && s.permitUser(r, c, trouble.SubjectOfSource(t.SourceARN), adminapi.ActionRead) != nil {
			continue
		}
		subscription := settings.ARNs().Topic(t.key.Topic) + ":" + t.key.ID.String()
		found = append(found, targetadmin.Redrivable{SourceARN: t.SourceARN, Subscription: subscription, ARN: t.ARN})
		if len(found) == targetadmin.MaxRedrivable {
			break
		}
	}
	return found
}
