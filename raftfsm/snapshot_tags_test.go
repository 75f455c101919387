package raftfsm

import (
	"bytes"
	"encoding/binary"
	"errors"
	"strings"
	"testing"

	"github.com/cespare/xxhash/v2"

	"holdfast.internal/pure/fields"
)

// sectionsOf returns the data of each section of a snapshot of m.
func sectionsOf(m *Machine) (sections [][]byte) {
	for _, encode := range m.freeze().sections() {
		var data []byte
		encode(func(part []byte) { data = append(data, part...) })
		sections = append(sections, data)
	}
	return sections
}

// taggedSnapshot builds a snapshot in the tagged layout from the given sections, without any message bodies.
func taggedSnapshot(sections ...[]byte) []byte {
	snapshot, full := append([]byte(snapshotMagic), byte(tagged)), xxhash.New()
	for _, data := range sections {
		_, _ = full.Write(data)
		snapshot = append(binary.BigEndian.AppendUint64(snapshot, uint64(len(data))), data...)
		snapshot = binary.BigEndian.AppendUint64(snapshot, xxhash.Sum64(data))
	}
	return binary.BigEndian.AppendUint64(snapshot, full.Sum64())
}

func tagSection(tags ...string) []byte {
	var f fields.Walk
	tagSectionFields(&f, tags)
	return f.Data
}

func TestSectionOfAnUnknownServiceIsRejected(t *testing.T) {
	m := timerMachine(t, StateVersion)
	m.must(OpenSession{Session: 7})
	m.setTimer(Origin{Session: 7, Number: 1}, setTimer{Name: "q"}) // the result is stored in the snapshot's machine section
	err := restore(New(newMemoryBodies(), nil), snapshotOf(t, m.Machine))
	if !errors.Is(err, ErrFormat) || !strings.Contains(err.Error(), `no service "timers"`) {
		t.Errorf("got %v, want %v that names the service", err, ErrFormat)
	}
}

func TestSectionOfAnInactiveServiceIsRejected(t *testing.T) {
	later := timerService()
	later.Since = StateVersion + 1
	r, _ := NewRegistry(SQS, SNS, IAM, later)
	if err := restore(r.NewShadow(), snapshotOf(t, timerMachine(t, StateVersion).Machine)); !errors.Is(err, ErrFormat) {
		t.Errorf("got %v, want %v", err, ErrFormat)
	}
}

func TestServiceWithoutASectionStartsEmpty(t *testing.T) {
	m := timerMachine(t, StateVersion)
	m.setTimer(Origin{}, setTimer{Name: "q"})
	if err := restore(m.Machine, snapshotOf(t, newTestMachine(t).Machine)); err != nil {
		t.Fatal(err)
	}
	if _, due := m.NextTick(); due || m.Resource(KeyOf(timerID("q"))).Exists {
		t.Error("the timer is still there")
	}
}

func TestServiceOfALaterVersionHasNoTag(t *testing.T) {
	later := timerService()
	later.Since = StateVersion + 1
	r, _ := NewRegistry(SQS, SNS, IAM, later)
	without, with := newTestMachine(t), r.NewMachine(newMemoryBodies(), nil)
	with.ApplyBatch(without.log)
	if !bytes.Equal(snapshotOf(t, with), snapshotOf(t, without.Machine)) {
		t.Error("the snapshots differ")
	}
}

func TestRepeatedTagIsRejected(t *testing.T) {
	s := sectionsOf(newTestMachine(t).Machine)
	if _, err := builtin.readState(bytes.NewReader(taggedSnapshot(s[0], tagSection("sqs"), s[4]))); err != nil {
		t.Errorf("once: %v", err)
	}
	if _, err := builtin.readState(bytes.NewReader(taggedSnapshot(s[0], tagSection("sqs", "sqs"), s[4], s[4]))); err == nil {
		t.Error("twice: it was accepted")
	}
}

// Development builds wrote state version 5 in the positional (untagged) layout, so it must stay readable.
func TestPositionalSnapshotOfVersion5IsRead(t *testing.T) {
	m, sink := replay(t, "testdata/logs/v5.log"), &memorySink{room: 1 << 30}
	s := m.freeze()
	s.layout = positional
	if err := s.Persist(sink); err != nil {
		t.Fatal(err)
	}
	restored := New(newMemoryBodies(), nil)
	if err := restore(restored, sink.Bytes()); err != nil || restored.FullDigest() != m.FullDigest() {
		t.Errorf("got another state, %v", err)
	}
}
