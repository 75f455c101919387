package cluster

import (
	"errors"
	"os"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

func TestTryDrain(t *testing.T) {
	for _, tt := range []struct {
		name    string
		size    int
		prepare func(c *nodes)
		refusal string
	}{
		{"all are ready", 3, func(*nodes) {}, ""},
		{"one of three is dead", 3, func(c *nodes) { c.kill(1) }, "2 of 3 voters must be ready, and n2 does not respond"},
		{"one of three drains", 3, func(c *nodes) { c.list[2].Drain() }, "n3 is draining"},
		{"one of three has lost its data", 3, func(c *nodes) {
			c.stop(1)
			if err := os.RemoveAll(c.configs[1].DataDir); err != nil {
				c.t.Fatal(err)
			}
			c.start(1)
		}, "and n2 "},
		{"one of five is dead", 5, func(c *nodes) { c.kill(1) }, ""},
		{"two of five are dead", 5, func(c *nodes) { c.kill(1); c.kill(2) }, "n2 does not respond, n3 does not respond"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := startNodes(t, tt.size)
				tt.prepare(c)
				n := c.list[0]
				err := n.TryDrain(t.Context())
				if errors.Is(err, ErrNeeded) != (tt.refusal != "") || err != nil && !strings.Contains(err.Error(), tt.refusal) {
					t.Errorf("got %v, want %q", err, tt.refusal)
				}
				if n.mayStop() != (err == nil) {
					t.Errorf("got draining %v after %v", n.mayStop(), err)
				}
			})
		})
	}
}

func TestOfDrainsAtOnceOneAtMostSucceeds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startNodes(t, 3)
		c.lan.slow(1 << 20) // slow the network so that the drain requests overlap
		drained := make(chan string, 3)
		var tries sync.WaitGroup
		for _, n := range c.list {
			tries.Go(func() {
				if n.TryDrain(t.Context()) == nil {
					drained <- n.config.NodeName
				}
			})
		}
		tries.Wait()
		c.lan.slow(0)
		time.Sleep(time.Second) // let the slow writes finish
		if len(drained) > 1 {
			t.Errorf("both %s and %s drain", <-drained, <-drained)
		}
	})
}
