package workload

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"holdfast.internal/jepsen/checker"
	"holdfast.internal/jepsen/history"
)

const topicGroups = 4

func newFIFOTopicLoad(env *Env) Load {
	l := new(newTopicLoad(env, "ordered.fifo", checker.Topic{DedupWindow: cmp.Or(env.DedupWindow, 5*time.Minute)}))
	l.addSubscriber("ordered-prompt", levelsFrom(0), 0.15)
	l.addSubscriber("ordered-lagging", levelsFrom(0), 0.02)
	for range 3 {
		l.addRole(1, 0.2, (&fifoPublisher{load: l}).publish)
	}
	l.require(40, checker.TopicInOrder)
	l.require(5, checker.TopicDuplicates)
	return l
}

// fifoPublisher publishes to a FIFO topic. One message in three reuses the group and deduplication ID of an earlier
// message, whose deduplication window may or may not have ended.
type fifoPublisher struct {
	load    *topicLoad
	earlier []history.Operation
}

func (p *fifoPublisher) publish(ctx context.Context, a *actor) {
	now := a.client.Recorder.Now()
	for len(p.earlier) > 0 && now-p.earlier[0].Call > p.load.settings.DedupWindow*3/2 {
		p.earlier = p.earlier[1:]
	}
	drafts := a.drafts()
	for i := range drafts {
		ids := history.Operation{Call: now, Group: fmt.Sprint("g", a.random.IntN(topicGroups)), DedupID: fmt.Sprintf("%d-%d", a.client.Process, a.sends-i)}
		if len(p.earlier) > 0 && a.random.IntN(3) == 0 {
			ids = p.earlier[a.random.IntN(len(p.earlier))]
		} else {
			p.earlier = append(p.earlier, ids)
		}
		drafts[i].Group, drafts[i].DedupID = ids.Group, ids.DedupID
	}
	a.client.publish(ctx, p.load.arn, drafts)
}
