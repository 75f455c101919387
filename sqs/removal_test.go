package sqs_test

import (
	"fmt"
	"testing"
	"time"

	"holdfast.internal/sqs"
)

const defaultRetention = 4 * 24 * time.Hour

// letters is a fixture with a source queue and its dead-letter queue, with a maxReceiveCount of 1.
type letters struct {
	*player
	source, dead sqs.QueueKey
}

// withLetters runs a test with standard queues and with FIFO queues.
func withLetters(t *testing.T, name string, test func(*testing.T, letters)) {
	for _, suffix := range []string{"", ".fifo"} {
		t.Run(name+suffix, func(t *testing.T) {
			l := letters{newPlayer(t), key("source" + suffix), key("dead" + suffix)}
			l.at.Version = 4
			var attributes []sqs.Attribute
			if suffix != "" {
				attributes = append(attributes, attribute(t, sqs.FifoQueue, "true"))
			}
			l.do(sqs.CreateQueue{Queue: l.dead, Attributes: attributes})
			l.do(sqs.CreateQueue{Queue: l.source, Attributes: append(attributes, attribute(t, sqs.RedrivePolicyAttribute, l.dead.Name+":1"))})
			test(t, l)
		})
	}
}

func (l letters) put(q sqs.QueueKey, group string, n int) {
	for range n {
		e := sqs.SendEntry{Delay: sqs.QueueDefault, GroupID: group}
		if sqs.IsFIFO(q.Name) {
			e.DeduplicationID = fmt.Sprint(l.at.NextBody)
		}
		l.do(sqs.SendMessageBatch{Queue: q, Entries: []sqs.SendEntry{e}})
	}
}

func (l letters) described(q sqs.QueueKey) sqs.QueueDescription {
	d, _ := l.state.Describe(q, l.at.Now)
	return d
}

func (l letters) eventsOf(c sqs.Command) []sqs.Event {
	_, events, _ := l.state.Apply(l.at, c)
	return events
}

// removed returns the total count and the greatest age of the messages that events report as removed for cause.
func removed(events []sqs.Event, cause sqs.RemovalCause) (count uint64, age time.Duration) {
	for _, e := range events {
		if e.Kind == sqs.MessagesRemoved && e.Removal.Cause == cause {
			count, age = count+e.Removal.Count, max(age, e.Removal.OldestAge)
		}
	}
	return count, age
}

func TestExpiryIsToldByWhateverFindsIt(t *testing.T) {
	retention := func(seconds string) func(letters) []sqs.Event {
		return func(l letters) []sqs.Event {
			return l.eventsOf(sqs.SetQueueAttributes{Queue: l.dead, Attributes: []sqs.Attribute{attribute(l.t, sqs.MessageRetentionPeriod, seconds)}})
		}
	}
	for _, test := range []struct {
		name string
		find func(letters) []sqs.Event
		want uint64
	}{
		{"tick", func(l letters) []sqs.Event { return l.state.Tick(l.at) }, 5},
		{"receive", func(l letters) []sqs.Event { return l.eventsOf(sqs.ReceiveMessage{Queue: l.dead, MaxMessages: 1}) }, 5},
		{"longer retention", retention("1209600"), 5},
		{"shorter retention", retention("60"), 6},
		{"move task", func(l letters) []sqs.Event {
			l.start(l.dead.Name, l.source.Name, 0)
			return l.state.Tick(l.at)
		}, 5},
	} {
		withLetters(t, test.name, func(t *testing.T, l letters) {
			l.put(l.dead, "g", 1)
			l.do(sqs.ReceiveMessage{Queue: l.dead, MaxMessages: 1})
			l.at.Now = l.at.Now.Add(time.Second)
			l.put(l.dead, "g", 4)
			l.at.Now++
			l.put(l.dead, "g", 1)
			l.at.Now = scriptStart.Add(defaultRetention + time.Second)

			count, age := removed(test.find(l), sqs.ByRetention)
			l.state = thaw(t, l.state)
			if counted := l.described(l.dead).Expired; count != test.want || counted != test.want || age != defaultRetention+time.Second {
				t.Errorf("got %d told, %d counted, the oldest %s; want %d, a second beyond retention", count, counted, age, test.want)
			}
		})
	}
}

func TestExpiryIsToldByRefusedReceive(t *testing.T) {
	p := newPlayer(t)
	p.send(20)
	p.at.Now = scriptStart.Add(defaultRetention)
	p.receive(20, time.Hour)
	p.at.Rules.InFlightLimit = 10
	p.at.Now++
	_, events, err := p.state.Apply(p.at, sqs.ReceiveMessage{Queue: key("q"), MaxMessages: 1, Short: true})
	if count, _ := removed(events, sqs.ByRetention); err == nil || count != 10 {
		t.Errorf("got %d expired and %v, want 10 and a refusal", count, err)
	}
}

// Releases before state version 4 do not count removals, so newer replicas must not count them until it is active.
func TestRemovalsAreCountedFromVersion4(t *testing.T) {
	for version, want := range map[uint32][3]uint64{3: {}, 4: {1, 2, 3}} {
		withLetters(t, fmt.Sprint(version), func(t *testing.T, l letters) {
			l.at.Version = version
			l.put(l.source, "g", 1)
			l.at.Now = l.at.Now.Add(defaultRetention)
			l.state.Tick(l.at)
			l.put(l.source, "g", 2)
			l.put(l.dead, "g", 3)
			l.at.Now = l.at.Now.Add(time.Hour)
			if count, age := removed(l.eventsOf(sqs.PurgeQueue{Queue: l.source}), sqs.ByPurge); count != 2 || age != time.Hour {
				t.Errorf("purge: got %d, %s; want 2, 1h", count, age)
			}
			if count, age := removed(l.eventsOf(sqs.DeleteQueue{Queue: l.dead}), sqs.ByQueueDeletion); count != 3 || age != time.Hour {
				t.Errorf("deletion: got %d, %s; want 3, 1h", count, age)
			}
			l.state = thaw(t, l.state)
			d := l.described(l.source)
			if got := [3]uint64{d.Expired, d.Purged, l.state.Totals(l.at.Now).DeletedWithQueues}; got != want {
				t.Errorf("expired, purged, deleted with the queue: got %v, want %v", got, want)
			}
		})
	}
}
