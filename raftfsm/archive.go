package raftfsm

import (
	"iter"
	"slices"

	"holdfast.internal/pure/fields"
	"holdfast.internal/sns"
)

func replayStepFields(f *fields.Walk, c sns.ReplayStep) sns.ReplayStep {
	c.Topic = topicKeyFields(f, c.Topic)
	f.Fixed(c.Subscription[:])
	c.Generation = f.U32(c.Generation)
	c.Revision = f.U32(c.Revision)
	c.From = f.U64(c.From)
	c.Messages = sns.WalkReplayMessages(f, c.Messages)
	return c
}

// withReplayed adds the Replayed attribute to a raw copy's attributes, unless the publisher already used that name or
// the list is full.
func withReplayed(list []sns.MessageAttribute) []sns.MessageAttribute {
	mark := sns.MessageAttribute{Name: "Replayed", DataType: "String", Value: []byte("true")}
	if len(list) >= sns.MaxQueueAttributes || slices.ContainsFunc(list, func(a sns.MessageAttribute) bool { return a.Name == mark.Name }) {
		return list
	}
	return append(list, mark)
}

// unionOf merges one or more sequences of ranges. It merges by halves, because there can be many, one per archive.
func unionOf(all []iter.Seq2[uint64, uint64]) iter.Seq2[uint64, uint64] {
	if len(all) == 1 {
		return all[0]
	}
	return union(unionOf(all[:len(all)/2]), unionOf(all[len(all)/2:]))
}
