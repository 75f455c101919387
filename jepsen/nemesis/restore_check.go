package nemesis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
)

// ErrBadRestore reports that a restored node differs from its backup, or reuses an identifier.
var ErrBadRestore = errors.New("incorrect restore")

// message is a received message. Its body is unique among those of one restoreCheck.
type message struct {
	queue, body          string
	id, handle, sequence string
}

// restoreCheck is a client that remembers its messages and receipt handles across restores.
type restoreCheck struct {
	inFlight []message // messages that were in flight when the backup was taken
	visible  []message // messages that were visible when the backup was taken
	lost     []message // sent after the backup, to the original cluster or to an earlier restore
}

// prepare sends and receives messages on the original cluster, before and after it calls save.
func (r *restoreCheck) prepare(ctx context.Context, c restoreClient, save func() error) (err error) {
	if err := c.create(ctx); err != nil {
		return err
	}
	if r.inFlight, _, err = c.sendAndReceive(ctx, "in flight in the backup"); err != nil {
		return err
	}
	if err := c.send(ctx, "visible in the backup"); err != nil {
		return err
	}
	if err := save(); err != nil {
		return err
	}
	if r.lost, r.visible, err = c.sendAndReceive(ctx, "after the backup"); err != nil {
		return err
	}
	// If a receive is re-executed after a leader change, this client never sees the first execution's messages.
	if got := len(r.inFlight) + len(r.visible) + len(r.lost); got != 3*messagesPerSend {
		return fmt.Errorf("received %d of %d messages from the cluster", got, 3*messagesPerSend)
	}
	return nil
}

// verify checks a node that was just restored. label must differ between calls.
func (r *restoreCheck) verify(ctx context.Context, c restoreClient, label string) error {
	fresh, visible, err := c.sendAndReceive(ctx, label)
	if isNotFound(err) {
		return fmt.Errorf("%w: %s, a queue or topic of the backup is missing", ErrBadRestore, label)
	}
	if err != nil {
		return err
	}
	if len(fresh) != messagesPerSend {
		return fmt.Errorf("%w: %s, received %d of %d new messages", ErrBadRestore, label, len(fresh), messagesPerSend)
	}
	if err := expectMessages(label, visible, r.visible); err != nil {
		return err
	}
	// The handles of lost messages must have no effect, and those from before the backup must work.
	all := slices.Concat(r.inFlight, visible, fresh)
	if err := errors.Join(c.delete(ctx, r.lost), c.release(ctx, all)); err != nil {
		return err
	}
	remaining, err := c.receiveAll(ctx)
	if err != nil {
		return err
	}
	err = cmp.Or(expectMessages(label+" and the use of old receipt handles", remaining, all), expectNoReuse(fresh, r.lost))
	r.lost = append(r.lost, fresh...)
	return err
}

// expectMessages compares messages by everything except their receipt handles.
func expectMessages(when string, got, want []message) error {
	got = slices.Clone(got)
	for _, w := range want {
		i := slices.IndexFunc(got, func(g message) bool { g.handle = w.handle; return g == w })
		if i < 0 {
			return fmt.Errorf("%w: %s, message %s (%q) is missing from %s or has changed", ErrBadRestore, when, w.id, w.body, w.queue)
		}
		got = slices.Delete(got, i, i+1)
	}
	if len(got) > 0 {
		return fmt.Errorf("%w: %s, %s unexpectedly delivered message %s (%q)", ErrBadRestore, when, got[0].queue, got[0].id, got[0].body)
	}
	return nil
}

func expectNoReuse(fresh, lost []message) error {
	for _, f := range fresh {
		for _, l := range lost {
			var reused string
			switch {
			case f.id == l.id:
				reused = "MessageId"
			case f.handle == l.handle:
				reused = "receipt handle"
			case f.sequence == l.sequence && f.sequence != "":
				reused = "SequenceNumber"
			default:
				continue
			}
			return fmt.Errorf("%w: message %q has the %s of message %q", ErrBadRestore, f.body, reused, l.body)
		}
	}
	return nil
}
