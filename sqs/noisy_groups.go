package sqs

import (
	"cmp"
	"slices"
)

// NoisyGroup is a message group of a standard queue that uses more than its fair share of the consumers.
type NoisyGroup struct {
	Name     string
	Messages int // visible, in flight or delayed
}

// compare puts the group with more messages first.
func (g NoisyGroup) compare(h NoisyGroup) int {
	return cmp.Or(cmp.Compare(h.Messages, g.Messages), cmp.Compare(g.Name, h.Name))
}

// noisiest returns up to limit noisy groups, largest first. Its cost is linear in the number of noisy groups.
func (m *messages) noisiest(limit int) (groups []NoisyGroup) {
	if m.fair == nil {
		return nil
	}
	for id := range m.fair.senders.all {
		t := m.fair.at(id)
		g := NoisyGroup{Name: m.groups.name(id), Messages: int(t.unread) + int(t.returned) + int(t.inFlight)}
		if i, _ := slices.BinarySearchFunc(groups, g, NoisyGroup.compare); i < limit {
			groups = slices.Insert(groups[:min(len(groups), limit-1)], i, g)
		}
	}
	return groups
}
