package raftfsm

import (
	"bytes"
	"errors"
	"iter"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/raft"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/usage"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/pure/fields"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// These types define a test service of timers that depends only on package fsm. A timer holds a message body until it
// is due, and then sends to the queue with the same name.
type (
	timer struct {
		Name, Policy string
		Due          sqs.Time
		Body         uint64
	}
	setTimer   timer // command that carries one message body
	getTimer   struct{ Name string }
	timerError struct{ Reason string }
	timers     struct{ list []timer }
)

const timerType fsm.ResourceType = 7

func (e *timerError) Error() string { return e.Reason }

func timerID(name string) fsm.ResourceID {
	return fsm.ResourceID{Type: timerType, Account: ownAccount, Name: name}
}

func timerFields(f *fields.Walk, t timer) timer {
	return timer{f.Text(t.Name), f.Text(t.Policy), fields.Time(f, t.Due), f.U64(t.Body)}
}

func timerService() *fsm.Service {
	return &fsm.Service{
		Name: "timers", Since: 5,
		Commands: []fsm.Kind{
			fsm.KindOf(200, "SetTimer", func(f *fields.Walk, c setTimer) setTimer { return setTimer(timerFields(f, timer(c))) }),
			fsm.KindOf(201, "GetTimer", func(f *fields.Walk, c getTimer) getTimer { return getTimer{f.Text(c.Name)} }),
		},
		Results:       []fsm.Kind{fsm.KindOf(200, "Timer", timerFields)},
		Errors:        []fsm.Kind{fsm.ErrorKindOf(201, "TimerError", func(f *fields.Walk, e timerError) timerError { return timerError{f.Text(e.Reason)} })},
		ResourceTypes: map[fsm.ResourceType]uint32{timerType: 5},
		PanicError:    &timerError{"panicked"},
		Describe: func(c any) fsm.CommandInfo {
			if set, ok := c.(setTimer); ok {
				return fsm.CommandInfo{Resource: timerID(set.Name), Bodies: 1, Creates: true}
			}
			return fsm.CommandInfo{Resource: timerID(c.(getTimer).Name), Read: true}
		},
		New: func() fsm.State { return new(timers) },
		Restore: func(section []byte, version uint32) (fsm.State, error) {
			f := fields.Walk{Data: section, Reading: true, Version: version}
			s := &timers{fields.Slice(&f, nil, timerFields)}
			return s, f.End()
		},
	}
}

func (s *timers) find(name string) int {
	return slices.IndexFunc(s.list, func(t timer) bool { return t.Name == name })
}

func (s *timers) remove(name string) {
	s.list = slices.DeleteFunc(s.list, func(t timer) bool { return t.Name == name })
}

func (s *timers) Apply(e fsm.Entry, c any, bodies [][]byte) (any, error) {
	t := timer(c.(setTimer))
	e.Emit(t.Name)
	if !e.Queues().Has(testQueue(t.Name)) {
		return nil, &timerError{"no queue"}
	}
	e.Invalidate(timerID(t.Name))
	s.remove(t.Name)
	t.Body = e.Store(bodies[0])
	s.list = append(s.list, t)
	return t, nil
}

func (s *timers) Read(_ sqs.Time, c any) (any, error) {
	get, ok := c.(getTimer)
	if !ok {
		return nil, fsm.ErrNeedsLog
	}
	if i := s.find(get.Name); i >= 0 {
		return s.list[i], nil
	}
	return nil, &timerError{"no timer"}
}

func (s *timers) Tick(e fsm.Entry) {
	if due, ok := s.NextTick(); !ok || due > e.Now() {
		return
	}
	t := s.list[0]
	bodies := [][]byte{[]byte("fired")}
	if t.Name == "faulty" {
		bodies = nil
	}
	e.Apply(testSend(testQueue(t.Name), 1), bodies...)
	e.Invalidate(timerID(t.Name))
	s.remove(t.Name)
}

func (s *timers) NextTick() (sqs.Time, bool) {
	if len(s.list) == 0 {
		return 0, false
	}
	return s.list[0].Due, true
}

func (s *timers) Recover(_ fsm.Entry, c any, _ [][]byte) fsm.ResourceID {
	set, ok := c.(setTimer)
	if !ok {
		set.Name = s.list[0].Name
	}
	s.remove(set.Name)
	return timerID(set.Name)
}

func (s *timers) Resource(_ arns.Scope, id fsm.ResourceID) fsm.Resource {
	r := fsm.Resource{ARN: "timer/" + id.Name}
	if i := s.find(id.Name); i >= 0 {
		r.Exists, r.Policy = true, s.list[i].Policy
	}
	return r
}

func (s *timers) Snapshot() fsm.Snapshot { return &timers{slices.Clone(s.list)} }

func (*timers) SkipIdentifiers(uint64) {}

func (*timers) Usage() *usage.Ledger { return new(usage.Ledger) }

func (s *timers) Encode(version uint32, write func([]byte)) {
	fields.Encode(version, write, func(f *fields.Walk) { fields.Slice(f, s.list, timerFields) })
}

func (s *timers) Bodies() iter.Seq2[uint64, uint64] {
	return func(yield func(first, count uint64) bool) {
		for _, t := range s.list {
			if !yield(t.Body, 1) {
				return
			}
		}
	}
}

func withTimers(t *testing.T) *Registry {
	t.Helper()
	r, err := NewRegistry(SQS, SNS, IAM, timerService())
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// timerMachine returns a machine with the timer service, a queue "q" and the given state version.
func timerMachine(t *testing.T, version uint32) *testMachine {
	t.Helper()
	m := &testMachine{t: t, bodies: newMemoryBodies(), now: testStart}
	m.Machine = withTimers(t).NewMachine(m.bodies, nil)
	settings := formedSettings()
	settings.Version = version
	m.must(Form{ClusterID: "c-1", Settings: settings})
	m.must(sqs.CreateQueue{Queue: testQueue("q")})
	return m
}

func (m *testMachine) setTimer(origin Origin, c Command) Outcome {
	m.t.Helper()
	b, err := m.services.AppendCommand(nil, c, [][]byte{[]byte("input")})
	if err != nil {
		m.t.Fatal(err)
	}
	m.index++
	entry := AppendOperation(AppendEntryHeader(nil, StateVersion, m.now), origin, b)
	return m.Apply(&raft.Log{Index: m.index, Data: entry}).(*Applied).Outcomes[0]
}

func TestFurtherServiceIsAppliedAndRead(t *testing.T) {
	m, set := timerMachine(t, StateVersion), setTimer{Name: "q"}
	if !m.Grows(set) || m.Lacks(set) || m.services.IsRead(set) || !m.services.IsRead(getTimer{}) {
		t.Error("the commands are misclassified")
	}
	want := timer{Name: "q", Body: 1}
	if o := m.setTimer(Origin{}, set); o.Result != want || m.Grows(set) {
		t.Errorf("got %+v, want %+v, and no growth from setting it again", o, want)
	}
	for name, want := range map[string]Outcome{"q": {Index: 3, Result: want}, "none": {Index: 3, Err: &timerError{"no timer"}}} {
		o, err := m.Read(m.now, getTimer{name})
		forwarded, _, _ := m.services.DecodeOutcome(m.services.AppendOutcome(nil, m.Version(), &o))
		if err != nil || !reflect.DeepEqual(forwarded, want) {
			t.Errorf("%s: got %+v, %v; want %+v", name, forwarded, err, want)
		}
	}
	m.View(func(v View) {
		if len(v.State("timers").(*timers).list) != 1 || v.State("none") != nil {
			t.Error("the view has the wrong states")
		}
	})
	if _, err := (*Registry)(nil).AppendCommand(nil, getTimer{}, nil); !errors.Is(err, errNotCommand) {
		t.Errorf("the built-in services: got %v, want %v", err, errNotCommand)
	}
}

func TestTickAppliesAnotherServicesCommand(t *testing.T) {
	m := timerMachine(t, StateVersion)
	m.setTimer(Origin{}, setTimer{Name: "q", Due: m.now + 5})
	if at, ok := m.NextTick(); !ok || at != m.now+5 {
		t.Errorf("got the next tick at %d, %v; want %d", at, ok, m.now+5)
	}
	m.now += 5
	m.must(Tick{})
	if got := fetched(t, m.receive(testQueue("q"))); !slices.Equal(got, []string{"fired"}) {
		t.Errorf("got %q, want the timer's message", got)
	}
}

func TestPanicIsChargedToTheServiceThatPanicked(t *testing.T) {
	m, faulty := timerMachine(t, StateVersion), testQueue("faulty")
	m.must(sqs.CreateQueue{Queue: faulty})
	m.setTimer(Origin{}, setTimer{Name: "faulty"})
	m.setTimer(Origin{}, setTimer{Name: "q"})
	m.Resource(KeyOf(timerID("faulty"))) // puts the resource in the cache
	if err := m.do(Tick{}).Err; !reflect.DeepEqual(err, &timerError{"panicked"}) || m.state.queues.Damaged(faulty) || m.Resource(KeyOf(timerID("faulty"))).Exists {
		t.Errorf("a send without its body: got %v, want the timer removed and its queue intact", err)
	}
	m.planted = func(Command) { panic("planted") }
	if err := m.do(Tick{}).Err; err != nil || !m.state.queues.Damaged(testQueue("q")) {
		t.Errorf("a send that panics: got %v, want a damaged queue alone", err)
	}
	m.expectPanicOf("SendMessageBatch")
}

func TestFurtherServiceSurvivesASnapshot(t *testing.T) {
	m, origin := timerMachine(t, StateVersion), Origin{Session: 7, Number: 1}
	m.must(OpenSession{Session: 7})
	first := m.setTimer(origin, setTimer{Name: "q"})
	snapshot := snapshotOf(t, m.Machine)
	if _, err := m.services.SnapshotHistory(bytes.NewReader(snapshot)); err != nil {
		t.Error(err)
	}
	restored := timerMachine(t, StateVersion)
	if err := restore(restored.Machine, snapshot); err != nil {
		t.Fatal(err)
	}
	clone, err := m.Clone(func() ReadBody { return nil })
	if err != nil || clone.FullDigest() != m.FullDigest() || restored.FullDigest() != m.FullDigest() {
		t.Errorf("the digests differ: %v", err)
	}
	if got := string(restored.bodies.bodies[1]); got != "input" {
		t.Errorf("got body %q, want the timer's", got)
	}
	restored.index = m.index
	if again := restored.setTimer(origin, setTimer{Name: "q"}); !reflect.DeepEqual(again, first) {
		t.Errorf("a retry: got %+v, want %+v", again, first)
	}
}

func TestPreconditionOnAFurtherResourceType(t *testing.T) {
	m, key := timerMachine(t, StateVersion), KeyOf(timerID("q"))
	m.must(SetSetting{Name: "access", Value: "enforce"})
	m.setTimer(Origin{}, setTimer{Name: "q"})
	if m.services.ResourceOf(getTimer{"q"}) != key || key == QueueResource(testQueue("q")) || m.Resource(key).Parsed().ARN != "timer/q" {
		t.Errorf("%+v does not name the timer", key)
	}
	premises := Premises{Enforced: true, Resources: []ResourcePremise{m.Resource(key).Premise(true)}}
	for _, want := range []error{nil, ErrOutdated} {
		if err := m.setTimer(Origin{}, &Guarded{premises, setTimer{Name: "q", Policy: "new"}}).Err; !errors.Is(err, want) {
			t.Errorf("got %v, want %v", err, want)
		}
	}
	b, _ := m.services.AppendRead(nil, &Guarded{premises, Probe()})
	if _, err := builtin.DecodeGuarded(b); !errors.Is(err, errKind) {
		t.Errorf("without the service: got %v, want %v", err, errKind)
	}
}

func TestTopicKeyHasOneForm(t *testing.T) {
	literal := ResourceKey{Account: "a", Name: "t", Topic: true}
	if literal != TopicResource(sns.TopicKey{Account: "a", Name: "t"}) || literal.ID().Type != fsm.Topic {
		t.Errorf("%+v is not the key of the topic", literal)
	}
}

func TestServiceWaitsForItsStateVersion(t *testing.T) {
	m := timerMachine(t, 4)
	guarded := &Guarded{Premises{Enforced: true, Resources: []ResourcePremise{{Key: KeyOf(timerID("q"))}}}, Probe()}
	for _, want := range []error{ErrNotInForce, nil} {
		for _, c := range []Command{setTimer{}, getTimer{}, guarded} {
			if err := m.InForce(c); !errors.Is(err, want) {
				t.Errorf("version %d, %T: got %v, want %v", m.Version(), c, err, want)
			}
		}
		m.must(SetVersion{5})
	}
}

func TestInactiveServiceLeavesNoTraceInASnapshot(t *testing.T) {
	m, without := timerMachine(t, 4), New(newMemoryBodies(), nil)
	without.ApplyBatch(m.log)
	if !bytes.Equal(snapshotOf(t, m.Machine), snapshotOf(t, without)) {
		t.Error("the snapshots differ")
	}
}

func TestNewRegistryRejectsConflicts(t *testing.T) {
	for want, change := range map[string]func(*fsm.Service){
		"of SendMessageBatch (1) in sqs":  func(s *fsm.Service) { s.Commands[0].Number = 1 },
		"of SetTimer (200) in timers":     func(s *fsm.Service) { s.Commands[1].Number = 200 },
		"Pulse (5) has the number":        func(s *fsm.Service) { s.Commands[0].Number = 5 },
		"of PurgeQueue (11) in sqs":       func(s *fsm.Service) { s.Commands[0].Zero = sqs.PurgeQueue{} },
		"of TopicError (252) in sns":      func(s *fsm.Service) { s.Results[0].Number = 252 },
		"kind number 0 is reserved":       func(s *fsm.Service) { s.Results[0].Number = 0 },
		"kind number 120 is reserved":     func(s *fsm.Service) { s.Commands[0].Number = kindGuard },
		"kind number 251 is reserved":     func(s *fsm.Service) { s.Errors[0].Number = outcomeOutdated },
		"snapshot section, is already in": func(s *fsm.Service) { s.Name = "sns" },
		"resource type 1 belongs to sns":  func(s *fsm.Service) { s.ResourceTypes[fsm.Topic] = 5 },
		"must be at least 5":              func(s *fsm.Service) { s.Since = 4 },
		"PanicError has no kind":          func(s *fsm.Service) { s.PanicError = errors.New("unknown") },
	} {
		s := timerService()
		change(s)
		if _, err := NewRegistry(SQS, SNS, IAM, s); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	for _, list := range [][]*fsm.Service{nil, {SNS, SQS, IAM}} {
		if _, err := NewRegistry(list...); err == nil {
			t.Errorf("%d services without the built-in order were accepted", len(list))
		}
	}
}

// changedTimers is the timer service with Apply and Read overridden.
type changedTimers struct {
	*timers
	apply func(*timers) (any, error)
}

func (s changedTimers) Apply(fsm.Entry, any, [][]byte) (any, error) { return s.apply(s.timers) }
func (s changedTimers) Read(sqs.Time, any) (any, error)             { return s.apply(s.timers) }

func (m *testMachine) changeTimers(apply func(*timers) (any, error)) {
	m.state.services[builtinCount] = changedTimers{m.state.services[builtinCount].(*timers), apply}
}

func TestReplicasAgreeWhenAServiceDoesNotInvalidate(t *testing.T) {
	key := KeyOf(timerID("q"))
	for _, cached := range []bool{false, true} {
		m := timerMachine(t, StateVersion)
		m.must(SetSetting{Name: "access", Value: "enforce"})
		m.setTimer(Origin{}, setTimer{Name: "q"})
		if cached { // as if a request to this replica had cached the resource
			m.Resource(key)
		}
		m.changeTimers(func(s *timers) (any, error) {
			s.list[0].Policy = "new"
			return s.list[0], nil
		})
		m.setTimer(Origin{}, setTimer{Name: "q"})
		stale := &Guarded{Premises{Enforced: true, Resources: []ResourcePremise{{Key: key}}}, setTimer{Name: "q"}}
		if err := m.setTimer(Origin{}, stale).Err; !errors.Is(err, ErrOutdated) {
			t.Errorf("cached %v: got %v, want %v", cached, err, ErrOutdated)
		}
	}
}

func TestOutcomeThatCannotBeEncodedIsAPanicOfItsService(t *testing.T) {
	for name, bad := range map[string]Outcome{
		"error without a kind":  {Err: errors.New("plain")},
		"result without a kind": {Result: 1},
		"nil pointer as error":  {Err: (*timerError)(nil)},
		"list that is too long": {Result: sqs.BatchResult{Errors: make([]*sqs.Error, 1<<16)}},
	} {
		t.Run(name, func(t *testing.T) {
			m := timerMachine(t, StateVersion)
			m.changeTimers(func(*timers) (any, error) { return bad.Result, bad.Err })
			if _, err := m.Read(m.now, getTimer{"q"}); err == nil {
				t.Error("the read succeeded")
			}
			if err := m.setTimer(Origin{}, setTimer{Name: "q"}).Err; !reflect.DeepEqual(err, &timerError{"panicked"}) {
				t.Errorf("got %v, want the service's PanicError", err)
			}
			m.expectPanicOf("SetTimer")
		})
	}
}
