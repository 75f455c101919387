package cluster

import (
	"testing"
	"testing/synctest"
	"time"
)

// newFounded configures three nodes, with n2 as the bootstrap node.
func newFounded(t *testing.T) *nodes {
	c := newNodes(t, 3)
	for i := range c.configs {
		c.configs[i].Founder = "n2"
	}
	return c
}

func TestOnlyTheFounderFounds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newFounded(t)
		c.start(0)
		time.Sleep(someRounds)
		c.awaitReason(0, "n2 is the bootstrap node")
		c.start(1)
		c.awaitReason(0, "which has no member n1")
		c.change(1, AddMember, 0)
		c.expectVoters()
	})
}

func TestWipedFounderWaits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newFounded(t)
		c.start(1)
		c.expectVoters()
		for _, i := range []int{0, 2} {
			c.start(i)
			c.change(1, AddMember, i)
		}
		c.stop(1)
		c.wipe(1)
		c.start(1)
		time.Sleep(someRounds)
		c.awaitReason(1, "has the data of cluster")
		c.change(0, ReplaceMember, 1)
		c.expectVoters()
	})
}
