package cluster

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"holdfast.internal/cluster/clock"
	"holdfast.internal/cluster/courier"
	"holdfast.internal/cluster/line"
	"holdfast.internal/cluster/peer"
	"holdfast.internal/cluster/store"
	"holdfast.internal/delivery"
	"holdfast.internal/internal/cluster/eventlog"
	"holdfast.internal/internal/cluster/inspect"
	"holdfast.internal/internal/cluster/keyusage"
	"holdfast.internal/internal/cluster/metricrecorder"
	"holdfast.internal/internal/cluster/metricstore"
	"holdfast.internal/internal/cluster/signingkey"
	"holdfast.internal/internal/cluster/worker"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// Node is one broker process: its data directory, its member of the raft group,
// and its receivers in waiting. It is safe for concurrent use.
type Node struct {
	config        Config
	stores        *store.Stores
	members       *members
	port          *peer.Port    // nil if the node is alone
	bootstrapper  *bootstrapper // nil if the node is alone
	pings         *pings        // nil if the node is alone
	readiness     readiness
	peerAccess    peerAccess
	departure     departure
	reconfiguring chan struct{} // capacity 1: full while the members are being changed
	machine       *raftfsm.Machine
	damage        *damage
	integrity     integrity
	group         *group
	gateway       *gateway // nil if the node is alone
	line          *line.Line
	sizer         sizer
	clock         *clock.Clock
	gauges        *gauges
	snapshotter   *snapshotter
	fsyncs        *histogram
	workers       []worker.Worker
	tasks         worker.Tasks
	endpoints     delivery.Client // shared by the workers
	metricStore   *metricstore.Store
	recorder      atomic.Pointer[metricrecorder.Recorder]
	startedAt     time.Duration

	// The parts of SQS, SNS and IAM that run on every node, or that compat.go needs.
	events   *eventlog.Log
	tails    inspect.Tails
	tracing  sync.Mutex // held by the one trace that runs
	keyUses  keyusage.Recorder
	firstKey signingkey.First
	courier  *courier.Courier

	aloneID   string // the cluster's, if the node is alone
	draining  atomic.Bool
	unreached atomic.Bool // the leader does not reach this node, which reaches it
	stop      context.CancelFunc
	loops     sync.WaitGroup
	dying     sync.Once
	closing   sync.Once
	closed    error

	versionConfirmed atomic.Bool  // see confirmVersion
	drainTries       atomic.Int32 // calls of TryDrain under way
	machineStalled   atomic.Int64 // see watchMachine; ns

	bodies watchedBodies // unused by a node without a peer port

	reporter atomic.Pointer[func() []byte]
	keyFile  atomic.Value // keyFileState

	leaderQueries sync.Map // of leaderQueryFunc, by name
}

// clusterID is that of the cluster that the node is of; empty if there is none yet.
func (n *Node) clusterID() string {
	if n.bootstrapper == nil {
		return n.aloneID
	}
	return n.bootstrapper.clusterID()
}

// Do has the leader execute a command and returns its outcome. A question, and a command
// about a queue or topic that does not exist, are answered from its state without an entry,
// and fail with ErrNoLeader only. Any of them may be a *raftfsm.Guarded, which is not kept.
//
// A SendMessageBatch has one body
// (sqs.AppendContent) per entry, and so has a PublishBatch (sns.AppendMessage); they are copied. An
// *sqs.Error, *sns.Error or *raftfsm.SettingError in Outcome.Err is an answer; the
// error is ErrNoLeader, ErrOutcomeUnknown, ErrOverloaded, or a fault. The deadline
// is Config.RequestTimeout from now, or that of ctx if it is sooner.
func (n *Node) Do(ctx context.Context, c raftfsm.Command, bodies ...[]byte) (raftfsm.Outcome, error) {
	if n.group.isRemoved() {
		return raftfsm.Outcome{}, errNoMember
	}
	bare, premises := raftfsm.Unguard(c)
	if premises != nil {
		if err := n.confirmVersion(ctx); err != nil {
			return raftfsm.Outcome{}, err
		}
		c = n.machine.Sendable(c)
	}
	if err := n.machine.InForce(c); err != nil {
		return raftfsm.Outcome{}, retryableError{err}
	}
	if n.machine.Services().IsRead(bare) {
		return n.read(ctx, c, n.config.RequestTimeout)
	}
	if err := n.checkShare(bare); err != nil {
		return raftfsm.Outcome{}, err
	}
	if err := n.firstKey.Ensure(ctx, n, bare); err != nil {
		return raftfsm.Outcome{}, err
	}
	began := n.config.Elapsed()
	if outcome, err := n.readMissing(ctx, c, n.config.RequestTimeout); !errors.Is(err, raftfsm.ErrNeedsLog) {
		return outcome, err
	}
	if n.gateway != nil {
		return n.gateway.run(ctx, nil, c, bodies, began)
	}
	return n.group.propose(ctx, c, bodies)
}

