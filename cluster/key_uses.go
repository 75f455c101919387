package cluster

import (
	"context"
	"strings"
	"sync"
	"time"

	"holdfast.internal/iam"
	"holdfast.internal/internal/ctxtime"
)

const (
	// keyUseGrain is how exact iam.Key.LastUsed is. A key in use costs one change in so long.
	keyUseGrain = iam.Time(time.Hour / time.Millisecond)
	// keyUseReportEvery is how long uses gather for one entry.
	keyUseReportEvery = 10 * time.Second
)

// keyUses are the uses of access keys that the state has yet to learn of.
type keyUses struct {
	pending sync.Map // key id → iam.NoteKeyUse
}

func (u *keyUses) note(key *iam.Key, service string, now iam.Time) {
	hour := now - now%keyUseGrain
	if key.LastUsed >= hour {
		return
	}
	if noted, ok := u.pending.Load(key.ID); !ok || noted.(iam.NoteKeyUse).At < hour {
		u.pending.Store(key.ID, iam.NoteKeyUse{ID: key.ID, At: hour, Service: strings.Clone(service)})
	}
}

// news forgets the uses that s has, or has no key for, and returns the others.
func (u *keyUses) news(s *iam.State) (changes []iam.Change) {
	for id, noted := range u.pending.Range {
		use := noted.(iam.NoteKeyUse)
		if _, key := s.Key(use.ID); key != nil && key.LastUsed < use.At {
			changes = append(changes, use)
		} else {
			u.pending.CompareAndDelete(id, noted)
		}
	}
	return changes
}

// NoteKeyUse records that a key has signed a request to a service. It does not wait.
func (n *Node) NoteKeyUse(key *iam.Key, service string) { n.keyUses.note(key, service, n.clock.Now()) }

// reportKeyUses proposes what NoteKeyUse has recorded, until ctx is done.
func (n *Node) reportKeyUses(ctx context.Context) {
	for ctxtime.Sleep(ctx, keyUseReportEvery) {
		if changes := n.keyUses.news(n.Identities()); len(changes) > 0 {
			_, _ = n.Do(ctx, iam.Update{Changes: changes}) // what has failed is still news next time
		}
	}
}
