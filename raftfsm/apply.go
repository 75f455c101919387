package raftfsm

import (
	"errors"
	"fmt"
	"slices"

	"github.com/hashicorp/raft"

	"holdfast.internal/internal/lib/redact"
	"holdfast.internal/internal/pure/binding"
	"holdfast.internal/internal/pure/standby"
	"holdfast.internal/sqs"
)

// Applied is the result of applying one log entry, as returned by Apply and ApplyBatch.
type Applied struct {
	Index    uint64    // log index of the entry
	Outcomes []Outcome // one per operation, in order
}

// Outcome is the result or error of one operation.
type Outcome struct {
	Index  uint64  // log index at which the operation was executed; a retry gets the original index
	Result Result  // nil on error, and for the machine's own commands
	Err    error   // a response, not a node fault: ErrOutdated, *SettingError, *SessionError, or a service's error such as *sqs.Error
	Bodies []Fetch // for a ReceiveMessageResult, the content of each message, in order

	// Omitted is the total size in bytes of Bodies, if a node left them out of its response. Machine never sets it.
	Omitted int
}

// Fetch reads the content of a message, as it was supplied with the SendEntry. It may be called at any time, from any
// goroutine. The caller must not modify the bytes.
type Fetch func() ([]byte, error)

// ErrNoBody means that this node lacks the message body with a given number. The replicated state is intact, and other
// nodes may have the body.
var ErrNoBody = errors.New("no such body")

// Apply implements raft.FSM. It returns an *Applied.
func (m *Machine) Apply(entry *raft.Log) any {
	return m.ApplyBatch([]*raft.Log{entry})[0]
}

// ApplyBatch implements raft.BatchingFSM. It returns an *Applied for each command entry and nil for each configuration
// entry. It panics on an entry that this binary cannot decode, because skipping it would diverge from other replicas.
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
	m.appliedAt.Store(int64(m.state.now))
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
			m.state.digest = runningDigest{} // the version 1 digest covers error texts, which differ between releases
		}
		m.state.history.add(e.Index, e.Term, t)
	}
	m.encoded = out.Data
	clear(operations) // do not retain the entry's memory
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
	case binding.Change:
		m.failOnPanic(o, command.kind.Name, func() error { return m.changeBinding(c) })
	case standby.Change:
		s := *m.state.settings
		s.Standbys = c.ApplyTo(s.Standbys)
		m.publish(s)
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
	if command.Read { // reads in a version 1 log only advance time and the session; no client is waiting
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

// pin returns a Fetch for each message's body. The caller holds mu, which guarantees that the bodies still exist.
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

// mergeWindow is how many recent events addEvents searches for a duplicate. Merging is only an optimization, and most
// batches involve few queues.
const mergeWindow = 16

// addEvents appends queue events to the batch's events, dropping duplicates but keeping the order of each queue's
// distinct events. MessageMoved events go only to the watcher.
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
		case e.Kind == sqs.MessagesRemoved: // never merged, because each event has its own Removal details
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

// setSetting applies a SetSetting. The region cannot change while queues exist, because their redrive policies contain
// it. The default account cannot change while resources exist, because clients look for them in that account.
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
	// From binding.Version on, the leader stops invocations itself, so one that lacks a URL for a while stays enabled.
	if s.Access == PoliciesEnforce && (before.Access != PoliciesEnforce || s.Version < binding.Version) {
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
