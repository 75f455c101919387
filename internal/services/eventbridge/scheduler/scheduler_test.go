package scheduler

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"holdfast.internal/iam"
	"holdfast.internal/internal/services/eventbridge/timer"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/policy"
	"holdfast.internal/pure/clustertime"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// Each scenario starts with a new machine. The recorded log contains all scenarios.
var scenarios = []struct {
	name string
	run  func(*machine)
}{
	{"an occurrence is delivered once", deliversOnce},
	{"stale and early firings do nothing", ignoresStaleFirings},
	{"the first due time does not depend on the proposer's clock", startsWithoutTheProposersClock},
	{"an update restarts only a changed or disabled schedule", updates},
	{"a schedule that cannot fire is postponed and keeps its occurrence", postpones},
	{"failures are counted", countsFailures},
	{"deletion after completion waits for the last delivery", deletesAfterCompletion},
	{"retries are recognized by their tokens", recognizesRetries},
	{"a restore pauses schedules for functions", pausesFunctions},
	{"schedules pin their account, which is cleaned afterward", accounts},
	{"groups are tagged and listed", groups},
}

func TestScenarios(t *testing.T) {
	for _, s := range scenarios {
		t.Run(s.name, func(t *testing.T) { s.run(newMachine(t)) })
	}
}

func deliversOnce(m *machine) {
	key, next := m.create(creation(keyIn(DefaultGroup, "s"))).Key, m.Now.Add(time.Minute)
	c, payloads := m.dueFirings(timer.Deliver, next)
	c.Firings[0].Missed = 3
	m.expect(c, "", payloads...)
	m.pass(time.Hour)
	m.expect(c, "", payloads...) // a new leader may propose the same command again
	m.wantMessages(1)
	m.wantDue(key, next)
	m.wantResult(key, Delivered)
	if got := m.state().counters[own]; got.Fired != 1 || got.Missed != 3 || got.Failed != 0 || len(m.subscriptions()) != 0 {
		m.T.Errorf("got %+v and the subscriptions %v", got, m.subscriptions())
	}
}

func ignoresStaleFirings(m *machine) {
	key := keyIn(DefaultGroup, "s")
	update := m.create(creation(key))
	disable := update
	disable.Enabled = false
	for _, changes := range [][]raftfsm.Command{{update}, {DeleteSchedule{Key: key}, creation(key)}, {disable}} {
		c, payloads := m.dueFirings(timer.Deliver, clustertime.Never)
		for _, change := range changes {
			m.expect(change, "")
		}
		m.expect(c, "", payloads[0])
	}
	update.PlannedAt, update.First = m.Now, m.Now+10
	m.expect(update, "")
	m.Now += 10
	c, payloads := m.dueFirings(timer.Deliver, clustertime.Never)
	m.Now--
	m.expect(c, "", payloads[0])
	m.wantMessages(0)
	m.Now++
	m.expect(c, "", payloads[0])
	m.wantMessages(1)
}

func startsWithoutTheProposersClock(m *machine) {
	for i, c := range []struct{ plannedAt, first, want clustertime.Time }{
		{-5, 60, 60},
		{5, 60, 0},  // the proposer's clock is ahead, so its first due time may have skipped an occurrence
		{-9, -5, 0}, // the commit was slow
	} {
		put := creation(keyIn(DefaultGroup, fmt.Sprint(i)))
		put.PlannedAt, put.First = m.Now+c.plannedAt, m.Now+c.first
		m.wantDue(m.create(put).Key, m.Now+c.want)
	}
	c, _ := m.dueFirings(timer.Reschedule, m.Now+60)
	m.expect(c, "")
	m.wantDue(keyIn(DefaultGroup, "1"), m.Now+60)
	m.wantMessages(0)
}

func updates(m *machine) {
	c, due := m.create(creation(keyIn(DefaultGroup, "s"))), m.Now
	m.pass(time.Hour)
	c.Target.GroupID = "g"
	m.expect(c, "")
	m.wantDue(c.Key, due)

	c.Enabled = false
	m.expect(c, "")
	m.wantDue(c.Key, clustertime.Never)
	c.Enabled = true
	m.expect(c, "")
	m.wantDue(c.Key, m.Now+1)

	m.pass(time.Hour)
	m.fireDue(clustertime.Never)
	for _, c.Enabled = range []bool{true, false, true} {
		m.expect(c, "")
		m.wantDue(c.Key, clustertime.Never)
	}
	c.Zone, c.Start, c.End = "Europe/Berlin", 1, 2
	m.expect(c, "")
	m.wantDue(c.Key, m.Now+1)
	c.Name = "missing"
	m.expect(c, ScheduleNotFound)
}

