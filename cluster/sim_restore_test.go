package cluster

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/cluster/store"
	"holdfast.internal/delivery"
	"holdfast.internal/internal/cluster/worker"
	"holdfast.internal/jepsen/checker"
	"holdfast.internal/jepsen/history"
)

// simBackup holds the snapshot of a backup, and the client history that describes its contents.
type simBackup struct {
	meta      *raft.SnapshotMeta
	snapshot  []byte
	version   uint32
	inherited []history.Operation
}

// backUp takes a backup through n. Faults may make it fail.
func (l *simLoad) backUp(ctx context.Context, n *Node) (simBackup, error) {
	var acknowledged uint64 // highest acknowledged index, which the backup must include
	for _, o := range l.recorder.Operations() {
		acknowledged = max(acknowledged, o.Index)
	}
	meta, stream, err := n.OpenSnapshot(ctx)
	if err != nil {
		return simBackup{}, err
	}
	defer stream.Close()
	snapshot, err := io.ReadAll(stream)
	return simBackup{meta, snapshot, n.Settings().Version, l.inherited(max(acknowledged, meta.Index))}, err
}

// simSurvivor holds the disk of a cluster's only surviving member, and the client history that describes its contents.
type simSurvivor struct {
	disk        *simDisk
	overwritten bool // the majority later overwrote the tail of this log
	inherited   []history.Operation
}

// unconfirmed returns the number of log entries that the member does not know to be committed.
func (s simSurvivor) unconfirmed() int { return max(0, int(s.disk.last())-int(s.disk.mark.Index)) }

// harderThan reports whether recovering from s is a more demanding test than recovering from other.
func (s simSurvivor) harderThan(other simSurvivor) bool {
	if s.overwritten != other.overwritten {
		return s.overwritten
	}
	return s.unconfirmed() > other.unconfirmed()
}

// simRestores restores and recovers a simulated cluster with the production code, in temporary directories. Each new
// cluster runs as a single node. Everything that the original cluster did after the backup is lost to it.
type simRestores struct {
	origin  *simLoad
	handles []simHandle // receipt handles issued by all clusters so far
	started int         // number of new clusters started

	consumers simConsumerPlan
	ledger    func(index uint64) *simLedger // returns the original cluster's ledger as of index
}

func newSimRestores(origin *simLoad) *simRestores {
	return &simRestores{origin: origin, handles: origin.handles.all()}
}

// simRestoredFor is how long clients run against a restored or recovered cluster.
const simRestoredFor = 3 * time.Second

func (r *simRestores) restore(ctx context.Context, b simBackup) error {
	single := &simSingleNode{load: r.newLoad("restored")}
	if len(r.consumers.sources) > 0 {
		load := newSimLoad(single.load.name+"consumers", r.origin.seed, single.nodes, r.origin.identifiers)
		single.consumers, single.ledger = newSimConsumers(r.consumers, load, func(string) {}), r.ledger(b.meta.Index)
		single.consumers.paused = true
	}
	return r.runNewCluster(ctx, single, b.inherited, func(dir, scratch string) (store.NewCluster, error) {
		return simRestoreSnapshot(ctx, dir, scratch, b)
	})
}

func (r *simRestores) recoverFrom(ctx context.Context, s simSurvivor) error {
	l := r.newLoad("recovered")
	l.recovered = true
	return r.runNewCluster(ctx, &simSingleNode{load: l}, s.inherited, func(dir, _ string) (store.NewCluster, error) {
		if err := simWriteDataDir(dir, s.disk); err != nil {
			return store.NewCluster{}, err
		}
		return store.ForceNew(ctx, dir, store.ForceNewOptions{Minority: true, Services: simServices})
	})
}

func (r *simRestores) newLoad(kind string) *simLoad {
	r.started++
	l := newSimLoad(fmt.Sprint(kind, r.started), r.origin.seed, nil, r.origin.identifiers)
	l.skewed = r.origin.skewed
	return l
}

// runNewCluster starts a node on the directory that fill writes, and checks it.
func (r *simRestores) runNewCluster(
	ctx context.Context, single *simSingleNode, inherited []history.Operation, fill func(dir, scratch string) (store.NewCluster, error),
) (err error) {
	l := single.load
	defer func() {
		if err != nil {
			err = fmt.Errorf("cluster %s: %w", l.name, err)
		}
	}()
	offset := r.origin.recorder.Now()
	temporary, err := os.MkdirTemp("", "holdfast-sim") // not t.TempDir: the process exits without running cleanups
	if err != nil {
		return err
	}
	defer os.RemoveAll(temporary)
	single.dir = filepath.Join(temporary, "data")
	made, err := fill(single.dir, filepath.Join(temporary, "scratch"))
	if err != nil {
		return err
	}
	single.name, l.nodes = made.Identity.Name, single.nodes
	if err := single.start(ctx); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, single.close()) }()
	if single.consumers != nil {
		if err := single.consumers.checkRestored(single.node.Load(), single.ledger); err != nil {
			return err
		}
	}
	if _, err := single.node.Load().ResumeAll(ctx); err != nil {
		return err
	}
	if simLoadRandom(l.seed, l.name+" crash", 0).IntN(2) == 0 {
		if err := single.crashAndRestart(ctx); err != nil {
			return err
		}
	}
	return errors.Join(l.checkInherited(inherited, offset), r.checkNewMessages(ctx, single), l.identifiers.err())
}

