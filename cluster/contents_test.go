package cluster

import (
	"errors"
	"io"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"holdfast.internal/cluster/line"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
	"holdfast.internal/wal"
)

type reserveFunc func() error

func (f reserveFunc) Reserve(sqs.QueueKey, int) error { return f() }

var largeBody = strings.Repeat("x", smallContents+1)

func pollWith(t *testing.T, n *Node, visibility time.Duration, reserve reserveFunc) (Delivery, error) {
	return n.Poll(t.Context(), line.Poll{Command: receiveOne(visibility), Wait: time.Second, Memory: reserve})
}

func onLeaderAndFollower(t *testing.T, test func(t *testing.T, n *Node)) {
	t.Run("leader", func(t *testing.T) { inCluster(t, func(t *testing.T, c *nodes) { test(t, c.list[c.leader()]) }) })
	t.Run("follower", func(t *testing.T) { inCluster(t, func(t *testing.T, c *nodes) { test(t, c.list[c.follower()]) }) })
}

// onEachRoute runs test on the leader, on a follower, and on a follower that reaches the leader only through the third
// member and therefore applies no entries.
func onEachRoute(t *testing.T, test func(t *testing.T, n *Node)) {
	onLeaderAndFollower(t, test)
	t.Run("relayed", func(t *testing.T) {
		acrossCuts(t, func(t *testing.T, c *nodes, _, follower int) { test(t, c.list[follower]) })
	})
}

func TestOnlyLargeContentsReserveMemory(t *testing.T) {
	onEachRoute(t, func(t *testing.T, n *Node) {
		for want, body := range []string{"small", largeBody} {
			send(t, n, body, 0)
			reserved := 0
			d, err := pollWith(t, n, time.Hour, func() error { reserved++; return nil })
			if err != nil || len(d.Messages) != 1 || bodyOf(t, d.Messages[0]) != body || reserved != want {
				t.Errorf("%d bytes: got %d messages, %v, after %d reservations", len(body), len(d.Messages), err, reserved)
			}
		}
	})
}

type reservedBytes int

func (r *reservedBytes) Reserve(_ sqs.QueueKey, bytes int) error {
	*r = reservedBytes(bytes)
	return nil
}

func TestReceiveReservesTheSizeOfItsContents(t *testing.T) {
	onEachRoute(t, func(t *testing.T, n *Node) {
		for range 3 {
			send(t, n, largeBody, 0)
		}
		var reserved reservedBytes
		d, err := n.Poll(t.Context(), line.Poll{Command: sqs.ReceiveMessage{Queue: queue, MaxMessages: 10}, Memory: &reserved})
		if err != nil || len(d.Messages) != 3 || int(reserved) != 3*len(d.Messages[0].Content) {
			t.Errorf("got %d messages, %v, after reserving %d bytes", len(d.Messages), err, reserved)
		}
	})
}

func TestLargeMessageWithoutVisibilityTimeoutIsReceivedOnce(t *testing.T) {
	onEachRoute(t, func(t *testing.T, n *Node) {
		send(t, n, largeBody, 0)
		d, err := pollWith(t, n, 0, func() error { return nil })
		if err != nil || len(d.Messages) != 1 || d.Messages[0].ReceiveCount != 1 {
			t.Errorf("got %d messages, %v, want one that was received once", len(d.Messages), err)
		}
	})
}

func TestLeaderLeavesLargeContentsOutOfItsResponse(t *testing.T) {
	inCluster(t, func(t *testing.T, c *nodes) {
		n := c.list[c.follower()]
		send(t, n, largeBody, 0)
		o, err := n.receive(t.Context(), line.Poll{Command: receiveOne(time.Hour)})
		if err != nil || len(receivedIn(&o)) != 1 || len(o.Bodies) != 0 {
			t.Errorf("got %d messages with %d bodies, %v, want one without its body", len(receivedIn(&o)), len(o.Bodies), err)
		}
	})
}

func expectFirstReceive(t *testing.T, d Delivery, err error) {
	t.Helper()
	if err != nil || len(d.Messages) != 1 {
		t.Errorf("got %d messages, %v, want one", len(d.Messages), err)
	} else if got := d.Messages[0].ReceiveCount; got != 1 {
		t.Errorf("got the receive count %d, want 1", got)
	}
}