func postpones(m *machine) {
	m.expect(iam.Update{Changes: []iam.Change{iam.SetStorageQuotas{ID: own, Quotas: iam.StorageQuotas{QueueMessages: 1}}}}, "")
	m.expect(sqs.CreateQueue{Queue: sqs.QueueKey{Account: own, Name: "empty"}}, "")
	last := creation(keyIn(DefaultGroup, "last"))
	last.Target.ARN = queueARN(own, "empty")
	m.create(creation(keyIn(DefaultGroup, "first")))
	key, due := m.create(creation(keyIn(DefaultGroup, "blocked"))).Key, m.Now
	m.create(last)
	m.fireDue(clustertime.Never)
	m.wantResult(key, Throttled)
	m.wantResult(last.Key, Delivered)

	for _, c := range []struct {
		action timer.Action
		want   Result
	}{{timer.Unreadable, Unreadable}, {timer.Invalid, Invalid}} {
		if m.state().NextTimer() <= m.Now {
			m.T.Fatal("the schedule was not postponed")
		}
		m.Now = m.state().NextTimer()
		fire, _ := m.dueFirings(c.action, 0)
		m.expect(fire, "")
		m.wantResult(key, c.want)
		m.wantDue(key, due)
	}
	m.expect(sqs.PurgeQueue{Queue: sqs.QueueKey{Account: own, Name: "q"}}, "")
	m.Now = m.state().NextTimer()
	m.fireDue(clustertime.Never)
	m.wantResult(key, Delivered)
	if got := m.state().counters[own].Fired; got != 3 {
		m.T.Errorf("got %d fired, want 3", got)
	}
}

func countsFailures(m *machine) {
	lost, kept := creation(keyIn(DefaultGroup, "lost")), creation(keyIn(DefaultGroup, "kept"))
	lost.Target.ARN, kept.Target.ARN, kept.Target.DeadLetterARN = queueARN(own, "missing"), queueARN(own, "missing"), queueARN(own, "q")
	m.create(lost)
	m.create(kept)
	m.fireDue(m.Now.Add(time.Minute))
	m.wantResult(lost.Key, Lost)
	m.wantResult(kept.Key, DeadLettered)
	m.wantMessages(1)
	s := m.state()
	if got := s.lookupGroup(kept.Group).LastFailure; got.Schedule != "kept" || got.Cause == 0 || s.counters[own].Failed != 2 {
		m.T.Errorf("got %+v and %+v", got, s.counters[own])
	}
	m.expect(DeleteSchedule{Key: kept.Key}, "")
	if got := m.subscriptions(); len(got) != 0 {
		m.T.Errorf("got the subscriptions %v after the deletion", got)
	}
}

func deletesAfterCompletion(m *machine) {
	queue, function := creation(keyIn(DefaultGroup, "queue")), functionCreation(keyIn(DefaultGroup, "function"))
	queue.DeleteAfterCompletion, function.DeleteAfterCompletion = true, true
	m.create(queue)
	m.create(function)
	m.fireDue(m.Now.Add(time.Minute))
	m.wantExists(queue.Key, true)
	m.pass(time.Minute)
	m.fireDue(clustertime.Never)
	m.wantExists(queue.Key, false)
	m.wantMessages(2)
	m.wantResult(function.Key, Pending)

	jobs := m.jobs(function.Key)
	m.report(function.Key, jobs[1], sns.Succeeded)
	m.report(function.Key, jobs[0], sns.Retryable)
	m.wantExists(function.Key, true)
	m.report(function.Key, m.jobs(function.Key)[0], sns.Succeeded)
	m.wantExists(function.Key, false)
	if got := m.subscriptions(); len(got) != 0 {
		m.T.Errorf("got the subscriptions %v after the deletion", got)
	}
}

func recognizesRetries(m *machine) {
	c := creation(keyIn("g", "s"))
	c.Token, c.DeleteAfterCompletion = 1, true
	m.expect(c, GroupNotFound)
	m.expect(CreateGroup{GroupKey: c.Group, Token: 2}, "")
	m.expect(CreateGroup{GroupKey: c.Group, Token: 2}, "")
	m.expect(CreateGroup{GroupKey: c.Group, Token: 3}, GroupExists)
	m.expect(c, "")
	m.expect(c, "")
	m.expect(creation(c.Key), ScheduleExists)
	m.fireDue(clustertime.Never)
	m.expect(c, "")
	m.wantExists(c.Key, false) // recreating the schedule would make it fire twice

	deletion := DeleteSchedule{Key: c.Key, Token: 4}
	for _, survives := range []bool{false, true} {
		m.create(creation(c.Key))
		m.expect(deletion, "")
		m.wantExists(c.Key, survives)
	}
	m.expect(DeleteGroup{GroupKey: c.Group, Token: 5}, "")
	m.expect(DeleteGroup{GroupKey: c.Group, Token: 5}, "")
	m.pass(retryWindow)
	m.expect(DeleteGroup{GroupKey: c.Group, Token: 5}, GroupNotFound)
}

