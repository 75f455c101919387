package line

import (
	"time"

	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// sight describes the messages available in one queue at one moment.
type sight struct {
	open      bool // the queue exists and is not damaged
	paused    bool
	wait      time.Duration // the queue's ReceiveMessageWaitTimeSeconds
	available int           // messages that a receive would find, capped at the limit passed to look
	next      sqs.Time      // when the next invisible message becomes available; 0 if none will
}

// mayBeFull reports whether the queue may be at its limit of in-flight messages. A short poll must then be proposed,
// because only the state machine can decide between an empty response and an OverLimit error.
func (s sight) mayBeFull() bool { return s.available == 0 && s.next != 0 && !s.paused }

func (l *Line) look(key sqs.QueueKey, limit int) sight {
	var s sight
	now := l.now()
	l.view(func(v raftfsm.View) {
		queues := v.Queues()
		if s.wait, s.open = queues.WaitTime(key); !s.open {
			return
		}
		s.available = queues.Available(key, now, limit)
		if s.available == limit {
			return
		}
		s.paused = queues.Paused(key, now)
		if next, ever := queues.NextAvailable(key, now); ever {
			s.next = next
		}
	})
	return s
}

// repeats reports whether a receive repeats an earlier ReceiveRequestAttemptId. Such a receive returns the earlier
// result even if no message is available.
func (l *Line) repeats(c sqs.ReceiveMessage) (yes bool) {
	l.view(func(v raftfsm.View) { yes = v.Queues().Repeats(c, l.now()) })
	return yes
}

// WaitTime returns the queue's ReceiveMessageWaitTimeSeconds from this node's copy of the state.
func (l *Line) WaitTime(key sqs.QueueKey) time.Duration { return l.look(key, 1).wait }
