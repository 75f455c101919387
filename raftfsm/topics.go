package raftfsm

import (
	"time"

	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

func (m *Machine) topicMoment(index uint64) sns.Moment {
	return sns.Moment{
		Partition:   m.state.settings.Partition,
		Index:       index,
		Now:         m.state.now,
		Rules:       m.state.settings.topicRules(),
		Outlet:      outlet{m, index},
		DeadLetters: outlet{m, index},
		Quotas:      storageQuotas{m},
		Excess:      storageQuotas{m},
		Owner:       topicOwners{m},
		Version:     m.state.settings.Version,
	}
}

// outlet stores publishes and delivers their copies to queues while an entry is applied.
type outlet struct {
	*Machine
	index uint64
}

// Store implements sns.Outlet.
func (o outlet) Store(record []byte) uint64 {
	number := applying{o.Machine}.Store(record)
	o.stored(o.index, number, record)
	return number
}

// Deliver implements sns.Outlet.
func (o outlet) Deliver(c *sns.Copy) (outcome sns.Outcome, steps int) {
	if outcome, steps = o.permits(c.Topic, c.Queue); outcome == sns.Delivered && c.Target != nil {
		outcome, steps = o.permitsTarget(c)
	}
	if outcome != sns.Delivered {
		return outcome, steps
	}
	entry := sqs.CopyEntry{
		Queue: queueKeyOf(c.Queue), Body: c.Body, Size: c.Size, GroupID: c.GroupID, DeduplicationID: c.DeduplicationID,
		Copy: sqs.Copy{Receiver: c.Subscription, Shape: shapeOf(o.state.settings, c), Generation: c.Generation, Note: c.Note},
	}
	if c.Target != nil && c.Target.Universal.HasDelay && c.Note == "" {
		entry.Delay = new(time.Duration(c.Target.Universal.DelaySeconds) * time.Second)
	}
	return o.send(entry), steps
}

// permits calls state.permits with the machine's policy cache and the current cluster time.
func (o outlet) permits(topic sns.TopicKey, queue sns.QueueARN) (outcome sns.Outcome, steps int) {
	return o.state.permits(o.permissions.Cache, o.state.now, topic, queue)
}

// permitsTarget returns Delivered if a target's queue or dead-letter queue accepts the copy. The queue must exist.
func (o outlet) permitsTarget(c *sns.Copy) (outcome sns.Outcome, steps int) {
	queue := queueKeyOf(c.Queue)
	var allowed bool
	switch isDeadLetter := c.Note != ""; {
	case c.Target.RoleARN != "" && !isDeadLetter:
		allowed = true // package sns has called DeniesRole
	case c.Target.CheckPolicy && !isDeadLetter:
		text, _ := o.state.queues.Policy(queue)
		allowed, steps = o.state.maySend(o.permissions.Cache, o.state.now, c.Topic, c.Target.SourceARN, queue, text)
	default:
		var denied bool
		denied, steps = o.denies(c.Target.Sender(), queueID(queue))
		allowed = !denied
	}
	switch {
	case !allowed:
		return sns.QueueDenied, steps
	case c.DeduplicationID != "" && !c.Target.Universal.HasDeduplicationID && !o.state.queues.DeduplicatesByContent(queue):
		return sns.Unsuitable, steps
	}
	return sns.Delivered, steps
}

// send puts a copy into its queue, and notifies long polls and the watcher.
func (o outlet) send(c sqs.CopyEntry) sns.Outcome {
	deduplicates := c.DeduplicationID != "" && o.state.settings.Version >= sqs.CopyDeduplicationVersion
	var last uint64
	if deduplicates {
		last = o.state.queues.LastSequence(c.Queue)
	}
	// A panic here damages the queue, not the topic.
	if o.isolateQueue("SendCopy", c.Queue, func() *sqs.Error { return o.state.queues.SendCopy(o.moment(), c) }) != nil {
		return sns.QueueBroken
	}
	o.tell(c.Queue)
	o.copied(o.index, c.Queue, c.Body, c.Copy)
	if deduplicates && o.state.queues.LastSequence(c.Queue) == last {
		return sns.Deduplicated
	}
	return sns.Delivered
}

// tell emits a MessagesAvailable event for a queue, at most once per batch of entries.
func (m *Machine) tell(queue sqs.QueueKey) {
	if _, told := m.told[queue]; told {
		return
	}
	if m.told == nil {
		m.told = make(map[sqs.QueueKey]struct{})
	}
	m.told[queue] = struct{}{}
	m.events = append(m.events, sqs.Event{Kind: sqs.MessagesAvailable, Queue: queue})
}
