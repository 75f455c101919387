package services_test

import (
	"context"
	"io/fs"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"holdfast.internal/cluster"
	"holdfast.internal/delivery"
	"holdfast.internal/iam"
	"holdfast.internal/internal/cluster/worker"
	"holdfast.internal/internal/pure/usage"
	"holdfast.internal/internal/services"
	"holdfast.internal/internal/testutil/admintest"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
	"holdfast.internal/trouble"
)

// These tests measure the heap of the process, so none of them is parallel.

const (
	smallMemory  = 64 << 20
	smallDisk    = 32 << 20 // bytes available beyond the disk reserve
	smallReserve = 256 << 20
	largestBody  = 250_000

	largeAccount, smallAccount = "222222222222", "333333333333"
)

// smallNode is a node in virtual time with a real data directory, little memory and a small disk.
type smallNode struct {
	*admintest.Node
	dir  string
	disk atomic.Int64 // bytes that the data directory may use before it reaches the disk reserve

	consuming atomic.Bool // the Lambda function blocks until this is set
	invoked   sync.Map    // IDs of the messages that the Lambda function has received
}

func runSmallNode(t *testing.T, test func(*smallNode)) {
	n, all, baseline := &smallNode{dir: t.TempDir()}, services.All(), liveHeap()
	n.disk.Store(smallDisk)
	for _, s := range all {
		for i, create := range s.Workers {
			s.Workers[i] = func(node worker.Node) worker.Worker {
				node.InvokeFunction, node.CallEndpoint = n.invoke, n.throw
				return create(node)
			}
		}
	}
	admintest.RunOf(t, all, func(c *cluster.Config) {
		c.InMemory, c.DataDir, c.RequestTimeout = nil, n.dir, time.Second
		c.Memory, c.Buffers = smallMemory, func() int64 { return baseline }
		c.DiskReserve, c.FreeDisk = smallReserve, func() (int64, error) { return smallReserve + n.disk.Load() - n.stored(), nil }
		c.Seed.Rules.PurgeWait = 0
		testenv.Must(t, c.Seed.Set("lambda", "f=http://127.0.0.1/f,*=http://{name}.invalid"))
	}, func(node *admintest.Node) {
		n.Node = node
		defer n.consuming.Store(true)
		test(n)
	})
}

func liveHeap() int64 {
	var stats runtime.MemStats
	runtime.GC()
	runtime.GC() // objects in a sync.Pool survive the first collection
	runtime.ReadMemStats(&stats)
	return int64(stats.HeapAlloc)
}

func (n *smallNode) stored() int64 { return directorySize(n.dir) }

func directorySize(dir string) (bytes int64) {
	_ = filepath.WalkDir(dir, func(_ string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			if info, err := entry.Info(); err == nil { // an error means that the file was just removed
				bytes += info.Size()
			}
		}
		return nil
	})
	return bytes
}

// fillDisk simulates another application that fills the disk until free space is just below the reserve.
func (n *smallNode) fillDisk() {
	for n.disk.Load() >= n.stored() { // repeat, because the node frees space by trimming its log
		n.disk.Store(n.stored() - 1<<20)
		time.Sleep(time.Second)
	}
}

var messageID = regexp.MustCompile(`"messageId":"[^"]*"`)

func (n *smallNode) awaitConsuming(ctx context.Context) {
	for time.Sleep(100 * time.Millisecond); !n.consuming.Load() && ctx.Err() == nil; {
		time.Sleep(time.Second)
	}
}

func (n *smallNode) invoke(ctx context.Context, in delivery.Invocation) delivery.InvokeResult {
	n.awaitConsuming(ctx)
	for _, id := range messageID.FindAll(in.Event, -1) {
		n.invoked.Store(string(id), true)
	}
	return delivery.InvokeResult{Outcome: delivery.Succeeded}
}

// balance counts the deliveries of a flow by their current state.
type balance struct {
	delivered, dropped int
	pending            int // items in the usage ledger
	full               []sqs.QueueKey
}

func (n *smallNode) balance(f *flow) (b balance) {
	synctest.Wait()
	for range n.invoked.Range {
		b.delivered++
	}
	n.Broker.Node.View(func(v raftfsm.View) {
		for _, q := range v.Queues().Census(v.Now()) {
			if stored := v.Queues().StoredIn(q.Queue); q.Queue.Account == largeAccount && strings.HasPrefix(q.Queue.Name, "sink") {
				if b.delivered += stored + int(q.Purged); stored > 0 {
					b.full = append(b.full, q.Queue)
				}
			}
		}
		for _, count := range v.DropTotals() {
			b.dropped += int(count)
		}
		for item := range v.Usage() {
			if item.Account == largeAccount && item.Kind.Name == f.pending {
				b.pending += item.Count
			}
		}
	})
	return b
}

