package courier

import (
	"bytes"
	"context"
	"io"
	"log/slog"
	"strings"
	"testing"
	"time"

	"holdfast.internal/internal/raftfsm/function"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
)

// expiredLanes returns a dispatcher that is not running, after calling use at a time when all deliveries have expired.
func (l *leader) expiredLanes(config Config, use func(*dispatcher, *view)) *dispatcher {
	d := newDispatcher(config, nil)
	l.machine.View(func(state raftfsm.View) {
		v := &view{View: state, now: now(), scope: state.Settings().ARNs()}
		d.followDefinitions(v)
		d.followChanges(v)
		v.now = v.now.Add(maxBlockedAge)
		for _, lane := range d.lanes {
			lane.callee.blocked, lane.callee.Definition = sns.Throttled, &function.Function{DeadLetterARN: "arn"}
		}
		use(d, v)
	})
	return d
}

func TestOneAccountsExpiredEventsLeaveRoomForAnothers(t *testing.T) {
	withLeader(t, func(t *testing.T, l *leader) {
		l.leaseless.Store(true)
		var keys []sns.SubscriptionKey
		for i := range maxTaken / maxLaneTaken {
			keys = append(keys, l.subscribeTo(sns.Lambda, functionARN+strings.Repeat("f", i+1), accepts).key)
		}
		l.publish(maxLaneTaken)
		l.topic = sns.TopicKey{Account: "222222222222", Name: "t"}
		l.do(sns.CreateTopic{Topic: l.topic})
		other := l.subscribeTo(sns.Lambda, functionARN+"other", accepts).key
		l.publish(1)
		d := l.expiredLanes(Config{Machine: l.machine, Now: now}, func(d *dispatcher, v *view) {
			for _, key := range append(keys, other) {
				d.reportOverdue(v, d.lanes[key], v.Topics().Outbox(key))
			}
		})
		equal(t, "events of the other account that are ending", len(d.lanes[other].taken), 1)
	})
}

func TestExpiredEventOutlastsAReadError(t *testing.T) {
	withLeader(t, func(t *testing.T, l *leader) {
		l.leaseless.Store(true)
		key := l.subscribeTo(sns.Lambda, functionARN+"f", accepts).key
		l.publish(2)
		var log bytes.Buffer
		config, ended := Config{Machine: l.machine, Now: now}, make(chan uint64, 2)
		config.Logger = slog.New(slog.NewTextHandler(&log, nil))
		config.ProposeWithBodies = func(_ context.Context, c raftfsm.Command, _ [][]byte) (raftfsm.Outcome, error) {
			ended <- c.(sns.EndInvocation).Report.Job
			return raftfsm.Outcome{}, nil
		}
		d := l.expiredLanes(config, func(d *dispatcher, v *view) { d.reportOverdue(v, d.lanes[key], v.Topics().Outbox(key)) })
		for _, a := range d.expired {
			a.render = func() (raftfsm.Rendered, error) { return raftfsm.Rendered{}, io.ErrUnexpectedEOF }
		}
		readable := d.expired[0].Number
		d.expired[1].Body = 1 << 40 // never becomes readable
		d.endExpired(t.Context())
		time.Sleep(time.Minute)
		d.workers.Wait()
		equal(t, "events sent to the destinations", len(ended), 1)
		equal(t, "the event sent", <-ended, readable)
		equal(t, "events left to the dead-letter queue", len(d.reports), 1)
		equal(t, "warnings", strings.Count(log.String(), io.ErrUnexpectedEOF.Error()), 1)
	})
}
