package raftfsm

import (
	"bytes"
	"slices"
	"testing"

	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

func isSignedText(envelope []byte) bool { return bytes.Contains(envelope, []byte(`"Sign`)) }

func TestQueueSignaturesApplyToLaterCopies(t *testing.T) {
	m := newTestMachine(t)
	m.must(AddSigningKey{Key: testSigningKey(), First: true})
	m.must(SetSetting{Name: "sns-cert-url", Value: "https://sns.example.com"})
	m.now += 10
	m.must(sns.CreateTopic{Topic: testTopic("t")})
	m.subscribe(1, "t", "a")
	values := []string{"on", "off", "on", "off"}
	for _, value := range values {
		m.must(SetSetting{Name: "sns-queue-signatures", Value: value})
		m.publishTexts("t", 1)
	}
	signatures := 0
	m.SetSigningScheduler(func(_ string, sign func()) { signatures++; sign() })
	contents := m.contents("a")
	if len(contents) != len(values) || signatures != 2 {
		t.Fatalf("got %d messages with %d signatures, want 4 with 2", len(contents), signatures)
	}
	for i, c := range contents {
		if values[i] == "on" {
			verify(t, m, c.Body, "1")
		} else if isSignedText(c.Body) || !bytes.Contains(c.Body, []byte(`"Message" : "0"`)) {
			t.Errorf("got %s, want an envelope without a signature", c.Body)
		}
	}
}

func TestEndpointsAndTheirDeadLettersAreSignedWithoutQueueSignatures(t *testing.T) {
	m := newTestMachine(t)
	m.must(AddSigningKey{Key: testSigningKey(), First: true})
	m.must(SetSetting{Name: "sns-cert-url", Value: "https://sns.example.com"})
	m.now += 10
	m.must(SetSetting{Name: "sns-queue-signatures", Value: "off"})
	m.subscribeEndpoint(1, sns.HTTP)
	m.publishTexts("hooks", 1)
	sent, dead := m.attemptAll(sns.Permanent), m.contents("failed")
	if len(sent) != 1 || len(dead) != 1 {
		t.Fatalf("got %d requests and %d dead letters, want one of each", len(sent), len(dead))
	}
	verify(t, m, sent[0], "1")
	verify(t, m, dead[0].Body, "1")
}

// A member of the previous release would read unsignedMark as a protocol, and its state would differ.
func TestCopiesFromFIFOTopicsAreSignedUntilTheUpgrade(t *testing.T) {
	m := &testMachine{t: t, Machine: New(newMemoryBodies(), nil), now: testStart}
	seed := formedSettings()
	seed.Version = unsignedVersion - 1
	m.must(Form{ClusterID: "c-1", Settings: seed})
	m.createFIFOTopic("t.fifo")
	m.subscribe(1, "t.fifo", "a.fifo")
	m.publishFIFO("t.fifo", "before")
	m.must(SetVersion{Version: unsignedVersion})
	m.publishFIFO("t.fifo", "after")
	var signed []bool
	for _, received := range m.receive(testQueue("a.fifo")).Result.(sqs.ReceiveMessageResult).Messages {
		signed = append(signed, IsSigned(received.Copy))
	}
	if want := []bool{true, false}; !slices.Equal(signed, want) {
		t.Errorf("signed before and after the upgrade: got %v, want %v", signed, want)
	}
}
