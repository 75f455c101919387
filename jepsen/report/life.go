package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"holdfast.internal/jepsen/checker"
	"holdfast.internal/jepsen/history"
)

// maxSteps is the maximum number of operations shown for one message.
const maxSteps = 24

// life is the history of one message, together with the operations that prove a violation.
type life struct {
	Message string // message ID; "" if the violation does not concern a message
	Steps   []step
	Omitted int
	Chart   *chart
}

// step is one operation in the history of a message.
type step struct {
	*history.Operation
	Proof         bool
	Asked, Answer string
}

// lifeOf traces the message of a violation through the history by its ID, its receipt handles and its body. The body is
// all that identifies a send without a response or a raw delivery.
func (h *record) lifeOf(v checker.Violation) *life {
	handles, bodies := map[string]int{}, map[string]bool{} // handles maps each receipt handle to its receive count
	for _, o := range h.operations {
		if d := deliveryOf(o, v.Message); d != nil {
			handles[d.Handle], bodies[d.Body] = d.Count, true
		}
		if v.Message != "" && o.MessageID == v.Message {
			bodies[o.Body] = true
		}
	}
	delete(handles, "")
	delete(bodies, "")
	l := &life{Message: v.Message}
	for _, o := range h.operations {
		count, handled := handles[o.Handle]
		proof := slices.Contains(v.Operations, o.ID)
		delivered := slices.ContainsFunc(o.Messages, func(d history.Delivery) bool { return bodies[d.Body] })
		if proof || handled || bodies[o.Body] || delivered {
			l.Steps = append(l.Steps, step{o, proof, describeCall(o, count), describeResponse(o, v.Message)})
		}
	}
	l.shorten(v.Time)
	l.draw(h, v.Time)
	return l
}

func deliveryOf(o *history.Operation, message string) *history.Delivery {
	for i, d := range o.Messages {
		if message != "" && (d.MessageID == message || d.PublishID == message) {
			return &o.Messages[i]
		}
	}
	return nil
}

// example returns the history of the most often delivered message, or nil if no message was delivered.
func (h *record) example() *life {
	var chosen checker.Violation
	most := -1
	for _, o := range h.operations {
		for _, d := range o.Messages {
			if d.Count > most {
				most, chosen.Message, chosen.Time = d.Count, d.MessageID, o.Call
			}
		}
	}
	if chosen.Message == "" {
		return nil
	}
	return h.lifeOf(chosen)
}

// shorten trims l to maxSteps steps. It prefers the steps that prove the violation, and then the steps closest to t.
func (l *life) shorten(t time.Duration) {
	slices.SortStableFunc(l.Steps, func(a, b step) int {
		switch {
		case a.Proof == b.Proof:
			return cmp.Compare((lastHeard(a.Operation) - t).Abs(), (lastHeard(b.Operation) - t).Abs())
		case a.Proof:
			return -1
		}
		return 1
	})
	l.Omitted, l.Steps = max(len(l.Steps)-maxSteps, 0), first(l.Steps, maxSteps)
	slices.SortFunc(l.Steps, func(a, b step) int {
		return cmp.Or(cmp.Compare(lastHeard(a.Operation), lastHeard(b.Operation)), cmp.Compare(a.ID, b.ID))
	})
}

// draw builds a chart that shows the steps below the cluster's lanes. Its time range includes t.
func (l *life) draw(h *record, t time.Duration) {
	const margin = 3 * time.Second
	from, to := t, t
	for _, s := range l.Steps {
		from, to = min(from, s.Call), max(to, lastHeard(s.Operation))
	}
	c := newChart("Faults, nodes and the operations of the table below", max(from-margin, 0), min(to+margin, max(to, h.end)))
	h.drawCluster(c)
	c.lane("", laneHeight/2)
	for _, s := range l.Steps {
		y, end := c.lane(fmt.Sprintf("#%d %s", s.ID, s.Kind), laneHeight), lastHeard(s.Operation)
		if hidden := s.hides(); hidden > 0 {
			c.bar(y, s.Call, s.Call+hidden, "hidden", s.Asked) // measured from the call, since only that much is certain
		}
		c.bar(y, s.Call, end, shadeClasses[shadeOf(s.Operation)], s.Answer)
		c.Labels = append(c.Labels, label{c.x(end) + 2*columnWidth, y + laneHeight/2, "", s.Node})
	}
	l.Chart = c
}

