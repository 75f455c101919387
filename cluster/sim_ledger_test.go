package cluster

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"holdfast.internal/jepsen/history"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// simLedger is a model of the queues of simConsumers. It replays the steps (message state changes) of the committed
// entries, and checks each against the earlier ones. The log gives their exact order, regardless of clock skew and even
// for requests with an unknown outcome.
type simLedger struct {
	sources     []simSource
	reach       func(state string)
	messages    map[string]*simMessage   // by message ID
	queues      map[string][]*simMessage // current messages of each queue, in order, by queue name
	parked      map[simGroup]bool
	pausedUntil map[string]sqs.Time // by queue name
	err         error               // the first violation
}

type simGroup struct{ queue, name string }

type simMessage struct {
	id       string
	source   simSource
	group    simGroup // message group; its name is empty in a standard queue
	sequence uint64
	previous *simMessage // last message of the same group when this one was sent, or nil

	count      int  // expected receive count
	counted    bool // whether count includes the latest receive; false after a deferral
	receives   []simReceive
	unparkedBy uint64 // index of the latest entry that unparked the group with this message at its head

	removal   raftfsm.StepKind // StepDeleted or StepMoved; empty while the message is in the source queue
	removedAt time.Time
	discarded bool // whether the message was deleted by unparking its group
}

type simReceive struct {
	index uint64
	count int
}

// newSimLedger builds a ledger from the committed entries up to index upTo.
func newSimLedger(sources []simSource, entries []*simEntry, upTo uint64, reach func(string)) *simLedger {
	l := &simLedger{
		sources: sources, reach: reach, messages: map[string]*simMessage{}, queues: map[string][]*simMessage{},
		parked: map[simGroup]bool{}, pausedUntil: map[string]sqs.Time{},
	}
	for _, e := range entries {
		if e.applied == nil || e.Index > upTo {
			continue
		}
		l.checkPauses(e)
		for _, step := range e.steps {
			l.apply(step, e.AppendedAt)
		}
	}
	return l
}

func (l *simLedger) failf(format string, args ...any) {
	l.err = cmp.Or(l.err, fmt.Errorf(format, args...))
}

// checkPauses checks that no message is received from a paused queue. It reads the entry's commands, because a pause
// produces no step. A receive that starts after a pause was acknowledged comes after the pause in the log.
func (l *simLedger) checkPauses(e *simEntry) {
	for _, x := range e.operations {
		if !x.tookEffect() {
			continue
		}
		switch c := x.command.(type) {
		case sqs.SetQueueAttributes:
			if a := c.Attributes[0]; a.Name == sqs.PausedUntil {
				seconds, _ := strconv.Atoi(a.Value)
				l.pausedUntil[c.Queue.Name] = sqs.Time(seconds) * 1000
				l.reach("queue paused or resumed")
			}
		case sqs.ReceiveMessage:
			if received := receivedIn(x.outcome); len(received) > 0 && received[0].Receipt.ReceivedAt < l.pausedUntil[c.Queue.Name] {
				l.failf("pause: entry %d receives from %s, which is paused", e.Index, c.Queue.Name)
			}
		}
	}
}

// apply updates the ledger with one step of an entry that was proposed at the given time.
func (l *simLedger) apply(step raftfsm.Step, at time.Time) {
	queue := step.Queue.Name
	i := slices.IndexFunc(l.sources, func(s simSource) bool { return s.name == queue })
	if i < 0 || step.Kind == raftfsm.StepDuplicate {
		return
	}
	if step.Kind == raftfsm.StepSent {
		l.send(l.sources[i], step)
		return
	}
	i = slices.IndexFunc(l.queues[queue], func(m *simMessage) bool { return m.sequence == step.Sequence })
	if i < 0 {
		if step.Kind != raftfsm.StepDeleted && step.Kind != raftfsm.StepChanged { // both accept the handle of a deleted message
			l.failf("phantom: entry %d has %s message %d of %s, which is not there", step.Index, step.Kind, step.Sequence, queue)
		}
		return
	}
	m := l.queues[queue][i]
	if step.Kind != raftfsm.StepChanged {
		l.reach(fmt.Sprintf("queue %s: %s", queue, step.Kind))
	}
	switch step.Kind {
	case raftfsm.StepReceived:
		l.receive(m, step)
	case raftfsm.StepDeferred:
		if m.counted {
			m.count, m.counted = m.count-1, false
		}
	case raftfsm.StepParked:
		l.parked[m.group] = true
	case raftfsm.StepUnparked:
		delete(l.parked, m.group)
		m.unparkedBy = step.Index
		for _, other := range l.members(m.group) {
			other.count, other.counted = 0, false
		}
	case raftfsm.StepDeleted, raftfsm.StepMoved:
		l.remove(m, step, at)
	}
}