func pausesFunctions(m *machine) {
	m.create(creation(keyIn(DefaultGroup, "queue")))
	paused, toggled := m.create(functionCreation(keyIn(DefaultGroup, "paused"))), m.create(functionCreation(keyIn(DefaultGroup, "toggled")))
	m.expect(raftfsm.ForceNew{ClusterID: "restored", PauseEndpoints: true}, "")
	m.expect(paused, "")
	for _, toggled.Enabled = range []bool{false, true} {
		m.expect(toggled, "")
	}
	m.pass(time.Second)
	m.fireDue(clustertime.Never)
	m.wantMessages(1)
	m.wantResult(toggled.Key, Pending)
	m.wantResult(paused.Key, None)

	ids, resume := m.state().Paused()
	if len(ids) != 1 || ids[0] != paused.ResourceID() {
		m.T.Errorf("got %v paused", ids)
	}
	m.expect(resume, "")
	m.fireDue(clustertime.Never)
	m.wantResult(paused.Key, Pending)
}

func accounts(m *machine) {
	m.expect(iam.Update{Changes: []iam.Change{iam.CreateAccount{ID: other}}}, "")
	foreign := m.create(functionCreation(Key{GroupKey{other, DefaultGroup}, "s"}))
	m.expect(TagGroup{GroupKey: foreign.Group, Set: []policy.Tag{{Key: "a", Value: "1"}}}, "")
	ours, next := m.create(functionCreation(keyIn(DefaultGroup, "s"))), m.Now.Add(time.Minute)
	m.fireDue(next)
	deleteAccount := iam.Update{Changes: []iam.Change{iam.DeleteAccount{ID: other}}}
	m.expect(deleteAccount, string(iam.DeleteConflict))

	m.expect(raftfsm.SetSetting{Name: "access", Value: "enforce"}, "")
	m.wantDue(foreign.Key, clustertime.Never)
	m.wantDue(ours.Key, next)

	tags := func() []policy.Tag { return m.Resource(raftfsm.KeyOf(foreign.Group.ResourceID())).Parsed().Tags }
	before := tags()
	m.expect(DeleteSchedule{Key: foreign.Key}, "")
	m.expect(deleteAccount, "")
	if s := m.state(); len(before) != 1 || len(tags()) != 0 || s.groups.Len() != 1 || len(s.counters) != 1 {
		m.T.Errorf("got the tags %v and then %v, %d groups and %v", before, tags(), s.groups.Len(), s.counters)
	}
}

func groups(m *machine) {
	for _, name := range []string{"z", "a"} {
		m.expect(CreateGroup{GroupKey: GroupKey{own, name}, Tags: []policy.Tag{{Key: "k", Value: "1"}}}, "")
		m.create(creation(keyIn(name, "s")))
	}
	m.expect(TagGroup{GroupKey: GroupKey{own, "a"}, Set: []policy.Tag{{Key: "l", Value: "2"}}, Remove: []string{"k"}}, "")
	m.expect(CreateGroup{GroupKey: GroupKey{own, DefaultGroup}}, GroupExists)
	m.expect(DeleteGroup{GroupKey: GroupKey{own, DefaultGroup}}, GroupIsDefault)

	// Reads are never in a real log, but nodes forward them in the same encoding.
	if got := m.do(GetGroup{GroupKey{own, "a"}}).Result.(Group); !slices.Equal(got.Tags, []policy.Tag{{Key: "l", Value: "2"}}) || got.Schedules != 1 {
		m.T.Errorf("got %+v", got)
	}
	if got := m.do(ListGroups{Account: own, From: "b", Limit: 1}).Result.(GroupPage); got.Groups[0].Name != DefaultGroup || got.Next != "z" {
		m.T.Errorf("got %+v", got)
	}
	if got := m.do(ListSchedules{Account: own, Prefix: "s", Enabled: new(true), Limit: 1}).Result.(Page); got.Schedules[0].Key != keyIn("a", "s") || got.Next != "z/s" {
		m.T.Errorf("got %+v", got)
	}
}