// hides returns the delay or visibility timeout that the step applied to a message, or 0 if it did not succeed.
func (s step) hides() time.Duration {
	if s.Outcome != history.OK || s.Kind == history.Receive && len(s.Messages) == 0 {
		return 0
	}
	return max(s.Delay, s.Visibility)
}

// phrases is a list of details.
type phrases []string

func (p *phrases) addIf(condition bool, format string, arguments ...any) {
	if condition {
		*p = append(*p, fmt.Sprintf(format, arguments...))
	}
}

// describeCall describes o's request. count is the receive count that belongs to its receipt handle, or 0.
func describeCall(o *history.Operation, count int) string {
	if o.Kind == history.Post {
		return "delivery to endpoint " + o.Subscription
	}
	p := phrases{string(o.Kind) + " " + cmp.Or(o.Queue, o.Topic)}
	p.addIf(o.Subscription != "" && o.Subscription != o.Queue, "subscription %s", o.Subscription)
	switch o.Kind {
	case history.Tag, history.Set, history.CreateQueue, history.SetTopic:
		p = append(p, fmt.Sprintf("value %q", o.Body))
	case history.Publish, history.PutEvent:
		p = append(p, fmt.Sprint("level ", o.Level))
	case history.Subscribe, history.SetFilter:
		p = append(p, o.Filter.String())
	case history.Receive, history.Change, history.Defer:
		p.addIf(o.Visibility >= 0, "visibility timeout %s", o.Visibility)
		p.addIf(o.Visibility < 0, "default visibility timeout")
	}
	p.addIf(o.Group != "", "group %s", o.Group)
	p.addIf(o.DedupID != "", "deduplication ID %s", o.DedupID)
	p.addIf(o.Delay > 0, "delay %s", o.Delay)
	p.addIf(count > 0, "handle from receive %d", count)
	p.addIf(o.Phase == history.Drain, "in the final drain")
	return strings.Join(p, ", ")
}

// describeResponse describes o's response, focusing on the message with the given ID.
func describeResponse(o *history.Operation, message string) string {
	switch {
	case o.Kind == history.Post:
		p := phrases{"endpoint: " + o.Text}
		p.addIf(o.Status != 0, "status %d", o.Status)
		return strings.Join(p, ", ")
	case o.Kind == history.Invocation:
		p := phrases{"function " + o.Text}
		p.addIf(o.Status != 0, "status %d", o.Status)
		if d := deliveryOf(o, message); d != nil {
			p = append(p, fmt.Sprint("this message, receive count ", d.Count))
			p.addIf(slices.Contains(o.Names, message), "reported as processed")
		}
		return strings.Join(p, ", ")
	case o.Outcome == history.Info:
		return "outcome unknown: " + o.Error
	case o.Outcome == history.Fail:
		return "failed: " + o.Error
	}
	p := phrases{"ok"}
	sequence := o.Sequence
	if d := deliveryOf(o, message); d != nil {
		p, sequence = append(p, fmt.Sprint("this message, receive count ", d.Count)), d.Sequence
	} else {
		p.addIf(o.Kind == history.Receive && len(o.Messages) == 0, "no message")
		for _, d := range o.Messages {
			p = append(p, "message "+d.MessageID)
		}
	}
	p.addIf(o.MessageID != "" && o.MessageID == message, "this message")
	p.addIf(o.MessageID != "" && o.MessageID != message, "message %s", o.MessageID)
	p.addIf(sequence != "", "sequence number %s", sequence)
	p.addIf(o.Value != "", "value %q", o.Value)
	p.addIf(o.Names != nil, "names %q", o.Names)
	p.addIf(o.Kind == history.Count, "%d visible, %d in flight, %d delayed", o.Visible, o.InFlight, o.Delayed)
	return strings.Join(p, ", ")
}