func (l *simLedger) members(g simGroup) []*simMessage {
	return slices.DeleteFunc(slices.Clone(l.queues[g.queue]), func(m *simMessage) bool { return m.group != g })
}

func (l *simLedger) send(source simSource, step raftfsm.Step) {
	stored, err := step.Content()
	content, parseErr := sqs.ParseContent(stored)
	l.err = cmp.Or(l.err, err, parseErr)
	m := &simMessage{id: simUUID(step.MessageID), source: source, group: simGroup{source.name, content.GroupID}, sequence: step.Sequence}
	if members := l.members(m.group); m.group.name != "" && len(members) > 0 {
		m.previous = members[len(members)-1]
	}
	l.messages[m.id], l.queues[source.name] = m, append(l.queues[source.name], m)
}

func (l *simLedger) receive(m *simMessage, step raftfsm.Step) {
	if m.count, m.counted = m.count+1, true; step.ReceiveCount != m.count {
		l.failf("receive-count: entry %d delivers %s with the count %d, want %d", step.Index, m.id, step.ReceiveCount, m.count)
	}
	if l.parked[m.group] {
		l.failf("parked-group: entry %d delivers %s of the parked group %v", step.Index, m.id, m.group)
	}
	for earlier := m.previous; earlier != nil; earlier = earlier.previous {
		if earlier.removal == "" && !slices.ContainsFunc(earlier.receives, func(r simReceive) bool { return r.index == step.Index }) {
			l.failf("order: entry %d delivers %s without %s, which precedes it in %v", step.Index, m.id, earlier.id, m.group)
		}
	}
	m.receives = append(m.receives, simReceive{step.Index, step.ReceiveCount})
}

func (l *simLedger) remove(m *simMessage, step raftfsm.Step, at time.Time) {
	queue, byUnparking := m.source.name, m.unparkedBy == step.Index
	m.removal, m.removedAt, m.discarded = step.Kind, at, byUnparking && !m.source.mapped
	l.queues[queue] = slices.DeleteFunc(l.queues[queue], func(other *simMessage) bool { return other == m })
	if len(l.members(m.group)) == 0 {
		delete(l.parked, m.group)
	}
	if step.Kind == raftfsm.StepDeleted {
		return
	}
	l.queues[step.To.Name] = append(l.queues[step.To.Name], &simMessage{id: m.id, sequence: step.ToSequence})
	if m.source.mapped && !byUnparking && m.count < simMaxReceiveCount { // clients, unlike mappings, may dead-letter at any time
		l.failf("receive-count: entry %d dead-letters %s after %d receives", step.Index, m.id, m.count)
	}
}

// forgetRemoved drops deleted and moved messages, leaving those that a restored cluster inherits.
func (l *simLedger) forgetRemoved() {
	maps.DeleteFunc(l.messages, func(_ string, m *simMessage) bool { return m.removal != "" })
}

// check compares what the clients and the Lambda function observed with the ledger. No client may be running.
func (s *simConsumers) check(l *simLedger) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.checkOperations(l)
	s.checkCalls(l)
	for _, id := range slices.Sorted(maps.Keys(l.messages)) {
		if m := l.messages[id]; m.removal == raftfsm.StepDeleted && !m.discarded && !s.isDone(m, m.removedAt) {
			l.failf("deletion: %s was deleted from %s without a reported success", id, m.source.name)
		}
	}
	return errors.Join(s.err, l.err)
}

// isDone reports whether m had been processed by the given time, or is filtered out. The caller must hold s.mu.
func (s *simConsumers) isDone(m *simMessage, at time.Time) bool {
	handledAt, handled := s.handled[m.id]
	return handled && !handledAt.After(at) || m.source.mapped && s.excludes(m.id)
}

