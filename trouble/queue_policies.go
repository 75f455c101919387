package trouble

import (
	"fmt"
	"slices"

	"holdfast.internal/policy"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// examinePolicy makes one finding of all topics that a queue keeps out, so that one statement allows them all.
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
		if q.Policy == "" { // the first policy keeps out those that needed none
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

// policyOf is the parsed policy of a queue, or nil. It is for Examine alone, since it writes.
func (r *Report) policyOf(q *queue) *policy.Document { return r.reviewOf(q.storedPolicy()).document }

// admits decides as a delivery does. The document is the queue's policy.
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

// admit is the text of a policy with the topics let in.
func (r *Report) admit(text string, queue sqs.QueueKey, topics []sns.TopicKey) string {
	arns := make([]string, len(topics))
	for i, topic := range topics {
		arns[i] = r.facts.scope().Topic(topic)
	}
	return policy.AdmitTopics(text, r.queueARN(queue), arns)
}

// restore makes a queue that is missing, for all topics that send to it. The command is the
// same whoever misses the queue, so it may be run once for each.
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
