package checker

import (
	"cmp"
	"slices"
	"time"

	"holdfast.internal/jepsen/history"
)

// cluster holds the status samples of the nodes, the injected faults, and the stalls of the harness.
type cluster struct {
	samples []history.Sample            // sorted by call time
	byNode  map[string][]history.Sample // each node's samples, sorted by call time
	faults  []*history.Operation
	stalls  []*history.Operation
}

func newCluster(operations []history.Operation, samples []history.Sample) *cluster {
	c := &cluster{samples: slices.Clone(samples), byNode: map[string][]history.Sample{}}
	slices.SortStableFunc(c.samples, func(a, b history.Sample) int { return cmp.Compare(a.Call, b.Call) })
	for _, s := range c.samples {
		c.byNode[s.Node] = append(c.byNode[s.Node], s)
	}
	for i := range operations {
		switch o := &operations[i]; o.Kind {
		case history.Fault:
			c.faults = append(c.faults, o)
		case history.Stall:
			c.stalls = append(c.stalls, o)
		}
	}
	return c
}

// faultsWithin returns the faults that overlap the interval [from, until].
func (c *cluster) faultsWithin(from, until time.Duration) (faults []*history.Operation) {
	for _, f := range c.faults {
		if f.Call <= until && from <= f.Return {
			faults = append(faults, f)
		}
	}
	return faults
}

// stoodStill returns how long the harness was stalled within the interval [from, until].
func (c *cluster) stoodStill(from, until time.Duration) (sum time.Duration) {
	for _, s := range c.stalls {
		sum += max(0, min(s.Call, until)-max(s.Call-s.Wait, from))
	}
	return sum
}

// split returns the samples that were requested before t, and those requested at or after t.
func (c *cluster) split(t time.Duration) (before, after []history.Sample) {
	i, _ := slices.BinarySearchFunc(c.samples, t, func(s history.Sample, t time.Duration) int { return cmp.Compare(s.Call, t) })
	return c.samples[:i], c.samples[i:]
}

// leader returns the last sample of a serving leader before t; the zero Sample if there is none.
func (c *cluster) leader(t time.Duration) history.Sample {
	before, _ := c.split(t)
	for _, s := range slices.Backward(before) {
		if s.Ready && s.Role == history.Leader && s.Return < t {
			return s
		}
	}
	return history.Sample{}
}

// elections returns an upper bound on the number of leaders elected between from and until. The bound is known once a
// majority has been sampled after until, because one of those nodes must have voted for the latest leader.
func (c *cluster) elections(from, until time.Duration) (count int, known bool) {
	first := c.leader(from).Term
	last, seen := first, map[string]bool{}
	_, after := c.split(until)
	for _, s := range after {
		if s.Ready {
			last, seen[s.Node] = max(last, s.Term), true
		}
		if 2*len(seen) > len(c.byNode) {
			return int(last - first), true
		}
	}
	return 0, false
}

// atLeader attributes a violation that is not tied to a response to the node that was leader at the time.
func (r *run) atLeader(where Violation) Violation {
	where.Node = r.cluster.leader(where.Time).Node
	return where
}

// seenIn returns a Violation with the time and node of sample s.
func seenIn(s history.Sample) Violation { return Violation{Time: s.Return, Node: s.Node} }
