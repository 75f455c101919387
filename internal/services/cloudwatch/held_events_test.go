package cloudwatch_test

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/services/cloudwatch"
	"holdfast.internal/internal/services/eventbridge/eventformat"
	"holdfast.internal/internal/services/eventbridge/events"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
	"holdfast.internal/wal"
)

// newMachineWithBus returns a machine whose default bus sends the state changes of the alarm "a" to the queue "events",
// and all events of the alarm "filler" to another queue.
func newMachineWithBus(t *testing.T) *machine {
	t.Helper()
	registry, err := raftfsm.NewRegistry(raftfsm.SQS, raftfsm.SNS, raftfsm.IAM, cloudwatch.Service, events.Service)
	testenv.Must(t, err)
	m := emptyMachine(t)
	m.Machine = registry.NewMachine(wal.NewBodies(), nil).WithoutRecovery()
	m.Bootstrap(eventformat.AlarmEventsVersion)
	for name, pattern := range map[string]string{
		"events": `{"detail-type":["CloudWatch Alarm State Change"],"detail":{"alarmName":["a"]}}`, "filler": `{"detail":{"alarmName":["filler"]}}`,
	} {
		m.Must(sqs.CreateQueue{Queue: sqs.QueueKey(key(name))})
		rule := events.RuleKey{Bus: events.BusKey{Account: own, Name: eventformat.DefaultBus}, Name: name}
		m.Must(events.PutRule{RuleKey: rule, Config: events.RuleConfig{Pattern: pattern, State: events.Enabled}})
		queue := events.TargetConfig{ID: "t", Spec: target.Spec{ARN: "arn:aws:sqs:us-east-1:" + own + ":" + name}}
		m.Must(events.PutTargets{RuleKey: rule, Targets: []events.TargetConfig{queue}})
	}
	return m
}

func (m *machine) heldEvents() (count int) {
	m.View(func(v raftfsm.View) { count = cloudwatch.Held(v)[own].Count })
	return count
}

// holdEventThenDrainBus leaves the change of the alarm "a" to ALARM held, although the bus has capacity again. Every
// change of the alarm "filler" waits on the bus, because no tick delivers the events before it.
func (m *machine) holdEventThenDrainBus() {
	m.T.Helper()
	m.put("a")
	m.put("filler")
	for i := 0; m.heldEvents() == 0; i++ {
		if i == 10_000 {
			m.T.Fatal("the bus did not become congested")
		}
		m.record(m.evaluate("filler", []cloudwatch.StateValue{cloudwatch.StateAlarm, cloudwatch.StateOK}[i%2]))
	}
	m.record(m.evaluate("a", cloudwatch.StateAlarm))
	m.Must(raftfsm.ThrottledTick{}) // the retry fails, and the next is not due until the clock advances
	for range 100 {
		m.Must(raftfsm.Tick{})
	}
	equal(m.T, m.heldEvents(), 2)
}

// expectStatesAfterRetry lets a tick send the held events, and checks the states that the events about "a" report.
func (m *machine) expectStatesAfterRetry(want string) {
	m.T.Helper()
	m.Now = m.Now.Add(time.Minute)
	m.Must(raftfsm.Tick{})
	var states []string
	for _, message := range m.receive("events") {
		var event struct {
			Detail struct{ State struct{ Value string } }
		}
		testenv.Must(m.T, json.Unmarshal(message.Text, &event))
		states = append(states, event.Detail.State.Value)
	}
	equal(m.T, strings.Join(states, " "), want)
}

func TestEvaluatedChangeDoesNotOvertakeAHeldEvent(t *testing.T) {
	m := newMachineWithBus(t)
	m.holdEventThenDrainBus()
	m.record(m.evaluate("a", cloudwatch.StateOK))
	m.expectStatesAfterRetry("ALARM OK")
}

func TestClientsCannotChangeAlarmsUntilHeldEventsAreSent(t *testing.T) {
	m := newMachineWithBus(t)
	m.holdEventThenDrainBus()
	deletion := cloudwatch.DeleteAlarms{Account: own, Names: []string{"a"}}
	m.Expect(cloudwatch.SetAlarmState{Transition: m.evaluate("a", cloudwatch.StateOK)}, cloudwatch.BusFull)
	m.Expect(deletion, cloudwatch.BusFull)
	m.expectStatesAfterRetry("ALARM")
	m.Must(deletion)
}

func TestRequestedChangesLeaveHalfOfTheBusToEvaluations(t *testing.T) {
	m := newMachineWithBus(t)
	m.put("a")
	states := []cloudwatch.StateValue{cloudwatch.StateAlarm, cloudwatch.StateOK}
	for i := range 1000 {
		m.Must(cloudwatch.SetAlarmState{Transition: m.evaluate("a", states[i%2])})
	}
	m.Expect(cloudwatch.SetAlarmState{Transition: m.evaluate("a", cloudwatch.StateAlarm)}, cloudwatch.BusFull)
	m.record(m.evaluate("a", cloudwatch.StateAlarm))
	equal(t, m.heldEvents(), 0)
}
