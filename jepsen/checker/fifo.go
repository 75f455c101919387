package checker

import (
	"cmp"
	"slices"
	"time"

	"holdfast.internal/jepsen/history"
)

// dedupKey is a deduplication ID with its scope. group is "" if the deduplication scope is the whole queue.
type dedupKey struct{ queue, group, id string }

func (r *run) dedupKey(o *history.Operation) dedupKey {
	k := dedupKey{queue: o.Queue, id: o.DedupID}
	if r.options.Queues[o.Queue].DedupByGroup {
		k.group = o.Group
	}
	return k
}

// origin returns the send that stored the message, or nil if no client received its body.
func (m *message) origin(r *run) *history.Operation {
	if len(m.deliveries) == 0 {
		return nil
	}
	return r.sends[m.deliveries[0].delivery.Body]
}

// stored returns the interval in which the message was stored. If no delivery reveals its body, any unanswered send
// with the same deduplication ID may have stored it.
func (m *message) stored(r *run) (from, until time.Duration) {
	from, until = history.Never, history.Never
	for _, o := range m.accepts {
		from, until = min(from, o.Call), min(until, o.Return)
	}
	if origin := m.origin(r); origin != nil {
		return origin.Call, min(until, origin.Return, m.deliveries[0].Return)
	}
	if len(m.accepts) == 0 {
		return 0, history.Never
	}
	for _, o := range r.repeats[r.dedupKey(m.accepts[0])] {
		if o.Outcome == history.Info {
			from = min(from, o.Call)
		}
	}
	return from, until
}

// sequence returns the message's SequenceNumber, or "" if no response contained it.
func (m *message) sequence() history.Sequence {
	if len(m.deliveries) > 0 {
		return m.deliveries[0].delivery.Sequence
	}
	if len(m.accepts) > 0 {
		return m.accepts[0].Sequence
	}
	return ""
}

// fifoMessages returns the messages of FIFO queues by queue.
func (r *run) fifoMessages() map[string][]*message {
	queues := map[string][]*message{}
	for _, m := range r.messages {
		if r.options.Queues[m.queue].FIFO {
			queues[m.queue] = append(queues[m.queue], m)
		}
	}
	return queues
}

// checkSequence checks that sequence numbers are stable and unique, and increase in the order of the sends.
func checkSequence(r *run, v *verdict) {
	queues := r.fifoMessages()
	for _, queue := range sortedKeys(queues) {
		messages := queues[queue]
		bySequence := map[history.Sequence]*message{}
		for _, m := range messages {
			m.checkOneSequence(v)
			if other := bySequence[m.sequence()]; other != nil {
				v.report(m.shownBy(m.firstSeen(), other.firstSeen()), "%s has sequence number %s, and so has message %s", m, m.sequence(), other.id)
			}
			bySequence[m.sequence()] = m
		}
		if r.sources[queue] == "" { // skip destinations of moves, which number messages in order of arrival
			checkRising(r, v, messages)
		}
	}
}

// checkOneSequence checks that all responses report the same sequence number for the message.
func (m *message) checkOneSequence(v *verdict) {
	want := m.sequence()
	for _, o := range m.accepts {
		if o.Sequence != want {
			v.report(m.shownBy(o, m.firstSeen()), "%s has sequence number %s, but a send %s returned %s", m, want, when(o), o.Sequence)
		}
	}
	for _, h := range m.deliveries {
		if h.delivery.Sequence != want {
			v.report(m.shownBy(h.Operation, m.firstSeen()),
				"%s has sequence number %s, but was received %s with %s", m, want, when(h.Operation), h.delivery.Sequence)
		}
	}
}

// checkRising reports a message that was certainly stored before another but has a higher sequence number.
func checkRising(r *run, v *verdict, messages []*message) {
	type life struct {
		*message
		from, until time.Duration
	}
	lives := make([]life, len(messages))
	for i, m := range messages {
		from, until := m.stored(r)
		lives[i] = life{m, from, until}
	}
	byEnd := slices.Clone(lives)
	slices.SortFunc(byEnd, func(a, b life) int { return cmp.Compare(a.until, b.until) })
	slices.SortFunc(lives, func(a, b life) int { return cmp.Compare(a.from, b.from) })
	var highest *message
	for _, l := range lives {
		for ; len(byEnd) > 0 && byEnd[0].until < l.from; byEnd = byEnd[1:] {
			if highest == nil || byEnd[0].sequence().Compare(highest.sequence()) > 0 {
				highest = byEnd[0].message
			}
		}
		if highest != nil && highest.sequence().Compare(l.sequence()) > 0 {
			v.report(l.shownBy(l.firstSeen(), highest.firstSeen()),
				"%s has sequence number %s, but message %s, which was stored earlier, has the higher number %s", l, l.sequence(), highest.id, highest.sequence())
		}
	}
}

// checkDedup reports two messages with the same deduplication ID that were stored within one window. It also reports
// sends that were dropped as duplicates of a message with a different deduplication ID or an expired window.
func checkDedup(r *run, v *verdict) {
	for _, messages := range r.byDedup() {
		for i, m := range messages {
			from, until := m.stored(r)
			window := r.options.Queues[m.queue].DedupWindow
			for _, other := range messages[:i] {
				otherFrom, otherUntil := other.stored(r)
				if apart := max(until-otherFrom, otherUntil-from); until != history.Never && otherUntil != history.Never && apart < window {
					first, second := other, m
					if until < otherUntil {
						first, second = m, other
					}
					v.report(second.shownBy(second.firstSeen(), first.firstSeen()),
						"%s was stored as a new message (seen %s), although message %s used its deduplication ID %q at most %s s earlier, and the window is %s",
						second, when(second.firstSeen()), first.id, m.dedupID(), seconds(apart), window)
				}
			}
			m.checkDuplicates(r, v, until)
		}
	}
}

