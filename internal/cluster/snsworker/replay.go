package snsworker

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"holdfast.internal/internal/cluster/worker"
	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

const (
	// replayLook is how often an idle leader looks for replays and redrives.
	replayLook = 100 * time.Millisecond
	// ReplayRetry is how long a replay waits before it retries an unreadable record.
	ReplayRetry = 10 * time.Second
	// ReplayTimeout is how long a replay waits for a member that may have an intact copy of an unreadable record. The
	// subscription receives nothing meanwhile, and a later replay can deliver the skipped record.
	ReplayTimeout = 5 * time.Minute
)

// replayer advances archive replays and target redrives on the leader. It reads their records from disk, which the
// state machine must not wait for, and proposes one step for each in turn. Only one step is in flight at a time, and
// steps are subject to the same admission control as publishes.
type replayer struct {
	node    worker.Node
	ticks   <-chan time.Time
	stalled map[sns.ReplayKey]replayStall
}

// replayStall tracks a replay that is blocked on an unreadable record. Its times are on the Node.Elapsed clock.
type replayStall struct{ since, retryAt time.Duration }

func newReplayer(node worker.Node) worker.Worker {
	// Start the ticker now, in phase with the node's other tickers, so that an idle leader wakes up less often.
	return &replayer{node: node, ticks: time.Tick(replayLook)}
}

// Serve implements worker.Worker.
func (r *replayer) Serve(ctx context.Context) {
	r.stalled = map[sns.ReplayKey]replayStall{}
	for ctx.Err() == nil {
		replayed := r.round(ctx)
		switch wait := r.redrive(ctx); {
		case replayed || wait == 0:
		case wait < replayLook:
			ctxtime.Sleep(ctx, wait)
		default:
			ctxtime.AwaitTick(ctx, r.ticks)
		}
	}
}

// round proposes one step for each replay, and reports whether any step was applied.
func (r *replayer) round(ctx context.Context) (applied bool) {
	var keys []sns.ReplayKey
	r.node.Machine.View(func(v raftfsm.View) { keys = v.Topics().Replays() })
	maps.DeleteFunc(r.stalled, func(key sns.ReplayKey, _ replayStall) bool { return !slices.Contains(keys, key) })
	for _, key := range keys {
		if r.node.Elapsed() < r.stalled[key].retryAt {
			continue
		}
		step := r.read(ctx, key)
		if len(step.Messages) == 0 {
			continue
		}
		outcome, err := r.node.Propose(ctx, step)
		if err := errors.Join(err, outcome.Err); err != nil {
			r.node.Logger.Debug("replay step was not applied", "err", err)
			return false
		}
		applied = true
	}
	return applied
}

// read builds the next step of a replay. The step stops at the first unreadable record.
func (r *replayer) read(ctx context.Context, key sns.ReplayKey) sns.ReplayStep {
	plan, fetches := r.plan(key)
	if plan == nil {
		return sns.ReplayStep{}
	}
	for i, fetch := range fetches {
		record, err := fetch()
		if err == nil {
			err = plan.Add(record)
		}
		if err != nil {
			r.unreadable(ctx, plan, plan.Bodies[i], err)
			break
		}
		delete(r.stalled, key)
	}
	return plan.Step
}

// plan pins the records that a replay needs next. It returns a nil plan if the replay has ended.
func (r *replayer) plan(key sns.ReplayKey) (plan *sns.ReplayPlan, fetches []raftfsm.Fetch) {
	r.node.Machine.View(func(v raftfsm.View) {
		if plan = v.Topics().PlanReplay(key); plan == nil {
			return
		}
		for _, body := range plan.Bodies {
			fetches = append(fetches, pin(v, body))
		}
	})
	return plan, fetches
}

// pin returns a function that can read a stored body after the view has been released.
func pin(v raftfsm.View, body uint64) raftfsm.Fetch {
	if fetch, found := v.Body(body, sqs.Copy{}); found {
		return fetch
	}
	return func() ([]byte, error) { return nil, raftfsm.ErrNoBody }
}

// unreadable handles a record that this node cannot read. It skips the record if no member has it, or after
// ReplayTimeout. Otherwise it schedules a retry.
func (r *replayer) unreadable(ctx context.Context, plan *sns.ReplayPlan, body uint64, damage error) {
	key := plan.Step.ReplayKey
	subscription := string(sns.AppendSubscriptionARN(nil, key.Topic.Name, key.Subscription))
	log := r.node.Logger.With("account", key.Topic.Account, "subscription", subscription, "damage", damage)
	stall, known := r.stalled[key]
	if !known {
		stall.since = r.node.Elapsed()
	}
	if r.node.Elapsed()-stall.since >= ReplayTimeout || r.node.IsBodyLost(ctx, body) {
		log.Error("replay skipped a message because no member can read its body", "sequence", sns.SequenceText(plan.Skip()))
		return
	}
	if !known {
		log.Warn("replay is waiting: a message body is damaged on this node, and a member that has not responded may have an intact copy")
	}
	stall.retryAt = r.node.Elapsed() + ReplayRetry
	r.stalled[key] = stall
}
