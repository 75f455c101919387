package cluster

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

// startEncrypted starts three members. Those whose indexes are listed in encrypted have encrypted storage.
func startEncrypted(t *testing.T, encrypted ...int) *nodes {
	c := newNodes(t, 3)
	for i := range c.configs {
		c.configs[i].InMemory.Encrypted = slices.Contains(encrypted, i)
		c.start(i)
	}
	c.awaitReady()
	time.Sleep(2 * pingEvery)
	return c
}

func TestStatusShowsWhichMembersAreEncrypted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for i, n := range startEncrypted(t, 0, 2).list {
			s := n.Status()
			got := []bool{s.Members[0].Encrypted, s.Members[1].Encrypted, s.Members[2].Encrypted}
			if want := []bool{true, false, true}; !slices.Equal(got, want) || s.Encrypted != want[i] {
				t.Errorf("%s: got %v for the members and %v for itself", s.Node, got, s.Encrypted)
			}
		}
	})
}

func TestEncryptedClusterAddsAnUnencryptedNodeOnlyOnRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startEncrypted(t, 0, 1, 2)
		encrypted, plain := c.newcomer(), c.newcomer()
		c.configs[encrypted].InMemory.Encrypted = true
		c.start(encrypted)
		c.change(c.follower(), AddMember, encrypted)

		c.start(plain)
		c.expectRefusal(0, AddMember, plain, RefusedNotEncrypted, "--allow-plain")
		if got := c.list[0].Status().Members; len(got) != 4 {
			t.Fatalf("got members %+v", got)
		}
		change := MemberChange{Action: AddMember, Name: c.self(plain).Name, Address: c.address(plain), AllowPlain: true}
		c.await("the unencrypted node", time.Minute, func() bool {
			p, err := c.list[0].ChangeMembers(t.Context(), change)
			return err == nil && p.Stage == StageDone
		})
		c.expectVoters()
	})
}

func TestPartlyEncryptedClusterAddsAnyNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startEncrypted(t, 0, 1)
		plain := c.newcomer()
		c.start(plain)
		c.change(0, AddMember, plain)
		c.expectVoters()
	})
}

func TestRejectedReplacementKeepsTheOldMember(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startEncrypted(t, 0, 1)
		before := c.list[0].Status().Members[2].ID
		c.stop(2)
		c.wipe(2)
		c.start(2)
		c.awaitLeader()
		c.expectRefusal(0, ReplaceMember, 2, RefusedNotEncrypted, "--encrypt")
		if got := c.list[0].Status().Members; len(got) != 3 || got[2].ID != before {
			t.Errorf("got members %+v", got)
		}
	})
}
