package scheduler

import (
	"bytes"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/services/eventbridge/timer"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/pure/clustertime"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
	"holdfast.internal/wal"
)

const own, other = "000000000000", "222222222222"

// machine is a real state machine that a test drives as the API and the timer worker would.
type machine struct {
	*raftfsm.Machine
	t   *testing.T
	now clustertime.Time
	log [][]byte
}

func emptyMachine(t *testing.T, bodies raftfsm.Bodies) *machine {
	t.Helper()
	registry, err := raftfsm.NewRegistry(raftfsm.SQS, raftfsm.SNS, raftfsm.IAM, Service)
	testenv.Must(t, err)
	return &machine{Machine: registry.NewMachine(bodies, nil).WithoutRecovery(), t: t, now: 1_700_000_000_000}
}

// bootstrap creates the queue "q". It begins in version 4, in which the encoding of settings is final.
func (m *machine) bootstrap() *machine {
	m.t.Helper()
	settings := raftfsm.DefaultSettings()
	settings.Version, settings.HandleKeys = 4, []raftfsm.HandleKey{{ID: 1, Key: [32]byte{1}}}
	m.expect(raftfsm.Form{ClusterID: "c", Settings: settings}, "")
	m.expect(raftfsm.SetVersion{Version: 5}, "")
	m.expect(sqs.CreateQueue{Queue: sqs.QueueKey{Account: own, Name: "q"}}, "")
	return m
}

func newMachine(t *testing.T) *machine {
	t.Helper()
	return emptyMachine(t, wal.NewBodies()).bootstrap()
}

func (m *machine) apply(entry []byte) raftfsm.Outcome {
	m.log = append(m.log, entry)
	outcome := m.Apply(&raft.Log{Index: m.AppliedIndex() + 1, Type: raft.LogCommand, Data: entry}).(*raftfsm.Applied).Outcomes[0]
	_, operations, _ := raftfsm.DecodeEntry(entry)
	if c, _, _ := m.Services().DecodeCommand(operations[0].Command); m.Services().IsRead(c) {
		outcome, _ = m.Read(0, c)
	}
	return outcome
}

func (m *machine) do(c raftfsm.Command, bodies ...[]byte) raftfsm.Outcome {
	m.t.Helper()
	if put, ok := c.(PutSchedule); ok {
		bodies = [][]byte{AppendDetails(nil, Details{ARN: put.ARN(m.Settings().ARNs())})}
	}
	encoded, err := m.Services().AppendCommand(nil, c, bodies)
	testenv.Must(m.t, err)
	return m.apply(raftfsm.AppendOperation(raftfsm.AppendEntryHeader(nil, m.Version(), m.now), raftfsm.Origin{}, encoded))
}

// expect applies a command, whose error must contain want, or be nil if want is empty.
func (m *machine) expect(c raftfsm.Command, want string, bodies ...[]byte) {
	m.t.Helper()
	if err := m.do(c, bodies...).Err; (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
		m.t.Fatalf("%T%+v: got error %v, want %q", c, c, err, want)
	}
}

func (m *machine) pass(d time.Duration) { m.now = m.now.Add(d) }

// state may be used outside a view, because a test has one goroutine.
func (m *machine) state() (s *State) {
	m.View(func(v raftfsm.View) { s = stateOf(v) })
	return s
}

func (m *machine) get(key Key) (s Schedule, exists bool) {
	m.View(func(v raftfsm.View) { s, exists = Lookup(v, key) })
	return s, exists
}

func (m *machine) wantExists(key Key, want bool) {
	m.t.Helper()
	if s, got := m.get(key); got != want {
		m.t.Fatalf("%v: got %+v, want it to exist: %t", key, s, want)
	}
}

func (m *machine) wantDue(key Key, want clustertime.Time) {
	m.t.Helper()
	if s, _ := m.get(key); s.Due != want {
		m.t.Fatalf("got %+v at %d, want it due at %d", s, m.now, want)
	}
}

func (m *machine) wantResult(key Key, want Result) {
	m.t.Helper()
	if s, _ := m.get(key); s.Last.Result != want {
		m.t.Fatalf("got %+v, want the result %q", s, want)
	}
}

func (m *machine) wantMessages(want uint64) {
	m.t.Helper()
	var got uint64
	if m.View(func(v raftfsm.View) { got = v.Queues().Messages() }); got != want {
		m.t.Fatalf("got %d messages, want %d", got, want)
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
	m.t.Helper()
	m.expect(c, "")
	c.Update, c.Token = true, 0
	return c
}

// dueFirings returns the command that fires the due schedules, and its payloads.
func (m *machine) dueFirings(action timer.Action, next clustertime.Time) (c Fire, payloads [][]byte) {
	for t := range m.state().DueTimers(m.now) {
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
	m.t.Helper()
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
	m.t.Helper()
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

// restored returns a machine that has only a snapshot, and so only the bodies that were live.
func (m *machine) restored(snapshot raft.FSMSnapshot) *machine {
	m.t.Helper()
	defer snapshot.Release()
	var sink memorySink
	testenv.Must(m.t, snapshot.Persist(&sink))
	other := emptyMachine(m.t, wal.NewBodies())
	testenv.Must(m.t, other.Restore(io.NopCloser(&sink.Buffer)))
	return other
}
