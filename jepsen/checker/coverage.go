package checker

import (
	"fmt"
	"slices"

	"holdfast.internal/jepsen/history"
)

// Coverage counts the situations that a history contains. A run with too little coverage proves nothing.
type Coverage struct {
	Operations    int // client operations, excluding faults
	Unknown       int // client operations with an unknown outcome
	Faults        int
	Sent          int // acknowledged sends
	Handouts      int
	Redeliveries  int // deliveries with a receive count above 1
	Deletes       int // acknowledged deletes
	Changes       int // acknowledged visibility changes
	Superseded    int // acknowledged deletes with an old handle, after the message was redelivered
	AcrossFaults  int // acknowledged deletes and changes with a handle issued before a fault and used after it
	LeasesAcross  int // redeliveries where a fault began since the previous delivery
	DelaysAcross  int // first deliveries of delayed messages where a fault began since the send
	EmptyReceives int

	// The remaining counts apply to FIFO queues.
	InOrder      int // deliveries of messages that follow another delivered message in their group
	Repeats      int // acknowledged sends that were deduplicated to an earlier message's ID
	RepeatAcross int // Repeats where a fault began since the original message was stored
	Renewals     int // messages that reuse the deduplication ID of an earlier message
	Retried      int // acknowledged sends that reuse the deduplication ID of an unanswered send
}

func (c Coverage) String() string {
	text := fmt.Sprintf("%d operations (%.1f %% unknown), %d faults, %d sent, %d received (%d redelivered), %d deleted (%d by old handles), %d changed; "+
		"across faults: %d handles used, %d visibility timeouts, %d delays; %d empty receives",
		c.Operations, 100*float64(c.Unknown)/float64(max(c.Operations, 1)), c.Faults, c.Sent, c.Handouts, c.Redeliveries,
		c.Deletes, c.Superseded, c.Changes, c.AcrossFaults, c.LeasesAcross, c.DelaysAcross, c.EmptyReceives)
	if c.InOrder+c.Repeats > 0 {
		text += fmt.Sprintf("; FIFO: %d in order, %d repeated sends (%d across faults, %d after an unknown outcome), %d IDs reused",
			c.InOrder, c.Repeats, c.RepeatAcross, c.Retried, c.Renewals)
	}
	return text
}

func cover(r *run) Coverage {
	var c Coverage
	var faults []history.Operation
	for _, o := range r.all {
		switch {
		case o.Kind == history.Fault:
			faults = append(faults, o)
			continue
		case !o.Kind.ByClient():
			continue
		case o.Outcome == history.Info:
			c.Unknown++
		case o.Kind == history.Send && o.Outcome == history.OK:
			c.Sent++
		case o.Kind == history.Receive && o.Outcome == history.OK && len(o.Messages) == 0:
			c.EmptyReceives++
		}
		c.Operations++
	}
	c.Faults = len(faults)
	for _, m := range r.messages {
		c.coverMessage(r, m, faults)
	}
	c.coverFIFO(r, faults)
	return c
}

// between reports whether a fault began after the operation from returned and before the operation to was called.
func between(faults []history.Operation, from, to *history.Operation) bool {
	return slices.ContainsFunc(faults, func(f history.Operation) bool { return f.Call > from.Return && f.Call < to.Call })
}

func (c *Coverage) coverMessage(r *run, m *message, faults []history.Operation) {
	between := func(from, to *history.Operation) bool { return between(faults, from, to) }
	issued := map[string]*history.Operation{}
	for i, h := range m.deliveries {
		c.Handouts++
		issued[h.delivery.Handle] = h.Operation
		if h.delivery.Count > 1 {
			c.Redeliveries++
		}
		if i > 0 && m.deliveries[i-1].delivery.Count+1 == h.delivery.Count && between(m.deliveries[i-1].Operation, h.Operation) {
			c.LeasesAcross++
		}
	}
	for _, o := range slices.Concat(m.deletes, m.changes) {
		if o.Outcome != history.OK {
			continue
		}
		from := issued[o.Handle]
		if from != nil && between(from, o) {
			c.AcrossFaults++
		}
		if o.Kind == history.Change {
			c.Changes++
			continue
		}
		c.Deletes++
		if last := m.deliveries[len(m.deliveries)-1].Operation; last != from && last.Return < o.Call {
			c.Superseded++
		}
	}
	if len(m.deliveries) == 0 {
		return
	}
	first := m.deliveries[0]
	if s := r.sends[first.delivery.Body]; s != nil && s.Delay > 0 && first.delivery.Count == 1 && s.Outcome == history.OK && between(s, first.Operation) {
		c.DelaysAcross++
	}
}

// retried takes the sends with one deduplication ID, and counts the acknowledged sends that follow a send with an
// unknown outcome.
func retried(sends []*history.Operation) (count int) {
	first := slices.IndexFunc(sends, func(o *history.Operation) bool { return o.Outcome == history.Info })
	if first < 0 {
		return 0
	}
	for _, o := range sends[first:] {
		if o.Outcome == history.OK {
			count++
		}
	}
	return count
}

func (c *Coverage) coverFIFO(r *run, faults []history.Operation) {
	groups, _, _ := r.groups()
	for _, g := range groups {
		for _, m := range g[1:] {
			c.InOrder += len(m.deliveries)
		}
	}
	for _, sends := range r.repeats {
		c.Retried += retried(sends)
	}
	for _, messages := range r.byDedup() {
		c.Renewals += len(messages) - 1
		for _, m := range messages {
			for _, o := range m.accepts {
				if origin := m.origin(r); origin != nil && origin != o {
					c.Repeats++
					if between(faults, origin, o) {
						c.RepeatAcross++
					}
				}
			}
		}
	}
}