func TestReceiveWithoutMemoryDoesNotCount(t *testing.T) {
	t.Parallel()
	onEachRoute(t, func(t *testing.T, n *Node) {
		send(t, n, largeBody, 0)
		sendToGroup(t, n, "first")
		for _, c := range []sqs.ReceiveMessage{
			{Queue: queue, MaxMessages: 1}, {Queue: fifoQueue, MaxMessages: 1}, {Queue: fifoQueue, MaxMessages: 1, AttemptID: "a"},
		} {
			for _, c.VisibilityTimeout = range []time.Duration{0, time.Second, time.Hour, sqs.QueueDefault} {
				for _, delay := range []time.Duration{0, 3 * time.Second} {
					overloaded := reserveFunc(func() error { time.Sleep(delay); return ErrOverloaded })
					if _, err := n.Poll(t.Context(), line.Poll{Command: c, Wait: delay, Memory: overloaded}); !errors.Is(err, ErrOverloaded) {
						t.Fatalf("%+v: got %v, want the error of Reserve", c, err)
					}
				}
			}
		}
		for _, q := range []sqs.QueueKey{queue, fifoQueue} {
			d, err := n.Receive(t.Context(), sqs.ReceiveMessage{Queue: q, MaxMessages: 1, VisibilityTimeout: time.Hour}, 0, nil)
			expectFirstReceive(t, d, err)
		}
	})
}

func TestWaitForMemoryBeyondTheVisibilityTimeoutDoesNotCount(t *testing.T) {
	onEachRoute(t, func(t *testing.T, n *Node) {
		send(t, n, largeBody, 0)
		var reserved sync.Once
		d, err := pollWith(t, n, 2*time.Second, func() error {
			reserved.Do(func() {
				time.Sleep(3 * time.Second)
				other, err := n.Receive(t.Context(), receiveOne(time.Hour), 0, nil)
				expectFirstReceive(t, other, err)
				do(t, n, sqs.ControlMessages{Queue: queue, Entries: []sqs.ControlEntry{{Action: sqs.ActionDefer, Receipt: other.Messages[0].Receipt}}})
			})
			return nil
		})
		expectFirstReceive(t, d, err)
	})
}

func TestAttemptIsReleasedWhenAllItsRequestsHaveFailed(t *testing.T) {
	inBubble(t, func(t *testing.T, n *Node) {
		sendToGroup(t, n, "first")
		c := sqs.ReceiveMessage{Queue: fifoQueue, MaxMessages: 1, VisibilityTimeout: time.Hour, AttemptID: "a"}
		n.Poll(t.Context(), line.Poll{Command: c, Memory: reserveFunc(func() error {
			n.Poll(t.Context(), line.Poll{Command: c, Memory: reserveFunc(func() error { return ErrOverloaded })})
			return ErrOverloaded
		})})
		c.AttemptID = "b"
		d, err := n.Receive(t.Context(), c, 0, nil)
		expectFirstReceive(t, d, err)
	})
}

func TestOnlyTheReceiveOfTheUnreadableMessageCounts(t *testing.T) {
	for name, failure := range map[string]error{"damaged": wal.ErrDamagedBody, "other error": io.ErrUnexpectedEOF} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, n *Node) {
				send(t, n, "unreadable", 0)
				send(t, n, "healthy", 0)
				both := sqs.ReceiveMessage{Queue: queue, MaxMessages: 2, VisibilityTimeout: time.Minute}
				o, _ := n.receive(t.Context(), line.Poll{Command: both})
				o.Bodies[0] = func() ([]byte, error) { return nil, failure }
				d, err := n.deliver(t.Context(), both, o)
				if !errors.Is(failure, wal.ErrDamagedBody) {
					if !errors.Is(err, failure) {
						t.Fatalf("got %v, want the error of the read", err)
					}
					d, err = n.Receive(t.Context(), both, 0, nil)
				}
				expectFirstReceive(t, d, err)
				do(t, n, sqs.DeleteMessageBatch{Queue: queue, Receipts: []sqs.Receipt{d.Messages[0].Receipt}})
				time.Sleep(2 * time.Minute)
				if d = receive(t, n, 0); len(d.Messages) != 1 || bodyOf(t, d.Messages[0]) != "unreadable" || d.Messages[0].ReceiveCount != 2 {
					t.Errorf("got %+v, want the second receive of the unreadable message", d.Messages)
				}
			})
		})
	}
}

func TestUnreadableMessageDoesNotStarveItsQueue(t *testing.T) {
	inBubble(t, func(t *testing.T, n *Node) {
		send(t, n, "unreadable", 0)
		time.Sleep(time.Second)
		send(t, n, "healthy", 0)
		c := receiveOne(5 * time.Second)
		for range 50 {
			o, _ := n.receive(t.Context(), line.Poll{Command: c})
			if content, _ := o.Bodies[0](); bodyOf(t, Message{Content: content}) == "healthy" {
				return
			}
			o.Bodies[0] = func() ([]byte, error) { return nil, io.ErrUnexpectedEOF }
			n.deliver(t.Context(), c, o)
			time.Sleep(6 * time.Second)
		}
		t.Error("the healthy message was never received")
	})
}

