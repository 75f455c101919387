//go:build !race

package raftfsm

import (
	"bytes"
	"testing"

	"github.com/hashicorp/raft"

	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

func TestAllocationsOfAnEnvelope(t *testing.T) {
	m := fanOutMachine(t, 1)
	m.must(AddSigningKey{Key: testSigningKey(), First: true})
	m.publish(sns.Message{TopicARN: topicARN("t"), Text: bytes.Repeat([]byte("x"), 1024)})
	record := m.Machine.bodies.(*noBodies).body
	got := testing.AllocsPerRun(1000, func() {
		if _, err := m.render(m.published.Load(), 1, sqs.Copy{Shape: uint8(sns.Enveloped)}, record); err != nil {
			t.Fatal(err)
		}
	})
	if want := 3.0; got > want {
		t.Errorf("got %v allocations, want at most %v", got, want)
	}
}

func TestAllocationsOfAPublish(t *testing.T) {
	m := fanOutMachine(t, 1)
	entry := raft.Log{Type: raft.LogCommand, Data: AppendOperation(AppendEntryHeader(nil, StateVersion, m.now), Origin{}, m.publishEntry(t))}
	got := testing.AllocsPerRun(1000, func() {
		m.index++
		entry.Index = m.index
		m.Apply(&entry)
	})
	if want := 22.0; got > want {
		t.Errorf("got %v allocations, want at most %v", got, want)
	}
}
