package admin

import (
	"iter"
	"net/http"
	"strings"

	"holdfast.internal/internal/httpapi/adminapi"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/services/eventbridge/targetadmin"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
	"holdfast.internal/trouble"
)

// Targets have no index by dead-letter queue and an account can have over a million, so deadLetterTargets gives up
// after this many. A permission check costs as much as examining dozens of targets.
const (
	maxTargetsExamined = 100_000
	maxTargetsChecked  = 1000
)

// deadLetterTargets returns the first targets that use a queue for dead letters, and whose rule or schedule the caller
// may read. Such targets are always in the queue's account. stopped reports that there may be more.
func (s *server) deadLetterTargets(r *http.Request, queue arns.Key) (found []targetadmin.Redrivable, stopped bool) {
	viewer, ok := s.Node.(stateViewer)
	if !ok {
		return nil, false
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
	suffix, examined, checked := ":"+queue.Name, 0, 0
	for t := range targetadmin.Scan(viewer, first, from, targetadmin.Keep) {
		if examined++; examined > maxTargetsExamined {
			return found, true
		}
		if !strings.HasSuffix(t.DeadLetterARN, suffix) {
			continue
		}
		if checked++; checked > maxTargetsChecked || len(found) == targetadmin.MaxRedrivable {
			return found, true
		}
		if c.user != nil && s.permitUser(r, c, trouble.SubjectOfSource(t.SourceARN), adminapi.ActionRead) != nil {
			continue
		}
		subscription := settings.ARNs().Topic(t.key.Topic) + ":" + t.key.ID.String()
		found = append(found, targetadmin.Redrivable{SourceARN: t.SourceARN, Subscription: subscription, ARN: t.ARN})
	}
	return found, false
}
