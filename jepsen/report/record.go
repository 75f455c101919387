package report

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"sort"
	"strings"
	"time"

	"holdfast.internal/jepsen/history"
)

// record holds the operations and node status samples of a run, each sorted by time.
type record struct {
	operations []*history.Operation // all operations except faults and stalls
	faults     []*history.Operation
	stalls     []*history.Operation
	samples    map[string][]*history.Sample // keyed by node name
	nodes      []string                     // nodes that were sampled or received requests
	end        time.Duration
}

func newRecord(operations []history.Operation, samples []history.Sample) *record {
	h := &record{samples: map[string][]*history.Sample{}, end: time.Second}
	nodes := map[string]bool{}
	for i := range operations {
		o := &operations[i]
		h.end, nodes[o.Node] = max(h.end, lastHeard(o)), true
		switch o.Kind {
		case history.Fault:
			h.faults = append(h.faults, o)
		case history.Stall:
			h.stalls = append(h.stalls, o)
		default:
			h.operations = append(h.operations, o)
		}
	}
	byCall := func(a, b *history.Operation) int { return cmp.Compare(a.Call, b.Call) }
	slices.SortStableFunc(h.operations, byCall)
	slices.SortStableFunc(h.faults, byCall)
	for i := range samples {
		s := &samples[i]
		h.end, nodes[s.Node] = max(h.end, seenAt(s)), true
		h.samples[s.Node] = append(h.samples[s.Node], s)
	}
	for _, list := range h.samples {
		slices.SortStableFunc(list, func(a, b *history.Sample) int { return cmp.Compare(seenAt(a), seenAt(b)) })
	}
	delete(nodes, "")
	h.nodes = slices.Sorted(maps.Keys(nodes))
	return h
}

// lastHeard returns the time of an operation's response, or of its call if there was no response.
func lastHeard(o *history.Operation) time.Duration {
	if o.Return == history.Never {
		return o.Call
	}
	return o.Return
}

// seenAt returns the time from which a sample applies: Call if the node did not respond, and Return otherwise.
func seenAt(s *history.Sample) time.Duration {
	if s.Role == "" {
		return s.Call
	}
	return s.Return
}

// sampleAt returns the node's last sample at or before t, or nil.
func (h *record) sampleAt(node string, t time.Duration) *history.Sample {
	list := h.samples[node]
	if i := sort.Search(len(list), func(i int) bool { return seenAt(list[i]) > t }); i > 0 {
		return list[i-1]
	}
	return nil
}

// rolesAt describes the role that each node had last reported at time t.
func (h *record) rolesAt(t time.Duration) string {
	var roles []string
	for _, node := range h.nodes {
		if s := h.sampleAt(node, t); s != nil {
			roles = append(roles, node+": "+describeRole(s))
		}
	}
	return strings.Join(roles, "; ")
}

func describeRole(s *history.Sample) string {
	switch s.Role {
	case "":
		return "no response"
	case history.Leader:
		return fmt.Sprintf("leader, term %d", s.Term)
	}
	return s.Role
}

// faultsAround describes the last fault that started at or before t, and the first fault that started after t.
func (h *record) faultsAround(t time.Duration) (last, next string) {
	i := sort.Search(len(h.faults), func(i int) bool { return h.faults[i].Call > t })
	if i > 0 {
		last = describeFault(h.faults[i-1])
	}
	if i < len(h.faults) {
		next = describeFault(h.faults[i])
	}
	return last, next
}

func faultName(f *history.Operation) string {
	if len(f.Nodes) == 0 {
		return f.Fault
	}
	return f.Fault + " on " + strings.Join(f.Nodes, ", ")
}

func describeFault(f *history.Operation) string {
	text := faultName(f) + " from " + seconds(f.Call)
	if f.Return != history.Never {
		text += " to " + seconds(f.Return)
	}
	if f.Text != "" {
		text += " (" + f.Text + ")"
	}
	return text
}
