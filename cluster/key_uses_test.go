package cluster

import (
	"testing"
	"testing/synctest"
	"time"

	"holdfast.internal/iam"
)

func TestKeyUseIsProposedOnceAnHour(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startSealed(t)
		user, reader := c.list[c.follower()], c.list[c.leader()]
		keyOf := func(n *Node) *iam.Key { _, key := n.Identities().Key("first"); return key }
		user.NoteKeyUse(keyOf(user), "sns")
		c.await("the use to be known", time.Minute, func() bool { return keyOf(reader).LastService == "sns" && keyOf(user).LastUsed != 0 })
		key := keyOf(user)
		if want := time.Now().Truncate(time.Hour).UnixMilli(); int64(key.LastUsed) != want {
			t.Errorf("got last use %d, want %d", key.LastUsed, want)
		}
		for want, later := range []time.Duration{time.Hour - time.Millisecond, time.Hour} {
			user.keyUses.Note(key, "sqs", key.LastUsed.Add(later))
			if got := user.keyUses.Pending(user.Identities()); len(got) != want {
				t.Errorf("after %v: got %v, want %d changes", later, got, want)
			}
		}
	})
}