// Receive is ReceiveMessage while access is open. It waits for messages up to wait; a negative wait
// stands for the queue's ReceiveMessageWaitTimeSeconds, and 0 is a short poll.
// Waiting takes no entry in the log.
//
// While it waits it calls alive, which may be nil, once a second, and once more
// when it has its turn. If alive reports false, or ctx is done while it waits,
// nothing is received and the answer is empty.
//
// The error is that of Do, or the *sqs.Error that the queue answers with; then
// Delivery.Index is set.
func (n *Node) Receive(ctx context.Context, c sqs.ReceiveMessage, wait time.Duration, alive func() bool) (Delivery, error) {
	return n.Poll(ctx, line.Poll{Command: c, Wait: wait, Alive: alive})
}

// Poll is Receive under premises. If they do not hold when it comes or when it has its turn, the
// error is raftfsm.ErrOutdated.
func (n *Node) Poll(ctx context.Context, p line.Poll) (Delivery, error) {
	outcome, err := n.receive(ctx, p)
	if err == nil {
		outcome, err = n.withContents(ctx, &p, outcome)
	}
	switch {
	case errors.Is(err, errReleased):
		p.Wait, p.Waited = 0, 0 // or it would hold the memory for as long as it waits
		return n.Poll(ctx, p)
	case err != nil:
		return Delivery{}, err
	}
	return n.deliver(ctx, p.Command, outcome)
}

func (n *Node) receive(ctx context.Context, p line.Poll) (raftfsm.Outcome, error) {
	if n.group.isRemoved() {
		return raftfsm.Outcome{}, errNoMember
	}
	began := n.config.Elapsed() - p.Waited
	if err := n.confirmVersion(ctx); err != nil {
		return raftfsm.Outcome{}, err
	}
	if outcome, err := n.readMissing(ctx, n.machine.Sendable(p.Guarded()), max(p.Wait-p.Waited, 0)+receiveGrace); !errors.Is(err, raftfsm.ErrNeedsLog) {
		return outcome, err
	}
	if n.gateway != nil {
		return n.gateway.receive(ctx, p, began)
	}
	return n.line.Receive(ctx, &p)
}

// ParseHandle reads a receipt handle; false for a text that no node of this
// cluster has minted.
func (n *Node) ParseHandle(text string) (sqs.Receipt, bool) {
	settings := n.machine.Settings()
	return settings.ParseHandle(text)
}

// AwaitFormed waits until Settings are those of the cluster. A member that has
// started reads its log only when it has heard from the others how much of it
// holds; until then it knows neither region nor the keys of receipt handles. The
// deadline is Config.RequestTimeout from now, or that of ctx if it is sooner; the error
// is ErrNoLeader.
func (n *Node) AwaitFormed(ctx context.Context) error {
	select {
	case <-n.machine.Formed():
		return nil
	default:
	}
	if n.group.isRemoved() {
		return errNoMember
	}
	ctx, cancel := context.WithTimeout(ctx, n.config.RequestTimeout)
	defer cancel()
	select {
	case <-n.machine.Formed():
		return nil
	case <-ctx.Done():
		return ErrNoLeader
	}
}

// View calls f with the state that this node has applied, however old that is; call Sync first for a
// linearizable read. No entry is applied until f returns, so f must be quick and keep nothing of the state.
func (n *Node) View(f func(raftfsm.View)) { n.machine.View(f) }

// Settings are the replicated settings as of now; before AwaitFormed returns, defaults.
func (n *Node) Settings() raftfsm.Settings { return n.machine.Settings() }

// Now is cluster time as this node knows it, for Date headers and metrics. While the
// node leads it never goes back; else it may, when the leader is heard.
func (n *Node) Now() sqs.Time { return n.clock.Now() }

// Joined reports whether the node was added to a running cluster, as opposed to having bootstrapped it.
func (n *Node) Joined() bool { return n.stores.Identity().JoinedAt != 0 }
