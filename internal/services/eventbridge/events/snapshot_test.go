package events_test

import (
	"bytes"
	"encoding/hex"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/raft"

	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/services/eventbridge/eventrule"
	"holdfast.internal/internal/services/eventbridge/events"
	"holdfast.internal/internal/services/eventbridge/timer"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/policy"
	"holdfast.internal/pure/clustertime"
	"holdfast.internal/raftfsm"
)

var record = flag.Bool("record", false, "write the log of TestReplayRecordedLog; only for an unreleased state version")

var (
	someTags = []policy.Tag{{Key: "a", Value: "1"}, {Key: "b", Value: "2"}}
	fullBus  = events.CreateBus{
		BusKey: events.BusKey{Account: own, Name: "full"}, Tags: someTags,
		Config: events.BusConfig{Description: "bus", KMSKey: "key", DeadLetterARN: "dead", LogDetail: "FULL", LogLevel: "INFO"},
	}
	fullRule = events.PutRule{
		RuleKey: events.RuleKey{Bus: fullBus.BusKey, Name: "full"}, Tags: someTags,
		Config: events.RuleConfig{Pattern: shopPattern, Schedule: "rate(1 minute)", State: events.EnabledWithCloudTrail, Description: "rule", RoleARN: "role"},
	}
	fullTarget = events.TargetConfig{
		ID: "full", GivenRoleARN: "role", HasMaxRetries: true, HasMaxAge: true,
		Spec:  target.Spec{ARN: queuePrefix + "missing", DeadLetterARN: queuePrefix + "q", GroupID: "g", MaxAgeSeconds: 61, MaxRetries: 2, CheckPolicy: true},
		Input: eventrule.InputConfig{Kind: eventrule.Template, Text: `{"n":<n>}`, Paths: []eventrule.NamedPath{{Name: "n", Path: "$.detail.n"}}},
	}
)

// everyField sets every field of the state. It leaves a rule that has fired once and was then postponed.
func everyField(m *machine) {
	m.Must(fullBus)
	m.Now++
	m.Must(events.UpdateBus{BusKey: fullBus.BusKey, Config: events.BusConfig{KMSKey: "key"}, KeepDescription: true, KeepDeadLetter: true, KeepLog: true})
	m.Must(fullRule)
	m.Must(events.PutTargets{RuleKey: fullRule.RuleKey, Targets: []events.TargetConfig{fullTarget}})
	testenv.Must(m.T, m.fire(m.firings(timer.Deliver)))
	m.Now += minute
	testenv.Must(m.T, m.fire(m.firings(timer.Invalid)))
}

func TestSnapshotRestoresEveryField(t *testing.T) {
	m := newMachine(t)
	everyField(m)
	r := m.rules(fullBus.BusKey)[0]
	if r.RuleConfig != fullRule.Config || !reflect.DeepEqual(r.Targets[0].TargetConfig, fullTarget) || r.Counters.FailedInvocations != 1 {
		t.Errorf("got %+v from the log", r)
	}
	wantSameState(t, m.restored(m.snapshot()), m)

	section := m.Section()
	for n := range section {
		if _, err := events.Service.Restore(section[:n], 5); err == nil {
			t.Errorf("restored the first %d of %d bytes", n, len(section))
		}
	}
	for i := range section { // a damaged byte may go unnoticed, but must not cause a panic
		damaged := slices.Clone(section)
		damaged[i] ^= 0x55
		events.Service.Restore(damaged, 5)
	}
	if _, err := events.Service.Restore(bytes.Replace(section, []byte(`["shop"]`), []byte(` "shop" `), 1), 5); err == nil {
		t.Error("restored a pattern that does not compile")
	}
}

type sink struct {
	raft.SnapshotSink
	data bytes.Buffer
}

func (s *sink) Write(p []byte) (int, error) { return s.data.Write(p) }
func (*sink) Close() error                  { return nil }

func (m *machine) snapshot() raft.FSMSnapshot {
	snapshot, err := m.Snapshot()
	testenv.Must(m.T, err)
	return snapshot
}

func (m *machine) restored(snapshot raft.FSMSnapshot) *machine {
	m.T.Helper()
	defer snapshot.Release()
	restored, s := emptyMachine(m.T, events.Service), new(sink)
	testenv.Must(m.T, snapshot.Persist(s))
	testenv.Must(m.T, restored.Restore(io.NopCloser(&s.data)))
	return restored
}

// wantSameState checks that two machines have equal state, including the data that a restore recomputes.
func wantSameState(t *testing.T, got, want *machine) {
	t.Helper()
	describe := func(m *machine) (parts []any) {
		m.View(func(v raftfsm.View) {
			for b := range events.Buses(v, events.BusKey{}) {
				b.Tags = append([]policy.Tag{}, b.Tags...) // nil is the same as empty
				parts = append(parts, b)
				for r := range events.Rules(v, events.RuleKey{Bus: b.BusKey}) {
					r.Tags, r.Targets = append([]policy.Tag{}, r.Tags...), append([]events.Target{}, r.Targets...)
					parts = append(parts, r)
				}
			}
		})
		return append(parts, m.FullDigest(), m.state().NextTimer(), m.state().Memory(own))
	}
	if a, b := describe(got), describe(want); !reflect.DeepEqual(a, b) {
		t.Fatalf("got  %+v\nwant %+v", a, b)
	}
}

