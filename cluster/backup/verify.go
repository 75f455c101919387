package backup

import (
	"io"
	"iter"

	"holdfast.internal/raftfsm"
	"holdfast.internal/wal"
)

// Contents counts the resources and messages in a backup.
type Contents struct {
	Queues        int    `json:"queues"`
	Messages      uint64 `json:"messages"`
	Topics        int    `json:"topics"`
	Subscriptions int    `json:"subscriptions"`
	Jobs          int    `json:"jobs"`
	Archived      uint64 `json:"archived"`
	// Lost counts the message bodies that are still referenced but were damaged before the backup was made.
	Lost uint64 `json:"lost"`
}

// Verify checks all checksums, decodes the state as a starting node would, and checks that every body that the state
// references is present.
func Verify(r *Reader) (Contents, error) {
	machine := r.Services.NewShadow()
	lost, err := wal.VerifySnapshot(r, func(state io.Reader) (iter.Seq2[uint64, uint64], error) {
		if err := machine.Restore(io.NopCloser(state)); err != nil {
			return nil, err
		}
		return machine.LiveBodies(), nil
	})
	if err != nil {
		return Contents{}, err
	}
	c := Contents{Lost: lost}
	machine.View(func(v raftfsm.View) {
		topics := v.Topics().Totals()
		c.Queues, c.Messages = v.Queues().Totals(v.Now()).Queues, v.Queues().Messages()
		c.Topics, c.Subscriptions = topics.Topics, topics.Confirmed+topics.Pending
		c.Jobs, c.Archived = topics.Jobs, v.Topics().Archived()
		if r.Inspect != nil {
			r.Inspect(v)
		}
	})
	return c, nil
}
