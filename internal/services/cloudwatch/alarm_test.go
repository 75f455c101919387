package cloudwatch_test

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"holdfast.internal/iam"
	"holdfast.internal/internal/services/cloudwatch"
	"holdfast.internal/policy"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
)

const ok, alarm = cloudwatch.StateOK, cloudwatch.StateAlarm

func TestTransitionNotifiesOnceInItsOwnEntry(t *testing.T) {
	m := newMachine(t)
	m.subscribe("a")
	m.subscribe("b")
	m.put("x", "a", "missing", "b", "a")
	transition := m.evaluate("x", alarm)
	equal(t, m.record(transition, transition), 1)
	equal(t, m.record(transition), 0)
	a, b := m.receive("a"), m.receive("b")
	if len(a) != 1 || len(b) != 1 || a[0].ID == b[0].ID || a[0].Subject != "subject" || a[0].TopicARN != topicARN("a") {
		t.Errorf("got %+v and %+v, want one message each, with different IDs", a, b)
	}
	equal(t, m.get("x").Status, transition.Status)
	equal(t, m.events("x"), "Created StateChanged ActionSucceeded ActionFailed:NotFound ActionSucceeded")

	equal(t, m.record(m.evaluate("x", alarm)), 0)
	equal(t, m.record(m.evaluate("x", ok)), 1)
	equal(t, m.record(m.evaluate("x", cloudwatch.StateInsufficientData)), 1)
	m.expectMessages("a", "ALARM>OK")
}

func TestTransitionAppliesOnlyToTheRevisionThatWasRead(t *testing.T) {
	setState := func(m *machine, state cloudwatch.StateValue) {
		m.Must(cloudwatch.SetAlarmState{Transition: m.evaluate("x", state)})
	}
	for name, change := range map[string]func(*machine){
		"configuration": func(m *machine) { m.put("x", "other") },
		"state":         func(m *machine) { setState(m, ok) },
		"state and back": func(m *machine) {
			setState(m, ok)
			setState(m, cloudwatch.StateInsufficientData)
		},
		"evaluation": func(m *machine) { m.record(m.evaluate("x", ok)) },
		"actions":    func(m *machine) { m.Must(cloudwatch.SetActionsEnabled{Account: own, Names: []string{"x"}}) },
		"recreated": func(m *machine) {
			m.Must(cloudwatch.DeleteAlarms{Account: own, Names: []string{"x"}})
			m.put("x")
		},
	} {
		t.Run(name, func(t *testing.T) {
			m := newMachine(t)
			m.put("x")
			stale := m.evaluate("x", alarm)
			change(m)
			before := m.Section()
			stale.WindowEnd = m.Now + 1
			equal(t, m.record(stale), 0)
			m.Expect(cloudwatch.SetAlarmState{Transition: stale}, cloudwatch.Stale)
			equal(t, bytes.Equal(m.Section(), before), true)
		})
	}
}

func TestWindowCausesAtMostOneTransition(t *testing.T) {
	m := newMachine(t)
	m.put("x")
	first := m.evaluate("x", alarm)
	m.Must(cloudwatch.TagAlarm{Key: key("x"), Set: []policy.Tag{{Key: "k"}}}) // changing tags does not make the transition stale, as notifications contain no tags
	equal(t, m.record(first), 1)
	m.Must(cloudwatch.SetAlarmState{Transition: m.evaluate("x", ok)})
	again := m.evaluate("x", alarm)
	again.WindowEnd = first.WindowEnd
	equal(t, m.record(again), 0)
	again.WindowEnd++ // still before the WindowEnd of SetAlarmState, which is ignored
	equal(t, m.record(again), 1)
}

func TestFIFOTopicGetsEveryTransitionInOneGroup(t *testing.T) {
	m := newMachine(t)
	m.subscribe("t.fifo")
	m.put("x", "t.fifo")
	for _, state := range []cloudwatch.StateValue{ok, alarm, ok, alarm} { // OK>ALARM twice within the deduplication window
		m.record(m.evaluate("x", state))
	}
	messages := m.receive("t.fifo")
	equal(t, len(messages), 4)
	for _, message := range messages {
		equal(t, message.GroupID, fmt.Sprintf("%x", sha256.Sum256([]byte("arn:aws:cloudwatch:us-east-1:"+own+":alarm:x"))))
	}
}

func TestOnlyEvaluationsAreExemptFromBackpressureAndStorageQuotas(t *testing.T) {
	m := newMachine(t)
	m.subscribe("queue")
	m.Must(sns.CreateTopic{Topic: sns.TopicKey(key("pager"))})
	m.put("x", "queue", "pager")
	m.Must(iam.Update{Changes: []iam.Change{iam.SetStorageQuotas{ID: own, Quotas: iam.StorageQuotas{Messages: 1}}}})
	m.record(m.evaluate("x", alarm)) // the first notification exhausts the account's quota
	m.record(m.evaluate("x", ok))
	m.Must(cloudwatch.SetAlarmState{Transition: m.evaluate("x", alarm)})
	equal(t, m.events("x"), "Created StateChanged ActionSucceeded ActionSucceeded "+
		"StateChanged ActionSucceeded ActionSucceeded StateChanged ActionFailed:OverLimit ActionFailed:OverLimit")

	equal(t, m.Grows(cloudwatch.RecordTransitions{Transitions: []cloudwatch.Transition{m.evaluate("x", ok)}}), false)
	equal(t, m.Grows(cloudwatch.PutAlarm{Key: key("x")}), false)
	equal(t, m.Grows(cloudwatch.PutAlarm{Key: key("new")}), true)
	equal(t, m.Grows(cloudwatch.SetAlarmState{}), true)
}

