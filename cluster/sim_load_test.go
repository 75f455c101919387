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

// simLoad holds the clients of one simulated cluster, and their history. Call setUp, run, drain and check, in that
// order.
type simLoad struct {
	name        string // embedded in message bodies; letters and digits only
	seed        uint64
	nodes       func() []*Node // returns the running nodes; a crashed node is excluded at once
	pause       func(*Node)    // called after a request completes, before the client sees the response
	audit       *simAudit      // nil for a restored cluster
	identifiers *simIdentifiers
	recorder    *history.Recorder
	handles     simHandles
	processes   atomic.Int64
	collecting  atomic.Bool // whether a client is receiving from the FIFO topic's subscriber queue
	batchSize   int         // maximum number of entries in a batch request
	attemptIDs  bool        // receives from FIFO queues have a ReceiveRequestAttemptId
	recovered   bool        // the cluster was recovered from one member's disk
	skewed      bool        // a clock skew fault has occurred
}

func newSimLoad(name string, seed uint64, nodes func() []*Node, identifiers *simIdentifiers) *simLoad {
	r := simLoadRandom(seed, "options", 0)
	return &simLoad{
		pause: func(*Node) {},
		name:  name, seed: seed, nodes: nodes, identifiers: identifiers, recorder: history.NewRecorder(io.Discard),
		batchSize: oneOf(r, 1, 3), attemptIDs: oneOf(r, false, true),
	}
}

// simLoadRandom returns a deterministic random generator for the given seed, purpose and number.
func simLoadRandom(seed uint64, purpose string, number int) *rand.Rand {
	return rand.New(rand.NewPCG(seed, uint64(crc32.ChecksumIEEE([]byte(purpose)))<<32+uint64(number)))
}

func (l *simLoad) newClient() *simClient {
	process := int(l.processes.Add(1))
	r := simLoadRandom(l.seed, l.name, process)
	return &simClient{load: l, process: process, random: r, timeout: oneOf(r, simShortTimeout, simLongTimeout)}
}

// simRetry repeats step until it succeeds, and reports whether it did. It gives up after two minutes, which is longer
// than any visibility timeout, delay or retry schedule in the simulation.
func simRetry(step func() bool) bool {
	for deadline := time.Now().Add(2 * time.Minute); time.Now().Before(deadline); time.Sleep(100 * time.Millisecond) {
		if step() {
			return true
		}
	}
	return false
}

// setUp creates all queues and topics, and returns the log index from which they exist.
func (l *simLoad) setUp() (index uint64, err error) {
	defer l.recordSubscriptions()
	return l.newClient().createResources()
}

// run runs the workloads that the seed picks until ctx is done, then waits for outstanding requests. The choice does
// not depend on l.name, so a restored cluster gets the same workloads.
func (l *simLoad) run(ctx context.Context) {
	random := simLoadRandom(l.seed, "workloads", 0)
	picked := random.Perm(len(simRoleSets))[:1+random.IntN(3)]
	roles := []simRole{(*simClient).useOldHandle}
	for _, i := range picked {
		roles = append(roles, simRoleSets[i]...)
	}
	interval := oneOf(random, 50*time.Millisecond, 100*time.Millisecond)
	l.play(ctx, roles, interval*time.Duration(1+l.batchSize)/2) // keep the message rate independent of the batch size
}

// play keeps starting new clients in random roles, at the given mean interval, until ctx is done. Clients that hang on
// an isolated node therefore do not reduce the load on the other nodes.
func (l *simLoad) play(ctx context.Context, roles []simRole, interval time.Duration) {
	var clients sync.WaitGroup
	for r := simLoadRandom(l.seed, l.name, 0); ctxtime.Sleep(ctx, time.Duration(r.ExpFloat64()*float64(interval))); {
		role, c := oneOf(r, roles...), l.newClient()
		clients.Go(func() { role(c) })
	}
	clients.Wait()
}

// drain waits for pending deliveries and empties every queue. All faults must have ended. The checkers report any
// message that is left.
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

// check runs the Jepsen harness's checkers on a history. They get no node samples or logs, so they do not check
// recovery time, agreement between nodes, cluster time or retry schedules.
func (l *simLoad) check(operations []history.Operation) checker.Report {
	report := checker.Check(operations, simCheckerOptions())
	if l.skewed {
		report.Violations = slices.DeleteFunc(report.Violations, simAssumesTimeouts)
	}
	// The checkers accept any rejection, but these clients send only valid requests, apart from stale receipt handles.
	for _, o := range operations {
		if o.Status == http.StatusBadRequest && (o.Handle == "" || o.Error == string(sqs.InternalFailure)) {
			text := fmt.Sprintf("a valid %s for %s%s was rejected with %s at %v", o.Kind, o.Queue, o.Topic, o.Error, o.Call)
			report.Violations = append(report.Violations, checker.Violation{Property: "rejection", Text: text})
		}
	}
	return report
}

// simVerdict returns an error if the report has a violation, or a history that a checker could not decide.
func simVerdict(report checker.Report) error {
	if len(report.Violations)+len(report.Undecided) > 0 {
		return errors.New(report.String())
	}
	return nil
}