// within polls done every second and reports whether it became true within limit. The periodic snapshot takes much
// longer than limit.
func (n *smallNode) within(limit time.Duration, done func() bool) bool {
	for end := time.Now().Add(limit); !done(); time.Sleep(time.Second) {
		if time.Now().After(end) {
			return false
		}
	}
	return true
}

// drain consumes messages until every accepted delivery is accounted for and the node accepts sends again.
func (n *smallNode) drain(c, other *tenant, f *flow, accepted int) {
	n.T.Helper()
	n.consuming.Store(true)
	var b balance
	var err error
	if !n.within(2*time.Minute, func() bool {
		b = n.balance(f)
		for _, queue := range b.full {
			c.must(c.do(sqs.PurgeQueue{Queue: queue}))
		}
		if b.pending > 0 || len(b.full) > 0 {
			return false
		}
		runtime.GC() // as the server does while its memory is full
		err = other.send()
		return err == nil
	}) {
		n.T.Fatalf("the node does not drain: %d accepted, %+v; %d of %d bytes stored; a send: %v", accepted, b, n.stored(), n.disk.Load(), err)
	}
	if b.delivered+b.dropped != accepted {
		n.T.Errorf("%d were accepted, but %d are delivered and %d dropped", accepted, b.delivered, b.dropped)
	}
}

var capacityError = regexp.MustCompile(`Throttl|TooManyRequests|Limit|QuotaExceeded|` + regexp.QuoteMeta(cluster.ErrOverloaded.Error()))

// untilRejected calls request up to requests times, and reports whether a call was rejected for lack of capacity.
func untilRejected(c *tenant, requests int, request func() error) bool {
	c.t.Helper()
	for range requests {
		err := request()
		if err != nil && capacityError.MatchString(err.Error()) {
			return true
		}
		c.must(err)
		time.Sleep(10 * time.Millisecond)
	}
	return false
}

// load submits requests until one is rejected, and returns the number of deliveries accepted.
func load(c *tenant, f *flow, requests, size int) (accepted int, rejected bool) {
	rejected = untilRejected(c, requests, func() error {
		deliveries, err := f.submit(c, size)
		if err == nil {
			accepted += deliveries
		}
		return err
	})
	return accepted, rejected
}

func forEachFlow(t *testing.T, test func(n *smallNode, c, other *tenant, f *flow)) {
	run := func(t *testing.T, f *flow) {
		runSmallNode(t, func(n *smallNode) {
			c, other := newTenant(n.T, n.Broker, largeAccount), newTenant(n.T, n.Broker, smallAccount)
			f.setUp(c)
			test(n, c, other, f)
		})
	}
	forEachWorkload(t, func(t *testing.T, w workload) {
		if w.flow != nil {
			run(t, w.flow)
		}
		for name, f := range w.otherFlows {
			t.Run(name, func(t *testing.T) {
				testenv.RequireAll(t)
				run(t, f)
			})
		}
	})
}

func TestContractFullNodeDrainsWithoutAnOperator(t *testing.T) {
	forEachFlow(t, func(n *smallNode, c, other *tenant, f *flow) {
		accepted, full := load(c, f, 300, largestBody)
		if full == f.isLight {
			n.T.Fatalf("the load was rejected: %v, although the workload says that it is light: %v", full, f.isLight)
		}
		if full {
			n.fillDisk()
			if other.send() == nil {
				n.T.Error("a full disk does not throttle sends")
			}
		}
		n.drain(c, other, f, accepted)
	})
}

func TestContractNothingVanishesWhileDefinitionsChange(t *testing.T) {
	forEachFlow(t, func(n *smallNode, c, other *tenant, f *flow) {
		n.consuming.Store(true)
		accepted := 0
		for range 12 {
			more, _ := load(c, f, 1+c.random.IntN(3), 1000)
			accepted += more
			checkRestoredUsage(n.Node)
			accepted -= f.change(c)
			if b := n.balance(f); b.delivered+b.dropped > accepted || b.delivered+b.dropped+b.pending*f.width < accepted {
				n.T.Fatalf("%d were accepted, but the node has %+v", accepted, b)
			}
		}
		n.drain(c, other, f, accepted)
	})
}

