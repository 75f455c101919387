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
	"holdfast.internal/internal/cluster/oidc"
	"holdfast.internal/internal/cluster/signingkey"
	"holdfast.internal/internal/cluster/worker"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// Node is one broker: its data directory, its Raft instance and its waiting long polls. It is safe for concurrent use.
type Node struct {
	config        Config
	stores        *store.Stores
	members       *members
	port          *peer.Port    // nil on a single node
	bootstrapper  *bootstrapper // nil on a single node
	pings         *pings        // nil on a single node
	readiness     readiness
	standbys      recoveryPoints
	peerAccess    peerAccess
	departure     departure
	reconfiguring chan struct{} // semaphore held during a step of a membership change
	machine       *raftfsm.Machine
	damage        *damage
	integrity     integrity
	group         *group
	gateway       *gateway // nil on a single node
	line          *line.Line
	sizer         *sizer
	signing       *signingkey.Scheduler
	clock         *clock.Clock
	gauges        *gauges
	snapshotter   *snapshotter
	fsyncs        *histogram
	workers       []worker.Worker
	tasks         worker.Tasks
	endpoints     delivery.Client // shared by the workers
	issuerKeys    oidc.Cache
	metricStore   *metricstore.Store
	recorder      atomic.Pointer[metricrecorder.Recorder]
	startedAt     time.Duration

	// The parts of SQS, SNS and IAM that run on every node, or that builtin_services.go needs.
	events   *eventlog.Log
	tails    inspect.Tails
	tracing  sync.Mutex // allows only one trace at a time
	keyUses  keyusage.Recorder
	firstKey signingkey.First
	courier  *courier.Courier

	aloneID   string // cluster ID of a single node
	draining  atomic.Bool
	unreached atomic.Bool // this node can reach the leader, but the leader cannot reach it
	stop      context.CancelFunc
	loops     sync.WaitGroup
	dying     sync.Once
	closing   sync.Once
	closed    error

	versionConfirmed atomic.Bool  // see confirmVersion
	drainTries       atomic.Int32 // number of TryDrain calls in progress
	machineStalled   atomic.Int64 // how long the state machine has been stuck, in ns (see watchMachine)

	bodies watchedBodies // unused by a node without a peer port

	reporter atomic.Pointer[func() []byte]
	keyFile  atomic.Value // holds a keyFileState

	leaderQueries sync.Map // maps a query's name to its leaderQueryFunc
}

// clusterID returns the ID of the node's cluster, or "" if it has not joined one yet.
func (n *Node) clusterID() string {
	if n.bootstrapper == nil {
		return n.aloneID
	}
	return n.bootstrapper.clusterID()
}

// Do has the leader execute a command and returns its outcome. Reads, and commands for a queue or topic that does not
// exist, are served from the leader's state without a log entry, and fail only with ErrNoLeader. c may be a
// *raftfsm.Guarded, which Do does not retain.
//
// SendMessageBatch (sqs.AppendContent) and PublishBatch (sns.AppendMessage) take one body per batch entry; the bodies
// are copied. An *sqs.Error, *sns.Error or *raftfsm.SettingError is a regular response, returned in Outcome.Err. The
// returned error is ErrNoLeader, ErrOutcomeUnknown, ErrOverloaded or an internal error. The deadline is
// Config.RequestTimeout from now, or ctx's if that is sooner.
func (n *Node) Do(ctx context.Context, c raftfsm.Command, bodies ...[]byte) (raftfsm.Outcome, error) {
	if n.group.isRemoved() {
		return raftfsm.Outcome{}, n.group.noMemberError()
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

// Receive implements ReceiveMessage for a cluster with open access. It waits up to wait for messages; waiting costs no
// log entry. A negative wait selects the queue's ReceiveMessageWaitTimeSeconds, and 0 is a short poll.
//
// While waiting, it calls alive, which may be nil, once a second and again just before receiving. If alive returns
// false or ctx ends during the wait, nothing is received and the result is empty.
//
// It fails like Do, or with the queue's *sqs.Error, in which case Delivery.Index is set.
func (n *Node) Receive(ctx context.Context, c sqs.ReceiveMessage, wait time.Duration, alive func() bool) (Delivery, error) {
	return n.Poll(ctx, line.Poll{Command: c, Wait: wait, Alive: alive})
}

// Poll is like Receive, with the preconditions in p.Premises. It returns raftfsm.ErrOutdated if they do not hold when
// the poll arrives or when it is about to receive.
func (n *Node) Poll(ctx context.Context, p line.Poll) (Delivery, error) {
	outcome, err := n.receive(ctx, p)
	if err == nil {
		outcome, err = n.withContents(ctx, &p, outcome)
	}
	switch {
	case errors.Is(err, errReleased):
		p.Wait, p.Waited = 0, 0 // retry as a short poll, which cannot hold the reserved memory for long
		return n.Poll(ctx, p)
	case err != nil:
		return Delivery{}, err
	}
	return n.deliver(ctx, p.Command, outcome)
}

func (n *Node) receive(ctx context.Context, p line.Poll) (raftfsm.Outcome, error) {
	if n.group.isRemoved() {
		return raftfsm.Outcome{}, n.group.noMemberError()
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

// ParseHandle decodes a receipt handle. It returns false if no node of this cluster issued the handle.
func (n *Node) ParseHandle(text string) (sqs.Receipt, bool) {
	settings := n.machine.Settings()
	return settings.ParseHandle(text)
}

// AwaitFormed waits until Settings returns the cluster's settings. A restarted member replays its log only after it
// learns the commit index from the others, and until then knows neither the region nor the keys for receipt handles.
// AwaitFormed returns ErrNoLeader after Config.RequestTimeout, or when ctx ends.
func (n *Node) AwaitFormed(ctx context.Context) error {
	select {
	case <-n.machine.Formed():
		return nil
	default:
	}
	if n.group.isRemoved() {
		return n.group.noMemberError()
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

// View calls f with this node's applied state, which may be stale; call Sync first for a linearizable read. No entry is
// applied until f returns, so f must be quick. It must not retain references to the state.
func (n *Node) View(f func(raftfsm.View)) { n.machine.View(f) }

// Settings returns the current replicated settings. Before AwaitFormed succeeds, they may be the defaults.
func (n *Node) Settings() raftfsm.Settings { return n.machine.Settings() }

// Now returns this node's estimate of cluster time, for Date headers and metrics. It never decreases on the leader. On
// a follower, it may decrease when the leader's time corrects the estimate.
func (n *Node) Now() sqs.Time { return n.clock.Now() }

// Joined reports whether the node was added to a running cluster, as opposed to having bootstrapped it.
func (n *Node) Joined() bool { return n.stores.Identity().JoinedAt != 0 }
