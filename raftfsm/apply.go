package raftfsm

import (
	"errors"
	"fmt"
	"slices"

	"github.com/hashicorp/raft"

	"holdfast.internal/internal/lib/redact"
	"holdfast.internal/sqs"
)

// Applied is what ApplyBatch and Apply give back for an entry.
type Applied struct {
	Index    uint64    // of the entry
	Outcomes []Outcome // one for each operation, in their order
}

// Outcome is what became of one operation.
type Outcome struct {
	Index  uint64  // of the entry that executed it, also if this was a repetition
	Result Result  // nil for this package's own commands and on error
	Err    error   // nil, ErrOutdated, *SettingError, *SessionError or an error of a service, such as *sqs.Error: an answer, not a fault
	Bodies []Fetch // of a ReceiveMessageResult: one for each message, in order

	// Omitted is the size in bytes of the contents, if a node has left Bodies out. The machine never sets it.
	Omitted int
}

// Fetch reads the content of a message, as it was given with the SendEntry. It
// may be called at any time, from any goroutine; nobody may change the bytes.
type Fetch func() ([]byte, error)

// ErrNoBody says that the node has no body of that number. The state is right,
// and other nodes may have it.
var ErrNoBody = errors.New("no such body")

// Apply implements raft.FSM. It returns an *Applied.
func (m *Machine) Apply(entry *raft.Log) any {
	return m.ApplyBatch([]*raft.Log{entry})[0]
}

// ApplyBatch implements raft.BatchingFSM. It returns an *Applied for every
// command entry and nil for every configuration. An entry that this program
// cannot read makes it panic: the other replicas would go on without it.
func (m *Machine) ApplyBatch(entries []*raft.Log) []any {
	applied := make([]any, len(entries))
	m.applyAll(entries, applied)
	if len(m.events) > 0 && m.notify != nil {
		m.notify(m.events)
	}
	if len(m.topicEvents) > 0 && m.notifyTopics != nil {
		m.notifyTopics(m.topicEvents)
	}
	return applied
}

func (m *Machine) applyAll(entries []*raft.Log, applied []any) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.events, m.topicEvents = m.events[:0], m.topicEvents[:0]
	clear(m.told)
	revision := m.state.topics.Revision()
	for i, e := range entries {
		if e.Index <= m.state.applied {
			panic(redact.PublicError{Err: fmt.Errorf("raftfsm: entry %d comes after entry %d", e.Index, m.state.applied)})
		}
		m.state.digest.pass(m.state.applied, e.Index)
		if e.Type == raft.LogCommand {
			applied[i] = m.applyEntry(e)
		}
		m.state.digest.reach(e.Index)
		m.state.applied = e.Index
		m.flushEmitted()
		m.applied.Store(e.Index)
	}
	m.history.Store(new(m.state.history))
	m.publishDigests()
	m.publishUsage()
	m.announceJobs(revision)
}

func (m *Machine) applyEntry(e *raft.Log) *Applied {
	t, err := m.entry.decode(e.Data)
	operations := m.entry.operations
	if err != nil {
		panic(redact.PublicError{Err: fmt.Errorf("raftfsm: entry %d: %w", e.Index, err)})
	}
	m.state.now = max(m.state.now, t)
	m.entryIndex = e.Index
	applied := &Applied{Index: e.Index, Outcomes: make([]Outcome, len(operations))}
	out := m.state.digest.begin(m.encoded[:0], e.Index, t)
	out.Version = m.state.settings.Version
	for i := range operations {
		o := &applied.Outcomes[i]
		o.Index = e.Index
		m.applyOperation(o, &operations[i])
		m.services.outcomeFields(&out, o)
	}
	m.state.digest.finish(&out)
	if m.state.isRolling() {
		if out.Version < RollingVersion {
			m.state.digest = runningDigest{} // in version 1 it is over words, which differ from program to program
		}
		m.state.history.add(e.Index, e.Term, t)
	}
	m.encoded = out.Data
	clear(operations) // or they would hold the entry's memory
	return applied
}

func (m *Machine) applyOperation(o *Outcome, op *Operation) {
	c, premises, err := m.services.decodeCommand(m.contents[:0], op.Command, &m.names, &m.premises)
	if err != nil {
		panic(redact.PublicError{Err: fmt.Errorf("raftfsm: entry %d: %w", o.Index, err)})
	}
	if op.Origin.Session == 0 {
		m.applyGuarded(o, premises, &c)
	} else {
		m.applyInSession(o, op.Origin, premises, &c)
	}
	clear(c.bodies)
	m.contents = c.bodies
}