func (m *machine) applyRandomCommand(random *rand.Rand) {
	pick := func(names ...string) string { return names[random.IntN(len(names))] }
	bus := events.BusKey{Account: own, Name: pick(events.DefaultBus, "b")}
	rule, id := events.RuleKey{Bus: bus, Name: pick("x", "y")}, pick("q", "missing", "full")
	tags := events.TagChange{Set: []policy.Tag{{Key: pick("a", "b"), Value: id}}, Remove: []string{pick("a", "b")}}
	commands := []raftfsm.Command{
		events.CreateBus{BusKey: bus},
		events.UpdateBus{BusKey: bus, Config: events.BusConfig{Description: pick("", "d")}},
		events.DeleteBus{BusKey: bus},
		events.TagBus{BusKey: bus, TagChange: tags},
		patternRule(rule), scheduledRule(rule),
		events.DeleteRule{RuleKey: rule},
		events.DeleteRule{RuleKey: rule},
		events.SetRuleState{RuleKey: rule, State: events.RuleState(pick("ENABLED", "DISABLED"))},
		events.TagRule{RuleKey: rule, TagChange: tags},
		toQueues(rule, id),
		events.PutTargets{RuleKey: rule, Targets: []events.TargetConfig{fullTarget}},
		events.RemoveTargets{RuleKey: rule, IDs: []string{id}},
		events.RemoveTargets{RuleKey: rule, IDs: []string{"q", "missing", "full"}},
	}
	m.Now += clustertime.Time(random.IntN(minute / 4))
	switch n := random.IntN(len(commands) + 4); {
	case n < len(commands):
		m.Do(commands[n])
	case n%2 == 0:
		m.publish(bus)
	default:
		testenv.Must(m.T, m.fire(m.firings(timer.Action(random.IntN(3)))))
	}
}

func TestRestoredReplicaStaysEqualToOneThatReplays(t *testing.T) {
	m, random := newMachine(t), rand.New(rand.NewPCG(1, 2))
	for range 100 {
		snapshot := m.snapshot() // the snapshot is persisted only after the changes below
		m.Log = nil
		for range 20 {
			m.applyRandomCommand(random)
		}
		restored := m.restored(snapshot)
		for _, entry := range m.Log {
			restored.ApplyEntry(entry)
		}
		wantSameState(t, restored, m)

		for _, bus := range []events.BusKey{defaultBus, {Account: own, Name: "b"}} {
			targets := 0
			for _, r := range m.rules(bus) {
				targets += len(r.Targets)
			}
			if got := m.stats(bus).Targets; got != targets {
				t.Fatalf("bus %s: got %d subscriptions for %d targets", bus.Name, got, targets)
			}
		}
	}
	if stats := m.stats(defaultBus); stats.Delivered == 0 || stats.DeadLettered == 0 {
		t.Errorf("got %+v, want deliveries and dead letters", stats)
	}
}

// TestReplayRecordedLog pins the encoding and the effect of every command. Each line of the file has
// a log entry, its encoded result or error, and the snapshot section after it. State version 5 is
// released, so its file must never change.
func TestReplayRecordedLog(t *testing.T) {
	const file = "testdata/v5.log"
	if *record {
		m, text := emptyMachine(t, events.Service), ""
		for _, entry := range everyCommand(t) {
			text += m.replay(entry)
		}
		testenv.Must(t, os.WriteFile(file, []byte(text), 0o600))
	}
	recorded, err := os.ReadFile(file)
	testenv.Must(t, err)
	m := emptyMachine(t, events.Service)
	for want := range strings.Lines(string(recorded)) {
		entry, err := hex.DecodeString(strings.Fields(want)[0])
		testenv.Must(t, err)
		if got := m.replay(entry); got != want {
			t.Fatalf("line %d: got\n%swant\n%s", len(m.Log), got, want)
		}
	}
}

func everyCommand(t *testing.T) [][]byte {
	m := newMachine(t)
	accounts(m)
	timerLifecycle(m)
	everyField(m)
	m.Must(events.TagRule{RuleKey: fullRule.RuleKey, TagChange: events.TagChange{Set: []policy.Tag{{Key: "b", Value: "3"}}, Remove: []string{"a"}}})
	m.reject(events.DeleteRule{RuleKey: fullRule.RuleKey}, events.RuleHasTargets)
	// Reads are never in a real log, but nodes forward them in the same encoding.
	m.Must(events.GetBus{BusKey: fullBus.BusKey})
	m.Must(events.GetRule{RuleKey: fullRule.RuleKey})
	m.Must(events.ListBuses{Account: own, Range: events.Range{After: "a", Limit: 1}})
	m.Must(events.ListRules{Bus: fullBus.BusKey, TargetARN: fullTarget.ARN, Range: events.Range{Prefix: "f", Limit: 1}})
	return m.Log
}

func (m *machine) replay(entry []byte) (line string) {
	result := m.Replay(entry)
	return fmt.Sprintf("%x %x %x\n", entry, result, m.Section())
}
