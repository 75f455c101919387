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

// This file has the released methods of Node that belong to SQS, SNS and IAM, which httpapi.Broker
// and admin.Node require. A new service adds none: it uses View, Do and Config.Workers.

// Queue describes one queue as of now; false when there is no such queue.
func (n *Node) Queue(key sqs.QueueKey) (d sqs.QueueDescription, ok bool) {
	now := n.clock.Now()
	n.machine.View(func(v raftfsm.View) { d, ok = v.Queues().Describe(key, now) })
	return d, ok
}

// Queues describes all queues, in the order of their keys. Commands go on between its pages.
func (n *Node) Queues() []sqs.QueueCensus { return inspect.Queues(n) }

// CountOrigins counts the oldest visible messages of a queue, up to limit, by the queue whose
// dead letters they are; under the zero key those that name none. It reads no contents, and
// reports false if there is no such queue.
func (n *Node) CountOrigins(queue sqs.QueueKey, limit int) (counts map[sqs.QueueKey]int, ok bool) {
	return inspect.CountOrigins(n, queue, limit)
}

// Resource is a queue or topic as this node has applied it, for decisions.
func (n *Node) Resource(key raftfsm.ResourceKey) *raftfsm.Resource { return n.machine.Resource(key) }

// Origins are the queues to which a move task without a destination may take messages, as far as
// this node has applied.
func (n *Node) Origins(source sqs.QueueKey) (origins []sqs.QueueKey) {
	n.machine.View(func(v raftfsm.View) { origins = v.Queues().Origins(source) })
	return origins
}

// PeekPage is a page of messages of one queue.
type PeekPage struct {
	Messages []PeekedMessage
	Next     uint64 // where the next page goes on
	More     bool   // there may be a next page
}

// PeekedMessage is a message that was looked at.
type PeekedMessage struct {
	sqs.Peeked
	Content []byte // sqs.ParseContent reads it; nil with Err
	Err     error  // the content cannot be read
}

// Peek returns up to limit messages of a state behind the cursor after, oldest
// first, without receiving or counting them, and fewer when they are large. Every
// node can tell, as of what it has applied. The error is that of ctx, or the
// *sqs.Error of a queue that does not exist.
func (n *Node) Peek(ctx context.Context, queue sqs.QueueKey, state sqs.MessageState, after uint64, limit int) (PeekPage, error) {
	var page PeekPage
	var err error
	page.Next, page.More, err = inspect.Peek(ctx, n, queue, state, after, limit, func(m sqs.Peeked, content []byte, err error) {
		page.Messages = append(page.Messages, PeekedMessage{m, content, err})
	})
	return page, err
}

// ErrTails says that too many tails are open already.
var ErrTails = inspect.ErrTooManyTails

// TailEvent is a step of a message of the queue that is tailed.
type TailEvent struct {
	raftfsm.Step
	// Dropped is how many steps were lost right before this one, because the
	// tail was not read fast enough.
	Dropped uint64
}

// Tail listens to the steps of one queue.
type Tail struct{ tail *inspect.Tail }

// Tail begins to listen to a queue, which need not exist yet, as this node applies
// what happens to it. The error is ErrNoLeader once the node drains, or ErrTails.
// Close must be called.
func (n *Node) Tail(queue sqs.QueueKey) (*Tail, error) {
	t, err := n.tails.Open(queue)
	if err != nil {
		return nil, err
	}
	return &Tail{t}, nil
}

// Next waits for the next event. The error is io.EOF when the node stops, or
// that of ctx.
func (t *Tail) Next(ctx context.Context) (TailEvent, error) {
	step, dropped, err := t.tail.Next(ctx)
	return TailEvent{step, dropped}, err
}

// Close ends the listening.
func (t *Tail) Close() { t.tail.Close() }

// Checkups describes all queues and topics while commands go on.
func (n *Node) Checkups() ([]*sqs.Checkup, []*sns.Checkup) { return inspect.Checkups(n, n.courier) }

// Topics describes all topics as of now, in the order of their keys.
func (n *Node) Topics() (topics []sns.TopicCensus) {
	n.machine.View(func(v raftfsm.View) { topics = v.Topics().Census() })
	return topics
}

// Topic describes one topic, and up to limit of its subscriptions behind a place;
// false when there is no such topic.
func (n *Node) Topic(key sns.TopicKey, after sns.SubscriptionPlace, limit int) (c sns.TopicCensus, page sns.ListSubscriptionsResult, ok bool) {
	n.machine.View(func(v raftfsm.View) { c, page, ok = v.Topics().Describe(key, after, limit) })
	return c, page, ok
}

// AskTopics answers a question from this node's state, however old that is.
func (n *Node) AskTopics(q sns.Read) (result sns.Result, refusal *sns.Error) {
	now := n.clock.Now()
	n.machine.View(func(v raftfsm.View) { result, refusal = v.Topics().Read(now, q) })
	return result, refusal
}

// TryPublish tells from this node's state what would become of a message.
func (n *Node) TryPublish(q sns.DryRunQuery) (dryRun *sns.DryRun, refusal *sns.Error) {
	now := n.clock.Now()
	n.machine.View(func(v raftfsm.View) { dryRun, refusal = v.TryPublish(now, q) })
	return dryRun, refusal
}

// Jobs lists jobs of topics as of now. Only the leader knows which are running.
func (n *Node) Jobs(q sns.JobQuery) (page sns.JobPage) {
	return inspect.PendingDeliveries(n, n.courier, q)
}

// Deliveries describes those to one subscription; false if there is no such subscription.
func (n *Node) Deliveries(key sns.SubscriptionKey) (d sns.Deliveries, ok bool) {
	now := n.clock.Now()
	n.machine.View(func(v raftfsm.View) { d, ok = v.Topics().Deliveries(now, key) })
	return d, ok
}

// JobCensus describes the jobs by topic and protocol.
func (n *Node) JobCensus() (census []sns.JobCensus) {
	n.machine.View(func(v raftfsm.View) { census = v.Topics().JobCensus() })
	return census
}

// CourierStats tell of the attempts of this node.
func (n *Node) CourierStats() courier.Stats { return n.courier.Stats() }

// RetryJobs makes all jobs of a subscription due, and returns how many were not. The error
// is that of Do, or an *sns.Error.
func (n *Node) RetryJobs(ctx context.Context, key sns.SubscriptionKey) (retried int, err error) {
	return snsworker.RetryDeliveries(ctx, n, key)
}

// RotateSigningKey makes a new key, which signs what is published from then on, and
// returns the name of its certificate. Those of older keys are still served. The
// error is that of Do.
func (n *Node) RotateSigningKey(ctx context.Context) (certificate string, err error) {
	return signingkey.Rotate(ctx, n)
}

// Identities are those that this node has applied. It takes no lock.
func (n *Node) Identities() *iam.State { return n.machine.Identities() }

// CurrentIdentities include every change that any node had answered when the call began.
// The error is that of Do.
func (n *Node) CurrentIdentities(ctx context.Context) (*iam.State, error) {
	if err := n.Sync(ctx); err != nil {
		return nil, err
	}
	return n.Identities(), nil
}

// NoteKeyUse records that a key has signed a request to a service. It does not wait.
func (n *Node) NoteKeyUse(key *iam.Key, service string) { n.keyUses.Note(key, service, n.clock.Now()) }
