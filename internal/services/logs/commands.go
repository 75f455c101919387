package logs

import (
	"holdfast.internal/internal/pure/share"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/policy"
)

type (
	// Put creates a resource, and returns it. For an existing delivery source of the same SourceARN, it sets the log
	// type and adds the tags.
	Put struct{ Resource }
	// SetRetention changes the retention of a log group.
	SetRetention struct {
		Key
		Days int
	}
	// Tag sets and removes tags.
	Tag struct {
		Key
		Set    []policy.Tag
		Remove []string
	}
	// Delete deletes a resource.
	Delete struct{ Key }
)

// Error is the error that a command returns.
type Error struct{ Code string }

// The values of Error.Code. They are persisted, so they must never change.
const (
	NotFound         = "NotFound"
	GroupExists      = "GroupExists"
	OtherSource      = "OtherSource" // the delivery source exists with another SourceARN
	TooManyResources = "TooManyResources"
	TooManyTags      = "TooManyTags"
	Internal         = "Internal"
)

func (e *Error) Error() string { return "logs: " + e.Code }

// ErrorCode implements awsapi.ServiceError.
func (e *Error) ErrorCode() string { return e.Code }

// Apply implements fsm.State.
func (s *State) Apply(e fsm.Entry, command any, _ [][]byte) (any, error) {
	old := s.Find(Key(describe(command).Resource))
	if c, ok := command.(Put); ok {
		return s.put(e, old, c.Resource)
	}
	if old == nil {
		return nil, &Error{NotFound}
	}
	next := *old
	switch c := command.(type) {
	case SetRetention:
		next.RetentionDays = c.Days
	case Tag:
		next.Tags = fsm.MergeTags(old.Tags, c.Set, c.Remove)
	case Delete:
		e.Invalidate(c.ResourceID())
		s.charge(old, -1)
		s.resources.Remove(old)
		return nil, nil
	}
	return nil, s.replace(e, old, &next)
}

func (s *State) put(e fsm.Entry, old *Resource, r Resource) (any, error) {
	switch {
	case old == nil && share.Limit(MaxResources).Free(e.Version(), s.counts, r.Account) == 0:
		return nil, &Error{TooManyResources}
	case old == nil:
		r.Created, r.Tags = e.Now(), fsm.MergeTags(nil, r.Tags, nil)
	case r.Type == Group:
		return nil, &Error{GroupExists}
	case r.SourceARN != old.SourceARN:
		return nil, &Error{OtherSource}
	default:
		r.Created, r.Tags = old.Created, fsm.MergeTags(old.Tags, r.Tags, nil)
	}
	if err := s.replace(e, old, &r); err != nil {
		return nil, err
	}
	return r, nil
}

// replace stores next in place of old, which may be nil.
func (s *State) replace(e fsm.Entry, old, next *Resource) error {
	if len(next.Tags) > MaxTags {
		return &Error{TooManyTags}
	}
	e.Invalidate(next.ResourceID())
	if old != nil {
		s.charge(old, -1)
	}
	s.charge(next, 1)
	s.resources.Set(next)
	return nil
}
