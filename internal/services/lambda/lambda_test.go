package lambda_test

import (
	"bytes"
	"encoding/hex"
	"errors"
	"flag"
	"fmt"
	"os"
	"reflect"
	"strings"
	"testing"
	"time"

	"holdfast.internal/iam"
	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/internal/testutil/testmachine"
	"holdfast.internal/policy"
	"holdfast.internal/raftfsm"
	"holdfast.internal/wal"
)

var record = flag.Bool("record", false, "write the log of TestReplayRecordedLog; only for an unreleased state version")

const own, other = "000000000000", "222222222222"

type machine struct{ *testmachine.Replica }

func emptyMachine(t *testing.T) *machine {
	t.Helper()
	m := &machine{testmachine.NewReplica(t, lambda.Service, wal.NewBodies())}
	m.WithoutRecovery()
	return m
}

func newMachine(t *testing.T, version uint32) *machine {
	t.Helper()
	m := emptyMachine(t)
	m.Bootstrap(version)
	return m
}

func (m *machine) get(key lambda.Key) (found lambda.Mapping) {
	m.View(func(v raftfsm.View) { found, _ = lambda.Lookup(v, key) })
	return found
}

func (m *machine) create(key lambda.Key) lambda.Key {
	m.T.Helper()
	m.Expect(lambda.CreateMapping{Key: key, QueueName: key.UUID, Config: lambda.Config{Function: "f", Enabled: true}}, "")
	return key
}

func (m *machine) setEnabled(key lambda.Key, enabled bool, want string) {
	m.T.Helper()
	m.Expect(lambda.UpdateMapping{Key: key, Revision: m.get(key).Revision, Config: lambda.Config{Function: "f", Enabled: enabled}}, want)
}

func (m *machine) complete(key lambda.Key) {
	m.T.Helper()
	m.Expect(lambda.CompleteTransition{Key: key, Revision: m.get(key).Revision}, "")
}

func (m *machine) expectStatus(key lambda.Key, status lambda.Status, active bool) {
	m.T.Helper()
	if got := m.get(key); got.Status != status || got.Active() != active {
		m.T.Fatalf("got %q, active %t; want %q, active %t", got.Status, got.Active(), status, active)
	}
}

func transitions(m *machine) {
	key := m.create(lambda.Key{Account: own, UUID: "a"})
	m.expectStatus(key, lambda.Creating, true)
	m.setEnabled(key, false, lambda.InUse)
	m.Expect(lambda.DeleteMapping{Key: key}, lambda.InUse)
	m.complete(key)
	for _, step := range []struct {
		enabled       bool
		during, after lambda.Status
	}{
		{true, lambda.Updating, lambda.Enabled},
		{false, lambda.Disabling, lambda.Disabled},
		{false, lambda.Updating, lambda.Disabled},
		{true, lambda.Enabling, lambda.Enabled},
	} {
		stale := m.get(key).Revision
		m.setEnabled(key, step.enabled, "")
		m.Expect(lambda.CompleteTransition{Key: key, Revision: stale}, "")
		m.expectStatus(key, step.during, step.enabled)
		m.complete(key)
		m.Expect(lambda.UpdateMapping{Key: key, Revision: stale}, lambda.InUse)
		m.expectStatus(key, step.after, step.enabled)
	}
	m.Expect(lambda.DeleteMapping{Key: key}, "")
	m.expectStatus(key, lambda.Deleting, false)
	m.complete(key)
	m.complete(key)
	m.setEnabled(key, true, lambda.NotFound)
}

func TestTransitions(t *testing.T) { transitions(newMachine(t, 5)) }

func timeouts(m *machine) {
	kept, deleted := m.create(lambda.Key{Account: own, UUID: "kept"}), m.create(lambda.Key{Account: own, UUID: "deleted"})
	m.complete(deleted)
	m.Expect(lambda.DeleteMapping{Key: deleted}, "")
	deadline, due := m.NextTick()
	if !due || deadline.Sub(m.Now) <= 15*time.Minute {
		m.T.Fatalf("got a tick after %v, %t; want one after the longest invocation", deadline.Sub(m.Now), due)
	}
	m.Now = deadline - 1
	m.Expect(raftfsm.Tick{}, "")
	m.expectStatus(deleted, lambda.Deleting, false)
	m.Now++
	m.Expect(raftfsm.Tick{}, "")
	m.expectStatus(kept, lambda.Enabled, true)
	m.expectStatus(deleted, "", false)
	if _, due := m.NextTick(); due {
		m.T.Error("a tick is due without a transition")
	}
}