// checkOperations checks that the ledger confirms every successful response that a client received.
func (s *simConsumers) checkOperations(l *simLedger) {
	type delivered struct {
		*simMessage
		index uint64
	}
	byHandle := map[string]delivered{}
	for _, o := range s.load.recorder.Operations() {
		if o.Outcome != history.OK {
			continue
		}
		if o.Kind == history.Send && l.messages[o.MessageID] == nil {
			l.failf("loss: %s was acknowledged by %s at %v, but no committed entry stores it", o.MessageID, o.Node, o.Return)
		}
		for _, d := range o.Messages {
			m := l.messages[d.MessageID]
			if m == nil || !slices.Contains(m.receives, simReceive{o.Index, d.Count}) {
				l.failf("phantom: %s returned %s with the count %d, which entry %d does not deliver", o.Node, d.MessageID, d.Count, o.Index)
				return
			}
			byHandle[d.Handle] = delivered{m, o.Index}
		}
		if d := byHandle[o.Handle]; o.Kind == history.Defer && slices.ContainsFunc(d.receives, func(r simReceive) bool { return d.index < r.index && r.index < o.Index }) {
			l.failf("receive-count: entry %d defers %s with the handle of an earlier receive", o.Index, d.id)
		}
	}
}

// checkCalls checks the records passed to the Lambda function, and their order within FIFO groups.
func (s *simConsumers) checkCalls(l *simLedger) {
	busyUntil := map[simGroup]time.Time{}
	for _, call := range s.calls {
		var batch []*simMessage
		for _, r := range call.records {
			m := l.messages[r.MessageID]
			if m == nil || !slices.ContainsFunc(m.receives, func(e simReceive) bool { return e.count == r.Attributes.Count }) {
				l.failf("phantom: the function got %s with the count %d, which no committed entry delivers", r.MessageID, r.Attributes.Count)
				return
			}
			if s.excludes(m.id) {
				l.failf("filter: the function got %s", m.id)
			}
			for earlier := m.previous; earlier != nil; earlier = earlier.previous {
				removed := earlier.removal != "" && !earlier.removedAt.After(call.began)
				if !removed && !slices.Contains(batch, earlier) && !s.isDone(earlier, call.began) {
					l.failf("order: the function got %s before it had handled %s, which precedes it in %v", m.id, earlier.id, m.group)
				}
			}
			if m.group.name != "" && !s.load.skewed && call.began.Before(busyUntil[m.group]) {
				l.failf("order: the function got %s while another call had its group %v", m.id, m.group)
			}
			batch = append(batch, m)
		}
		for _, m := range batch {
			if call.ended.After(busyUntil[m.group]) {
				busyUntil[m.group] = call.ended
			}
		}
	}
}

// compareState checks that a node has the messages, receive counts, parked groups and pauses of the ledger.
func (s *simConsumers) compareState(l *simLedger) error {
	var got, want []string
	describe := func(to *[]string, queue string, sequence uint64, count int, parked bool) {
		*to = append(*to, fmt.Sprintf("%s/%d with %d receives, parked: %t", queue, sequence, count, parked))
	}
	for _, source := range s.sources {
		for _, queue := range []string{source.name, source.deadLetters()} {
			for _, m := range l.queues[queue] {
				describe(&want, queue, m.sequence, m.count, l.parked[m.group])
			}
		}
		want = append(want, fmt.Sprint(source.name, " was paused: ", l.pausedUntil[source.name] > 0))
	}
	s.load.newClient().retry(simView(func(v raftfsm.View) {
		got = nil
		for _, source := range s.sources {
			for m := range v.Queues().PeekAll(source.key(), v.Now()) {
				describe(&got, source.name, m.Sequence, m.ReceiveCount, m.Parked)
			}
			for m := range v.Queues().PeekAll(simQueueKey(source.deadLetters()), v.Now()) {
				describe(&got, source.deadLetters(), m.Sequence, 0, false)
			}
			got = append(got, fmt.Sprint(source.name, " was paused: ", v.Queues().Paused(source.key(), max(l.pausedUntil[source.name]-1, 0))))
		}
	}))
	without := func(a, b []string) []string {
		return slices.DeleteFunc(slices.Clone(a), func(line string) bool { return slices.Contains(b, line) })
	}
	if missing, extra := without(want, got), without(got, want); len(missing)+len(extra) > 0 {
		return fmt.Errorf("state: the queues lack %q, and have %q", missing, extra)
	}
	return nil
}
