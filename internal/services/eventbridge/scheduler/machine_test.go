package scheduler

import (
	"bytes"
	"io"
	"slices"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/services/eventbridge/timer"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/internal/testutil/testmachine"
	"holdfast.internal/pure/clustertime"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
	"holdfast.internal/wal"
)

const own, other = "000000000000", "222222222222"

// machine is a real state machine that a test drives as the API and the timer worker would.
type machine struct{ *testmachine.Replica }

func emptyMachine(t testing.TB, bodies raftfsm.Bodies) *machine {
	t.Helper()
	m := &machine{testmachine.NewReplica(t, Service, bodies)}
	m.WithoutRecovery()
	return m
}

// bootstrap starts at state version 4, whose settings encoding is final, upgrades to 5 and creates the queue "q".
func (m *machine) bootstrap() *machine {
	m.T.Helper()
	m.Bootstrap(4)
	m.expect(raftfsm.SetVersion{Version: 5}, "")
	m.expect(sqs.CreateQueue{Queue: sqs.QueueKey{Account: own, Name: "q"}}, "")
	return m
}

func newMachine(t *testing.T) *machine {
	t.Helper()
	return emptyMachine(t, wal.NewBodies()).bootstrap()
}

// do is like Do, but also supplies the body that holds a schedule's details.
func (m *machine) do(c raftfsm.Command, bodies ...[]byte) raftfsm.Outcome {
	m.T.Helper()
	return m.Do(c, m.bodiesOf(c, bodies)...)
}

// expect is like Expect, but also supplies the body that holds a schedule's details.
func (m *machine) expect(c raftfsm.Command, want string, bodies ...[]byte) {
	m.T.Helper()
	m.Expect(c, want, m.bodiesOf(c, bodies)...)
}

func (m *machine) bodiesOf(c raftfsm.Command, bodies [][]byte) [][]byte {
	if put, ok := c.(PutSchedule); ok {
		return [][]byte{AppendDetails(nil, Details{ARN: put.ARN(m.Settings().ARNs())})}
	}
	return bodies
}

func (m *machine) pass(d time.Duration) { m.Now = m.Now.Add(d) }

// state returns the scheduler's state. Using it outside a view is safe, because a test has only one goroutine.
func (m *machine) state() (s *State) {
	m.View(func(v raftfsm.View) { s = stateOf(v) })
	return s
}

func (m *machine) get(key Key) (s Schedule, exists bool) {
	m.View(func(v raftfsm.View) { s, exists = Lookup(v, key) })
	return s, exists
}

func (m *machine) wantExists(key Key, want bool) {
	m.T.Helper()
	if s, got := m.get(key); got != want {
		m.T.Fatalf("%v: got %+v, want it to exist: %t", key, s, want)
	}
}

func (m *machine) wantDue(key Key, want clustertime.Time) {
	m.T.Helper()
	if s, _ := m.get(key); s.Due != want {
		m.T.Fatalf("got %+v at %d, want it due at %d", s, m.Now, want)
	}
}

func (m *machine) wantResult(key Key, want Result) {
	m.T.Helper()
	if s, _ := m.get(key); s.Last.Result != want {
		m.T.Fatalf("got %+v, want the result %q", s, want)
	}
}

func (m *machine) wantMessages(want uint64) {
	m.T.Helper()
	var got uint64
	if m.View(func(v raftfsm.View) { got = v.Queues().Messages() }); got != want {
		m.T.Fatalf("got %d messages, want %d", got, want)
	}
}

func keyIn(group, name string) Key { return Key{GroupKey{own, group}, name} }

func queueARN(account, name string) string { return "arn:aws:sqs:us-east-1:" + account + ":" + name }

func functionARN(account string) string {
	return "arn:aws:lambda:us-east-1:" + account + ":function:f"
}

// creation returns the command that creates an enabled schedule for the queue "q", due at once.
func creation(key Key) PutSchedule {
	return PutSchedule{Key: key, Enabled: true, Config: Config{
		Timing: Timing{Expression: "rate(1 minute)", Zone: "UTC"},
		Target: target.Spec{ARN: queueARN(key.Group.Account, "q"), MaxAgeSeconds: target.MaxAgeSeconds, MaxRetries: target.MaxRetries},
	}}
}

func functionCreation(key Key) PutSchedule {
	c := creation(key)
	c.Target.ARN = functionARN(key.Group.Account)
	return c
}

func (m *machine) create(c PutSchedule) PutSchedule {
	m.T.Helper()
	m.expect(c, "")
	c.Update, c.Token = true, 0
	return c
}

// dueFirings returns the command that fires the due schedules, and its payloads.
func (m *machine) dueFirings(action timer.Action, next clustertime.Time) (c Fire, payloads [][]byte) {
	for t := range m.state().DueTimers(m.Now) {
		if len(c.Firings) == timer.MaxBatch {
			break
		}
		c.Firings = append(c.Firings, timer.Firing{ID: t.ID, Revision: t.Revision, Due: t.Due, Action: action, Next: next})
		if action == timer.Deliver {
			payloads = append(payloads, []byte(t.ID.Name))
		}
	}
	return c, payloads
}

func (m *machine) fireDue(next clustertime.Time) {
	m.T.Helper()
	c, payloads := m.dueFirings(timer.Deliver, next)
	m.expect(c, "", payloads...)
}

// jobs returns the pending deliveries of a schedule.
func (m *machine) jobs(key Key) (jobs []sns.Job) {
	m.View(func(v raftfsm.View) {
		if o := v.Topics().Outbox(key.Subscription()); o != nil {
			jobs = slices.Collect(o.ByAge)
		}
	})
	return jobs
}

func (m *machine) report(key Key, j sns.Job, verdict sns.Verdict) {
	m.T.Helper()
	m.expect(sns.ReportAttempts{Reports: []sns.Report{{Subscription: key.Subscription(), Job: j.Number, Attempt: j.Attempts, Verdict: verdict}}}, "")
}

func (m *machine) subscriptions() (keys []sns.SubscriptionKey) {
	m.View(func(v raftfsm.View) {
		for key := range v.Topics().Targets(sns.SubscriptionKey{}) {
			keys = append(keys, key)
		}
	})
	return keys
}

func encode(s *State) (section []byte) {
	s.Snapshot().Encode(5, func(part []byte) { section = append(section, part...) })
	return section
}

type memorySink struct {
	bytes.Buffer
	raft.SnapshotSink
}

func (s *memorySink) Write(p []byte) (int, error) { return s.Buffer.Write(p) }
func (*memorySink) Close() error                  { return nil }

// restored returns a new machine restored from snapshot. It has only the bodies that were live in the snapshot.
func (m *machine) restored(snapshot raft.FSMSnapshot) *machine {
	m.T.Helper()
	defer snapshot.Release()
	var sink memorySink
	testenv.Must(m.T, snapshot.Persist(&sink))
	other := emptyMachine(m.T, wal.NewBodies())
	testenv.Must(m.T, other.Restore(io.NopCloser(&sink.Buffer)))
	return other
}
