package cluster

import (
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"math/rand/v2"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/jepsen/checker"
	"holdfast.internal/jepsen/history"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// simLoad is the clients of one simulated cluster, and their history. Call setUp, run, drain and
// check in that order.
type simLoad struct {
	name        string // in its bodies; letters and digits
	seed        uint64
	nodes       func() []*Node // those that are running; a crashed node leaves at once
	pause       func(*Node)    // between the result of a request and its response
	audit       *simAudit      // nil for a restored cluster
	identifiers *simIdentifiers
	recorder    *history.Recorder
	handles     simHandles
	processes   atomic.Int64
	collecting  atomic.Bool // a client is receiving the copies of the FIFO topic
	batchSize   int         // the most entries of a request
	attemptIDs  bool        // receives from FIFO queues have a ReceiveRequestAttemptId
	recovered   bool        // its cluster was recovered from the disk of one member
	skewed      bool        // wall clocks have been wrong
}

func newSimLoad(name string, seed uint64, nodes func() []*Node, identifiers *simIdentifiers) *simLoad {
	r := simLoadRandom(seed, "options", 0)
	return &simLoad{
		pause: func(*Node) {},
		name:  name, seed: seed, nodes: nodes, identifiers: identifiers, recorder: history.NewRecorder(io.Discard),
		batchSize: oneOf(r, 1, 3), attemptIDs: oneOf(r, false, true),
	}
}

// simLoadRandom returns the random numbers that a seed has for one purpose.
func simLoadRandom(seed uint64, purpose string, number int) *rand.Rand {
	return rand.New(rand.NewPCG(seed, uint64(crc32.ChecksumIEEE([]byte(purpose)))<<32+uint64(number)))
}

func (l *simLoad) newClient() *simClient {
	process := int(l.processes.Add(1))
	r := simLoadRandom(l.seed, l.name, process)
	return &simClient{load: l, process: process, random: r, timeout: oneOf(r, simShortTimeout, simLongTimeout)}
}

// simRetry repeats a step until it succeeds, for longer than any visibility timeout, delay or
// retry schedule.
func simRetry(step func() bool) bool {
	for deadline := time.Now().Add(2 * time.Minute); time.Now().Before(deadline); time.Sleep(100 * time.Millisecond) {
		if step() {
			return true
		}
	}
	return false
}

// setUp returns the log index from which all queues and topics exist.
func (l *simLoad) setUp() (index uint64, err error) {
	defer l.recordSubscriptions()
	return l.newClient().createResources()
}

// run runs the workloads that the seed picks until ctx is done, and waits for their last requests.
// The choice does not depend on the name, so clients do the same on a restored cluster.
func (l *simLoad) run(ctx context.Context) {
	random := simLoadRandom(l.seed, "workloads", 0)
	picked := random.Perm(len(simRoleSets))[:1+random.IntN(3)]
	roles := []simRole{(*simClient).useOldHandle}
	for _, i := range picked {
		roles = append(roles, simRoleSets[i]...)
	}
	interval := oneOf(random, 50*time.Millisecond, 100*time.Millisecond)
	l.play(ctx, roles, interval*time.Duration(1+l.batchSize)/2) // as many messages with batches as without
}

// play starts a new client in a random role, at the given mean interval. Clients that hang on an
// isolated node therefore do not reduce the load on the others.
func (l *simLoad) play(ctx context.Context, roles []simRole, interval time.Duration) {
	var clients sync.WaitGroup
	for r := simLoadRandom(l.seed, l.name, 0); ctxtime.Sleep(ctx, time.Duration(r.ExpFloat64()*float64(interval))); {
		role, c := oneOf(r, roles...), l.newClient()
		clients.Go(func() { role(c) })
	}
	clients.Wait()
}

// drain waits for pending deliveries and empties every queue. It needs a cluster without faults.
// The checkers report whatever it has to leave behind.
func (l *simLoad) drain() {
	c := l.newClient()
	c.phase = history.Drain
	c.retry(simNoPendingDeliveries)
	for _, s := range simSubscribers {
		c.empty(s.collect())
	}
	for _, q := range slices.Backward(simQueues) {
		c.empty(history.Operation{Kind: history.Receive, Queue: q.name})
	}
}

func simNoPendingDeliveries(ctx context.Context, n *Node, _ []history.Operation) (err error) {
	if err := n.CatchUp(ctx); err != nil {
		return err
	}
	n.machine.View(func(v raftfsm.View) {
		if v.Topics().JobCount() > 0 {
			err = errors.New("deliveries are pending")
		}
	})
	return err
}

func (c *simClient) empty(receive history.Operation) {
	simRetry(func() bool {
		o := c.count(receive.Queue)
		if o.Outcome == history.OK && o.Visible+o.InFlight+o.Delayed == 0 {
			return true
		}
		c.consumeAll(receive)
		return false
	})
}

// simAssumesTimeouts reports whether a violation may be explained by a timeout that expired early.
// Wrong wall clocks can cause that, at a cold start or on a majority of the nodes (docs/guarantees.md).
func simAssumesTimeouts(v checker.Violation) bool {
	movesOn := simCheckerOptions().Queues[v.Queue].MovesTo != ""
	switch v.Property {
	case "P4-lease", "P8-order", "P9-dedup", "P10-delay", "P13-move", "P14-retry", "P15-dedup":
		return true
	case "P5-handle":
		return movesOn || sqs.IsFIFO(v.Queue)
	case "P11-delete":
		return movesOn
	}
	return false
}

// check runs the harness's checkers. They get no samples or logs of nodes, and so do not judge
// recovery time, agreement, cluster time or the schedule of retries.
func (l *simLoad) check(operations []history.Operation) checker.Report {
	report := checker.Check(operations, simCheckerOptions())
	if l.skewed {
		report.Violations = slices.DeleteFunc(report.Violations, simAssumesTimeouts)
	}
	// The checkers accept any rejection, but here only a receipt handle can be invalid.
	for _, o := range operations {
		if o.Status == http.StatusBadRequest && (o.Handle == "" || o.Error == string(sqs.InternalFailure)) {
			text := fmt.Sprintf("a valid %s for %s%s was rejected with %s at %v", o.Kind, o.Queue, o.Topic, o.Error, o.Call)
			report.Violations = append(report.Violations, checker.Violation{Property: "rejection", Text: text})
		}
	}
	return report
}

// simVerdict fails for a violation, and for a history that a checker could not decide.
func simVerdict(report checker.Report) error {
	if len(report.Violations)+len(report.Undecided) > 0 {
		return errors.New(report.String())
	}
	return nil
}