func TestTransitionsEndWithoutAPoller(t *testing.T) { timeouts(newMachine(t, 5)) }

func pauses(m *machine) {
	a, b := m.create(lambda.Key{Account: own, UUID: "paused"}), m.create(lambda.Key{Account: own, UUID: "toggled"})
	m.Expect(raftfsm.ForceNew{ClusterID: "restored", PauseEndpoints: true}, "")
	m.complete(a)
	m.complete(b)
	m.setEnabled(a, true, "")
	m.complete(a)
	m.expectStatus(a, lambda.Enabled, false)
	m.setEnabled(b, false, "")
	m.setEnabled(b, true, "")
	m.expectStatus(b, lambda.Enabling, true)
	m.Expect(lambda.ResumeMappings{}, "")
	m.expectStatus(a, lambda.Enabled, true)
}

func TestOnlyResumingOrDisablingEndsAPause(t *testing.T) { pauses(newMachine(t, 5)) }

func accounts(m *machine) {
	m.Expect(iam.Update{Changes: []iam.Change{iam.CreateAccount{ID: other}}}, "")
	key := m.create(lambda.Key{Account: other, UUID: "foreign"})
	deleteAccount := iam.Update{Changes: []iam.Change{iam.DeleteAccount{ID: other}}}
	m.Expect(deleteAccount, string(iam.DeleteConflict))
	m.Expect(raftfsm.SetSetting{Name: "region", Value: "eu-west-1"}, "event source mappings")
	m.Expect(raftfsm.SetSetting{Name: "account", Value: other}, "event source mappings")
	m.Expect(raftfsm.SetSetting{Name: "access", Value: "enforce"}, "")
	m.expectStatus(key, lambda.Disabling, false)
	m.Expect(lambda.DeleteMapping{Key: key}, "")
	m.complete(key)
	m.Expect(deleteAccount, "")
}

func TestMappingsPinTheirAccountAndRegion(t *testing.T) { accounts(newMachine(t, 5)) }

func TestMappingLimit(t *testing.T) {
	m := newMachine(t, 5)
	for i := range lambda.MaxMappings {
		m.create(lambda.Key{Account: own, UUID: fmt.Sprint(i)})
	}
	m.Expect(lambda.CreateMapping{Key: lambda.Key{Account: other, UUID: "a"}}, lambda.TooManyMappings)

	m.Expect(raftfsm.SetVersion{Version: 6}, "")
	for i := range 50 {
		m.create(lambda.Key{Account: other, UUID: fmt.Sprint(i)})
	}
	m.Expect(lambda.CreateMapping{Key: lambda.Key{Account: other, UUID: "a"}}, lambda.TooManyMappings)
	m.Expect(lambda.CreateMapping{Key: lambda.Key{Account: own, UUID: "a"}}, lambda.TooManyMappings)
}

func TestPageEndsEarlyForLargeFilters(t *testing.T) {
	m := newMachine(t, 5)
	for _, name := range []string{"a", "b", "c"} {
		config := lambda.Config{Filters: []string{strings.Repeat("x", 150<<10)}}
		m.Expect(lambda.CreateMapping{Key: lambda.Key{Account: own, UUID: name}, QueueName: name, Config: config}, "")
	}
	outcome, err := m.Read(m.Now, lambda.ListMappings{Account: own, Limit: 100})
	if page, _ := outcome.Result.(lambda.Page); err != nil || len(page.Mappings) != 2 || !page.More {
		t.Errorf("got %d mappings, more %t, %v; want 2 and more", len(page.Mappings), page.More, err)
	}
}

func TestPageHasNoTags(t *testing.T) {
	m := newMachine(t, 5)
	m.Expect(full, "")
	outcome, err := m.Read(m.Now, lambda.ListMappings{Account: own, Limit: 1})
	if page, _ := outcome.Result.(lambda.Page); err != nil || len(page.Mappings) != 1 || page.Mappings[0].Tags != nil {
		t.Errorf("got %+v, %v; want a mapping without tags", page, err)
	}
}

