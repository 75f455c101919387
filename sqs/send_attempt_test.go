package sqs

import (
	"encoding/binary"
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

// retrier sends repeated attempts of one send call. Their entries get the message IDs 1, 2, 3 and so on.
type retrier struct {
	*State
	t      *testing.T
	at     Moment
	to     QueueKey
	sizes  []int // message size of each batch entry
	lastID byte
}

func newRetrier(t *testing.T) *retrier {
	r := &retrier{State: New(), t: t, to: QueueKey{"000000000000", "q"}, sizes: []int{1}}
	r.at = Moment{Now: 1000, NextBody: 1, Version: 4, Rules: Rules{InFlightLimit: 100, SendRetryWindow: 30 * time.Second}}
	r.must(CreateQueue{Queue: r.to})
	return r
}

func (r *retrier) must(c Command) Result {
	r.t.Helper()
	result, _, err := r.Apply(r.at, c)
	if err != nil {
		r.t.Fatalf("%T: %v", c, err)
	}
	return result
}

// attempt sends the batch and expects the message IDs in want, with 0 for a rejected entry. An entry must be stored
// exactly when the response has the entry's own ID, rather than an earlier attempt's.
func (r *retrier) attempt(number int, want ...byte) {
	r.t.Helper()
	c := SendAttempt{Batch: SendMessageBatch{Queue: r.to}, Retry: number > 1}
	for _, size := range r.sizes {
		r.lastID++
		c.Batch.Entries = append(c.Batch.Entries, SendEntry{MessageID: MessageID{r.lastID}, Size: size})
	}
	held := r.Available(r.to, r.at.Now, 100)
	var got []byte
	for i, e := range r.must(c).(SendMessageBatchResult).Entries {
		got = append(got, e.MessageID[0])
		var body uint64
		if e.MessageID == c.Batch.Entries[i].MessageID {
			body = r.at.NextBody
			r.at.NextBody++
			held++
		}
		if e.Body != body {
			r.t.Errorf("entry %d: got body %d, want %d", i, e.Body, body)
		}
	}
	if n := r.Available(r.to, r.at.Now, 100); !slices.Equal(got, want) || n != held {
		r.t.Errorf("got ids %v and %d messages, want %v and %d", got, n, want, held)
	}
}

func (r *retrier) limitSize(bytes string) {
	r.must(SetQueueAttributes{Queue: r.to, Attributes: []Attribute{{Name: MaximumMessageSize, Value: bytes}}})
}

func TestSendAttempts(t *testing.T) {
	for name, play := range map[string]func(*retrier){
		"retries": func(r *retrier) {
			r.attempt(1, 1)
			r.attempt(2, 1)
			r.attempt(3, 1)
			if c := r.queues[r.to].counters; c.Sent != 1 || c.Deduplicated != 2 {
				r.t.Errorf("got %+v, want 1 sent and 2 deduplicated", c)
			}
		},
		"the first attempt comes last, and only once": func(r *retrier) {
			r.attempt(2, 1)
			r.attempt(3, 1)
			r.attempt(1, 1)
			r.attempt(1, 4)
		},
		"two calls with one id": func(r *retrier) {
			r.attempt(1, 1)
			r.attempt(1, 2)
			r.attempt(2, 2)
		},
		"a retry does not extend the window": func(r *retrier) {
			r.attempt(1, 1)
			r.at.Now += 30_000
			r.attempt(2, 1)
			r.at.Now += 31
			r.attempt(3, 3)
		},
		"switched off": func(r *retrier) {
			r.attempt(1, 1)
			r.at.Rules.SendRetryWindow = 0
			r.attempt(2, 2)
		},
		"a batch that was stored in part": func(r *retrier) {
			r.sizes = []int{1, 2000, 1, 2000}
			r.limitSize("1024")
			r.attempt(1, 1, 0, 3, 0)
			r.attempt(2, 1, 0, 3, 0)
			r.limitSize("2048")
			r.attempt(3, 1, 10, 3, 12)
			r.limitSize("1024")
			r.attempt(4, 1, 10, 3, 12)
		},
		"what was purged stays away": func(r *retrier) {
			r.attempt(1, 1)
			r.must(PurgeQueue{Queue: r.to})
			r.attempt(2, 1)
			r.attempt(1, 3)
		},
		"the queue is made anew": func(r *retrier) {
			r.attempt(1, 1)
			r.must(DeleteQueue{Queue: r.to})
			r.must(CreateQueue{Queue: r.to})
			r.attempt(2, 2)
		},
		"other queues": func(r *retrier) {
			r.attempt(1, 1)
			for _, r.to = range []QueueKey{{"000000000000", "other"}, {"111111111111", "q"}} {
				r.must(CreateQueue{Queue: r.to})
				r.attempt(2, r.lastID+1)
			}
		},
	} {
		t.Run(name, func(t *testing.T) { play(newRetrier(t)) })
	}
}

func TestRecentSendsAreBounded(t *testing.T) {
	r, random := newRetrier(t), rand.New(rand.NewPCG(1, 2))
	r.attempt(1, 1)
	for range maxRecentSends - 1 {
		var call CallID
		binary.BigEndian.PutUint64(call[:], random.Uint64())
		r.recent.add(r.at, attemptEntry{call: call, incarnation: random.Uint64()}, MessageID{})
	}
	r.attempt(2, 1)
	r.recent.add(r.at, attemptEntry{}, MessageID{})
	r.attempt(3, 3)
	if got := r.recent.ids.Len(); got != maxRecentSends {
		t.Errorf("got %d ids, want %d", got, maxRecentSends)
	}
}

func TestRecentSendsAreForgottenByTicks(t *testing.T) {
	r := newRetrier(t)
	r.attempt(1, 1)
	due, _ := r.NextTick()
	if wait := due.Sub(r.at.Now); wait > time.Minute {
		t.Fatalf("the next tick is in %v", wait)
	}
	r.at.Now = due
	r.Tick(r.at)
	if next, _ := r.NextTick(); r.recent.ids.Len() != 0 || next <= due {
		t.Errorf("after a tick at %d: %d ids, and the next one at %d", due, r.recent.ids.Len(), next)
	}
}