// fill creates a group with n schedules.
func (m *machine) fill(name string, n int) GroupKey {
	m.T.Helper()
	m.expect(CreateGroup{GroupKey: GroupKey{own, name}}, "")
	for i := range n {
		m.create(creation(keyIn(name, fmt.Sprintf("%05d", i))))
	}
	return GroupKey{own, name}
}

func TestGroupIsDeletedInBoundedSteps(t *testing.T) {
	m := newMachine(t)
	g := m.fill("g", 2*deletionsPerEntry+300)
	m.expect(DeleteGroup{GroupKey: g}, "")
	if got := m.state().count; got != deletionsPerEntry+300 {
		t.Fatalf("got %d schedules after the command", got)
	}
	m.expect(creation(keyIn("g", "new")), GroupDeleting)
	m.expect(CreateGroup{GroupKey: g}, GroupDeleting)
	m.fireDue(clustertime.Never)
	m.wantMessages(0)

	snapshot, err := m.Snapshot()
	testenv.Must(t, err)
	m = m.restored(snapshot)
	for range 2 {
		if at, ok := m.state().NextTick(); !ok || at > m.Now {
			t.Fatalf("got the next tick %d, %t during the deletion", at, ok)
		}
		m.expect(raftfsm.Tick{}, "")
	}
	if s := m.state(); s.count != 0 || s.NextTimer() != clustertime.Never {
		t.Errorf("got %d schedules and a timer at %d", s.count, s.NextTimer())
	}
	m.expect(CreateGroup{GroupKey: g}, "")
}

func TestPostponedSchedulesGoLastButDoNotStarve(t *testing.T) {
	m := newMachine(t)
	m.create(creation(keyIn(DefaultGroup, "postponed")))
	c, _ := m.dueFirings(timer.Invalid, 0)
	m.expect(c, "")
	wake := m.state().NextTimer()
	for _, name := range []string{"soon", "later"} {
		m.pass(retryHandicap * 2 / 3)
		m.create(creation(keyIn(DefaultGroup, name)))
	}
	var got []string
	for due := range m.state().DueTimers(m.Now) {
		got = append(got, keyOf(due.ID).Name)
	}
	if want := []string{"soon", "postponed", "later"}; !slices.Equal(got, want) || m.state().NextTimer() != wake {
		t.Errorf("got %v and the next timer at %d, want %v and %d", got, m.state().NextTimer(), want, wake)
	}
}

func TestPendingSchedulesNeedNoTicks(t *testing.T) {
	m := newMachine(t)
	m.fill("g", 10)
	m.fireDue(m.Now.Add(time.Hour))
	if at, ok := m.state().NextTick(); ok {
		t.Errorf("got a tick at %d", at)
	}
	for due := range m.state().DueTimers(m.Now) {
		t.Errorf("got %+v", due)
	}
}

func TestFilteredPageExaminesABoundedNumberOfSchedules(t *testing.T) {
	m := newMachine(t)
	m.fill("g", maxScan+1)
	last := creation(keyIn("g", "last"))
	last.Enabled = false
	m.create(last)
	list := ListSchedules{Account: own, Enabled: new(false), Limit: 100}
	first := m.state().listSchedules(list)
	list.From = first.Next
	if second := m.state().listSchedules(list); len(first.Schedules) != 0 || len(second.Schedules) != 1 || second.Next != "" {
		t.Errorf("got %+v and then %+v", first, second)
	}
}

func TestScheduleLimit(t *testing.T) {
	m := newMachine(t)
	m.create(creation(keyIn(DefaultGroup, "first")))
	m.state().count = MaxSchedules - 1
	m.state().lookupGroup(GroupKey{own, DefaultGroup}).Schedules = MaxSchedules - 1
	update := m.create(creation(keyIn(DefaultGroup, "a")))
	m.expect(creation(keyIn(DefaultGroup, "b")), TooManySchedules)
	m.expect(update, "")
	m.expect(DeleteSchedule{Key: update.Key}, "")
	m.create(creation(keyIn(DefaultGroup, "b")))

	others := creation(Key{Group: GroupKey{other, DefaultGroup}, Name: "c"})
	m.expect(others, TooManySchedules)
	m.expect(raftfsm.SetVersion{Version: 6}, "")
	m.expect(others, "")
	m.expect(creation(keyIn(DefaultGroup, "d")), TooManySchedules)
}

func TestRecentTokensAreBounded(t *testing.T) {
	r := newState().recent
	for token := range Token(maxRecentTokens + 10) {
		r.add(token+1, 1)
	}
	if len(r.added) != maxRecentTokens || r.has(10, 1) || !r.has(11, 1) {
		t.Errorf("got %d tokens, want the latest %d", len(r.added), maxRecentTokens)
	}
}
