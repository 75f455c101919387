package cluster

import (
	"context"
	"errors"
	"slices"
	"time"

	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// A receive is committed before its bodies are read. If this node then cannot deliver a message, it releases the
// message, so that its own failure does not count toward maxReceiveCount. The exception is a message whose own body
// cannot be read.

// minMemoryWait is how long a receive keeps its messages while it waits for memory, however short
// its visibility timeout is.
const minMemoryWait = 100 * time.Millisecond

var errReleased = errors.New("the messages were released")

// receiptsExcept returns the receipts of the received messages that are not among the kept ones.
func receiptsExcept(received, kept []sqs.Received) (receipts []sqs.Receipt) {
	for _, m := range received {
		if !slices.ContainsFunc(kept, func(k sqs.Received) bool { return k.Receipt == m.Receipt }) {
			receipts = append(receipts, m.Receipt)
		}
	}
	return receipts
}

// release undoes the receive at index for the given receipts, even if ctx is done. If the command fails, the receive
// still counts, and the visibility timeouts expire as usual.
func (n *Node) release(ctx context.Context, of sqs.ReceiveMessage, index uint64, receipts []sqs.Receipt) {
	if len(receipts) == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), receiveGrace)
	defer cancel()
	var err error
	if n.machine.Version() >= sqs.ReleaseVersion {
		_, err = n.Do(ctx, sqs.ReleaseMessages{Queue: of.Queue, AttemptID: of.AttemptID, Receipts: receipts})
	} else if of.AttemptID == "" { // with an attempt ID, a retry gets the same receipts and may already be using them
		err = n.makeVisible(ctx, of.Queue, index, receipts)
	}
	if err != nil {
		n.config.Logger.Debug("undelivered messages were not released", "account", of.Queue.Account, "queue", of.Queue.Name, "err", err)
	}
}

// makeVisible is the fallback for release before sqs.ReleaseVersion: it resets the visibility timeouts, but the receive
// still counts. It waits until index is applied, and skips messages that another consumer might receive before the
// command is applied.
func (n *Node) makeVisible(ctx context.Context, queue sqs.QueueKey, index uint64, receipts []sqs.Receipt) error {
	if err := n.awaitApplied(ctx, index); err != nil {
		return err
	}
	c := sqs.ChangeMessageVisibilityBatch{Queue: queue}
	n.machine.View(func(v raftfsm.View) {
		for _, receipt := range receipts {
			if v.Queues().Holds(queue, receipt, n.clock.Now().WindowEnd(receiveGrace)) {
				c.Entries = append(c.Entries, sqs.VisibilityEntry{Receipt: receipt})
			}
		}
	})
	if len(c.Entries) == 0 {
		return nil
	}
	_, err := n.Do(ctx, c)
	return err
}

// releaseBeforeExpiry releases the messages after half of their visibility timeout, because a receive after the timeout
// could dead-letter them. stop cancels the release or, if it has already begun, waits for it and returns true.
func (n *Node) releaseBeforeExpiry(ctx context.Context, c sqs.ReceiveMessage, index uint64, received []sqs.Received) (stop func() (released bool)) {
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
		n.release(ctx, c, index, receiptsExcept(received, nil))
	})
	return func() bool {
		if timer.Stop() {
			return false
		}
		<-done
		return true
	}
}
