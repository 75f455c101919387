package sqs_test

import (
	"cmp"
	"fmt"
	"slices"

	"holdfast.internal/sqs"
)

// The model stores the parking time in each message of a parked group, so a group stops being parked when its last
// message is dropped.

func (x *modelMessage) receiveNumber() uint32 { return uint32(x.received + x.uncounted) }

// stored returns the messages of a group, including expired messages that are not dropped yet.
func (q *modelQueue) stored(group string) []*modelMessage {
	all := slices.DeleteFunc(slices.Concat(q.fair.ghosts, q.messages), func(x *modelMessage) bool { return x.group != group })
	slices.SortFunc(all, func(a, b *modelMessage) int { return cmp.Compare(a.sequence, b.sequence) })
	return all
}

// add appends a message, which is parked if its group is.
func (q *modelQueue) add(x *modelMessage) {
	for _, messages := range [][]*modelMessage{q.fair.ghosts, q.messages} {
		if i := slices.IndexFunc(messages, func(other *modelMessage) bool { return other.group == x.group }); i >= 0 {
			x.parkedAt, x.parkedHead = messages[i].parkedAt, messages[i].parkedHead
		}
	}
	q.messages = append(q.messages, x)
}

func (q *modelQueue) park(now sqs.Time, group string) {
	all := q.stored(group)
	for _, x := range all {
		if x.parkedAt == 0 {
			x.parkedAt, x.parkedHead = now, all[0].sequence
		}
		q.breakAttempts(x)
	}
}

// parks reports whether a receive stops at a message because of ParkAfterReceives.
func (q *modelQueue) parks(x *modelMessage, target *modelQueue) bool {
	return q.parkAfter > 0 && x.received >= q.parkAfter && (target == nil || q.parkAfter <= q.maxReceives)
}

func (q *modelQueue) parkedGroups() (groups []sqs.ParkedGroup) {
	seen := map[string]bool{}
	for _, messages := range [][]*modelMessage{q.fair.ghosts, q.messages} {
		for _, x := range messages {
			if x.parkedAt == 0 || seen[x.group] {
				continue
			}
			seen[x.group] = true
			all := q.stored(x.group)
			groups = append(groups, sqs.ParkedGroup{
				Name: x.group, Since: x.parkedAt, Messages: len(all), HeadSequence: all[0].sequence, HeadReceives: all[0].received,
				HeadChanged: all[0].sequence != x.parkedHead,
			})
		}
	}
	slices.SortFunc(groups, func(a, b sqs.ParkedGroup) int {
		return cmp.Or(cmp.Compare(a.Since, b.Since), cmp.Compare(a.HeadSequence, b.HeadSequence))
	})
	return groups
}

func (q *modelQueue) censusControls(c *sqs.QueueCensus, now sqs.Time) {
	if q.pausedUntil > now {
		c.PausedUntil = q.pausedUntil
	}
	for i, g := range q.parkedGroups() {
		if i == 0 {
			c.LongestParked = g
		}
		c.ParkedGroups++
		c.ParkedMessages += g.Messages
	}
}

func (m *model) deadLetterProblem(q *modelQueue) *sqs.Error {
	switch {
	case q.target == "":
		return sqs.Invalid(sqs.ReasonNoDeadLetterQueue)
	case m.queue(q.target) == nil:
		return sqs.Invalid(sqs.ReasonDeadLetterQueueMissing, q.target)
	}
	return nil
}

func (m *model) control(now sqs.Time, q *modelQueue, e sqs.ControlEntry) *sqs.Error {
	change := func() *sqs.Error {
		c := sqs.ChangeMessageVisibilityBatch{Entries: []sqs.VisibilityEntry{{Receipt: e.Receipt, Timeout: e.Timeout}}}
		return q.change(now, c).(sqs.BatchResult).Errors[0]
	}
	x := q.message(e.Receipt)
	switch {
	case e.Action == sqs.ActionChangeVisibility, e.Receipt.Incarnation != q.incarnation:
		return change()
	case e.Action == sqs.ActionDeadLetter && m.deadLetterProblem(q) != nil:
		return m.deadLetterProblem(q)
	case e.Action == sqs.ActionPark && !q.fifo:
		return sqs.Invalid(sqs.ReasonParkNeedsFIFO)
	case x == nil:
		return sqs.Invalid(sqs.ReasonMessageGone)
	case x.receiveNumber() != e.Receipt.ReceiveNumber || x.visibleAt <= now:
		return modelExpired()
	case e.Action == sqs.ActionDeadLetter:
		q.finish(now, e.Receipt)
		q.discard(x)
		q.moveTo(now, m.queue(q.target), x)
		m.expire(now)
	case e.Action == sqs.ActionPark:
		x.visibleAt = now
		q.park(now, x.group)
	default:
		if err := change(); err != nil {
			return err
		}
		if x.counted {
			x.received, x.uncounted, x.counted = x.received-1, x.uncounted+1, false
		}
	}
	return nil
}

func (q *modelQueue) discard(x *modelMessage) {
	q.messages = slices.DeleteFunc(q.messages, func(other *modelMessage) bool { return other == x })
	q.calmDrained()
}

