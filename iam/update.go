package iam

import (
	"crypto/sha256"
	"fmt"

	"holdfast.internal/pure/fields"
)

// Update is the one command of this package. It makes all of its changes, in their order,
// or none.
type Update struct {
	IfRevision uint64 // refuse unless the state has this revision; 0: any
	Changes    []Change
}

// Change is a part of an Update.
type Change interface {
	apply(*draft) *Error
	walk(*fields.Walk) Change
}

// Updated is the result of an Update. Sessions keep it, so it holds no secret.
type Updated struct {
	Revision      uint64
	At            Time
	ID            string // of the user or policy that was created last
	PolicyVersion int    // that the last UpdatePolicy made
}

// Moment is what an Update knows of the world.
type Moment struct {
	Now     Time
	Version uint32 // of the state
	// DefaultAccount is the cluster's own, which needs no CreateAccount.
	DefaultAccount string
	// HasResources reports whether an account owns queues, topics or other resources. Nil: none does.
	HasResources func(account string) bool
}

// draft is a state in the making, which nobody else sees yet.
type draft struct {
	*State
	at           Moment
	nextRevision uint64
	result       Updated
}

// Apply returns the state after u; s itself if u is refused.
func (s *State) Apply(at Moment, u Update) (*State, Updated, *Error) {
	if u.IfRevision != 0 && u.IfRevision != s.revision {
		return s, Updated{}, refuse(ConcurrentModification, ReasonOtherRevision)
	}
	d := draft{State: s.clone(), at: at, nextRevision: s.revision + 1}
	for _, c := range u.Changes {
		if err := c.apply(&d); err != nil {
			return s, Updated{}, err
		}
		if _, isNote := c.(NoteKeyUse); !isNote {
			d.revision = d.nextRevision
		}
	}
	d.result.Revision, d.result.At = d.revision, at.Now
	return d.State, d.result, nil
}

// mintID makes a unique id in AWS's form. What is deleted and made again gets another one.
func (d *draft) mintID(prefix string, k rowKey) string {
	const alphabet, length = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567", 17
	sum := sha256.Sum256(fmt.Appendln(nil, d.revision, int64(d.at.Now), d.result.ID, k.account, k.name))
	id := []byte(prefix)
	for _, b := range sum[:length] {
		id = append(id, alphabet[int(b)%len(alphabet)])
	}
	d.result.ID = string(id)
	return d.result.ID
}
