package raftfsm

import (
	"errors"
	"testing"
)

// ofVersion1 returns a machine that has replayed the recorded log of state version 1.
func ofVersion1(t *testing.T) *testMachine {
	m := replay(t, "testdata/logs/v1.log")
	return &testMachine{Machine: m, t: t, index: m.AppliedIndex(), now: m.state.now}
}

// In state version 1, replicas can differ in their digests and stored error responses, depending on which release
// applied each part of the log. They must agree once SetVersion activates version 2.
func TestVersion2BeginsAfresh(t *testing.T) {
	one, other := ofVersion1(t), ofVersion1(t)
	if err := restore(other.Machine, snapshotOf(t, other.Machine)); err != nil {
		t.Fatal(err)
	}
	other.state.digest.sum++
	for _, m := range []*testMachine{one, other} {
		m.index += digestInterval
		m.must(Tick{})
		if len(m.state.sessions.list) == 0 || m.Digests() != nil || m.History().Last != 0 {
			t.Fatalf("version 1: got %d sessions, digests %v, history %v; want sessions alone", len(m.state.sessions.list), m.Digests(), m.History())
		}
		m.must(SetVersion{Version: 2})
		if len(m.state.sessions.list) != 0 || len(m.Digests()) != 0 || m.History().Last != m.index {
			t.Fatalf("version 2: got %d sessions, digests %v, history %v; want a history alone", len(m.state.sessions.list), m.Digests(), m.History())
		}
		m.must(OpenSession{Session: 7})
		m.must(SetVersion{Version: 2})
		m.must(SetVersion{Version: 1})
		if len(m.state.sessions.list) != 1 || m.Settings().Version != 2 {
			t.Error("a version that is not newer has changed something")
		}
	}
	if one.FullDigest() != other.FullDigest() {
		t.Error("the replicas differ")
	}
}

func TestVersionLimit(t *testing.T) {
	m := ofVersion1(t)
	limit := func(v string) Command { return SetSetting{"state-version-limit", v} }
	for i, step := range []struct {
		command Command
		want    SettingReason
	}{
		{limit("1"), settingUnknown}, // state version 1 does not know this setting
		{SetVersion{2}, ""},
		{limit("1"), badVersionLimit},
		{limit("two"), badVersionLimit},
		{limit("2"), ""},
		{SetVersion{3}, versionHeld},
		{SetSetting{"state-version", "3"}, versionFollows},
		{limit("0"), ""},
	} {
		var got SettingReason
		if refusal, ok := errors.AsType[*SettingError](m.do(step.command).Err); ok {
			got = refusal.Reason
		}
		if got != step.want {
			t.Errorf("step %d, %+v: got %q, want %q", i, step.command, got, step.want)
		}
	}
	defer func() {
		if err, _ := recover().(error); !errors.Is(err, ErrFormat) {
			t.Errorf("an unknown version: got %v, want a panic with %v", err, ErrFormat)
		}
	}()
	m.do(SetVersion{StateVersion + 1})
}

func TestKindOfVersionToCome(t *testing.T) {
	m, k := newTestMachine(t), builtin.commands.of(Tick{})
	defer func(before kind) { *k = before }(*k)
	for version, want := range map[uint32]error{StateVersion: nil, StateVersion + 1: ErrNotInForce} {
		k.Version = version
		if err := m.InForce(Tick{}); !errors.Is(err, want) {
			t.Errorf("since %d: got %v, want %v", version, err, want)
		}
	}
}

func TestSettingsOfTwoVersionsAreRefused(t *testing.T) {
	b, _ := AppendCommand(nil, Form{Settings: Settings{Version: 1}}, nil)
	for version, want := range map[byte]error{1: nil, 2: errState, 99: ErrFormat} {
		b[len(b)-1] = version
		if _, _, err := DecodeCommand(b); !errors.Is(err, want) {
			t.Errorf("version %d in the layout of 1: got %v, want %v", version, err, want)
		}
	}
}