func (m *Machine) applyCommand(o *Outcome, command *command) {
	switch c := command.value.(type) {
	case Confirmed:
		m.applyConfirmed(o, c, command.bodies)
	case Tick, ThrottledTick:
		_, m.throttled = c.(ThrottledTick)
		m.tick(o)
	case OpenSession:
		o.Err = m.state.sessions.open(c, m.state.now)
	case SetSetting:
		m.failOnPanic(o, command.kind.Name, func() error { return m.setSetting(o.Index, c) })
	case SetVersion:
		o.Err = m.setVersion(c)
	case AddSigningKey:
		m.failOnPanic(o, command.kind.Name, func() error { return m.addSigningKey(c) })
	case NoteLag:
		m.state.lag = c
	case ForceNew:
		o.Err = m.forceNew(c)
	case Form:
		o.Err = m.form(c)
	default:
		m.applyToService(o, command)
	}
	if command.Read { // of a log of version 1: it has moved time and its session, and nobody waits for it
		*o = Outcome{Index: o.Index}
	}
}

func (m *Machine) moment() sqs.Moment {
	return sqs.Moment{Now: m.state.now, NextBody: m.state.nextBody, Rules: m.state.settings.Rules, Version: m.state.settings.Version}
}

func (m *Machine) store(number uint64, content []byte) {
	if number != m.state.nextBody {
		panic(redact.PublicError{Err: fmt.Errorf("raftfsm: body %d was stored, %d is next", number, m.state.nextBody)})
	}
	m.bodies.Append(number, content)
	m.state.nextBody++
}

// pin takes hold of the messages' bodies while the lock makes sure that they
// are there.
func (m *Machine) pin(messages []sqs.Received) []Fetch {
	if len(messages) == 0 {
		return nil
	}
	fetches := make([]Fetch, len(messages))
	for i := range messages {
		number := messages[i].Body
		fetch, ok := m.resolve(number, messages[i].Copy)
		if !ok {
			fetch = func() ([]byte, error) { return nil, fmt.Errorf("fetch body %d: %w", number, ErrNoBody) }
		}
		fetches[i] = fetch
	}
	return fetches
}

// mergeWindow is how far addEvents looks back for an event's equal. To merge is
// only a saving, and most batches are about few queues.
const mergeWindow = 16

// addEvents adds to the batch's events those that it does not have yet. The
// order of different events of a queue stays. Moves are for the watcher alone.
func (m *Machine) addEvents(index uint64, events []sqs.Event) {
	if m.state.keepsLosses() {
		m.state.losses.AddQueueEvents(m.state.now, events)
	}
	for _, e := range events {
		switch {
		case e.Kind == sqs.MessageMoved:
			m.moved(index, e)
		case e.Group != nil:
			m.groupChanged(index, e)
		case e.Kind == sqs.MessagesRemoved: // each has numbers of its own
			m.removed(index, e)
			m.events = append(m.events, e)
		case !m.hasEvent(e):
			m.events = append(m.events, e)
		}
	}
}

func (m *Machine) hasEvent(e sqs.Event) bool {
	recent := m.events[max(0, len(m.events)-mergeWindow):]
	for _, r := range slices.Backward(recent) {
		if r.Queue == e.Queue {
			return r.Kind == e.Kind
		}
	}
	return false
}

// setSetting changes a setting. The region stays while there are queues: the
// redrive policies that their owners wrote name queues with it. So does the account,
// in which clients look for what they have made.
func (m *Machine) setSetting(index uint64, c SetSetting) error {
	before := *m.state.settings
	s := before
	if err := s.Set(c.Name, c.Value); err != nil {
		return err
	}
	queues, topics := m.state.queues.HasQueues(), m.state.topics.HasTopics()
	switch {
	case s.Region != before.Region && queues:
		return refuseSetting(c.Name, c.Value, regionInUse, before.Region)
	case s.Account != before.Account && (queues || topics):
		return refuseSetting(c.Name, c.Value, accountInUse, before.Account)
	case s.Region != before.Region || s.Account != before.Account:
		if plural, found := m.state.findAddedResources(); found {
			return refuseSetting(c.Name, c.Value, resourcesInUse, plural)
		}
	}
	m.publish(s)
	if s.Access == PoliciesEnforce {
		m.disableUnauthorized()
	}
	m.addEvents(index, m.state.queues.ChangeRules(m.moment(), before.Rules))
	return nil
}

func (m *Machine) form(c Form) error {
	current := m.state.settings.ClusterID
	switch {
	case current != "" && current == c.ClusterID:
		return nil
	case current != "":
		return refuseSetting("cluster-id", c.ClusterID, otherCluster, current)
	}
	s := c.Settings.withDefaults()
	s.ClusterID = c.ClusterID
	if err := s.Validate(); err != nil {
		return err
	}
	m.formedAt.Store(int64(m.state.now))
	m.publish(s)
	return nil
}

func (m *Machine) publish(s Settings) {
	s.noteHosts(m.state.now)
	m.state.settings = s.published()
	m.announce()
}
