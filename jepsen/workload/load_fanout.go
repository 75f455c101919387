package workload

import (
	"context"
	"sync/atomic"

	"holdfast.internal/jepsen/checker"
	"holdfast.internal/jepsen/history"
)

// filteredLoad publishes messages with a numeric level near mark. Each subscription filter accepts a range of levels
// that begins or ends at the mark.
//
// The mark only rises. A filter change whose response was lost may take effect at any later time. Even so, a message
// above the mark must pass filters that begin at the mark, and must not pass filters that end there.
type filteredLoad struct {
	topicLoad
	mark atomic.Int64
}

func levelsFrom(mark int) history.Filter { return history.Filter{From: mark, To: history.TopLevel} }
func levelsUpTo(mark int) history.Filter { return history.Filter{To: mark + 1} }

func (l *filteredLoad) publish(ctx context.Context, a *actor) {
	drafts := a.drafts()
	for i := range drafts {
		drafts[i].Level = max(0, int(l.mark.Load())-1+a.random.IntN(4))
	}
	a.client.publish(ctx, l.arn, drafts)
}

func newFanOutLoad(env *Env) Load {
	l := &filteredLoad{topicLoad: newTopicLoad(env, "fanout", checker.Topic{})}
	l.addSubscriber("fanout-all", levelsFrom(0), 0.06)
	high := l.addSubscriber("fanout-high", levelsFrom(0), 0.06).raw()
	low := l.addSubscriber("fanout-low", levelsUpTo(0), 0.06).raw()
	guest := l.addSubscriber("fanout-guest", levelsUpTo(0), 0.06).raw()
	l.addRole(3, 0.4, l.publish)
	l.addRole(1, 0.05, func(ctx context.Context, a *actor) {
		mark := int(l.mark.Add(1))
		a.client.setFilter(ctx, high, levelsFrom(mark))
		a.client.setFilter(ctx, low, levelsUpTo(mark))
	})
	l.addRole(1, 0.05, func(ctx context.Context, a *actor) {
		if guest.arn == "" {
			a.client.subscribe(ctx, guest, guest.filter) // retry with the same filter; SNS would reject a different one
			return
		}
		a.client.unsubscribe(ctx, guest)
		guest.filter = levelsUpTo(int(l.mark.Load()) + 2)
	})
	l.require(50, checker.CopiesInQueues)
	l.require(10, checker.FilteredOut)
	l.require(3, checker.FilterChanges)
	return l
}
