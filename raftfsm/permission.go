package raftfsm

import (
	"holdfast.internal/internal/raftfsm/servicerole"
	"holdfast.internal/policy"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// permissions caches the parsed access policy of each queue, and the parsed roles of bound targets.
type permissions struct {
	*policy.Cache
	roles servicerole.Cache // also used by views
}

// followPolicy parses a queue's policy as soon as a command changes it. Otherwise a publish to many queues would parse
// all their policies, which takes several times as long as delivering the copies.
func (m *Machine) followPolicy(index uint64, c sqs.Command) {
	switch c.(type) { //nolint:gochecksumtype // other commands change no policy
	case sqs.CreateQueue, sqs.SetQueueAttributes, sqs.ReplacePolicy, sqs.DeleteQueue:
		text, _ := m.state.queues.Policy(c.Target())
		m.cachePolicy(index, c.Target(), text)
	}
}

// cachePolicies rebuilds the cache of parsed queue policies after the state is replaced.
func (m *Machine) cachePolicies() {
	m.permissions = permissions{Cache: policy.NewCache()}
	for queue, text := range m.state.queues.Policies {
		m.cachePolicy(m.state.applied, queue, text)
	}
}

// cachePolicy parses and caches a queue's policy. If parsing panics, the publish that needs the policy parses it again,
// under its own panic isolation.
func (m *Machine) cachePolicy(index uint64, queue sqs.QueueKey, text string) {
	m.isolate(index, "ParsePolicy", func() { m.permissions.Set(queue, text) })
}

// reaches reports whether a queue is in a region and account that the topic can deliver to.
func (s *state) reaches(topic sns.TopicKey, queue sns.QueueARN) bool {
	return queue.Region == s.settings.Region && (queue.Account == topic.Account || s.settings.Version >= sns.AccountsVersion)
}

// permits returns sns.Delivered if the queue exists and allows the topic to send, and otherwise the reason why not.
func (s *state) permits(policies *policy.Cache, now sns.Time, topic sns.TopicKey, queue sns.QueueARN) (outcome sns.Outcome, steps int) {
	if !s.reaches(topic, queue) {
		return sns.QueueElsewhere, 0
	}
	text, ok := s.queues.Policy(queueKeyOf(queue))
	switch {
	case text == "" && queue.Account != topic.Account: // do not reveal to another account whether the queue exists
		return sns.QueueDenied, 0
	case !ok:
		return sns.QueueGone, 0
	case isInternalTopic(topic): // targets are authorized when they are added, and by permitsTarget
		return sns.Delivered, 0
	}
	allowed, steps := s.maySend(policies, now, topic, "", queueKeyOf(queue), text)
	if !allowed {
		return sns.QueueDenied, steps
	}
	return sns.Delivered, steps
}

// AllowsRule reports whether a queue accepts messages from an event bus rule, by the same check as a real delivery. The
// caller supplies the cache, because the machine's own may be used only by apply.
func (v View) AllowsRule(policies *policy.Cache, now sns.Time, bus sns.TopicKey, ruleARN string, queue sqs.QueueKey) bool {
	text, _ := v.state.queues.Policy(queue)
	allowed, _ := v.state.maySend(policies, now, bus, ruleARN, queue, text)
	return allowed
}

// maySend reports whether a queue with the policy text accepts messages from a topic, or from rule if that ARN is set.
// steps is the cost to charge, the same whether or not the decision was cached. A queue without a policy accepts
// everything while policies are open, and nothing while they are enforced, as in AWS.
func (s *state) maySend(policies *policy.Cache, now sns.Time, topic sns.TopicKey, rule string, queue sqs.QueueKey, text string) (allowed bool, steps int) {
	if text == "" {
		return !s.settings.RequiresQueuePolicy(), 0
	}
	return policies.Allows(text, s.queues.HasLegacyPolicy(queue), policy.Delivery{
		Partition: s.settings.Partition, Region: s.settings.Region,
		Topic: topic, Rule: rule, Queue: queue, QueueTags: s.queues.Tags(queue), Now: now, Version: s.settings.Version,
	})
}

// RequiresQueuePolicy reports whether a queue without a policy rejects the topics and rules of its own account, as in AWS.
func (s Settings) RequiresQueuePolicy() bool {
	return s.QueuePolicies == PoliciesEnforce || s.Access == PoliciesEnforce
}
