package checker

import (
	"cmp"
	"crypto/md5"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	"holdfast.internal/jepsen/history"
)

// checkPhantom checks each delivery against the send that its body identifies.
func checkPhantom(r *run, v *verdict) {
	for i := range r.all {
		o := &r.all[i]
		if o.Kind == history.Send && o.Outcome == history.OK && o.MD5 != digest(o.Body) {
			v.report(shownBy(o), "a send to queue %s was acknowledged %s with MD5 %s, but its body has %s", o.Queue, when(o), o.MD5, digest(o.Body))
		}
	}
	for _, m := range r.messages {
		for _, h := range m.deliveries {
			if fault := r.phantom(m, h); fault != "" {
				v.report(m.shownBy(h.Operation, r.sends[h.delivery.Body]), "%s was received %s, but %s", m, when(h.Operation), fault)
			}
			if first := m.deliveries[0].delivery; first.Body != h.delivery.Body {
				v.report(m.shownBy(h.Operation, m.deliveries[0].Operation), "%s was received %s with a different body than on its first receive", m, when(h.Operation))
			}
		}
	}
}

// phantom describes how a delivery contradicts its send, or returns "" if it does not.
func (r *run) phantom(m *message, h *delivered) string {
	d := h.delivery
	if _, err := history.ParseBody(d.Body); err != nil {
		return "its body is corrupt: " + err.Error()
	}
	if d.MD5 != digest(d.Body) {
		return fmt.Sprintf("its MD5OfBody is %s, and its body has %s", d.MD5, digest(d.Body))
	}
	send := r.sends[d.Body]
	switch {
	case send == nil:
		return "its body was never sent"
	case send.Outcome == history.Fail:
		return "its send was rejected"
	case !r.leadsTo(send.Queue, m.queue):
		return "it was sent to " + send.Queue
	case send.Call > h.Return:
		return fmt.Sprintf("it was sent later, %s", when(send))
	case r.filledByTasks(m.queue): // move tasks create new messages, so the IDs need not match
		return ""
	case send.Outcome == history.OK && send.MessageID != m.id:
		return "its send was acknowledged as " + send.MessageID
	case send.Group != d.Group || send.DedupID != d.DedupID && send.Queue == m.queue:
		return fmt.Sprintf("it has group %q and deduplication ID %q, but was sent with %q and %q", d.Group, d.DedupID, send.Group, send.DedupID)
	}
	return ""
}

func digest(body string) string {
	sum := md5.Sum([]byte(body))
	return hex.EncodeToString(sum[:])
}

// checkCopies reports a body that appears under two message IDs in one queue.
func checkCopies(r *run, v *verdict) {
	owner := map[bodyKey]*message{}
	for _, m := range r.messages {
		for _, h := range m.deliveries {
			o := owner[bodyKey{m.queue, h.delivery.Body}]
			if o != nil && o != m {
				v.report(m.shownBy(h.Operation, o.firstSeen()), "%s, received %s, is a second copy of message %s", m, when(h.Operation), o.id)
				break
			}
			owner[bodyKey{m.queue, h.delivery.Body}] = m
		}
	}
}

// checkTime checks that a message's sent and first-receive timestamps are the same in all its deliveries.
func checkTime(r *run, v *verdict) {
	for _, m := range r.messages {
		for i := 1; i < len(m.deliveries); i++ {
			p, h := m.deliveries[i-1].delivery, m.deliveries[i].delivery
			where := func() Violation { return m.shownBy(m.deliveries[i].Operation, m.deliveries[i-1].Operation) }
			if p.SentAt != h.SentAt {
				v.report(where(), "the SentTimestamp of %s changed from %d to %d %s", m, p.SentAt, h.SentAt, when(m.deliveries[i].Operation))
			}
			if p.FirstAt != h.FirstAt {
				v.report(where(), "the ApproximateFirstReceiveTimestamp of %s changed from %d to %d %s", m, p.FirstAt, h.FirstAt, when(m.deliveries[i].Operation))
			}
		}
	}
}

// checkLoss reports acknowledged messages that disappeared although no client can have deleted them. It runs only if
// the queues were drained.
func checkLoss(r *run, v *verdict) {
	if !r.options.Drained {
		return
	}
	var lost []*message
	byProcess := map[int]*losses{}
	for _, m := range r.messages {
		if m.send == nil {
			continue
		}
		l := byProcess[m.send.Process]
		if l == nil {
			l = newLosses(m.send.Process)
			byProcess[m.send.Process] = l
		}
		isLost := m.final().lost() != ""
		l.add(m.send, isLost)
		if isLost {
			lost = append(lost, m)
		}
	}
	summaries := map[int]string{}
	for process, l := range byProcess {
		summaries[process] = l.summary()
	}
	for _, m := range lost {
		v.report(m.shownBy(cmp.Or(m.final().lastDelivery().receive(), m.accepts[0]), m.accepts[0]),
			"%s was acknowledged %s and is lost: %s; %s", m, when(m.accepts[0]), m.final().lost(), summaries[m.send.Process])
	}
}

