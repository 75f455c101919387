package scheduler

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/internal/services/eventbridge/timer"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/pure/clustertime"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
	"holdfast.internal/wal"
)

var record = flag.Bool("record", false, "write the log of TestReplayRecordedLog; only for an unreleased state version")

// TestReplayRecordedLog pins the encoding and the effect of every command. Each line of the file has
// a log entry, its outcome, and a digest of the snapshot section after it. An empty line starts a
// new cluster. State version 5 is released, so its file must never change.
func TestReplayRecordedLog(t *testing.T) {
	const file = "testdata/v5.log"
	line := func(m *machine, entry []byte) string {
		outcome := m.ApplyEntry(entry)
		return fmt.Sprintf("%x %x %.8x\n", entry, m.Services().AppendOutcome(nil, 5, &outcome), sha256.Sum256(encode(m.state())))
	}
	if *record {
		var text []byte
		for _, s := range scenarios {
			m, replica := newMachine(t), emptyMachine(t, wal.NewBodies())
			s.run(m)
			text = append(text, '\n')
			for _, entry := range m.Log {
				text = append(text, line(replica, entry)...)
			}
		}
		testenv.Must(t, os.WriteFile(file, text, 0o600))
	}
	text, err := os.ReadFile(file)
	testenv.Must(t, err)
	var m *machine
	for want := range strings.Lines(string(text)) {
		if want == "\n" {
			m = emptyMachine(t, wal.NewBodies())
			continue
		}
		entry, err := hex.DecodeString(strings.Fields(want)[0])
		testenv.Must(t, err)
		if got := line(m, entry); got != want {
			t.Fatalf("got\n%swant\n%s", got, want)
		}
	}
}

func TestDetailsKeepTheirStoredFormat(t *testing.T) {
	const stored = "\x01\x01a\x01b\x01c\x01d\x01e\x01f\x01g\x01\x0a"
	want := Details{ARN: "a", Input: "b", DetailType: "c", Source: "d", Description: "e", RoleARN: "f", KMSKeyARN: "g", FlexibleWindow: true, WindowMinutes: 5}
	if got, err := ParseDetails([]byte(stored)); got != want || err != nil || string(AppendDetails(nil, want)) != stored {
		t.Errorf("got %+v, %v and %q", got, err, AppendDetails(nil, want))
	}
}

func TestTruncatedSectionIsRejected(t *testing.T) {
	m := newMachine(t)
	recognizesRetries(m)
	groups(m)
	section := encode(m.state())
	for n := range section {
		if _, err := restore(section[:n], 5); err == nil {
			t.Errorf("restored the first %d of %d bytes", n, len(section))
		}
	}
}

// checkIndexes checks that the state's derived counts and indexes agree with its schedules.
func (m *machine) checkIndexes() {
	m.T.Helper()
	s, count := m.state(), 0
	var active []*schedule
	for g := range s.groups.All {
		var counted group
		for sc := range g.schedules.All {
			if counted.count(sc, 1); sc.active() {
				active = append(active, sc)
			}
		}
		if counted.Schedules != g.Schedules || counted.paused != g.paused || counted.enabledFunctions != g.enabledFunctions {
			m.T.Fatalf("got %+v, want the counts of %+v", g, counted)
		}
		count += g.Schedules
	}
	slices.SortFunc(active, compareTimers)
	if count != s.count || !slices.Equal(active, slices.Collect(s.timers.All)) {
		m.T.Fatalf("got %d schedules and %d timers, want %d and %d", s.count, s.timers.Len(), count, len(active))
	}
}

// checkReferences checks that exactly the bodies of the schedules are live, and that only schedules have subscriptions.
func (m *machine) checkReferences() {
	m.T.Helper()
	var want, live []uint64
	subscriptions := m.subscriptions()
	for _, sc := range m.state().selectSchedules(func(*group) bool { return true }, func(*schedule) bool { return true }) {
		want = append(want, sc.revision)
		subscriptions = slices.DeleteFunc(subscriptions, func(k sns.SubscriptionKey) bool { return k == sc.key().Subscription() })
		var fetch raftfsm.Fetch
		var found bool
		if m.View(func(v raftfsm.View) { fetch, found = v.Body(sc.revision, sqs.Copy{}) }); !found {
			m.T.Fatalf("%v has no body", sc.key())
		}
		body, _ := fetch()
		if d, err := sc.definition(body); err != nil || d.ARN != sc.key().ARN(m.Settings().ARNs()) {
			m.T.Fatalf("%v has the definition %+v, %v", sc.key(), d, err)
		}
		if sc.awaitsDeletion() && !sc.group.Deleting && len(m.jobs(sc.key())) == 0 {
			m.T.Fatalf("%v was not deleted", sc.key())
		}
	}
	for first, count := range m.state().Snapshot().Bodies() {
		for i := range count {
			live = append(live, first+i)
		}
	}
	if slices.Sort(want); !slices.Equal(live, want) || len(subscriptions) > 0 {
		m.T.Fatalf("got the live bodies %v, want %v; subscriptions without a schedule: %v", live, want, subscriptions)
	}
}

