package cluster

import (
	"context"
	"errors"
	"slices"
	"time"

	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// A receive is committed before its bodies are read. If this node then cannot hand a message out, it
// releases the message, so that its own failure does not count toward maxReceiveCount.

// minMemoryWait is how long a receive keeps its messages while it waits for memory, however short
// its visibility timeout is.
const minMemoryWait = 100 * time.Millisecond

var errReleased = errors.New("the messages were released")

// releaseEntries returns an entry for each received message that is not among the kept ones.
func releaseEntries(received, kept []sqs.Received) (entries []sqs.ReleaseEntry) {
	for _, m := range received {
		if !slices.ContainsFunc(kept, func(k sqs.Received) bool { return k.Receipt == m.Receipt }) {
			entries = append(entries, sqs.ReleaseEntry{Receipt: m.Receipt})
		}
	}
	return entries
}

// release takes back messages of a receive, even if ctx is done. If the command fails, the receive
// counts, and the visibility timeouts expire as usual.
func (n *Node) release(ctx context.Context, of sqs.ReceiveMessage, entries []sqs.ReleaseEntry) {
	if len(entries) == 0 {
		return
	}
	var c sqs.Command = sqs.ReleaseMessages{Queue: of.Queue, AttemptID: of.AttemptID, Entries: entries}
	if n.machine.Version() < sqs.ReleaseVersion {
		if of.AttemptID != "" { // a retry gets the same receipts, and may have them already
			return
		}
		deferral := sqs.ControlMessages{Queue: of.Queue}
		for _, e := range entries {
			if !e.KeepHidden {
				deferral.Entries = append(deferral.Entries, sqs.ControlEntry{Action: sqs.ActionDefer, Receipt: e.Receipt})
			}
		}
		c = deferral
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), receiveGrace)
	defer cancel()
	if _, err := n.Do(ctx, c); err != nil {
		n.config.Logger.Debug("undelivered messages were not released", "account", of.Queue.Account, "queue", of.Queue.Name, "err", err)
	}
}

// releaseBeforeExpiry releases messages when half of their visibility timeout has passed, because the
// next receive after it could dead-letter them. stop cancels that, or else waits for it and reports true.
func (n *Node) releaseBeforeExpiry(ctx context.Context, c sqs.ReceiveMessage, received []sqs.Received) (stop func() (released bool)) {
	if n.machine.Version() < sqs.ReleaseVersion {
		return func() bool { return false }
	}
	timeout := c.VisibilityTimeout
	if timeout == sqs.QueueDefault {
		n.machine.View(func(v raftfsm.View) {
			status, _ := v.Queues().ReceiveStatus(c.Queue, v.Now())
			timeout = status.VisibilityTimeout
		})
	}
	done := make(chan struct{})
	timer := time.AfterFunc(max(timeout/2, minMemoryWait), func() {
		defer close(done)
		n.release(ctx, c, releaseEntries(received, nil))
	})
	return func() bool {
		if timer.Stop() {
			return false
		}
		<-done
		return true
	}
}
