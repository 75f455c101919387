package snsworker

import (
	"context"
	"errors"
	"time"

	"holdfast.internal/internal/target"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

const (
	// redrivePage is how many messages of a dead-letter queue are searched for one step.
	redrivePage = 100
	// maxRedriveBytes bounds a step like a request's batch. The first record always fits.
	maxRedriveBytes = target.MaxBodySize
)

// redrive gives a turn to the redrive of a rule's or schedule's target, if one is due, and returns
// how long the next turn can wait.
func (r *replayer) redrive(ctx context.Context) time.Duration {
	var next sns.RedrivePosition
	var running bool
	r.node.Machine.View(func(v raftfsm.View) { next, running = v.Topics().NextRedriveStep() })
	if !running {
		return replayLook
	}
	if wait := next.DueAt.Sub(r.node.Now()); wait > 0 {
		return wait
	}
	if err := r.redriveStep(ctx, next); err != nil {
		r.node.Logger.Debug("redrive step was not applied", "err", err)
		return replayLook
	}
	return 0
}

func (r *replayer) redriveStep(ctx context.Context, p sns.RedrivePosition) error {
	numbers, fetches := r.pinDeadLetters(p)
	step := sns.RedriveStep{Subscription: p.Subscription}
	var records [][]byte
	size := 0
	for i, fetch := range fetches {
		record, err := fetch()
		if err != nil {
			r.node.Logger.Warn("redrive leaves a dead letter in its queue because the leader cannot read it",
				"account", p.Queue.Account, "queue", p.Queue.Name, "err", err)
			record = nil
		}
		if size += len(record); size > maxRedriveBytes && i > 0 {
			break
		}
		step.Records, records = append(step.Records, sns.RedriveRecord{Body: numbers[i]}), append(records, record)
	}
	outcome, err := r.node.ProposeWithBodies(ctx, step, records)
	return errors.Join(err, outcome.Err)
}

// pinDeadLetters returns the numbers of the records of a redrive's next dead letters, and how to read them.
func (r *replayer) pinDeadLetters(p sns.RedrivePosition) (numbers []uint64, fetches []raftfsm.Fetch) {
	r.node.Machine.View(func(v raftfsm.View) {
		page, _ := v.Queues().Peek(sqs.QueueKey{Account: p.Queue.Account, Name: p.Queue.Name}, v.Now(), sqs.AnyState, p.After, redrivePage)
		for i := range page.Messages {
			m := &page.Messages[i]
			if m.Copy.Receiver != p.From || len(numbers) == p.Records {
				continue
			}
			numbers, fetches = append(numbers, m.Body), append(fetches, pin(v, m.Body))
		}
	})
	return numbers, fetches
}
