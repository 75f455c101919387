package admin

import (
	"net/http"

	"holdfast.internal/internal/httpapi/adminapi"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
	"holdfast.internal/trouble"
)

// The target of a rule or schedule is stored as a subscription to an internal topic, so the subscription routes also
// serve targets. For a target, they authorize the caller against its rule or schedule.

func isInternal(topic sns.TopicKey) bool {
	return trouble.SubjectOfTopic(topic).Type != trouble.TopicSubject
}

// findTarget returns the target stored under key, or the zero Target if there is none.
func (s *server) findTarget(key sns.SubscriptionKey) (t target.Target) {
	if viewer, ok := s.Node.(stateViewer); ok {
		viewer.View(func(v raftfsm.View) { t, _ = v.Topics().FindTarget(key) })
	}
	return t
}

// sourceOf returns the ARN of a target's rule or schedule, or "" if there is no such target.
func (s *server) sourceOf(key sns.SubscriptionKey) string { return s.findTarget(key).SourceARN }

// ownerOf is like arnTarget, but resolves the ARN of a target to the rule or schedule that owns the target.
func (s *server) ownerOf(arn string) adminapi.Target {
	if key, err := s.keyOf(arn); err == nil && isInternal(key.Topic) {
		if source := s.sourceOf(key); source != "" {
			return trouble.SubjectOfSource(source)
		}
	}
	return arnTarget(arn)
}

// completeTargetJob fills in the target-specific fields of a pending delivery and reports whether the caller may see
// it.
func (s *server) completeTargetJob(r *http.Request, job *Job, listed *sns.ListedJob) bool {
	job.Source = s.sourceOf(listed.Subscription)
	source := trouble.SubjectOfSource(job.Source)
	if job.LastFailure.Detail = listed.LastFailure.Detail; job.LastFailure.Detail != "" && !s.Allows(r, adminapi.EventReaders(source)) {
		job.LastFailure.Detail = adminapi.WithheldDetail(source)
	}
	return job.Source != "" && s.Allows(r, adminapi.Readers(adminapi.Fixed(source)))
}

func noSuch(key sns.SubscriptionKey) string {
	switch trouble.SubjectOfTopic(key.Topic).Type {
	case trouble.BusSubject:
		return "there is no such target"
	case trouble.ScheduleGroupSubject:
		return "there is no such target: a schedule has one only while it has pending deliveries or dead letters"
	}
	return noSuchSubscription
}
