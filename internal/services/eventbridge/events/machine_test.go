package events_test

import (
	"slices"
	"strings"
	"testing"

	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/internal/services/eventbridge/events"
	"holdfast.internal/internal/services/eventbridge/timer"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/internal/testutil/testmachine"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
	"holdfast.internal/wal"
)

const (
	own, other  = "000000000000", "222222222222"
	queuePrefix = "arn:aws:sqs:us-east-1:" + own + ":"
	shopPattern = `{"source":["shop"]}`
	shopEvent   = `{"source":"shop","detail":{"n":1}}`
	minute      = 60_000
)

var defaultBus = events.BusKey{Account: own, Name: events.DefaultBus}

// machine is a replica that includes the real destination services and records its log.
type machine struct{ *testmachine.Replica }

func emptyMachine(t testing.TB, service *fsm.Service) *machine {
	t.Helper()
	m := &machine{testmachine.NewReplica(t, service, wal.NewBodies())}
	if service == events.Service {
		m.WithoutRecovery()
	}
	return m
}

// bootstrap starts the machine at state version 4, whose encoding of the settings no longer changes.
func (m *machine) bootstrap() *machine {
	m.Bootstrap(4)
	return m
}

// newMachine returns a machine that has the queue "q".
func newMachine(t testing.TB) *machine { return newMachineWith(t, events.Service) }

func newMachineWith(t testing.TB, service *fsm.Service) *machine {
	m := emptyMachine(t, service).bootstrap()
	m.Must(raftfsm.SetVersion{Version: 5})
	m.createQueue("q")
	return m
}

// reject applies c, which must fail with an error that contains want and leave the state unchanged.
func (m *machine) reject(c raftfsm.Command, want string) {
	m.T.Helper()
	before, targets := m.Section(), m.stats(defaultBus).Targets
	if err := m.Do(c).Err; err == nil || !strings.Contains(err.Error(), want) {
		m.T.Fatalf("%T: got error %v, want %q", c, err, want)
	}
	if !slices.Equal(before, m.Section()) || targets != m.stats(defaultBus).Targets {
		m.T.Fatalf("%T failed, but changed the state", c)
	}
}

// state returns the service's state. The result must not be used while an entry is being applied.
func (m *machine) state() (s *events.State) {
	m.View(func(v raftfsm.View) { s = v.State(events.Name).(*events.State) })
	return s
}

func (m *machine) stats(bus events.BusKey) (found target.Stats) {
	m.View(func(v raftfsm.View) {
		for _, s := range v.Topics().InternalTopics(events.Name) {
			if s.Account == bus.Account && s.Name == bus.Name {
				found = s
			}
		}
	})
	return found
}

func (m *machine) rules(bus events.BusKey) (rules []events.Rule) {
	m.View(func(v raftfsm.View) { rules = slices.Collect(events.Rules(v, events.RuleKey{Bus: bus})) })
	return rules
}

func (m *machine) createQueue(name string) {
	m.Must(sqs.CreateQueue{Queue: sqs.QueueKey{Account: own, Name: name}})
}

func (m *machine) wantMessages(queue string, want int) {
	m.T.Helper()
	outcome, err := m.Read(m.Now, sqs.GetQueueAttributes{Queue: sqs.QueueKey{Account: own, Name: queue}})
	testenv.Must(m.T, err)
	if got := outcome.Result.(sqs.GetQueueAttributesResult).Visible; got != want {
		m.T.Fatalf("queue %s: got %d messages, want %d", queue, got, want)
	}
}

func ruleKey(name string) events.RuleKey { return events.RuleKey{Bus: defaultBus, Name: name} }

func patternRule(key events.RuleKey) events.PutRule {
	return events.PutRule{RuleKey: key, Config: events.RuleConfig{Pattern: shopPattern, State: events.Enabled}}
}

func scheduledRule(key events.RuleKey) events.PutRule {
	return events.PutRule{RuleKey: key, Config: events.RuleConfig{Schedule: "rate(1 minute)", State: events.Enabled}}
}

// toQueues returns a PutTargets command with a target for each queue. The queue's name is the target ID.
func toQueues(key events.RuleKey, queues ...string) events.PutTargets {
	c := events.PutTargets{RuleKey: key}
	for _, name := range queues {
		c.Targets = append(c.Targets, events.TargetConfig{ID: name, Spec: target.Spec{ARN: queuePrefix + name}})
	}
	return c
}

func (m *machine) publish(bus events.BusKey) raftfsm.Outcome {
	return m.Do(sns.PublishEvents{Topic: bus.Topic(), Events: make([]sns.EventEntry, 1)}, []byte(shopEvent))
}

// firings returns what the worker would propose now, if all rules were due every minute.
func (m *machine) firings(action timer.Action) (c events.Fire) {
	m.View(func(v raftfsm.View) {
		for t := range v.State(events.Name).(timer.Owner).DueTimers(m.Now) {
			c.Firings = append(c.Firings, timer.Firing{ID: t.ID, Revision: t.Revision, Due: t.Due, Action: action, Next: m.Now + minute})
		}
	})
	return c
}

func (m *machine) fire(c events.Fire) error {
	return m.Do(c, slices.Repeat([][]byte{[]byte(shopEvent)}, timer.Batch(c).Bodies())...).Err
}