func (m *machine) randomStep(r *rand.Rand) {
	m.pass(time.Duration(r.IntN(60)) * time.Second)
	key, token := keyIn([]string{DefaultGroup, "g"}[r.IntN(2)], fmt.Sprint(r.IntN(6))), Token(r.IntN(200))
	switch n := r.IntN(40); {
	case n < 14:
		c := creation(key)
		c.Update, c.Token, c.Enabled, c.DeleteAfterCompletion, c.Start = n < 6, token, r.IntN(5) > 0, r.IntN(2) == 0, clustertime.Time(r.IntN(2))
		c.Target.ARN = []string{c.Target.ARN, functionARN(own), functionARN(own), queueARN(own, "missing")}[r.IntN(4)]
		c.Target.DeadLetterARN = []string{"", queueARN(own, "q")}[r.IntN(2)]
		m.do(c)
	case n < 22:
		c, payloads := m.dueFirings(timer.Action(max(0, r.IntN(10)-6)), []clustertime.Time{m.Now.Add(time.Minute), clustertime.Never}[r.IntN(3)/2])
		m.expect(c, "", payloads...)
	case n < 33:
		for _, j := range m.jobs(key) {
			m.report(key, j, []sns.Verdict{sns.Succeeded, sns.Retryable, sns.Permanent}[r.IntN(3)])
		}
	default:
		m.do([]raftfsm.Command{
			DeleteSchedule{Key: key, Token: token},
			CreateGroup{GroupKey: key.Group, Token: token},
			CreateGroup{GroupKey: key.Group},
			DeleteGroup{GroupKey: key.Group, Token: token},
			raftfsm.ForceNew{ClusterID: fmt.Sprint(m.Now), PauseEndpoints: true},
			ResumeSchedules{},
			raftfsm.Tick{},
		}[n-33])
	}
}

func TestSnapshotAndLaterEntriesEqualTheWholeLog(t *testing.T) {
	for seed := range testenv.Size[uint64](t, 4, 20, 500) {
		r, m := rand.New(rand.NewPCG(seed, 0)), newMachine(t)
		for range 20 {
			snapshot, err := m.Snapshot()
			testenv.Must(t, err)
			m.Log = nil
			for range 25 { // change the state before the snapshot is persisted
				m.randomStep(r)
			}
			replica := m.restored(snapshot)
			replica.checkReferences()
			for _, entry := range m.Log {
				replica.ApplyEntry(entry)
			}
			for _, one := range []*machine{m, replica} {
				one.checkIndexes()
				one.checkReferences()
			}
			if !bytes.Equal(encode(m.state()), encode(replica.state())) || m.FullDigest() != replica.FullDigest() {
				t.Fatalf("seed %d: the replica differs at index %d", seed, m.AppliedIndex())
			}
		}
	}
}

// The schedules have UUIDs as names, a time zone, a dead-letter queue and due times in random order.
func TestScheduleTakesAtMost400Bytes(t *testing.T) {
	dir := t.TempDir()
	segments, err := wal.OpenSegments(filepath.Join(dir, wal.SegmentDir), wal.SegmentOptions{Pause: func(time.Duration) {}})
	testenv.Must(t, err)
	defer segments.Close()
	snapshots, err := wal.OpenSnapshots(filepath.Join(dir, wal.SnapshotDir), wal.SnapshotOptions{Segments: segments, NoSync: true})
	testenv.Must(t, err)
	m, r := emptyMachine(t, segments).bootstrap(), rand.New(rand.NewPCG(1, 0))
	heapAfterSnapshot := func() int {
		snapshot, err := m.Snapshot()
		testenv.Must(t, err)
		sink, err := snapshots.Create(raft.SnapshotVersionMax, m.AppliedIndex(), 1, raft.Configuration{}, 0, nil)
		testenv.Must(t, err)
		testenv.Must(t, snapshot.Persist(sink))
		testenv.Must(t, sink.Close())
		snapshot.Release()
		m.Log = nil
		var stats runtime.MemStats
		runtime.GC()
		runtime.GC()
		runtime.ReadMemStats(&stats)
		return int(stats.HeapAlloc)
	}

	n, before := testenv.Size(t, 30_000, 30_000, MaxSchedules), heapAfterSnapshot()
	for range n {
		c := creation(keyIn(DefaultGroup, fmt.Sprintf("%020x%016x", r.Uint64(), r.Uint64())))
		c.Expression, c.Zone, c.Token = "at(2030-01-02T03:04:05)", "America/Los_Angeles", Token(r.Uint64())
		c.Target.ARN, c.Target.DeadLetterARN = queueARN(own, "payment-reminders"), queueARN(own, "payment-reminders-dlq")
		c.First = m.Now + clustertime.Time(r.Uint32())
		m.create(c)
	}
	each := (heapAfterSnapshot() - before) / n
	t.Logf("%d bytes for each of %d schedules", each, m.state().count)
	if each > 400 || segments.Stats().Bodies != uint64(n) {
		t.Errorf("got %d bytes for each schedule, and %d bodies on disk", each, segments.Stats().Bodies)
	}
}
