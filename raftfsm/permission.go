package raftfsm

import (
	"holdfast.internal/policy"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// permissions keeps the parsed access policies in step with the queues.
type permissions struct{ *policy.Cache }

// followPolicy parses the policy that a command has given a queue. A publish to very many
// queues would else parse those of all, which takes several times as long as the
// copies.
func (m *Machine) followPolicy(index uint64, c sqs.Command) {
	switch c.(type) { //nolint:gochecksumtype // the others leave policies as they are
	case sqs.CreateQueue, sqs.SetQueueAttributes, sqs.ReplacePolicy, sqs.DeleteQueue:
		text, _ := m.state.queues.Policy(c.Target())
		m.cachePolicy(index, c.Target(), text)
	}
}

// cachePolicies does the same for a state that has taken the place of another.
func (m *Machine) cachePolicies() {
	m.permissions.Cache = policy.NewCache()
	for queue, text := range m.state.queues.Policies {
		m.cachePolicy(m.state.applied, queue, text)
	}
}

// cachePolicy leaves a policy whose parser panics to the publish that needs it, which is isolated.
func (m *Machine) cachePolicy(index uint64, queue sqs.QueueKey, text string) {
	m.isolate(index, "ParsePolicy", func() { m.permissions.Set(queue, text) })
}

// reaches reports whether a queue is where a topic can send to.
func (s *state) reaches(topic sns.TopicKey, queue sns.QueueARN) bool {
	return queue.Region == s.settings.Region && (queue.Account == topic.Account || s.settings.Version >= sns.AccountsVersion)
}

// permits returns Delivered if a queue exists and lets a topic send.
func (s *state) permits(policies *policy.Cache, now sns.Time, topic sns.TopicKey, queue sns.QueueARN) (outcome sns.Outcome, steps int) {
	if !s.reaches(topic, queue) {
		return sns.QueueElsewhere, 0
	}
	text, ok := s.queues.Policy(queueKeyOf(queue))
	switch {
	case text == "" && queue.Account != topic.Account: // whether it exists is not for another account to learn
		return sns.QueueDenied, 0
	case !ok:
		return sns.QueueGone, 0
	case isInternalTopic(topic): // its targets are authorized when they are set, and by permitsTarget
		return sns.Delivered, 0
	}
	allowed, steps := s.maySend(policies, now, topic, "", queueKeyOf(queue), text)
	if !allowed {
		return sns.QueueDenied, steps
	}
	return sns.Delivered, steps
}

// AllowsRule decides as a delivery does whether a queue accepts messages from a rule of a bus. The
// cache is the caller's, because that of the machine is not for readers.
func (v View) AllowsRule(policies *policy.Cache, now sns.Time, bus sns.TopicKey, ruleARN string, queue sqs.QueueKey) bool {
	text, _ := v.state.queues.Policy(queue)
	allowed, _ := v.state.maySend(policies, now, bus, ruleARN, queue, text)
	return allowed
}

// maySend reports whether a queue with that access policy takes messages of a
// topic, or of a rule if its ARN is given, and how many steps the decision counts, whether it
// was remembered or not. A queue without one takes all while policies are open, and none
// while they are enforced, as in AWS.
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
