package trouble

import (
	"fmt"
	"slices"

	"holdfast.internal/policy"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// examinePolicy reports the topics that may not deliver to a queue. They share one finding, so one command fixes all.
func (r *Report) examinePolicy(q *queue) {
	var refused []sns.TopicKey
	for _, topic := range r.senders[q.Queue] {
		if !r.admits(q, r.policyOf(q), topic) {
			refused = append(refused, topic)
		}
	}
	if len(refused) == 0 {
		return
	}
	r.seen(topicKeptOut, q.subject(), "", func(sh shell) (string, string) {
		text := "The queue has no policy that allows messages from " + r.facts.scope().Topic(refused[0])
		if len(refused) > 1 {
			text += " and " + count(len(refused)-1, "other topic")
		}
		topics := refused
		if q.Policy == "" { // adding a first policy would block the topics that needed none, so allow them too
			topics = r.senders[q.Queue]
		}
		fixed := r.admit(q.Policy, q.Queue, topics)
		if _, err := policy.QueueAttribute(fixed, q.Queue.Account); err != nil {
			return fmt.Sprintf("%s. No statement can be added to the policy (%v), so edit it manually.", text, err), sh.queue("show", q)
		}
		document := policy.ParseStored(fixed, q.LegacyPolicy)
		if slices.ContainsFunc(topics, func(topic sns.TopicKey) bool { return !r.allows(document, q, topic) }) {
			return text + ". A Deny statement applies and overrides any Allow, so edit the policy manually.", sh.queue("show", q)
		}
		if _, refusal := policy.CheckNewForQueue(fixed, r.facts.AccessEnforced); refusal != nil {
			return text + ". An existing statement is not valid in a new policy, so edit the policy manually.", sh.queue("show", q)
		}
		return text + ". The command adds an Allow statement and keeps the existing statements.", sh.queue("set", q, r.allowFlags(topics)...)
	})
}

func (q *queue) storedPolicy() storedPolicy {
	return storedPolicy{of: QueueSubject, text: q.Policy, legacy: q.LegacyPolicy}
}

// policyOf returns the parsed policy of a queue, or nil. It modifies the report, so only Examine may call it.
func (r *Report) policyOf(q *queue) *policy.Document { return r.reviewOf(q.storedPolicy()).document }

// admits reports whether topic may deliver to q, using the same rules as a real delivery. document is q's policy.
func (r *Report) admits(q *queue, document *policy.Document, topic sns.TopicKey) bool {
	if q.Policy == "" {
		return !r.needsPolicy(q.Queue, topic)
	}
	return r.allows(document, q, topic)
}

func (r *Report) needsPolicy(queue sqs.QueueKey, topic sns.TopicKey) bool {
	return r.facts.PoliciesEnforced || r.facts.AccessEnforced || topic.Account != queue.Account
}

func (r *Report) allows(d *policy.Document, q *queue, topic sns.TopicKey) bool {
	allowed, _ := d.AllowsDelivery(policy.Delivery{
		Partition: r.facts.Partition, Region: r.facts.Region,
		Topic: topic, Queue: q.Queue, QueueTags: q.Tags(), Now: r.facts.Now, Version: r.facts.StateVersion,
	})
	return allowed
}

// admit returns the policy text extended to allow deliveries from the given topics.
func (r *Report) admit(text string, queue sqs.QueueKey, topics []sns.TopicKey) string {
	arns := make([]string, len(topics))
	for i, topic := range topics {
		arns[i] = r.facts.scope().Topic(topic)
	}
	return policy.AdmitTopics(text, r.queueARN(queue), arns)
}

// restore returns the command that creates a missing queue and allows all topics that send to it. Every finding about
// that queue gets the same command, so it is safe to run once per finding.
func (r *Report) restore(sh shell, queue sqs.QueueKey) string {
	topics := r.senders[queue]
	if slices.ContainsFunc(topics, func(topic sns.TopicKey) bool { return r.needsPolicy(queue, topic) }) {
		return sh.create(queue.Name, r.allowFlags(topics)...)
	}
	return sh.create(queue.Name)
}

func (r *Report) allowFlags(topics []sns.TopicKey) (flags []string) {
	for _, topic := range topics {
		flags = append(flags, "--allow-topic", r.facts.scope().Topic(topic))
	}
	return flags
}

func (r *Report) queueARN(key sqs.QueueKey) string {
	return r.facts.scope().Queue(key)
}
