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

// maxSteps is how many operations of a life are shown.
const maxSteps = 24

// life is what happened to one message, together with the operations that prove a violation.
type life struct {
	Message string // "" if the violation is about none
	Steps   []step
	Omitted int
	Chart   *chart
}

// step is an operation of a life.
type step struct {
	*history.Operation
	Proof         bool
	Asked, Answer string
}

// lifeOf follows the message of a violation through the history: by its id, by the handles
// that it got, and by its body, which is all that a send without an answer or a raw copy has.
func (h *record) lifeOf(v checker.Violation) *life {
	handles, bodies := map[string]int{}, map[string]bool{} // a handle with its receive count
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

// example returns the life of the message that was handed out most often, or nil.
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

// shorten keeps the proof before other steps, and of each what is nearest to a time.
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

// draw makes a chart of the steps below the cluster, which includes the time t.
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
			c.bar(y, s.Call, s.Call+hidden, "hidden", s.Asked) // from the call, since no more is certain
		}
		c.bar(y, s.Call, end, shadeClasses[shadeOf(s.Operation)], s.Answer)
		c.Labels = append(c.Labels, label{c.x(end) + 2*columnWidth, y + laneHeight/2, "", s.Node})
	}
	l.Chart = c
}

// hides is for how long a step has asked to hide a message, with success.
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

// describeCall tells what was asked. Count is the receive count of its handle, or 0.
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

// describeResponse tells the answer, as far as it is about a message.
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
