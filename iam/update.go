package iam

import (
	"crypto/sha256"
	"fmt"

	"holdfast.internal/pure/fields"
)

// Update is the only command of this state machine. It applies its changes in order and atomically: all or none.
type Update struct {
	IfRevision uint64 // if nonzero, the update fails unless the state has this revision
	Changes    []Change
}

// Change is a single modification within an Update.
type Change interface {
	apply(*draft) *Error
	walk(*fields.Walk) Change
}

// Updated is the result of an Update. Client sessions store results, so it must not contain secrets.
type Updated struct {
	Revision      uint64
	At            Time
	ID            string // ID of the last user, role or policy that the Update created
	PolicyVersion int    // version produced by the last UpdatePolicy in the Update
}

// Moment holds the inputs to Apply that come from outside this package's state.
type Moment struct {
	Now     Time
	Version uint32 // state version in effect
	// DefaultAccount is the ID of the cluster's default account, which needs no CreateAccount.
	DefaultAccount string
	// HasResources reports whether an account owns queues, topics or other resources. If nil, no account does.
	HasResources func(account string) bool
	// FunctionSettings are the values of the settings lambda, lambda-timeout and lambda-concurrency.
	FunctionSettings []string
}

// draft is the new State that Apply is building. It is not yet visible to readers.
type draft struct {
	*State
	at           Moment
	nextRevision uint64
	result       Updated
}

// Apply returns the state that results from u. If u is rejected, it returns s unchanged and an error.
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

// mintID generates a unique ID in AWS's format. An entity that is deleted and recreated gets a different ID.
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