func TestReceiveWithoutMemoryInEarlierStateVersions(t *testing.T) {
	for _, version := range []uint32{sqs.ControlsVersion - 1, sqs.ReleaseVersion - 1} {
		synctest.Test(t, func(t *testing.T) {
			config := bubbleConfig()
			config.Seed = raftfsm.DefaultSettings()
			config.Seed.Version, config.Seed.VersionLimit = version, version
			n := start(t, config)
			createQueue(t, n)
			send(t, n, largeBody, 0)
			for _, visibility := range []time.Duration{time.Hour, 0} {
				var received uint64
				_, err := pollWith(t, n, visibility, func() error {
					synctest.Wait()
					received = n.machine.AppliedIndex()
					return ErrOverloaded
				})
				if !errors.Is(err, ErrOverloaded) {
					t.Fatalf("version %d: got %v, want the message to be visible, and the error of Reserve", version, err)
				}
				if proposed := n.machine.AppliedIndex() > received; proposed != (visibility > 0) {
					t.Errorf("version %d, visibility timeout %v: proposed a command: %v", version, visibility, proposed)
				}
			}
		})
	}
}

func TestReceiveWithoutMemoryLeavesLaterReceiveAlone(t *testing.T) {
	onEachRoute(t, func(t *testing.T, n *Node) {
		send(t, n, largeBody, 0)
		pollWith(t, n, time.Second, func() error {
			if d := receive(t, n, 5*time.Second); len(d.Messages) != 1 {
				t.Error("the message did not become visible")
			}
			return ErrOverloaded
		})
		if d := receive(t, n, 0); len(d.Messages) != 0 {
			t.Error("the message was taken from its second consumer")
		}
	})
}

func TestMessagePurgedWhileReceiveWaitsForMemoryIsLeftOut(t *testing.T) {
	inBubble(t, func(t *testing.T, n *Node) {
		send(t, n, largeBody, 0)
		d, err := pollWith(t, n, time.Hour, func() error { do(t, n, sqs.PurgeQueue{Queue: queue}); return nil })
		if err != nil || len(d.Messages) != 0 {
			t.Errorf("got %d messages, %v, want none", len(d.Messages), err)
		}
	})
}

func TestMessageReceivedByAnotherConsumerMeanwhileIsLeftOut(t *testing.T) {
	inBubble(t, func(t *testing.T, n *Node) {
		sendToGroup(t, n, "first", "second")
		c := sqs.ReceiveMessage{Queue: fifoQueue, MaxMessages: 2, VisibilityTimeout: time.Second}
		d, err := n.Poll(t.Context(), line.Poll{Command: c, Memory: reserveFunc(func() error {
			other := sqs.ReceiveMessage{Queue: fifoQueue, MaxMessages: 1, VisibilityTimeout: time.Hour}
			if d, err := n.Receive(t.Context(), other, 5*time.Second, nil); len(d.Messages) != 1 {
				t.Errorf("the other consumer got no message: %v", err)
			}
			return nil
		})})
		if err != nil || len(d.Messages) != 0 {
			t.Errorf("got %d messages, %v, want none while another consumer has the group", len(d.Messages), err)
		}
	})
}

var fifoQueue = sqs.QueueKey{Account: queue.Account, Name: "q.fifo"}

// sendToGroup creates fifoQueue and sends large messages to one of its groups.
func sendToGroup(t *testing.T, n *Node, ids ...string) {
	do(t, n, sqs.CreateQueue{Queue: fifoQueue, Attributes: []sqs.Attribute{{Name: sqs.FifoQueue, Value: "true"}}})
	for _, id := range ids {
		c, content := sendMessage(id+largeBody, sqs.QueueDefault)
		c.Queue, c.Entries[0].GroupID, c.Entries[0].DeduplicationID = fifoQueue, "g", id
		do(t, n, c, content)
	}
}

func TestReceiveWithoutMemoryLeavesItsRetryAlone(t *testing.T) {
	inBubble(t, func(t *testing.T, n *Node) {
		sendToGroup(t, n, "first")
		c := sqs.ReceiveMessage{Queue: fifoQueue, MaxMessages: 1, VisibilityTimeout: time.Hour, AttemptID: "a"}
		n.Poll(t.Context(), line.Poll{Command: c, Memory: reserveFunc(func() error {
			if d, err := n.Receive(t.Context(), c, 0, nil); len(d.Messages) != 1 {
				t.Errorf("the retry got no message: %v", err)
			}
			return ErrOverloaded
		})})
		c.AttemptID = "b"
		if d, _ := n.Receive(t.Context(), c, 0, nil); len(d.Messages) != 0 {
			t.Error("the message was taken from the retry")
		}
	})
}

// A leader of an older release sends large bodies with the outcome and cannot be asked for them later, so a lagging
// node must keep them.
func TestNodeThatIsBehindKeepsForwardedContents(t *testing.T) {
	inBubble(t, func(t *testing.T, n *Node) {
		send(t, n, largeBody, 0)
		p := line.Poll{Command: receiveOne(time.Hour)}
		o, _ := n.receive(t.Context(), p)
		o.Index += 1000
		if o, err := n.withContents(t.Context(), &p, o); err != nil || len(o.Bodies) != 1 {
			t.Errorf("got %d bodies, %v, want one", len(o.Bodies), err)
		}
	})
}
