package raftfsm

import (
	"encoding/binary"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/cespare/xxhash/v2"
	"github.com/hashicorp/raft"

	"holdfast.internal/pure/fields"
	"holdfast.internal/sqs"
)

var recordLog = flag.String("record-log", "", "write testdata/logs/NAME.log anew, instead of replaying it")

// TestReplayOldLogs replays logs that older releases wrote. Each must still be readable and produce the same results
// and state as it did then. A change of behaviour needs a new state version, with its own log.
//
// The v1 digests are those that c823ed7 computes when error texts and read responses are omitted. Only the log of an
// unreleased version N may be recorded again:
//
//	go test ./raftfsm -run TestReplayOldLogs -record-log vN
//
// A log file is a sequence of entries, each prefixed with its size as a varint. A text file next to it holds the final
// running digest and the hash of a snapshot taken at the end.
func TestReplayOldLogs(t *testing.T) {
	if *recordLog != "" {
		record(t, filepath.Join("testdata", "logs", *recordLog+".log"))
	}
	logs, err := filepath.Glob(filepath.Join("testdata", "logs", "*.log"))
	if err != nil || len(logs) != StateVersion {
		t.Fatalf("got logs %q, %v; want one of each version", logs, err)
	}
	for _, name := range logs {
		t.Run(filepath.Base(name), func(t *testing.T) {
			got := digestText(t, replay(t, name))
			want, err := os.ReadFile(digestFile(name))
			if err != nil {
				t.Fatal(err)
			}
			if got != string(want) {
				t.Errorf("got\n%swant\n%s", got, want)
			}
		})
	}
}

func digestFile(log string) string { return strings.TrimSuffix(log, ".log") + ".digest" }

// replay applies a log to a new machine.
func replay(t *testing.T, name string) *Machine {
	t.Helper()
	data, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	m := New(newMemoryBodies(), nil).WithoutRecovery()
	f := fields.Walk{Data: data, Reading: true}
	for index := uint64(1); len(f.Data) > 0; index++ {
		m.Apply(&raft.Log{Index: index, Type: raft.LogCommand, Data: f.Bytes(nil)})
	}
	if err := f.End(); err != nil {
		t.Fatal(err)
	}
	return m
}

func digestText(t *testing.T, m *Machine) string {
	t.Helper()
	snapshot := snapshotOf(t, m)
	return fmt.Sprintf("entries %d\nrunning %016x\nsnapshot %016x\n", m.AppliedIndex(), m.state.digest.sum, xxhash.Sum64(snapshot))
}

// sessionLog applies operations of a session, each of them twice.
func sessionLog(m *testMachine) {
	r := rand.New(rand.NewPCG(44, 0))
	m.must(OpenSession{Session: 1 << 50, Node: "n1"})
	for number := uint64(1); number <= 50; number++ {
		o := Origin{Session: 1 << 50, Number: number}
		if number > 10 {
			o.Acks = []NumberRange{{number - 10, number - 8}}
		}
		c := randomCommand(r, map[sqs.QueueKey][]sqs.Receipt{})
		m.as(o, c)
		m.as(o, c)
	}
}

// record writes a log file with every kind of command.
func record(t *testing.T, name string) {
	t.Helper()
	m := newTestMachine(t)
	randomLog(m, 42, 400)
	for _, c := range filledCommands() {
		if _, ok := c.(Form); !ok {
			m.do(c)
		}
	}
	randomLog(m, 43, 100)
	sessionLog(m)
	retryLog(m)
	confirmedLog(m)
	archiveLog(m)
	jobLog(m)
	copiesLog(m, func() {})
	identityLog(m)
	storageQuotaLog(m)
	controlsLog(m)
	taggedQueueLog(m)()
	m.must(SetSetting{Name: "console-url", Value: "https://ops.example.org"})
	var data []byte
	for _, l := range m.log {
		data = append(binary.AppendUvarint(data, uint64(len(l.Data))), l.Data...)
	}
	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(name, data, 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(digestFile(name), []byte(digestText(t, m.Machine)), 0o600); err != nil {
		t.Fatal(err)
	}
}