// simSingleNode is a cluster of one node with a real data directory.
type simSingleNode struct {
	load      *simLoad
	name, dir string
	node      atomic.Pointer[Node] // nil while the node is down

	// If consumers and ledger are nil, the node runs no Lambda poller. That is the case after a recovery, which may
	// apply uncommitted entries that no ledger describes.
	consumers *simConsumers
	ledger    *simLedger
}

func (s *simSingleNode) nodes() []*Node {
	if n := s.node.Load(); n != nil {
		return []*Node{n}
	}
	return nil
}

func (s *simSingleNode) start(ctx context.Context) error {
	config := bubbleConfig()
	config.NodeName, config.InMemory, config.DataDir, config.DiskReserve = s.name, nil, s.dir, 1
	config.callEndpoint = func(ctx context.Context, r delivery.Request) delivery.Result {
		if s.node.Load() == nil { // a crashed node could deliver messages that its successor does not have
			return delivery.Result{Class: delivery.Retryable, Cause: delivery.TimedOut}
		}
		return s.load.callEndpoint(ctx, r)
	}
	if config.Services = simServices; s.consumers != nil {
		config.Workers = simWorkers(func(node *worker.Node) { node.InvokeFunction = s.consumers.invoke })
	}
	n, err := Start(ctx, config)
	s.node.Store(n)
	return err
}

func (s *simSingleNode) close() error {
	if n := s.node.Swap(nil); n != nil {
		return n.Close()
	}
	return nil
}

// crashAndRestart simulates a crash by restarting on a copy of the data directory taken before the node shuts down.
func (s *simSingleNode) crashAndRestart(ctx context.Context) error {
	defer s.load.recorder.StartFault("kill", []string{s.name}, "crash and restart")()
	synctest.Wait() // lets writes finish; virtual time then stands still during the copy
	from := s.dir
	s.dir += "+"
	if err := errors.Join(os.CopyFS(s.dir, os.DirFS(from)), s.close()); err != nil {
		return err
	}
	return s.start(ctx)
}

// inherited returns the history as it applies to a new cluster that has the log up to index, and perhaps further. These
// operations get an unknown outcome:
//
//   - Every operation after index.
//   - The send of a message that was received after index, because the receiver may have deleted it.
//   - Every failure, because an earlier attempt may succeed in an entry that was never committed.
func (l *simLoad) inherited(index uint64) []history.Operation {
	operations := l.recorder.Operations()
	receivedLater := map[string]bool{}
	for _, o := range operations {
		if o.Index > index {
			for _, m := range o.Messages {
				receivedLater[m.MessageID] = true
			}
		}
	}
	for i := range operations {
		o := &operations[i]
		if o.Index > index || o.Outcome == history.Fail || o.Kind == history.Send && receivedLater[o.MessageID] {
			o.Outcome, o.Return, o.Status, o.Messages = history.Info, history.Never, 0, nil
		}
	}
	return operations
}

// simInheritedProperties lists the properties that hold across a restore. The others depend on lost operations.
var simInheritedProperties = []string{"P1-loss", "P2-phantom", "P3-copies", "P5-handle", "P11-delete", "rejection"}

// checkInherited uses the newest receipt handles of the inherited history, then drains the queues. It checks these
// operations as a continuation of that history, shifted in time by offset.
func (l *simLoad) checkInherited(inherited []history.Operation, offset time.Duration) error {
	var handles []string
	for _, o := range inherited {
		for _, m := range o.Messages {
			if o.Queue == "standard" {
				handles = append(handles, m.Handle)
			}
		}
	}
	l.newClient().delete("standard", handles[max(0, len(handles)-3):]...)
	l.drain()
	operations := slices.Clone(inherited)
	for _, o := range l.recorder.Operations() {
		if o.Call += offset; o.Return != history.Never {
			o.Return += offset
		}
		operations = append(operations, o)
	}
	report := l.check(operations)
	report.Violations = slices.DeleteFunc(report.Violations, func(v checker.Violation) bool {
		return !slices.Contains(simInheritedProperties, v.Property)
	})
	return simVerdict(report)
}

// checkNewMessages runs the workloads on the drained cluster and crashes its node once. The clients still have receipt
// handles from all other clusters; if such a handle deletes a new message, the checkers report a loss.
func (r *simRestores) checkNewMessages(ctx context.Context, single *simSingleNode) error {
	l := single.load
	first := len(l.recorder.Operations())
	l.handles.add(r.handles...)
	l.recordSubscriptions()
	restarted := make(chan error, 1)
	crashAfter := between(simLoadRandom(l.seed, l.name+" crash", 1), 0, simRestoredFor)
	time.AfterFunc(crashAfter, func() { restarted <- single.crashAndRestart(ctx) })
	running, cancel := context.WithTimeout(ctx, simRestoredFor)
	defer cancel()
	l.run(running)
	if err := <-restarted; err != nil {
		return err
	}
	l.drain()
	r.handles = l.handles.all()
	return simVerdict(l.check(l.recorder.Operations()[first:]))
}
