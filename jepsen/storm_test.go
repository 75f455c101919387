package jepsen_test

import (
	"context"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	"holdfast.internal/jepsen/checker"
	"holdfast.internal/jepsen/fault"
	"holdfast.internal/jepsen/history"
	"holdfast.internal/jepsen/workload"
)

// storm runs a load against brokers that are repeatedly stopped and restarted, and records the history.
type storm struct {
	t        testing.TB
	seed     uint64
	random   *rand.Rand
	file     *os.File
	recorder *history.Recorder
	options  checker.Options // options for checking the history
	load     loader
	stop     func() // stops the load and waits for outstanding calls
}

// loader is a workload that can generate load and then drain its queues.
type loader interface {
	Drive(context.Context)
	Drain(context.Context) bool
}

// demand is a coverage requirement: a situation that must occur at least want times for a run to be meaningful.
type demand struct {
	what      string
	got, want int
}

// demands returns the coverage requirements of a plan, each paired with what the run achieved.
type demands func(checker.Coverage, killPlan) []demand

func newStorm(t testing.TB) *storm {
	t.Helper()
	seed := newSeed(t)
	file, err := os.Create(filepath.Join(t.ArtifactDir(), "history.jsonl"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { file.Close() })
	return &storm{
		t: t, seed: seed, random: rand.New(rand.NewPCG(seed, 1<<32)), file: file, recorder: history.NewRecorder(file),
	}
}

// newSeed returns a new random seed and logs it.
func newSeed(t testing.TB) uint64 {
	t.Helper()
	seed := uint64(time.Now().UnixNano())
	t.Logf("seed %d", seed)
	return seed
}

// clients returns three producers and six consumers for an endpoint. If transport is nil, each has its own connection.
func (s *storm) clients(endpoint string, transport http.RoundTripper) workload.Standard {
	return workload.Standard{
		Endpoint: endpoint, Transport: transport, Recorder: s.recorder, Run: "s" + strconv.FormatUint(s.seed, 36),
		Producers: 3, Consumers: 6, Pause: 15 * time.Millisecond, Seed: s.seed,
	}
}

// setup returns a client for creating the queues that clients will use.
func (s *storm) setup(clients workload.Standard) *workload.Client {
	return &workload.Client{
		Endpoint: clients.Endpoint, Recorder: s.recorder, Timeout: timeout, HTTP: &http.Client{Transport: clients.Transport},
	}
}

// standard creates two standard queues, and returns a workload that runs clients against them.
func (s *storm) standard(clients workload.Standard) loader {
	s.t.Helper()
	setup := s.setup(clients)
	clients.Queues = []workload.Queue{createQueue(s.t, setup, "short", "2"), createQueue(s.t, setup, "long", "4")}
	s.options.Queues = map[string]checker.Queue{
		"short": {VisibilityTimeout: 2 * time.Second}, "long": {VisibilityTimeout: 4 * time.Second},
	}
	return clients
}

// ordered creates two FIFO queues, one for each DeduplicationScope, and returns a workload that runs clients against
// them. window is the nodes' deduplication window.
func (s *storm) ordered(clients workload.Standard, window time.Duration) loader {
	s.t.Helper()
	setup := s.setup(clients)
	clients.Queues = []workload.Queue{
		createFIFO(s.t, setup, "queue.fifo", "2", "queue"), createFIFO(s.t, setup, "group.fifo", "2", "messageGroup"),
	}
	q := checker.Queue{VisibilityTimeout: 2 * time.Second, FIFO: true, DedupWindow: window}
	byGroup := q
	byGroup.DedupByGroup = true
	s.options.Queues = map[string]checker.Queue{"queue.fifo": q, "group.fifo": byGroup}
	return workload.FIFO{Standard: clients, Groups: 20}
}

// start runs a load in the background until s.stop is called or the test ends.
func (s *storm) start(load loader) {
	ctx, cancel := context.WithCancel(context.WithoutCancel(s.t.Context()))
	driven := make(chan struct{})
	go func() {
		defer close(driven)
		load.Drive(ctx)
	}()
	s.load = load
	s.stop = func() {
		cancel()
		<-driven
	}
	s.t.Cleanup(s.stop)
}

// judge drains the queues and checks the history against the delivery guarantees. The load must have stopped.
func (s *storm) judge() checker.Coverage {
	s.t.Helper()
	s.options.Drained = drain(s.t, s.load)
	report := checker.Check(s.recorder.Operations(), s.options)
	s.t.Log(report.Coverage)
	if len(report.Violations) > 0 {
		s.t.Errorf("seed %d, history in %s:\n%s", s.seed, s.file.Name(), report)
	}
	if err := s.recorder.Err(); err != nil {
		s.t.Error(err)
	}
	return report.Coverage
}

// coverage returns the situations that the run has exercised so far.
func (s *storm) coverage() checker.Coverage {
	return checker.Check(s.recorder.Operations(), s.options).Coverage
}

// strikes injects the planned number of faults. On a slow machine it continues until the coverage requirements are met,
// up to four times the planned number.
func (s *storm) strikes(plan killPlan, strike func(), demands demands) {
	s.t.Helper()
	enough := func() bool {
		return len(missed(demands(s.coverage(), plan))) == 0
	}
	for i := 0; i < plan.kills || i < 4*plan.kills && !enough(); i++ {
		time.Sleep(plan.low + time.Duration(s.random.Int64N(int64(plan.high-plan.low))))
		strike()
	}
}

func missed(demands []demand) (short []demand) {
	for _, d := range demands {
		if d.got < d.want {
			short = append(short, d)
		}
	}
	return short
}

// expect fails the test if a coverage requirement is not met.
func expect(t testing.TB, demands []demand) {
	t.Helper()
	for _, d := range missed(demands) {
		t.Errorf("%d %s, want at least %d: the run proves too little", d.got, d.what, d.want)
	}
}

// drain empties a workload's queues, and reports whether it succeeded. The timeout is generous, because the time needed
// depends on the machine.
func drain(t testing.TB, load loader) bool {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	drained := load.Drain(ctx)
	if !drained {
		t.Error("the queues are not empty after five minutes of draining")
	}
	return drained
}

func kill(t testing.TB, node *fault.Node, recorder *history.Recorder) {
	t.Helper()
	if !node.Running() {
		t.Fatal("the node has ended by itself")
	}
	if err := node.Kill(); err != nil {
		t.Fatal(err)
	}
	recorder.Fault("kill")
}
