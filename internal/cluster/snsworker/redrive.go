package snsworker

import (
	"context"
	"errors"
	"time"

	"holdfast.internal/internal/pure/target"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

const (
	// redrivePage is how many messages of a dead-letter queue one redrive step scans.
	redrivePage = 100
	// maxRedriveBytes limits a step's records to the size of a batch request. The first record is always included.
	maxRedriveBytes = target.MaxBodySize
)

// redrive runs one step of the next due redrive of a rule's or schedule's target, if there is one. It returns how long
// the caller can wait before calling again.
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
	letters := r.pinDeadLetters(p)
	step := sns.RedriveStep{Subscription: p.Subscription}
	var records [][]byte
	size := 0
	for i, letter := range letters {
		record, err := letter.fetch()
		if err != nil {
			r.node.Logger.Warn("redrive leaves a dead letter in its queue because the leader cannot read it",
				"account", p.Queue.Account, "queue", p.Queue.Name, "err", err)
			record = nil
		}
		if i == 0 && r.mustWait(p, letter, record) {
			break
		}
		if size += len(record); size > maxRedriveBytes && i > 0 {
			break
		}
		step.Records, records = append(step.Records, sns.RedriveRecord{Body: letter.body}), append(records, record)
	}
	outcome, err := r.node.ProposeWithBodies(ctx, step, records)
	return errors.Join(err, outcome.Err)
}

// mustWait reports whether the destination has no capacity for a dead letter.
func (r *replayer) mustWait(p sns.RedrivePosition, letter deadLetter, record []byte) (wait bool) {
	defer func() { _ = recover() }() // after a panic, propose the record anyway: apply contains the same panic safely
	r.node.Machine.View(func(v raftfsm.View) { wait = v.RedriveWaits(p.Subscription, letter.note, record) })
	return wait
}

// deadLetter is a target's message in a dead-letter queue. fetch reads its record without the state machine's lock.
type deadLetter struct {
	body  uint64
	note  string
	fetch raftfsm.Fetch
}

// pinDeadLetters returns the next dead letters of a redrive, with their bodies pinned for reading.
func (r *replayer) pinDeadLetters(p sns.RedrivePosition) (letters []deadLetter) {
	r.node.Machine.View(func(v raftfsm.View) {
		page, _ := v.Queues().Peek(sqs.QueueKey{Account: p.Queue.Account, Name: p.Queue.Name}, v.Now(), sqs.AnyState, p.After, redrivePage)
		for i := range page.Messages {
			m := &page.Messages[i]
			if m.Copy.Receiver != p.From || len(letters) == p.Records {
				continue
			}
			letters = append(letters, deadLetter{m.Body, m.Copy.Note, pin(v, m.Body)})
		}
	})
	return letters
}