// parkingCommand applies a ParkGroup, UnparkGroup or UnparkGroups to the model.
func (m *model) parkingCommand(now sqs.Time, q *modelQueue, c sqs.Command) (sqs.Result, *sqs.Error) {
	if !q.fifo {
		return nil, sqs.Invalid(sqs.ReasonParkNeedsFIFO)
	}
	if c, ok := c.(sqs.ParkGroup); ok {
		if len(q.stored(c.GroupID)) == 0 {
			return nil, sqs.Refuse(sqs.ResourceNotFoundException, sqs.ReasonNoSuchGroup, c.GroupID)
		}
		q.park(now, c.GroupID)
		return sqs.Done{}, nil
	}
	one, isOne := c.(sqs.UnparkGroup)
	all, _ := c.(sqs.UnparkGroups)
	head := max(one.Head, all.Head)
	if err := m.deadLetterProblem(q); head == sqs.HeadDeadLetter && err != nil {
		return nil, err
	}
	r := sqs.UnparkGroupsResult{ParkedUpTo: cmp.Or(all.ParkedUpTo, now)}
	var moved []*modelMessage
	for _, g := range q.parkedGroups() {
		if isOne && g.Name != one.GroupID || g.Since > r.ParkedUpTo {
			continue
		}
		r.After = g.Cursor()
		if x := q.message(sqs.Receipt{Sequence: g.HeadSequence}); x != nil && head != sqs.HeadRetry && !g.HeadChanged {
			if x.hidden && x.visibleAt > now {
				r.Skipped++
				continue
			}
			r.HeadsRemoved++
			if q.discard(x); head == sqs.HeadDeadLetter {
				moved = append(moved, x)
			} else {
				q.deletion++
			}
		}
		r.Unparked++
		for _, x := range q.stored(g.Name) {
			x.parkedAt, x.received, x.uncounted, x.counted = 0, 0, x.uncounted+x.received, false
		}
	}
	for _, x := range moved {
		q.moveTo(now, m.queue(q.target), x)
	}
	switch {
	case !isOne:
		return r, nil
	case r.Skipped > 0:
		return nil, sqs.Invalid(sqs.ReasonHeadInFlight, one.GroupID)
	case r.Unparked == 0:
		return nil, sqs.Refuse(sqs.ResourceNotFoundException, sqs.ReasonGroupNotParked, one.GroupID)
	}
	return sqs.UnparkGroupsResult{Unparked: 1, HeadsRemoved: r.HeadsRemoved}, nil
}

// control returns a random command that uses the queue controls, such as pausing and parking.
func (g *generator) control(queue int) sqs.Command {
	q := key(modelQueues[queue])
	group, head := string(rune('a'+g.IntN(4))), sqs.HeadAction(g.IntN(3))
	switch n := g.IntN(100); {
	case n < 4:
		soon := fmt.Sprint(int64(g.at.Now)/1000 - 5 + g.Int64N(60))
		value := []string{"0", "0", "0", soon, soon, "forever"}[g.IntN(6)]
		return sqs.SetQueueAttributes{Queue: q, Attributes: []sqs.Attribute{{Name: sqs.PausedUntil, Value: value}}}
	case n < 8 && sqs.IsFIFO(q.Name):
		return sqs.SetQueueAttributes{Queue: q, Attributes: []sqs.Attribute{{Name: sqs.ParkAfterReceives, Value: fmt.Sprint(g.IntN(5))}}}
	case n < 12:
		return sqs.SetQueueAttributes{Queue: q, Attributes: g.attributes(q)}
	case n < 17:
		return sqs.ParkGroup{Queue: q, GroupID: group}
	case n < 30:
		return sqs.UnparkGroup{Queue: q, GroupID: group, Head: head}
	case n < 36:
		return sqs.UnparkGroups{Queue: q, Head: head, ParkedUpTo: sqs.Time(g.IntN(2)) * (g.at.Now - 10_000)}
	}
	c := sqs.ControlMessages{Queue: q}
	for range 1 + g.IntN(10) {
		action := []sqs.MessageAction{sqs.ActionChangeVisibility, sqs.ActionDefer, sqs.ActionDefer, sqs.ActionDefer, sqs.ActionDeadLetter, sqs.ActionPark}[g.IntN(6)]
		e := sqs.ControlEntry{Action: action, Receipt: g.receipt(queue), Timeout: g.someSeconds(60)}
		if g.IntN(20) == 0 {
			e.Timeout = sqs.MaxVisibilityTimeout
		}
		c.Entries = append(c.Entries, e)
	}
	return c
}

// compareParked lists a queue's parked groups in pages of two, and compares them with the model.
func (g *generator) compareParked(q *modelQueue) string {
	got, more := g.state.ParkedGroups(key(q.name), sqs.ParkedCursor{}, 2)
	for more {
		var page []sqs.ParkedGroup
		page, more = g.state.ParkedGroups(key(q.name), got[len(got)-1].Cursor(), 2)
		got = append(got, page...)
	}
	if want := q.parkedGroups(); !slices.Equal(got, want) {
		return fmt.Sprintf("parked groups of %s:\n got %+v\nwant %+v", q.name, got, want)
	}
	return ""
}
