// Package keyusage records when access keys were last used. It batches updates to avoid a log entry per request.
package keyusage

import (
	"context"
	"strings"
	"sync"
	"time"

	"holdfast.internal/iam"
	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/raftfsm"
)

const (
	// keyUseGrain is the resolution of iam.Key.LastUsed. A key in use causes one update per interval.
	keyUseGrain = iam.Time(time.Hour / time.Millisecond)
	// keyUseReportEvery is how long key uses are collected before they are proposed as one log entry.
	keyUseReportEvery = 10 * time.Second
)

// Recorder holds the access key uses that are not yet in the replicated state.
type Recorder struct {
	pending sync.Map // key id → iam.NoteKeyUse
}

// Note records that a key has signed a request to a service. It does not block.
func (u *Recorder) Note(key *iam.Key, service string, now iam.Time) {
	hour := now - now%keyUseGrain
	if key.LastUsed >= hour {
		return
	}
	if noted, ok := u.pending.Load(key.ID); !ok || noted.(iam.NoteKeyUse).At < hour {
		u.pending.Store(key.ID, iam.NoteKeyUse{ID: key.ID, At: hour, Service: strings.Clone(service)})
	}
}

// Pending returns the uses that s does not reflect yet. It discards uses that s has recorded or whose key is gone.
func (u *Recorder) Pending(s *iam.State) (changes []iam.Change) {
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

// Node is what Run needs of a node, which need not be the leader.
type Node interface {
	Do(ctx context.Context, c raftfsm.Command, bodies ...[]byte) (raftfsm.Outcome, error)
	Identities() *iam.State
}

// Run periodically proposes the key uses that Note has recorded, until ctx is done.
func (u *Recorder) Run(ctx context.Context, n Node) {
	for ctxtime.Sleep(ctx, keyUseReportEvery) {
		if changes := u.Pending(n.Identities()); len(changes) > 0 {
			_, _ = n.Do(ctx, iam.Update{Changes: changes}) // on failure, the uses stay pending for the next round
		}
	}
}