// lost describes how an acknowledged message was lost, or returns "" if it was not.
func (m *message) lost() string {
	if min(m.deletable(), m.wiped) != history.Never {
		return ""
	}
	if len(m.deliveries) == 0 {
		return "it was never received, not even in the final drain"
	}
	for _, h := range m.deliveries {
		if h.Phase == history.Drain {
			return ""
		}
	}
	last := m.lastDelivery()
	return fmt.Sprintf("it was last received %s (receive count %d), was not deleted, and never reappeared in any queue",
		when(last.Operation), last.delivery.Count)
}

// losses records the acknowledged sends of one client process, and which of them were lost. The pattern hints at the
// cause: the losses may be the last sends before a fault, or a gap in the middle.
type losses struct {
	process int
	sends   []*history.Operation
	lost    map[*history.Operation]bool
}

func newLosses(process int) *losses {
	return &losses{process: process, lost: map[*history.Operation]bool{}}
}

func (l *losses) add(send *history.Operation, lost bool) {
	l.sends = append(l.sends, send)
	if lost {
		l.lost[send] = true
	}
}

// maxStretches limits the runs of lost and kept sends in a summary, because every loss report repeats the summary.
const maxStretches = 20

func (l *losses) summary() string {
	if len(l.lost) == 0 {
		return ""
	}
	slices.SortFunc(l.sends, func(a, b *history.Operation) int { return int(a.ID - b.ID) })
	var strip strings.Builder
	last := byte(0)
	for _, s := range l.sends {
		c := byte('.')
		if l.lost[s] {
			c = 'X'
		}
		if c != last {
			if strip.Len() == maxStretches {
				strip.WriteString(" and so on")
				break
			}
			strip.WriteByte(c)
		}
		last = c
	}
	return fmt.Sprintf("process %d lost %d of %d acknowledged sends, in order: %s (X: consecutive lost sends)", l.process, len(l.lost), len(l.sends), strip.String())
}

// checkDelete reports a delivery that started after a delete of the message was acknowledged.
func checkDelete(r *run, v *verdict) {
	for _, m := range r.messages {
		for _, d := range m.deletes {
			if d.Outcome != history.OK {
				continue
			}
			if m.next != nil && d.Return < min(m.movable, m.next.firstSeen().Return) { // if it arrived before the delete, P13-move reports it
				arrival := m.next.firstSeen()
				v.report(m.shownBy(arrival, d), "%s was deleted %s, but appeared in queue %s %s", m, when(d), m.next.queue, when(arrival))
			}
			for _, h := range m.deliveries {
				if h.Call > d.Return {
					v.report(m.shownBy(h.Operation, d), "%s was deleted %s, but was received again %s", m, when(d), when(h.Operation))
				}
			}
		}
	}
}

// checkDelay reports delayed messages that became visible too early or too late.
func checkDelay(r *run, v *verdict) {
	for _, m := range r.messages {
		if len(m.deliveries) == 0 {
			continue
		}
		first := m.deliveries[0]
		send := r.sends[first.delivery.Body]
		if send == nil || send.Call > first.Return || send.Queue != m.queue {
			continue // either a phantom, which checkPhantom reports, or moved from another queue
		}
		delay := send.Delay
		if delay == history.QueueDefault {
			delay = r.options.Queues[m.queue].Delay
		}
		if delay > 0 {
			v.counters[DelayedMessages]++
		}
		if first.Return < send.Call+delay {
			v.report(m.shownBy(first.Operation, send), "%s was sent %s with a delay of %s, but was received %s, at least %s s early",
				m, when(send), delay, when(first.Operation), seconds(send.Call+delay-first.Return))
		}
		if send.Outcome != history.OK || first.delivery.Count != 1 {
			continue
		}
		if e := r.nothingThere(m.queue, r.overdue(send.Call, deadline(send.Return, delay)), first.Call); e != nil {
			v.report(m.shownBy(e, send, first.Operation), "%s was sent %s with a delay of %s, but a receive %s still returned nothing; it was first received %s",
				m, when(send), delay, when(e), when(first.Operation))
		}
	}
}

// checkResidue checks that each queue's message counts are zero after the final drain.
func checkResidue(r *run, v *verdict) {
	if !r.options.Drained {
		return
	}
	last := map[string]*history.Operation{}
	for _, c := range r.judged {
		counted := c.Kind == history.Count && c.Outcome == history.OK
		if c.Phase == history.Drain && (counted || c.Error == history.NoSuchQueue) {
			last[c.Queue] = c
		}
	}
	for _, queue := range sortedKeys(r.receives) {
		c := last[queue]
		switch {
		case c == nil:
			v.report(Violation{Queue: queue}, "the message counts of queue %s were not read after the drain", queue)
		case c.Visible != 0 || c.InFlight != 0 || c.Delayed != 0:
			v.report(shownBy(c), "queue %s returns no more messages, but %s it still counted %d visible, %d in flight and %d delayed",
				queue, when(c), c.Visible, c.InFlight, c.Delayed)
		}
	}
}