func TestCommandsNeedStateVersion5(t *testing.T) {
	m := newMachine(t, 4)
	for _, kind := range lambda.Service.Commands {
		if err := m.InForce(kind.Zero); !errors.Is(err, raftfsm.ErrNotInForce) {
			t.Errorf("%s: got %v, want %v", kind.Name, err, raftfsm.ErrNotInForce)
		}
	}
}

func TestChangedIsSignaledOnlyByRelevantEntries(t *testing.T) {
	m := newMachine(t, 5)
	expect := func(after string, want int) {
		t.Helper()
		if got := len(m.Changed(lambda.Name)); got != want {
			t.Fatalf("after %s: got %d signals, want %d", after, got, want)
		} else if got > 0 {
			<-m.Changed(lambda.Name)
		}
	}
	expect("new settings", 1)
	m.create(lambda.Key{Account: own, UUID: "a"})
	expect("a command", 1)
	m.Expect(raftfsm.Tick{}, "")
	m.Expect(iam.Update{Changes: []iam.Change{iam.CreateAccount{ID: other}}}, "")
	expect("unrelated entries", 0)
	m.Now, _ = m.NextTick()
	m.Expect(raftfsm.Tick{}, "")
	expect("a due tick", 1)
}

var full = lambda.CreateMapping{
	Key: lambda.Key{Account: own, UUID: "full"}, QueueName: "q", Tags: []policy.Tag{{Key: "a", Value: "1"}, {Key: "b", Value: "2"}},
	Config: lambda.Config{
		Function: "f:live", Enabled: true, BatchSize: 11, BatchingWindow: time.Second, ReportBatchItemFailures: true, MaximumConcurrency: 2,
		Filters: []string{`{"body":["a"]}`}, KMSKeyARN: "key", Metrics: []string{"EventCount"}, MinimumPollers: 3, MaximumPollers: 4,
		PollerGroupName: "group", SystemLogLevel: "INFO",
	},
}

func TestSnapshotRestoresEveryField(t *testing.T) {
	m := newMachine(t, 5)
	m.Expect(full, "")
	m.Expect(raftfsm.ForceNew{ClusterID: "restored", PauseEndpoints: true}, "")
	want := m.get(full.Key)
	if !reflect.DeepEqual(want.Config, full.Config) {
		t.Errorf("got %+v from the log, want %+v", want.Config, full.Config)
	}
	section := m.Section()
	restored, err := lambda.Service.Restore(section, 5)
	m.View(func(v raftfsm.View) {
		if err != nil || !reflect.DeepEqual(restored, v.State(lambda.Name)) {
			t.Errorf("got %+v, %v; want %+v", restored, err, v.State(lambda.Name))
		}
	})
	for n := range section {
		if _, err := lambda.Service.Restore(section[:n], 5); err == nil {
			t.Errorf("restored the first %d of %d bytes", n, len(section))
		}
	}
}

// TestReplayRecordedLog pins the encoding and the effect of every command. Each line of the file has
// a log entry, its encoded result or error, and the snapshot section after it. State version 5 is
// released, so its file must never change.
func TestReplayRecordedLog(t *testing.T) {
	if *record {
		if err := os.WriteFile("testdata/v6.log", replay(t, 6, everyCommandOfVersion6(t)), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, version := range []uint32{5, 6} {
		t.Run(fmt.Sprint("v", version), func(t *testing.T) { replayFile(t, version) })
	}
}

func replayFile(t *testing.T, version uint32) {
	want, err := os.ReadFile(fmt.Sprintf("testdata/v%d.log", version))
	if err != nil {
		t.Fatal(err)
	}
	var entries [][]byte
	for line := range strings.Lines(string(want)) {
		entry, err := hex.DecodeString(strings.Fields(line)[0])
		if err != nil {
			t.Fatal(err)
		}
		entries = append(entries, entry)
	}
	for i, line := range bytes.Split(replay(t, version, entries), []byte("\n")) {
		if recorded := bytes.Split(want, []byte("\n"))[i]; !bytes.Equal(line, recorded) {
			t.Fatalf("line %d: got\n%s\nwant\n%s", i+1, line, recorded)
		}
	}
}

func replay(t *testing.T, version uint32, entries [][]byte) (text []byte) {
	m := emptyMachine(t)
	for _, entry := range entries {
		result := m.ReplayAt(version, entry)
		text = fmt.Appendf(text, "%x %x %x\n", entry, result, m.SectionAt(version))
	}
	return text
}
