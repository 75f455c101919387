package raftfsm

import (
	"testing"

	"holdfast.internal/internal/pure/target"
	"holdfast.internal/sqs"
)

func TestTraceFollowsEveryBodyOfAnEvent(t *testing.T) {
	m, owner := ownedMachine(t)
	m.must(sqs.CreateQueue{Queue: testQueue("other")})
	m.must(sqs.CreateQueue{Queue: testQueue("dead")})
	owner.inputs["transformed"], owner.inputs["failing"] = "a", "b"
	m.addTarget("plain", target.Spec{ARN: testQueueARN("q")})
	m.addTarget("transformed", target.Spec{ARN: testQueueARN("other")})
	m.addTarget("failing", target.Spec{ARN: testQueueARN("missing"), DeadLetterARN: testQueueARN("dead")})
	events := ownedEvents(2)
	events.Events[0].ID[0], events.Events[1].ID[0] = 1, 2
	m.must(events)
	m.receive(testQueue("other"))
	sources := sourcesOf(t, m, 1, nil)
	sources.Replay = func(uint64) (*Machine, error) { return m.services.NewShadow(), nil }
	wantTrace(t, sqs.MessageID{2}, sources, "published default@events, sent q, sent other, sent dead, received other, copy q, copy other, copy dead")
}
