package cluster

import (
	"context"

	"holdfast.internal/cluster/courier"
	"holdfast.internal/iam"
	"holdfast.internal/internal/cluster/inspect"
	"holdfast.internal/internal/cluster/signingkey"
	"holdfast.internal/internal/cluster/snsworker"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// This file has the SQS, SNS and IAM methods of Node, which are public API and which httpapi.Broker and admin.Node
// require. A new service adds no methods: it uses View, Do and Config.Workers.

// Queue returns the current description of a queue, or false if the queue does not exist.
func (n *Node) Queue(key sqs.QueueKey) (d sqs.QueueDescription, ok bool) {
	now := n.clock.Now()
	n.machine.View(func(v raftfsm.View) { d, ok = v.Queues().Describe(key, now) })
	return d, ok
}

// Queues returns statistics for all queues, sorted by key. Commands are applied between the pages that it reads.
func (n *Node) Queues() []sqs.QueueCensus { return inspect.Queues(n) }

// CountOrigins counts up to limit of a dead-letter queue's oldest visible messages, grouped by source queue. Messages
// without a source are counted under the zero key. It reads no bodies, and returns false if the queue does not exist.
func (n *Node) CountOrigins(queue sqs.QueueKey, limit int) (counts map[sqs.QueueKey]int, ok bool) {
	return inspect.CountOrigins(n, queue, limit)
}

// Resource returns a queue or topic from this node's applied state, for access control decisions.
func (n *Node) Resource(key raftfsm.ResourceKey) *raftfsm.Resource { return n.machine.Resource(key) }

// Origins returns the queues to which a redrive without a destination may move messages from source, according to this
// node's applied state.
func (n *Node) Origins(source sqs.QueueKey) (origins []sqs.QueueKey) {
	n.machine.View(func(v raftfsm.View) { origins = v.Queues().Origins(source) })
	return origins
}

// PeekPage is a page of messages of one queue.
type PeekPage struct {
	Messages []PeekedMessage
	Next     uint64 // cursor of the next page
	More     bool   // there may be a next page
}

// PeekedMessage is a message that was viewed without being received.
type PeekedMessage struct {
	sqs.Peeked
	Content []byte // in the format of sqs.ParseContent; nil if Err is set
	Err     error  // set if the content cannot be read
}

// Peek returns up to limit messages in the given state that follow the cursor after, oldest first, and fewer if they
// are large. It neither receives them nor changes their receive counts. Any node can serve it from its applied state.
// The error is ctx's, or an *sqs.Error if the queue does not exist.
func (n *Node) Peek(ctx context.Context, queue sqs.QueueKey, state sqs.MessageState, after uint64, limit int) (PeekPage, error) {
	var page PeekPage
	var err error
	page.Next, page.More, err = inspect.Peek(ctx, n, queue, state, after, limit, func(m sqs.Peeked, content []byte, err error) {
		page.Messages = append(page.Messages, PeekedMessage{m, content, err})
	})
	return page, err
}

// ErrTails means that too many tails are already open.
var ErrTails = inspect.ErrTooManyTails

// TailEvent is one step in the life of a message in a tailed queue.
type TailEvent struct {
	raftfsm.Step
	// Dropped is how many steps were lost right before this one, because the
	// tail was not read fast enough.
	Dropped uint64
}

// Tail is a live stream of the message events of one queue.
type Tail struct{ tail *inspect.Tail }

// Tail starts streaming a queue's events as this node applies them. The queue need not exist yet. The error is
// ErrTails, or ErrNoLeader once the node is draining. The caller must close the tail.
func (n *Node) Tail(queue sqs.QueueKey) (*Tail, error) {
	t, err := n.tails.Open(queue)
	if err != nil {
		return nil, err
	}
	return &Tail{t}, nil
}

// Next waits for the next event. It returns io.EOF when the node stops, or ctx's error.
func (t *Tail) Next(ctx context.Context) (TailEvent, error) {
	step, dropped, err := t.tail.Next(ctx)
	return TailEvent{step, dropped}, err
}

// Close stops the stream.
func (t *Tail) Close() { t.tail.Close() }

// Checkups returns diagnostic data for all queues and topics. Commands continue to be applied meanwhile.
func (n *Node) Checkups() ([]*sqs.Checkup, []*sns.Checkup) { return inspect.Checkups(n, n.courier) }

// Topics returns current statistics for all topics, sorted by key.
func (n *Node) Topics() (topics []sns.TopicCensus) {
	n.machine.View(func(v raftfsm.View) { topics = v.Topics().Census() })
	return topics
}

// Topic returns a topic's statistics and up to limit of its subscriptions that follow the cursor after. It returns
// false if the topic does not exist.
func (n *Node) Topic(key sns.TopicKey, after sns.SubscriptionPlace, limit int) (c sns.TopicCensus, page sns.ListSubscriptionsResult, ok bool) {
	n.machine.View(func(v raftfsm.View) { c, page, ok = v.Topics().Describe(key, after, limit) })
	return c, page, ok
}

// AskTopics serves an SNS read from this node's state, which may be stale.
func (n *Node) AskTopics(q sns.Read) (result sns.Result, refusal *sns.Error) {
	now := n.clock.Now()
	n.machine.View(func(v raftfsm.View) { result, refusal = v.Topics().Read(now, q) })
	return result, refusal
}

// TryPublish performs a dry run of a publish against this node's state.
func (n *Node) TryPublish(q sns.DryRunQuery) (dryRun *sns.DryRun, refusal *sns.Error) {
	now := n.clock.Now()
	n.machine.View(func(v raftfsm.View) { dryRun, refusal = v.TryPublish(now, q) })
	return dryRun, refusal
}

// Jobs lists the pending deliveries of topics. Only the leader knows which of them are being attempted.
func (n *Node) Jobs(q sns.JobQuery) (page sns.JobPage) {
	return inspect.PendingDeliveries(n, n.courier, q)
}

// Deliveries describes the deliveries to a subscription, or returns false if the subscription does not exist.
func (n *Node) Deliveries(key sns.SubscriptionKey) (d sns.Deliveries, ok bool) {
	now := n.clock.Now()
	n.machine.View(func(v raftfsm.View) { d, ok = v.Topics().Deliveries(now, key) })
	return d, ok
}

// JobCensus returns statistics of pending deliveries by topic and protocol.
func (n *Node) JobCensus() (census []sns.JobCensus) {
	n.machine.View(func(v raftfsm.View) { census = v.Topics().JobCensus() })
	return census
}

// CourierStats returns statistics of the delivery attempts that this node has made.
func (n *Node) CourierStats() courier.Stats { return n.courier.Stats() }

// RetryJobs makes all pending deliveries of a subscription due now, and returns how many were not yet due. It fails
// like Do, or with an *sns.Error.
func (n *Node) RetryJobs(ctx context.Context, key sns.SubscriptionKey) (retried int, err error) {
	return snsworker.RetryDeliveries(ctx, n, key)
}

// RotateSigningKey creates a key that signs all messages published from now on, and returns the name of its
// certificate. Certificates of older keys are still served. It fails like Do.
func (n *Node) RotateSigningKey(ctx context.Context) (certificate string, err error) {
	return signingkey.Rotate(ctx, n)
}

// Identities returns the IAM state that this node has applied. It takes no lock.
func (n *Node) Identities() *iam.State { return n.machine.Identities() }

// CurrentIdentities returns an IAM state that includes every change that any node acknowledged before the call. It
// fails like Do.
func (n *Node) CurrentIdentities(ctx context.Context) (*iam.State, error) {
	if err := n.Sync(ctx); err != nil {
		return nil, err
	}
	return n.Identities(), nil
}

// NoteKeyUse records that a key has signed a request to a service. It does not wait.
func (n *Node) NoteKeyUse(key *iam.Key, service string) { n.keyUses.Note(key, service, n.clock.Now()) }
