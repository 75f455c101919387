package sqs

import (
	"cmp"
	"slices"

	"holdfast.internal/pure/fields"
)

// RedrivePolicy is the parsed form of the RedrivePolicy queue attribute.
type RedrivePolicy struct {
	Target          QueueKey
	MaxReceiveCount int // 1–1,000
}

// RedriveAllowPolicy is the parsed form of the RedriveAllowPolicy queue attribute.
type RedriveAllowPolicy struct {
	Permission RedrivePermission
	Sources    []QueueKey // allowed source queues if Permission is ByQueue; at most 10
}

// RedrivePermission says which queues may name this one as dead-letter target.
type RedrivePermission uint8

// The permissions of a RedriveAllowPolicy.
const (
	AllowAll RedrivePermission = iota + 1
	DenyAll
	ByQueue
)

// checkRedrive validates the new RedrivePolicy of the source queue. A queue may be its own dead-letter queue, and
// chains and cycles are allowed (AWS recording sqs-edge-cases/redrive-to-self).
func (s *State) checkRedrive(source QueueKey, settings *settings) *Error {
	target, allow := settings.redrive.Target, settings.allow
	if target != source {
		q := s.queues[target]
		if q == nil {
			return Invalid(ReasonRedriveNoTarget, settings.redriveText)
		}
		allow = q.settings.allow
	}
	if IsFIFO(target.Name) != IsFIFO(source.Name) {
		return Invalid(ReasonRedriveOtherType, settings.redriveText)
	}
	if allow != nil && !allow.admits(source) {
		return Invalid(ReasonRedriveNotAllowed, settings.redriveText)
	}
	return nil
}

// admits reports whether source may use the policy's queue as its dead-letter queue. Without a policy, any queue may.
func (p *RedriveAllowPolicy) admits(source QueueKey) bool {
	switch p.Permission {
	case DenyAll:
		return false
	case ByQueue:
		return slices.Contains(p.Sources, source)
	case AllowAll:
	}
	return true
}

// dangling reports whether the queue's RedrivePolicy names a queue that does not exist.
func (s *State) dangling(q *queue) bool {
	return q.settings.redriveText != "" && s.queues[q.settings.redrive.Target] == nil
}

// redriveValue is the attributeValue of RedrivePolicy.
type redriveValue struct{}

func (redriveValue) set(s *settings, a *Attribute) bool {
	s.redriveText, s.redrive = a.Value, RedrivePolicy{}
	if a.Value == "" || a.Redrive == nil {
		return a.Value == ""
	}
	s.redrive = *a.Redrive
	return true
}

func (redriveValue) get(s *settings) Attribute {
	if s.redriveText == "" {
		return Attribute{}
	}
	return Attribute{Value: s.redriveText, Redrive: new(s.redrive)}
}

func (redriveValue) walk(f *fields.Walk, s *settings) {
	if s.redriveText = f.Text(s.redriveText); s.redriveText != "" {
		s.redrive.Target = keyFields(f, s.redrive.Target)
		s.redrive.MaxReceiveCount = int(f.U32(uint32(s.redrive.MaxReceiveCount)))
	}
}

// redriveAllowValue is the attributeValue of RedriveAllowPolicy.
type redriveAllowValue struct{}

func (redriveAllowValue) set(s *settings, a *Attribute) bool {
	s.allowText, s.allow = a.Value, nil
	if a.Value == "" || a.RedriveAllow == nil {
		return a.Value == ""
	}
	s.allow = a.RedriveAllow.clone()
	return true
}

func (redriveAllowValue) get(s *settings) Attribute {
	if s.allowText == "" {
		return Attribute{}
	}
	return Attribute{Value: s.allowText, RedriveAllow: s.allow.clone()}
}

func (redriveAllowValue) walk(f *fields.Walk, s *settings) {
	if s.allowText = f.Text(s.allowText); s.allowText != "" {
		p := cmp.Or(s.allow, &RedriveAllowPolicy{})
		s.allow = &RedriveAllowPolicy{Permission: fields.UpTo(f, p.Permission, ByQueue), Sources: fields.Slice(f, p.Sources, keyFields)}
	}
}

func (p *RedriveAllowPolicy) clone() *RedriveAllowPolicy {
	return &RedriveAllowPolicy{Permission: p.Permission, Sources: slices.Clone(p.Sources)}
}
