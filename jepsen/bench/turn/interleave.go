package turn

import (
	"context"
	"slices"
	"time"

	"holdfast.internal/jepsen/bench"
)

// slice is how long a contender runs before the next one takes over. It is much longer than a request, but shorter than
// the speed fluctuations of a shared machine, which last about a second.
const slice = 250 * time.Millisecond

// Contender is a load and the nodes that serve it.
type Contender struct {
	Nodes Holdfast
	Steps []bench.Step

	// Background is a second load, which runs whenever Steps are timed. Its cost is included in CPU and Counts.
	Background []bench.Step
}

// Outcome is the result of one contender's turn. CPU and Counts include the work of its nodes between its time slices,
// so background work is never charged to another contender. Others covers the slices of all contenders.
type Outcome struct {
	Result
	Counts
	Between time.Duration // CPU time that the nodes used between the contender's time slices

	SystemCallsPerMessage float64 // sampled after the turn; 0 if tracing is not available
	BackgroundRate        float64 // messages per second of Contender.Background
}

// Interleave runs one turn for each contender, and ignores t.PIDs. The turns are cut into slices
// that alternate in a balanced order, so that all contenders see the same machine speed.
func (t Turn) Interleave(ctx context.Context, contenders []Contender) (_ []Outcome, err error) {
	var meters []*meter
	var pids []int
	for _, c := range contenders {
		if err := t.warmUp(ctx, slices.Concat(c.Steps, c.Background)); err != nil {
			return nil, err
		}
		meters, pids = append(meters, &meter{Contender: c}), append(pids, c.Nodes.PIDs...)
	}
	for _, m := range meters {
		if m.before, err = m.Nodes.count(ctx); err != nil {
			return nil, err
		}
	}
	whole, err := watch(pids, func() error { return t.alternate(ctx, meters) })
	if err != nil {
		return nil, err
	}
	outcomes := make([]Outcome, len(meters))
	for i, m := range meters {
		n := len(m.Nodes.PIDs)
		if outcomes[i], err = m.outcome(ctx, whole.CPU[:n:n], whole.Others); err != nil {
			return nil, err
		}
		whole.CPU = whole.CPU[n:]
	}
	for i, c := range contenders {
		if outcomes[i].SystemCallsPerMessage, err = t.systemCallsPerMessage(ctx, c); err != nil {
			return nil, err
		}
	}
	return outcomes, nil
}

func (t Turn) alternate(ctx context.Context, meters []*meter) error {
	n := 1
	if len(meters) > 1 {
		n = max(int(t.Duration/slice), 1)
	}
	t.Duration /= time.Duration(n)
	for i := range n {
		for _, m := range balancedOrder(meters, i) {
			if err := m.background.during(ctx, m.Background, func(ctx context.Context) error { return m.runSlice(ctx, t) }); err != nil {
				return err
			}
		}
	}
	return nil
}

// balancedOrder rotates the order in each pass, and reverses it after each full rotation.
// Three contenders therefore go through all six permutations in six passes.
func balancedOrder[T any](all []T, pass int) []T {
	order := Order(all, pass)
	if pass/len(all)%2 == 1 {
		slices.Reverse(order)
	}
	return order
}

// meter accumulates the measurements from the time slices of one contender.
type meter struct {
	Contender
	before     Counts
	messages   int
	latencies  []time.Duration
	background background

	elapsed, busy time.Duration // busy is elapsed multiplied by the CPU utilization
	own, nodes    time.Duration // CPU time of the load generator and of the nodes
}

func (m *meter) runSlice(ctx context.Context, t Turn) error {
	u, err := watch(m.Nodes.PIDs, func() error {
		messages, latencies, err := t.repeat(ctx, m.Steps, t.Duration)
		m.messages, m.latencies = m.messages+messages, append(m.latencies, latencies...)
		return err
	})
	m.elapsed += u.Elapsed
	m.busy += time.Duration(u.Busy * float64(u.Elapsed))
	m.own += u.Own
	m.nodes += u.TotalCPU()
	return err
}

func (m *meter) outcome(ctx context.Context, cpu []time.Duration, others float64) (Outcome, error) {
	u := Usage{Elapsed: m.elapsed, Busy: float64(m.busy) / float64(m.elapsed), Others: others, Own: m.own, CPU: cpu}
	r, err := newResult(u, m.messages, m.latencies)
	if err != nil {
		return Outcome{}, err
	}
	after, err := m.Nodes.count(ctx)
	return Outcome{Result: r, Counts: after.since(m.before), Between: u.TotalCPU() - m.nodes, BackgroundRate: m.background.rate()}, err
}
