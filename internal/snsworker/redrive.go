package snsworker

import (
	"context"
	"errors"
	"time"

	"holdfast.internal/internal/ctxtime"
	"holdfast.internal/internal/target"
	"holdfast.internal/internal/worker"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

const (
	// redrivePoll is how often an idle leader checks for redrives of targets.
	redrivePoll = 100 * time.Millisecond
	// redrivePage is how many messages of a dead-letter queue are searched for one step.
	redrivePage = 100
	// maxRedriveRecords and maxRedriveBytes bound a step like a request's batch. The first record always fits.
	maxRedriveRecords = 10
	maxRedriveBytes   = target.MaxBodySize
)

// redriver advances the redrives of the targets of rules and schedules while this node leads. It
// reads the records of their dead letters, and proposes one sns.RedriveStep at a time.
type redriver struct {
	node  worker.Node
	ticks <-chan time.Time
}

func newRedriver(node worker.Node) worker.Worker {
	// The ticker starts with the node's others, so that they wake an idle leader together.
	return &redriver{node: node, ticks: time.Tick(redrivePoll)}
}

// Serve implements worker.Worker.
func (r *redriver) Serve(ctx context.Context) {
	for ctx.Err() == nil {
		var next sns.RedrivePosition
		var running bool
		r.node.Machine.View(func(v raftfsm.View) { next, running = v.Topics().NextRedriveStep() })
		if !running {
			ctxtime.AwaitTick(ctx, r.ticks)
		} else if wait := next.DueAt.Sub(r.node.Now()); wait > 0 {
			ctxtime.Sleep(ctx, min(wait, redrivePoll))
		} else if err := r.step(ctx, next); err != nil {
			r.node.Logger.Debug("redrive step was not applied", "err", err)
			ctxtime.Sleep(ctx, redrivePoll)
		}
	}
}

func (r *redriver) step(ctx context.Context, p sns.RedrivePosition) error {
	numbers, fetches := r.pin(p)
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

// pin returns the numbers of the records of a redrive's next dead letters, and how to read them.
func (r *redriver) pin(p sns.RedrivePosition) (numbers []uint64, fetches []raftfsm.Fetch) {
	r.node.Machine.View(func(v raftfsm.View) {
		page, _ := v.Queues().Peek(sqs.QueueKey{Account: p.Queue.Account, Name: p.Queue.Name}, v.Now(), sqs.AnyState, p.After, redrivePage)
		for i := range page.Messages {
			m := &page.Messages[i]
			if m.Copy.Receiver != p.From || len(numbers) == maxRedriveRecords {
				continue
			}
			fetch, found := v.Body(m.Body, sqs.Copy{})
			if !found {
				fetch = func() ([]byte, error) { return nil, raftfsm.ErrNoBody }
			}
			numbers, fetches = append(numbers, m.Body), append(fetches, fetch)
		}
	})
	return numbers, fetches
}
