package sqs

import (
	"encoding/binary"
	"time"

	"holdfast.internal/pure/dedup"
	"holdfast.internal/pure/fields"
)

const (
	// maxRecentSends limits the messages remembered for retry detection, across all queues. The oldest are evicted
	// first.
	maxRecentSends = 1_000_000
	// recentSendsGrace is how long a tick waits before it removes expired entries, so that sends usually do it first.
	recentSendsGrace = time.Second
)

// recentSends remembers the messages that SendAttempt commands have stored, so that retries are not stored again.
type recentSends struct {
	ids   dedup.Set
	added uint64 // number of entries ever added; used as their sequence numbers
}

// attemptEntry identifies one batch entry of a SendAttempt. All retries of a call share the same value.
type attemptEntry struct {
	call        CallID
	incarnation uint64 // identifies the queue; unique even if the queue is recreated
	position    int
	retry       bool
}

// key returns the entry's deduplication key. The call ID is already a hash, so each entry of a call only has to alter
// it differently. The index places a key by its first and last bytes, so a first attempt and its retry are adjacent.
func (e attemptEntry) key() dedup.Key {
	const stride = 97 // keeps the entries of a batch apart in the index
	k := dedup.Key(e.call)
	k[6] ^= byte(e.position)
	if e.retry {
		k[7] ^= 1
	}
	binary.BigEndian.PutUint64(k[8:], binary.BigEndian.Uint64(k[8:])+e.incarnation+stride*uint64(e.position))
	return k
}

// original returns the ID of the message that another attempt of the same call has stored. A call has only one first
// attempt, so a second first attempt is a new call from a client that reuses its ID, and is not a duplicate.
func (r *recentSends) original(at Moment, e attemptEntry) (MessageID, bool) {
	first, retry := e, e
	first.retry, retry.retry = false, true
	if known, ok := r.ids.Find(first.key(), at.Now, at.Rules.SendRetryWindow); ok {
		return known.ID, e.retry
	}
	known, ok := r.ids.Find(retry.key(), at.Now, at.Rules.SendRetryWindow)
	return known.ID, ok
}

func (r *recentSends) add(at Moment, e attemptEntry, id MessageID) {
	if r.ids.Len() >= maxRecentSends {
		r.ids.Forget(at.Now, 0, 1)
	}
	r.added++
	r.ids.Add(e.key(), dedup.Original{At: at.Now, ID: id, Sequence: r.added})
}

// forget removes up to most entries whose retry window has ended.
func (r *recentSends) forget(at Moment, most int) {
	r.ids.Forget(at.Now, at.Rules.SendRetryWindow, most)
}

// due returns when a tick should next remove expired entries.
func (r *recentSends) due(now Time, rules Rules) Time {
	return r.ids.Due(now, rules.SendRetryWindow+recentSendsGrace)
}

// frozenSends is a point-in-time view of recentSends, for a snapshot.
type frozenSends struct {
	ids   dedup.Frozen
	added uint64
}

func (r *recentSends) freeze() frozenSends { return frozenSends{r.ids.Freeze(), r.added} }

// walk encodes z or, when f is reading, decodes and returns a recentSends.
func (z frozenSends) walk(f *fields.Walk, now Time) recentSends {
	added := fields.UpTo(f, z.added, maxNumber)
	return recentSends{z.ids.Walk(f, now, added), added}
}
