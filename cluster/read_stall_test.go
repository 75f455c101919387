package cluster

import (
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"holdfast.internal/raftfsm"
)

// slowBodies is a body store that calls wait before each read.
type slowBodies struct {
	raftfsm.Bodies
	wait func()
}

func (b slowBodies) Pin(number uint64) (func() ([]byte, error), bool) {
	read, found := b.Bodies.Pin(number)
	return func() ([]byte, error) { b.wait(); return read() }, found
}

func (c *nodes) slowReads(i int, wait func()) {
	synctest.Wait()
	c.list[i].bodies.Bodies = slowBodies{c.list[i].bodies.Bodies, wait}
}

// keepReading makes node i start reading a message body every half second, for the duration d.
func (c *nodes) keepReading(i int, d time.Duration) {
	n := c.list[i]
	for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(500 * time.Millisecond) {
		send(c.t, n, "m", 0)
		go func() { _, _ = n.Receive(c.t.Context(), receiveOne(time.Hour), 0, nil) }()
	}
}

func TestLeaderWhoseBodyReadHangsStepsDown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const hang = 20 * time.Second
		c := startOnModelDisks(t, 3)
		hung := c.leader()
		one, other := c.others(hung)
		var reads atomic.Int64
		c.slowReads(hung, func() {
			if reads.Add(1) == 1 { // only the first read hangs; later ones succeed, as if cached
				time.Sleep(hang)
			}
		})
		c.keepReading(hung, 10*time.Second)
		if got := c.reasons(hung); c.leader() == hung || !strings.Contains(got, "read of a message body") || c.reasons(one)+c.reasons(other) != "" {
			t.Errorf("got leader %d and reasons %q; want another leader than %d, which alone is unready", c.leader(), got, hung)
		}
		send(t, c.list[one], "m", 0)
		if d := receive(t, c.list[one], 0); len(d.Messages) != 1 {
			t.Errorf("got %d messages, want 1", len(d.Messages))
		}
		time.Sleep(hang)
		c.expectService()
	})
}

func TestSlowBodyReadsMoveNothing(t *testing.T) {
	for size, read := range map[int]time.Duration{3: readGrace - time.Second, 1: 3 * readGrace} {
		synctest.Test(t, func(t *testing.T) {
			c := startOnModelDisks(t, size)
			leader := c.leader()
			c.slowReads(leader, func() { time.Sleep(read) })
			for range 10 {
				c.keepReading(leader, time.Second)
				if got := c.list[leader].whyNotLead() + c.reasons(leader); got != "" {
					t.Errorf("%d nodes: got reason %q", size, got)
				}
			}
			time.Sleep(2 * read)
		})
	}
}
