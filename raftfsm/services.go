package raftfsm

import (
	"fmt"

	"holdfast.internal/iam"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/pure/fields"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// Services returns the registry of the machine.
func (m *Machine) Services() *Registry { return m.services }

// State returns the state of a service for reading, or nil if the machine has no such service.
func (v View) State(service string) fsm.State {
	if i := v.machine.services.index(service); i >= 0 {
		return v.state.services[i]
	}
	return nil
}

// emptyStates returns a new state for each service.
func (r *Registry) emptyStates() (states []fsm.State) {
	for _, s := range r.services {
		states = append(states, s.New())
	}
	return states
}

// active yields the services that exist in the current state version. The caller holds the lock.
func (m *Machine) active(yield func(*fsm.Service, fsm.State) bool) {
	for i, s := range m.services.services {
		if s.Since <= m.state.settings.Version && !yield(s, m.state.services[i]) {
			return
		}
	}
}

// afterApplier is a built-in service's state that has work to do after a successful command. Panics in that work are
// not recovered: it can fail on a single replica, which must then exit rather than diverge.
type afterApplier interface {
	afterApply(m *Machine, o *Outcome, c Command, bodies [][]byte)
}

// applyToService passes a command to its service, with panic isolation.
func (m *Machine) applyToService(o *Outcome, c *command) {
	s, e, watch := m.state.services[c.kind.index], applying{m}, m.watched(o.Index, c.value)
	emitted := len(m.emitted)
	apply := func() {
		if m.planted != nil {
			m.planted(c.value)
		}
		o.Result, o.Err = s.Apply(e, c.value, c.bodies)
		m.checkOutcome(c.kind, o)
	}
	if m.isolateResource(o.Index, c.kind.Name, apply, func() fsm.ResourceID { return s.Recover(e, c.value, c.bodies) }) {
		o.Err = c.kind.service.PanicError
	}
	if o.Err != nil {
		o.Result, m.emitted = nil, m.emitted[:emitted]
		return
	}
	m.notifyChanged(c.kind.index)
	if s, ok := s.(afterApplier); ok {
		s.afterApply(m, o, c.value, c.bodies)
	}
	if watch != nil {
		watch.result(c.value, o)
	}
}

// checkOutcome panics if a service that is not built in returned an outcome that cannot be encoded. Its callers recover
// from that panic, whereas a panic while computing the digest would stop every replica at this entry.
func (m *Machine) checkOutcome(k *kind, o *Outcome) {
	if k.index >= builtinCount {
		f := fields.Walk{Version: m.state.settings.Version}
		if m.services.outcomeFields(&f, o); f.Err != nil {
			panic(f.Err)
		}
	}
}

func (m *Machine) tick(o *Outcome) {
	e := applying{m}
	for service, s := range m.active {
		if i := m.services.index(service.Name); i >= builtinCount {
			if at, ok := s.NextTick(); ok && at <= e.Now() {
				m.notifyChanged(i)
			}
		}
		if m.isolateResource(o.Index, "Pulse", func() { s.Tick(e) }, func() fsm.ResourceID { return s.Recover(e, nil, nil) }) {
			o.Err = service.PanicError
		}
	}
}

// applying implements fsm.Entry. It is a single pointer, so converting it does not allocate.
type applying struct{ m *Machine }

// machineOf gives the built-in services the parts of the machine that fsm.Entry does not offer.
func machineOf(e fsm.Entry) *Machine { return e.(applying).m }

func (e applying) Index() uint64                  { return e.m.entryIndex }
func (e applying) Now() sqs.Time                  { return e.m.state.now }
func (e applying) Version() uint32                { return e.m.state.settings.Version }
func (e applying) ARNs() arns.Scope               { return e.m.state.settings.ARNs() }
func (e applying) Queues() *sqs.State             { return e.m.state.queues }
func (e applying) Topics() *sns.State             { return e.m.state.topics }
func (e applying) Identities() *iam.State         { return e.m.state.identities.State }
func (e applying) State(service string) fsm.State { return View{&e.m.state, e.m}.State(service) }
func (e applying) Invalidate(id fsm.ResourceID)   { e.m.resources.Delete(KeyOf(id)) }

func (e applying) Store(body []byte) uint64 {
	number := e.m.state.nextBody
	e.m.store(number, body)
	return number
}

func (e applying) Apply(value any, bodies ...[]byte) (any, error) {
	o, c := Outcome{Index: e.Index()}, e.m.services.describe(value)
	if c.kind == nil || c.kind.service == machineKinds || c.kind.service.Since > e.Version() || len(bodies) != c.Bodies {
		panic(fmt.Sprintf("raftfsm: a service cannot apply %T with %d bodies in state version %d", value, len(bodies), e.Version()))
	}
	c.bodies = bodies
	e.m.applyToService(&o, &c)
	return o.Result, o.Err
}

// resultOrError keeps a nil pointer from becoming a non-nil error.
func resultOrError[E interface {
	*sqs.Error | *sns.Error
	error
}](result any, err E) (any, error) {
	if err != nil {
		return nil, err
	}
	return result, nil
}
