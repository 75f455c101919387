package cluster

import (
	"context"
	"fmt"
	"slices"
	"time"

	"holdfast.internal/jepsen/checker"
	"holdfast.internal/jepsen/history"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// simToken is one mechanism for making the retries of a send idempotent. Each has its own queue, with no consumers.
type simToken struct {
	queue string
	since uint32 // first state version that supports the mechanism
	wrap  func(batch sqs.SendMessageBatch, token [16]byte, retry bool) raftfsm.Command
}

var simTokens = []simToken{
	{"retried", 4, func(batch sqs.SendMessageBatch, token [16]byte, retry bool) raftfsm.Command {
		return sqs.SendAttempt{Batch: batch, Call: token, Retry: retry}
	}},
	{"retried.fifo", 0, func(batch sqs.SendMessageBatch, token [16]byte, _ bool) raftfsm.Command {
		batch.Entries[0].GroupID, batch.Entries[0].DeduplicationID = "group", simUUID(token)
		return batch
	}},
	{"confirmed", raftfsm.ConfirmedVersion, func(batch sqs.SendMessageBatch, token [16]byte, _ bool) raftfsm.Command {
		return raftfsm.Confirmed{Key: token, Command: batch}
	}},
}

const (
	simAttemptsQueue = "attempts.fifo"

	// simTokenWindow is the shortest time for which any kind of token is remembered (that of raftfsm.Confirmed).
	simTokenWindow = time.Minute
)

// simRetries drives clients that retry with idempotency tokens, as SDKs do. They retry after a failure, and also after
// a success, as if its response had been lost.
type simRetries struct {
	w    *simWorld
	load *simLoad

	acknowledged map[string][]sqs.MessageID // acknowledged message IDs by body; guarded by simWorld.mu
}

func (s *simRetries) setUp() error {
	commands := []raftfsm.Command{simQueue{simAttemptsQueue, checker.Queue{FIFO: true}}.create()}
	if s.w.plan.version >= simTokens[0].since {
		commands = append(commands, raftfsm.SetSetting{Name: "send-retry-window", Value: "1h"})
	}
	for _, t := range simTokens {
		commands = append(commands, simQueue{t.queue, checker.Queue{FIFO: sqs.IsFIFO(t.queue)}}.create())
	}
	return s.load.newClient().runAll(commands...)
}

// run runs the clients until ctx is done, then waits for their outstanding requests.
func (s *simRetries) run(ctx context.Context) {
	roles := []simRole{s.receive}
	for _, t := range simTokens {
		if s.w.plan.version >= t.since {
			roles = append(roles, func(c *simClient) { s.send(c, t) })
		}
	}
	s.load.play(ctx, roles, 1500*time.Millisecond)
}

// attempts calls try until it has succeeded twice, at most four times. The pauses leave time for a
// failover or a snapshot.
func (c *simClient) attempts(try func(retry bool) bool) {
	for i, successes := 0, 0; i < 4 && successes < 2; i++ {
		if i > 0 {
			time.Sleep(oneOf(c.random, 0, between(c.random, 0, 2*time.Second)))
		}
		if try(i > 0) {
			successes++
		}
	}
}

func (s *simRetries) send(c *simClient, t simToken) {
	token := c.newMessageID()
	body := simUUID(token)
	c.attempts(func(retry bool) bool {
		id := c.newMessageID() // as in the real API, each attempt gets a new message ID
		batch := sqs.SendMessageBatch{Queue: simQueueKey(t.queue), Entries: []sqs.SendEntry{{MessageID: id, Size: len(body), Delay: sqs.QueueDefault}}}
		content := sqs.AppendContent(nil, &sqs.Content{MessageID: id, Body: []byte(body)})
		var result sqs.SendMessageBatchResult
		o := c.call(func(ctx context.Context, n *Node, entries []history.Operation) (err error) {
			result, err = simDo[sqs.SendMessageBatchResult](ctx, n, entries, t.wrap(batch, token, retry), content)
			return err
		}, make([]history.Operation, 1))[0]
		if o.Outcome != history.OK {
			return false
		}
		s.w.locked(func() { s.acknowledged[body] = append(s.acknowledged[body], result.Entries[0].MessageID) })
		if result.Entries[0].MessageID != id {
			s.w.reach("retried send to " + t.queue + " deduplicated")
		}
		return true
	})
}

// receive retries a receive with one ReceiveRequestAttemptId. Once it returns messages, retries must return the same.
func (s *simRetries) receive(c *simClient) {
	c.send(simAttemptsQueue, simDraft{group: fmt.Sprint(c.process), dedupID: fmt.Sprint(c.process), delay: sqs.QueueDefault})
	o := history.Operation{Kind: history.Receive, Queue: simAttemptsQueue, Max: 2, Visibility: time.Hour, Attempt: fmt.Sprint(c.process)}
	var first []history.Delivery
	c.attempts(func(bool) bool {
		o.Wait = c.seconds(0, 1)
		got := c.receive(o)
		if got.Outcome != history.OK {
			return false
		}
		switch diff := simDiff(got.Messages, first); {
		case first == nil:
			first = got.Messages
		case diff == "":
			s.w.reach("retried receive repeated")
		case !s.w.hadClockSkew():
			s.w.failf("token: the receive attempt %s at %s differs from the first response: messages%s", o.Attempt, got.Node, diff)
		}
		return true
	})
}

// check verifies that each token's message is stored once per deduplication window, under the acknowledged ID.
func (s *simRetries) check() {
	type stored struct {
		id     sqs.MessageID
		sentAt sqs.Time
	}
	var byBody map[string][]stored
	s.load.newClient().retry(simView(func(v raftfsm.View) {
		byBody = map[string][]stored{}
		for _, t := range simTokens {
			for m := range v.Queues().PeekAll(simQueueKey(t.queue), v.Now()) {
				fetch, _ := v.Body(m.Body, m.Copy)
				encoded, _ := fetch()
				content, _ := sqs.ParseContent(encoded)
				byBody[string(content.Body)] = append(byBody[string(content.Body)], stored{content.MessageID, m.SentAt})
			}
		}
	}))
	for body, copies := range byBody {
		for i := 1; i < len(copies); i++ {
			if copies[i].sentAt < copies[i-1].sentAt.Add(simTokenWindow) {
				s.w.failf("token: the send %s is stored twice", body)
			}
		}
	}
	for body, ids := range s.acknowledged {
		for _, id := range ids {
			if !slices.ContainsFunc(byBody[body], func(m stored) bool { return m.id == id }) {
				s.w.failf("token: the send %s was acknowledged as %s, which is not stored", body, simUUID(id))
			}
		}
	}
}