func TestAllAlarmsChangeInBoundedBatches(t *testing.T) {
	m := newMachine(t)
	m.subscribe("t")
	var transitions []cloudwatch.Transition
	for i := range cloudwatch.MaxAlarms {
		m.put(strconv.Itoa(i), "t")
		transitions = append(transitions, m.evaluate(strconv.Itoa(i), alarm))
	}
	m.Expect(cloudwatch.PutAlarm{Key: cloudwatch.Key{Account: other, Name: "x"}}, cloudwatch.TooManyAlarms)
	m.put("999", "t") // an update is accepted at the limit, and makes the alarm's pending transition stale
	for i := range 10 {
		transitions[i].Notification.Message = strings.Repeat("x", 100<<10)
	}
	var sizes []int
	for batch := range cloudwatch.Batches(transitions) {
		sizes = append(sizes, len(batch.Transitions))
		m.Must(batch)
	}
	equal(t, sizes[0], 3)
	equal(t, slices.Max(sizes), 32)
	m.View(func(v raftfsm.View) { equal(t, v.StoredMessages(own), cloudwatch.MaxAlarms-1) })
}

func TestHistoryIsBounded(t *testing.T) {
	m := newMachine(t)
	m.put("quiet")
	for range 150 {
		m.put("busy")
	}
	equal(t, m.events("quiet"), "Created")
	equal(t, m.events("busy"), strings.TrimSpace(strings.Repeat("Updated ", 100)))

	var names []string
	for i := range 200 {
		names = append(names, strconv.Itoa(i))
		m.put(names[i])
	}
	for i := range 50 {
		m.Must(cloudwatch.SetActionsEnabled{Account: own, Names: names, Enabled: i%2 == 1})
	}
	equal(t, len(m.history("")), 10_000)
	equal(t, m.events("quiet"), "")

	for i := range 600 {
		transition := m.evaluate(names[i%200], []cloudwatch.StateValue{alarm, ok}[i/200%2])
		transition.Status.Reason = strings.Repeat("x", 20_000)
		m.record(transition)
	}
	size := 0
	for _, item := range m.history("") {
		size += len(item.Old.Reason) + len(item.New.Reason)
	}
	if size < 15<<20 || size > 16<<20 {
		t.Errorf("got %d bytes of reasons, want just under 16 MiB", size)
	}
}

func TestAlarmKeepsItsAccountAndRegion(t *testing.T) {
	m := newMachine(t)
	m.Must(iam.Update{Changes: []iam.Change{iam.CreateAccount{ID: other}}})
	m.Must(cloudwatch.PutAlarm{Key: cloudwatch.Key{Account: other, Name: "x"}})
	commands := []raftfsm.Command{raftfsm.SetSetting{Name: "region", Value: "eu-west-1"}, iam.Update{Changes: []iam.Change{iam.DeleteAccount{ID: other}}}}
	for _, c := range commands {
		m.Expect(c, " ") // " " matches any error
	}
	m.Must(cloudwatch.DeleteAlarms{Account: other, Names: []string{"unknown", "x"}})
	for _, c := range commands {
		m.Must(c)
	}
}

func TestHistoryIsDeletedWithItsAccount(t *testing.T) {
	m := newMachine(t)
	m.put("x")
	m.Must(iam.Update{Changes: []iam.Change{iam.CreateAccount{ID: other}}})
	m.Must(cloudwatch.PutAlarm{Key: cloudwatch.Key{Account: other, Name: "x"}})
	m.Must(cloudwatch.DeleteAlarms{Account: other, Names: []string{"x"}})
	items := func() (n int) {
		m.View(func(v raftfsm.View) {
			n = len(cloudwatch.History(v, cloudwatch.ListHistory{Account: other, Limit: 10}).Items)
		})
		return n
	}
	m.Expect(iam.Update{Changes: []iam.Change{iam.DeleteAccount{ID: other}, iam.CreateAccount{ID: "invalid"}}}, " ") // " " matches any error
	equal(t, items(), 2)
	m.Must(iam.Update{Changes: []iam.Change{iam.DeleteAccount{ID: other}, iam.CreateAccount{ID: other}}})
	equal(t, items(), 0)
	m.put("x")
	equal(t, m.events("x"), "Created Updated")
}

// The machine caches resources, so a missed invalidation would authorize against an old alarm's tags.
func TestAuthorizationSeesTagChangesAndDeletion(t *testing.T) {
	m := newMachine(t)
	resource := func() *raftfsm.Resource { return m.Resource(raftfsm.KeyOf(key("x").ResourceID())) }
	m.put("x")
	equal(t, len(resource().Parsed().Tags), 0)
	m.Must(cloudwatch.TagAlarm{Key: key("x"), Set: []policy.Tag{{Key: "team", Value: "shop"}}})
	equal(t, len(resource().Parsed().Tags), 1)
	m.Must(cloudwatch.DeleteAlarms{Account: own, Names: []string{"x"}})
	m.put("x")
	equal(t, len(resource().Parsed().Tags), 0)
}