// checkDuplicates checks that each send that returned m's ID has the original send's deduplication ID and falls within
// the window. until is the latest time at which m was stored.
func (m *message) checkDuplicates(r *run, v *verdict, until time.Duration) {
	origin, window := m.origin(r), r.options.Queues[m.queue].DedupWindow
	for _, o := range m.accepts {
		if origin != nil && r.dedupKey(o) != r.dedupKey(origin) {
			v.report(m.shownBy(o, origin),
				"a send %s to group %q with deduplication ID %q was dropped as a duplicate of %s, which was sent to group %q with %q",
				when(o), o.Group, o.DedupID, m, origin.Group, origin.DedupID)
		}
		if o.Call > r.overdue(until, deadline(until, window)) {
			v.report(m.shownBy(o, origin),
				"a send %s was dropped as a duplicate of %s, although that message was stored by %s s and the window of %s had expired", when(o), m, seconds(until), window)
		}
	}
}

func (m *message) dedupID() string {
	if len(m.deliveries) > 0 {
		return m.deliveries[0].delivery.DedupID
	}
	return m.accepts[0].DedupID
}

// byDedup groups the messages of FIFO queues by deduplication ID. Groups and their members keep the order of
// r.messages.
func (r *run) byDedup() [][]*message {
	var keys []dedupKey
	byKey := map[dedupKey][]*message{}
	for _, m := range r.messages {
		sent := m.origin(r)
		if sent == nil && len(m.accepts) > 0 {
			sent = m.accepts[0]
		}
		if sent == nil || sent.DedupID == "" || sent.Queue != m.queue {
			continue // either a phantom, which checkPhantom reports, or moved from another queue
		}
		k := r.dedupKey(sent)
		if byKey[k] == nil {
			keys = append(keys, k)
		}
		byKey[k] = append(byKey[k], m)
	}
	all := make([][]*message, len(keys))
	for i, k := range keys {
		all[i] = byKey[k]
	}
	return all
}

// groupMember is a message in a FIFO message group, with bounds on when it and its predecessors left the queue.
type groupMember struct {
	*message
	gone  time.Duration // earliest time at which this message may have left the queue
	after time.Duration // earliest time at which all its predecessors may have left the queue
}

// group holds the messages of a FIFO message group, sorted by sequence number.
type group []groupMember

// groups returns the delivered FIFO messages by queue and message group. place maps a message to its index within its
// group, and of maps it to the index of the group. Undelivered messages are left to checkLoss: their group is
// uncertain, because they may have been sent to several groups.
func (r *run) groups() (groups []group, place map[*message]int, of map[*message]int) {
	type name struct{ queue, group string }
	numbers := map[name]int{}
	of, place = map[*message]int{}, map[*message]int{}
	for _, m := range r.messages {
		if !r.options.Queues[m.queue].FIFO || len(m.deliveries) == 0 {
			continue
		}
		n := name{m.queue, m.deliveries[0].delivery.Group}
		i, known := numbers[n]
		if !known {
			i = len(groups)
			numbers[n] = i
			groups = append(groups, nil)
		}
		of[m] = i
		groups[i] = append(groups[i], groupMember{message: m, gone: m.gone()})
	}
	for _, g := range groups {
		slices.SortStableFunc(g, func(a, b groupMember) int { return a.sequence().Compare(b.sequence()) })
		after := time.Duration(0)
		for i := range g {
			place[g[i].message], g[i].after = i, after
			after = max(after, g[i].gone)
		}
	}
	return groups, place, of
}

// checkOrder checks each FIFO delivery against the earlier messages of its group. Each of those must either precede it
// in the same response, or possibly have been deleted by then. This also verifies the group lock, because a message in
// flight meets neither condition unless it is redelivered, which checkVisibility checks.
func checkOrder(r *run, v *verdict) {
	groups, place, of := r.groups()
	for i := range r.all {
		o := &r.all[i]
		if o.Kind != history.Receive || !r.options.Queues[o.Queue].FIFO {
			continue
		}
		taken := map[*message]bool{}
		last := map[int]*message{}
		for _, d := range o.Messages {
			m := r.byKey[key{o.Queue, d.MessageID}]
			g := of[m]
			if p := last[g]; p != nil && place[p] > place[m] {
				v.report(m.shownBy(o), "%s was received %s after message %s, which follows it in group %q", m, when(o), p.id, d.Group)
			}
			last[g], taken[m] = m, true
			if groups[g][place[m]].after < o.Return {
				continue
			}
			if e := groups[g][:place[m]].holding(o.Return, taken); e != nil {
				v.report(m.shownBy(o, e.firstSeen()),
					"%s was received %s, although message %s precedes it in group %q and had not been deleted", m, when(o), e.id, d.Group)
			}
		}
	}
}

// holding returns a message that blocks the group at time t: it cannot have left the queue yet, and is not in taken
// (the current response). It returns nil if there is none.
func (g group) holding(t time.Duration, taken map[*message]bool) *message {
	for i := range g {
		if g[i].gone >= t && !taken[g[i].message] {
			return g[i].message
		}
	}
	return nil
}
