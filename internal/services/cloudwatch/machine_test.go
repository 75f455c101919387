package cloudwatch_test

import (
	"strings"
	"testing"
	"time"

	"holdfast.internal/internal/pure/metricdata"
	"holdfast.internal/internal/services/cloudwatch"
	"holdfast.internal/internal/testutil/testmachine"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
	"holdfast.internal/wal"
)

const own, other = "000000000000", "222222222222"

// machine is a state machine to which the test applies log entries directly.
type machine struct{ *testmachine.Replica }

func emptyMachine(t *testing.T) *machine {
	t.Helper()
	m := &machine{testmachine.NewReplica(t, cloudwatch.Service, wal.NewBodies())}
	m.WithoutRecovery()
	return m
}

func newMachine(t *testing.T) *machine {
	t.Helper()
	m := emptyMachine(t)
	m.Bootstrap(4)
	m.Must(raftfsm.SetVersion{Version: 5})
	return m
}

// bodies returns the concatenation of all stored message bodies. Body numbers start at 1.
func (m *machine) bodies() (data []byte) {
	m.View(func(v raftfsm.View) {
		for number := uint64(1); ; number++ {
			fetch, ok := v.Body(number, sqs.Copy{})
			if !ok {
				return
			}
			body, _ := fetch()
			data = append(data, body...)
		}
	})
	return data
}

func key(name string) cloudwatch.Key { return cloudwatch.Key{Account: own, Name: name} }

func topicARN(name string) string { return "arn:aws:sns:us-east-1:" + own + ":" + name }

// put creates or updates an alarm that notifies the topics when it enters ALARM or OK.
func (m *machine) put(name string, topics ...string) {
	m.T.Helper()
	config := cloudwatch.Config{ActionsEnabled: true, Stat: metricdata.MetricStat{Metric: metricdata.Metric{Namespace: "n", Name: "m"}}}
	for _, topic := range topics {
		config.AlarmActions = append(config.AlarmActions, topicARN(topic))
	}
	config.OKActions = config.AlarmActions
	m.Must(cloudwatch.PutAlarm{Key: key(name), Config: config})
}

func (m *machine) get(name string) (a *cloudwatch.Alarm) {
	m.View(func(v raftfsm.View) { a, _ = cloudwatch.Lookup(v, key(name)) })
	return a
}

// evaluate advances the clock by a minute and returns a transition to state, with the message "OLD>NEW".
func (m *machine) evaluate(name string, state cloudwatch.StateValue) cloudwatch.Transition {
	a := m.get(name)
	m.Now = m.Now.Add(time.Minute)
	return cloudwatch.Transition{
		Key: a.Key, Revision: a.Revision, WindowEnd: m.Now, Status: cloudwatch.Status{Value: state, Reason: "reason", ReasonData: "{}"},
		Notification: cloudwatch.Notification{Subject: "subject", Message: string(a.Status.Value + ">" + state)},
	}
}

// record submits the transitions and returns how many were applied.
func (m *machine) record(transitions ...cloudwatch.Transition) int {
	m.T.Helper()
	return m.Must(cloudwatch.RecordTransitions{Transitions: transitions}).Result.(cloudwatch.Recorded).Applied
}

// history returns all items of an alarm, or of all alarms if the name is empty, oldest first.
func (m *machine) history(name string) (items []cloudwatch.HistoryItem) {
	q := cloudwatch.ListHistory{Account: own, Name: name, Ascending: true, Limit: 1000}
	for page := (cloudwatch.HistoryPage{More: true}); page.More; {
		m.View(func(v raftfsm.View) { page = cloudwatch.History(v, q) })
		if items = append(items, page.Items...); page.More {
			q.After = items[len(items)-1].Sequence
		}
	}
	return items
}

// events returns the history of an alarm as one line.
func (m *machine) events(name string) string {
	var events []string
	for _, item := range m.history(name) {
		events = append(events, strings.TrimSuffix(string(item.Event)+":"+item.Failure, ":"))
	}
	return strings.Join(events, " ")
}

// subscribe creates a topic, and subscribes a queue of the same name with raw delivery.
func (m *machine) subscribe(name string) {
	m.T.Helper()
	topic, queue := sns.CreateTopic{Topic: sns.TopicKey(key(name))}, sqs.CreateQueue{Queue: sqs.QueueKey(key(name))}
	if sns.IsFIFO(name) {
		topic.Attributes, queue.Attributes = []sns.Attribute{{Name: "FifoTopic", Value: "true"}}, []sqs.Attribute{{Name: "FifoQueue", Value: "true"}}
	}
	m.Must(topic)
	m.Must(queue)
	m.Must(sns.Subscribe{
		Topic: topic.Topic, Subscription: sns.SubscriptionID{byte(len(m.Log))}, Protocol: sns.SQS, Owner: own,
		Endpoint: "arn:aws:sqs:us-east-1:" + own + ":" + name, Attributes: []sns.Attribute{{Name: "RawMessageDelivery", Value: "true"}},
	})
}

// receive returns the SNS messages that have arrived in a queue since the last call.
func (m *machine) receive(name string) (messages []sns.Message) {
	m.T.Helper()
	o := m.Must(sqs.ReceiveMessage{Queue: sqs.QueueKey(key(name)), MaxMessages: 10, VisibilityTimeout: 12 * time.Hour})
	for _, received := range o.Result.(sqs.ReceiveMessageResult).Messages {
		var fetch raftfsm.Fetch
		m.View(func(v raftfsm.View) { fetch, _ = v.Body(received.Body, sqs.Copy{}) })
		record, err := fetch()
		if err != nil {
			m.T.Fatal(err)
		}
		stored, err := sns.ParseStored(record)
		if err != nil {
			m.T.Fatal(err)
		}
		messages = append(messages, stored.Message)
	}
	return messages
}

func (m *machine) expectMessages(queue, want string) {
	m.T.Helper()
	var texts []string
	for _, message := range m.receive(queue) {
		texts = append(texts, string(message.Text))
	}
	equal(m.T, strings.Join(texts, " "), want)
}

func equal[T comparable](t testing.TB, got, want T) {
	t.Helper()
	if got != want {
		t.Errorf("got %v, want %v", got, want)
	}
}