// checkRestoredUsage compares each service's usage ledger with the ledger restored from a snapshot, and with the number
// of live message bodies.
func checkRestoredUsage(n *admintest.Node) {
	n.T.Helper()
	exact := func(l *usage.Ledger) (items []usage.Item) {
		for item := range l.Items() {
			if item.Kind.Class != usage.Definitions { // only definitions need exact memory, as it can decide a command's result
				item.Memory = 0
			}
			if item.Amount != (usage.Amount{}) {
				items = append(items, item)
			}
		}
		return items
	}
	synctest.Wait() // taking a snapshot needs exclusive access to the state
	n.Node.View(func(v raftfsm.View) {
		for _, s := range services.All() {
			if s.State == nil {
				continue
			}
			state, section, bodies := v.State(s.State.Name), []byte{}, 0
			snapshot := state.Snapshot()
			snapshot.Encode(raftfsm.StateVersion, func(part []byte) { section = append(section, part...) })
			for _, count := range snapshot.Bodies() {
				bodies += int(count)
			}
			restored, err := s.State.Restore(section, raftfsm.StateVersion)
			if err != nil {
				n.T.Errorf("%s: %v", s.State.Name, err)
			} else if got, want := exact(state.Usage()), exact(restored.Usage()); !slices.Equal(got, want) {
				n.T.Errorf("%s: the ledger has %v, and after a restore %v", s.State.Name, got, want)
			}
			if reported := state.Usage().Total().Sum().Bodies; reported < bodies || bodies == 0 && reported > 0 {
				n.T.Errorf("%s: the ledger has %d references to %d live bodies", s.State.Name, reported, bodies)
			}
		}
	})
}

// findingAbout returns the kind of the finding that mentions the account and kind of definition, or "" if none does.
func (n *smallNode) findingAbout(account, kind string) string {
	var found trouble.Selection
	time.Sleep(time.Millisecond) // otherwise the previous health check's result would be reused
	n.Decode("GET /trouble?fresh=true&only=trouble", &found)
	for _, f := range found.Findings {
		if f.Subject.Type == trouble.AccountSubject && f.Subject.Account == account && strings.Contains(f.Text, kind) {
			return f.Kind
		}
	}
	return ""
}

func TestContractAccountAtEveryLimitStopsNoOtherAndIsNamed(t *testing.T) {
	testenv.RequireAll(t)
	const quota, overshoot = 100, 2000
	forEachWorkload(t, func(t *testing.T, w workload) {
		runSmallNode(t, func(n *smallNode) {
			c, other := newTenant(n.T, n.Broker, largeAccount), newTenant(n.T, n.Broker, smallAccount)
			c.must(c.update(iam.SetStorageQuotas{ID: c.account, Quotas: iam.StorageQuotas{Messages: quota}}))
			if w.flow != nil {
				w.flow.setUp(c)
				load(c, w.flow, 2*quota, 1000)
			}
			var created []string
			if !untilRejected(c, 5000, func() error {
				created = append(created, c.next())
				return w.definitions.create(c, created[len(created)-1], true)
			}) {
				n.T.Fatal("definitions are never rejected")
			}
			runtime.GC()
			time.Sleep(time.Second)
			n.Broker.Node.View(func(v raftfsm.View) {
				if stored := v.StoredMessages(c.account); stored > quota+overshoot {
					n.T.Errorf("the account stores %d messages under a quota of %d", stored, quota)
				}
				if held := v.UsageOf(c.account, usage.Definitions).Memory; held > smallMemory/2 {
					n.T.Errorf("the account's definitions take %d bytes, which leaves too little for the node and for messages", held)
				}
			})
			for _, w := range workloads() {
				w.small(other)
			}
			checkRestoredUsage(n.Node)
			n.freeDefinitions(c, other, w.definitions, created[:len(created)-1])
		})
	})
}

// freeDefinitions removes definitions that have reached a limit, as the finding about them advises.
func (n *smallNode) freeDefinitions(c, other *tenant, d definitions, names []string) {
	n.T.Helper()
	switch n.findingAbout(c.account, d.kind) {
	case "":
		n.T.Fatalf("no finding names the account and its %s", d.kind)
	case "definitions-fill-disk":
		n.fillDisk()
	}
	for _, name := range names {
		c.must(d.remove(c, name))
	}
	if !n.within(time.Minute, func() bool {
		runtime.GC()
		return other.send() == nil && n.findingAbout(c.account, d.kind) == "" && d.create(c, c.next(), true) == nil
	}) {
		n.T.Errorf("deleting the %s has not freed their space", d.kind)
	}
}
