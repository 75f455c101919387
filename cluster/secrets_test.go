package cluster

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"holdfast.internal/cluster/keyring"
	"holdfast.internal/iam"
)

const (
	oldMasterKey = "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA="
	newMasterKey = "AQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQE="
)

// startWithMasterKeys starts node i with the given master keys, stopping it first if it is running.
func (c *nodes) startWithMasterKeys(i int, keys ...string) *Node {
	c.t.Helper()
	ring, err := keyring.Parse(strings.Join(keys, "\n"))
	if err != nil {
		c.t.Fatal(err)
	}
	if c.list[i] != nil {
		c.stop(i)
	}
	c.configs[i].Keyring = ring
	return c.start(i)
}

// startSealed starts three nodes with oldMasterKey, and adds an encrypted access key with the ID "first".
func startSealed(t *testing.T) *nodes {
	t.Helper()
	c := newNodes(t, 3)
	for i := range c.list {
		c.startWithMasterKeys(i, oldMasterKey)
	}
	c.awaitReady()
	c.addSealedKey(0, "first")
	return c
}

// addSealedKey adds an encrypted access key through node i, and checks that every node can decrypt every key.
func (c *nodes) addSealedKey(i int, id string) {
	c.t.Helper()
	c.awaitApplied()
	n := c.list[i]
	secret, err := n.Keyring().Seal(n.Identities(), id, "secret of "+id)
	if err != nil {
		c.t.Fatal(err)
	}
	account := n.Settings().Account
	outcome, err := n.Do(c.t.Context(), iam.Update{Changes: []iam.Change{
		iam.CreateUser{Account: account, User: id}, iam.AddKey{Account: account, User: id, ID: id, Secret: secret},
	}})
	if err := errors.Join(err, outcome.Err); err != nil {
		c.t.Fatal(err)
	}
	for _, n := range c.list {
		identities, err := n.CurrentIdentities(c.t.Context())
		if err != nil || identities.User(account, id) == nil {
			c.t.Fatalf("%s does not know %s: %v", n.config.NodeName, id, err)
		}
		for key := range identities.Keys() {
			if got, err := n.Keyring().Open(key); got != "secret of "+key.ID {
				c.t.Errorf("%s: got %q, %v for %s", n.config.NodeName, got, err, key.ID)
			}
		}
	}
}

func TestCase59AnotherMasterKey(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startSealed(t)
		n := c.startWithMasterKeys(2, newMasterKey)
		c.await("n3 to catch up", time.Minute, func() bool { return len(n.unready()) == 0 })
		want := "master key " + c.list[0].Keyring().Newest() + ", and this node has " + n.Keyring().Newest()
		if ready, why := n.Ready(); ready || !strings.Contains(why[0], want) {
			t.Errorf("got ready %v, %q; want %q", ready, why, want)
		}
		c.await("the others to serve", time.Minute, func() bool { return c.list[0].Status().Ready && c.list[1].Status().Ready })
	})
}

func TestAddingAMemberNamesTheMasterKeyItLacks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startSealed(t)
		i := c.newcomer()
		c.startWithMasterKeys(i, newMasterKey)
		c.await("the reason", time.Minute, func() bool {
			p, _ := c.step(0, AddMember, i)
			return strings.Contains(p.Detail, "lacks master key "+c.list[0].Keyring().Newest())
		})
		c.startWithMasterKeys(i, oldMasterKey)
		c.change(0, AddMember, i)
	})
}

func TestMasterKeyRotatesNodeByNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startSealed(t)
		for i, lacking := range []string{"n2, n3", "n3"} {
			n := c.startWithMasterKeys(i, newMasterKey, oldMasterKey)
			c.awaitReady()
			if _, _, err := n.Reseal(t.Context()); !errors.Is(err, ErrCannotReseal) || !strings.Contains(err.Error(), "is missing on "+lacking+":") {
				t.Errorf("got %v, want a refusal that names %s", err, lacking)
			}
			c.addSealedKey(i, "through-"+n.config.NodeName)
		}
		c.startWithMasterKeys(2, newMasterKey, oldMasterKey)
		c.awaitReady()
		for _, want := range []int{3, 0} {
			if _, moved, err := c.list[c.follower()].Reseal(t.Context()); moved != want || err != nil {
				t.Fatalf("got %d moved, %v; want %d", moved, err, want)
			}
		}
		for i := range c.list {
			c.startWithMasterKeys(i, newMasterKey)
			c.awaitReady()
		}
		c.addSealedKey(0, "last")
	})
}

func TestPlainSecretsAreWarnedOf(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startNodes(t, 3)
		wantProblem := func(want string) {
			t.Helper()
			if got := c.list[0].secretsProblem(); !strings.HasSuffix(got, want) || want == "" && got != "" {
				t.Errorf("got %q, want %q", got, want)
			}
		}
		wantProblem("")
		c.addSealedKey(0, "first")
		wantProblem("--master-key-file")
		for i := range c.list {
			c.startWithMasterKeys(i, newMasterKey)
			c.awaitReady()
		}
		wantProblem("settings reseal")
		if _, _, err := c.list[0].Reseal(t.Context()); err != nil {
			t.Fatal(err)
		}
		c.addSealedKey(0, "second")
		wantProblem("")
	})
}
