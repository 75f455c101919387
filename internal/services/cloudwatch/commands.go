package cloudwatch

import (
	"slices"

	"holdfast.internal/internal/pure/semantics"
	"holdfast.internal/internal/pure/share"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/policy"
)

type (
	// PutAlarm creates an alarm, or replaces the configuration of one and keeps its state and tags.
	PutAlarm struct {
		Key
		Config Config
		Tags   []policy.Tag // used only if the alarm is new
		Reason string       // reason for the initial state of a new alarm
	}
	// DeleteAlarms deletes the named alarms, ignoring unknown names. Their history remains.
	DeleteAlarms struct {
		Account string
		Names   []string
	}
	// SetActionsEnabled enables or disables the actions of the named alarms, ignoring unknown names.
	SetActionsEnabled struct {
		Account string
		Names   []string
		Enabled bool
	}
	// TagAlarm sets and removes tags.
	TagAlarm struct {
		Key
		Set    []policy.Tag
		Remove []string
	}
)

// Error is the error of a command.
type Error struct{ Code string }

// The codes of errors. They are stored, so they never change.
const (
	NotFound      = "NotFound"
	Stale         = "Stale" // the alarm has changed since it was read
	TooManyAlarms = "TooManyAlarms"
	TooManyTags   = "TooManyTags"
	TooManySeries = "TooManySeries"
	Internal      = "Internal"
)

func (e *Error) Error() string { return "cloudwatch: " + e.Code }

// ErrorCode implements awsapi.ServiceError.
func (e *Error) ErrorCode() string { return e.Code }

func (s *State) put(e fsm.Entry, c PutAlarm) error {
	honorsDeny, events := !semantics.PredatesDeny(e.Version()), s.emitter(e, target.Deferred)
	if old := s.find(c.Key); old != nil {
		a := *old
		a.HonorsDeny = honorsDeny
		events.configured(old, s.configure(e, a, c.Config, Updated))
		return nil
	}
	a := Alarm{Key: c.Key, Tags: fsm.MergeTags(nil, c.Tags, nil), Status: Status{Value: StateInsufficientData, Reason: c.Reason}, StateUpdated: e.Now()}
	a.HonorsDeny = honorsDeny
	switch {
	case len(a.Tags) > MaxTags:
		return &Error{Code: TooManyTags}
	case share.Limit(MaxAlarms).Free(e.Version(), s.alarmUsage(), c.Account) == 0:
		return &Error{Code: TooManyAlarms}
	}
	events.configured(nil, s.configure(e, a, c.Config, Created))
	return nil
}

func (s *State) configure(e fsm.Entry, a Alarm, config Config, event Event) *Alarm {
	a.Config, a.ConfigUpdated, a.Revision = config, e.Now(), s.nextRevision()
	s.store(&a)
	s.history.add(e.Version(), HistoryItem{Key: a.Key, Time: e.Now(), Event: event})
	return &a
}

func (s *State) delete(e fsm.Entry, c DeleteAlarms) {
	events := s.emitter(e, target.Deferred)
	for _, name := range c.Names {
		key := Key{c.Account, name}
		if i, found := s.search(key); found {
			e.Invalidate(key.ResourceID())
			a := s.alarms[i]
			s.countAlarm(a, -1)
			s.alarms = slices.Delete(s.alarms, i, i+1)
			s.history.add(e.Version(), HistoryItem{Key: key, Time: e.Now(), Event: Deleted})
			events.configurationChanged("delete", nil, a)
		}
	}
}

func (s *State) setActionsEnabled(e fsm.Entry, c SetActionsEnabled) {
	events := s.emitter(e, target.Deferred)
	for _, name := range c.Names {
		if a := s.find(Key{c.Account, name}); a != nil && a.ActionsEnabled != c.Enabled {
			config := a.Config
			config.ActionsEnabled = c.Enabled
			events.configured(a, s.configure(e, *a, config, Updated))
		}
	}
}

func (s *State) tag(e fsm.Entry, c TagAlarm) error {
	a := s.find(c.Key)
	if a == nil {
		return &Error{Code: NotFound}
	}
	tagged := *a
	if tagged.Tags = fsm.MergeTags(a.Tags, c.Set, c.Remove); len(tagged.Tags) > MaxTags {
		return &Error{Code: TooManyTags}
	}
	e.Invalidate(c.ResourceID())
	s.store(&tagged)
	return nil
}
