package cluster

import (
	"fmt"
	"slices"
	"sync"
	"time"

	"holdfast.internal/jepsen/history"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// simRole is the behavior of one short-lived client, such as a send, or a receive followed by deletes.
type simRole func(*simClient)

// simRoleSets are the workloads from which a seed picks.
var simRoleSets = [][]simRole{
	{simProducer("standard"), simProducer("standard"), simConsumer("standard", 7), simConsumer("standard", 7)},
	{simFIFOProducer((*simClient).send, "ordered.fifo"), simConsumer("ordered.fifo", 7), simConsumer("ordered.fifo", 7)},
	{simProducer("failing"), simConsumer("failing", 2), simConsumer("dead", 9)},
	{simFIFOProducer((*simClient).send, "failing.fifo"), simConsumer("failing.fifo", 2), simConsumer("dead.fifo", 9)},
	{simPublisher("fanout"), simCollector("fanout")},
	{simPublisher("posts"), simCollector("posts")},
	{simFIFOProducer((*simClient).publish, "events.fifo"), simCollector("events.fifo")},
}

// seconds returns a random number of whole seconds, both bounds included.
func (c *simClient) seconds(least, most int) time.Duration {
	return time.Duration(least+c.random.IntN(most-least+1)) * time.Second
}

// newDrafts returns a random number of message drafts for one batch request.
func (c *simClient) newDrafts() []simDraft {
	return slices.Repeat([]simDraft{{delay: sqs.QueueDefault}}, 1+c.random.IntN(c.load.batchSize))
}

func simProducer(queue string) simRole {
	return func(c *simClient) {
		drafts := c.newDrafts()
		if c.random.IntN(8) == 0 {
			drafts[0].delay = c.seconds(1, 5)
		}
		c.send(queue, drafts...)
	}
}

// simFIFOProducer returns a role that sends to a FIFO queue or topic. It resends with the same deduplication IDs after
// a failure, and after some successes.
func simFIFOProducer(send func(*simClient, string, ...simDraft) bool, queueOrTopic string) simRole {
	return func(c *simClient) {
		drafts := c.newDrafts()
		for i := range drafts {
			drafts[i].group, drafts[i].dedupID = fmt.Sprint("g", c.random.IntN(4)), fmt.Sprint(c.load.name, "-", c.process, "-", i)
		}
		if !send(c, queueOrTopic, drafts...) || c.random.IntN(5) == 0 {
			send(c, queueOrTopic, drafts...)
		}
	}
}

// simConsumer returns a role that receives messages and deletes each with a probability of deletes/10. It abandons the
// other messages or changes their visibility timeout.
func simConsumer(queue string, deletes int) simRole {
	return func(c *simClient) {
		o := history.Operation{Kind: history.Receive, Queue: queue, Max: 1 + c.random.IntN(5), Visibility: c.seconds(1, 6), Wait: c.seconds(0, 3)}
		if c.load.attemptIDs && sqs.IsFIFO(queue) {
			o.Attempt, c.losesResponse = fmt.Sprint(c.load.name, "-", c.process), c.random.IntN(10) == 0
		}
		received := c.receive(o)
		if received.Outcome != history.OK && o.Attempt != "" {
			received = c.receive(o)
		}
		var done, postponed []string
		for _, m := range received.Messages {
			switch {
			case c.random.IntN(10) < deletes:
				done = append(done, m.Handle)
			case c.random.IntN(2) == 0:
				postponed = append(postponed, m.Handle)
			}
		}
		c.delete(queue, done...)
		c.changeVisibility(queue, c.seconds(0, 6), postponed...)
	}
}

func simPublisher(topic string) simRole {
	return func(c *simClient) {
		drafts := c.newDrafts()
		for i := range drafts {
			drafts[i].level = c.random.IntN(10)
		}
		c.publish(topic, drafts...)
	}
}

func simCollector(topic string) simRole {
	return func(c *simClient) {
		if sns.IsFIFO(topic) { // the FIFO order check needs a single consumer at a time
			if c.load.collecting.Swap(true) {
				return
			}
			defer c.load.collecting.Store(false)
		}
		for _, s := range simSubscribers {
			if s.topic == topic {
				c.consumeAll(s.collect())
			}
		}
	}
}

// collect returns the history operation for a receive from the subscriber's queue.
func (s simSubscriber) collect() history.Operation {
	return history.Operation{Kind: history.Collect, Topic: s.topic, Subscription: s.name, Queue: s.name}
}

// consumeAll receives once, and deletes all that it gets.
func (c *simClient) consumeAll(o history.Operation) {
	o.Max, o.Visibility, o.Wait = 10, 3*time.Second, time.Second
	var handles []string
	for _, m := range c.receive(o).Messages {
		handles = append(handles, m.Handle)
	}
	c.delete(o.Queue, handles...)
}

// useOldHandle acts as a late consumer: it deletes a message or changes its visibility with a random old handle.
func (c *simClient) useOldHandle() {
	handles := c.load.handles.all()
	if len(handles) == 0 {
		return
	}
	h := handles[c.random.IntN(len(handles))]
	if c.random.IntN(4) == 0 {
		c.changeVisibility(h.queue, c.seconds(0, 3), h.text)
	} else {
		c.delete(h.queue, h.text)
	}
}

type simHandle struct{ queue, text string }

// simHandles are all receipt handles that clients have been given.
type simHandles struct {
	mu   sync.Mutex
	list []simHandle
}

func (h *simHandles) add(handles ...simHandle) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.list = append(h.list, handles...)
}

func (h *simHandles) all() []simHandle {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.Clip(h.list)
}
