package pollertest

import (
	"cmp"
	"crypto/md5"
	"encoding/binary"
	"fmt"
	"strconv"

	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/internal/services/lambda/lambdaworker"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// Set changes a cluster setting, such as lambda-timeout.
func (l *Leader) Set(name, value string) {
	l.t.Helper()
	l.Do(raftfsm.SetSetting{Name: name, Value: value})
}

// Queue is a test queue in a Leader's state machine.
type Queue struct {
	sqs.QueueKey
	DeadLetters *Queue // nil without a redrive policy
	l           *Leader
}

// CreateQueue creates a queue with a visibility timeout in seconds. If maxReceiveCount is not 0, it
// also creates a dead-letter queue.
func (l *Leader) CreateQueue(name string, visibility, maxReceiveCount int, attributes ...sqs.Attribute) *Queue {
	l.t.Helper()
	q := &Queue{QueueKey: sqs.QueueKey{Account: Account, Name: name}, l: l}
	attributes = append(attributes, sqs.Attribute{Name: sqs.VisibilityTimeout, Value: strconv.Itoa(visibility)})
	if sqs.IsFIFO(name) {
		attributes = append(attributes, sqs.Attribute{Name: sqs.FifoQueue, Value: "true"})
	}
	if maxReceiveCount > 0 {
		q.DeadLetters = l.CreateQueue("dead-"+name, visibility, 0)
		attributes = append(attributes, sqs.Attribute{
			Name:    sqs.RedrivePolicyAttribute,
			Value:   fmt.Sprintf(`{"deadLetterTargetArn":"arn:aws:sqs:us-east-1:%s:dead-%s","maxReceiveCount":%d}`, Account, name, maxReceiveCount),
			Redrive: &sqs.RedrivePolicy{Target: q.DeadLetters.QueueKey, MaxReceiveCount: maxReceiveCount},
		})
	}
	l.Do(sqs.CreateQueue{Queue: q.QueueKey, Attributes: attributes})
	return q
}

// Send sends messages without a group.
func (q *Queue) Send(bodies ...string) {
	q.l.t.Helper()
	q.SendToGroup("", bodies...)
}

// SendToGroup sends messages of one group.
func (q *Queue) SendToGroup(group string, bodies ...string) {
	q.l.t.Helper()
	for _, body := range bodies {
		q.SendContent(sqs.Content{GroupID: group, Body: []byte(body)})
	}
}

// SendContent fills in a message's IDs and digests, and sends it.
func (q *Queue) SendContent(c sqs.Content) {
	q.l.t.Helper()
	id := q.l.ids.Add(1)
	binary.BigEndian.PutUint64(c.MessageID[8:], id)
	c.SenderID, c.BodyMD5 = Account, md5.Sum(c.Body)
	if len(c.Attributes) > 0 {
		c.AttributesMD5 = sqs.AttributesDigest(c.Attributes)
	}
	if sqs.IsFIFO(q.Name) {
		c.DeduplicationID = fmt.Sprint("d", id)
	}
	entry := sqs.SendEntry{MessageID: c.MessageID, Size: len(c.Body), Delay: sqs.QueueDefault, GroupID: c.GroupID, DeduplicationID: c.DeduplicationID}
	outcome := q.l.Do(sqs.SendMessageBatch{Queue: q.QueueKey, Entries: []sqs.SendEntry{entry}}, sqs.AppendContent(nil, &c))
	if result, ok := outcome.Result.(sqs.SendMessageBatchResult); ok && result.Entries[0].Err != nil {
		q.l.t.Errorf("send: %v", result.Entries[0].Err)
	}
}

// Messages returns the queue's messages in the given state, or all of them for sqs.AnyState.
func (q *Queue) Messages(state sqs.MessageState) (messages []sqs.Peeked) {
	q.l.Machine.View(func(v raftfsm.View) {
		for m := range v.Queues().PeekAll(q.QueueKey, Now()) {
			if state == sqs.AnyState || m.State == state {
				messages = append(messages, m)
			}
		}
	})
	return messages
}

// Len returns the number of messages.
func (q *Queue) Len() int { return len(q.Messages(sqs.AnyState)) }

// Mapping is an event source mapping in a Leader's state machine.
type Mapping struct {
	lambda.Key
	l *Leader
}

// Map creates an enabled mapping from the queue to a function. The default batch size is 10.
func (q *Queue) Map(f *Function, c lambda.Config) Mapping {
	q.l.t.Helper()
	m := Mapping{lambda.Key{Account: Account, UUID: fmt.Sprint("mapping-", q.l.ids.Add(1))}, q.l}
	c.Function, c.Enabled, c.BatchSize = f.Name, true, cmp.Or(c.BatchSize, sqs.MaxReceivedMessages)
	q.l.Do(lambda.CreateMapping{Key: m.Key, QueueName: q.Name, Config: c})
	return m
}

// Get returns the replicated state of the mapping, which is zero if it is gone.
func (m Mapping) Get() (current lambda.Mapping) {
	m.l.Machine.View(func(v raftfsm.View) { current, _ = lambda.Lookup(v, m.Key) })
	return current
}

// Update applies change to the mapping's configuration.
func (m Mapping) Update(change func(*lambda.Config)) {
	m.l.t.Helper()
	current := m.Get()
	change(&current.Config)
	m.l.Do(lambda.UpdateMapping{Key: m.Key, Revision: current.Revision, Config: current.Config})
}

// Stats returns the mapping's statistics on the current leader.
func (m Mapping) Stats() lambdaworker.MappingStats { return m.l.Poller.Stats().Mappings[m.UUID] }
