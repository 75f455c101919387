package sqs_test

import (
	"cmp"
	"fmt"
	"slices"

	"holdfast.internal/sqs"
)

// figures adds the model's problem statistics, such as poison messages and locked groups, to c.
func (q *modelQueue) figures(c *sqs.QueueCensus, now sqs.Time) {
	for _, x := range q.messages {
		if x.received >= 3 {
			c.Poison.Count++
			c.Poison.OldestSentAt = min(cmp.Or(c.Poison.OldestSentAt, x.sentAt), x.sentAt)
		}
	}
	if locked := q.lockedGroups(now); len(locked) > 0 {
		c.LockedGroups, c.LongestLock = len(locked), locked[0]
	}
	if noisy := q.noisyGroups(); len(noisy) > 0 {
		c.Noisiest = noisy[0]
	}
}

func (q *modelQueue) lockedGroups(now sqs.Time) (groups []sqs.LockedGroup) {
	for _, head := range q.heads() {
		if head.received == 0 {
			continue
		}
		g := sqs.LockedGroup{Name: head.group, Since: max(head.firstReceivedAt, head.arrivedAt), Receives: head.received}
		for _, x := range q.messages {
			switch {
			case x.group != head.group:
			case x.everReceived && q.availableAt(x) > now:
				g.InFlight++
			case x != head:
				g.Waiting++
			}
		}
		groups = append(groups, g)
	}
	slices.SortStableFunc(groups, func(a, b sqs.LockedGroup) int { return cmp.Compare(a.Since, b.Since) })
	return groups
}

func (q *modelQueue) noisyGroups() (groups []sqs.NoisyGroup) {
	for name, t := range q.fair.tenants {
		if !t.noisy {
			continue
		}
		g := sqs.NoisyGroup{Name: name}
		for _, x := range q.messages {
			g.Messages += btoi(x.group == name)
		}
		groups = append(groups, g)
	}
	slices.SortFunc(groups, func(a, b sqs.NoisyGroup) int { return cmp.Or(b.Messages-a.Messages, cmp.Compare(a.Name, b.Name)) })
	return groups
}

// compareGroups compares the locked and noisy groups from Describe with the model. Calls rotate through the queues.
func (g *generator) compareGroups() string {
	q := g.model.queue(modelQueues[g.steps%modelQueueCount])
	if q == nil {
		return ""
	}
	got, _ := g.state.Describe(key(q.name), g.at.Now)
	locked, noisy := q.lockedGroups(g.at.Now), q.noisyGroups()
	if !slices.Equal(got.Locked, locked[:min(10, len(locked))]) || !slices.Equal(got.Noisy, noisy) {
		return fmt.Sprintf("groups of %s:\n got %+v, %+v\nwant %+v, %+v", q.name, got.Locked, got.Noisy, locked, noisy)
	}
	return g.compareParked(q)
}
