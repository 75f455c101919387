package cloudwatch

import (
	"cmp"
	"slices"

	"holdfast.internal/internal/pure/semantics"
	"holdfast.internal/internal/pure/share"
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
	BusFull       = "BusFull" // the default bus has no capacity for the event about the change
	Internal      = "Internal"
)

func (e *Error) Error() string { return "cloudwatch: " + e.Code }

// ErrorCode implements awsapi.ServiceError.
func (e *Error) ErrorCode() string { return e.Code }

func (s *State) put(e fsm.Entry, c PutAlarm) error {
	old := s.find(c.Key)
	a := Alarm{Key: c.Key, Tags: fsm.MergeTags(nil, c.Tags, nil), Status: Status{Value: StateInsufficientData, Reason: c.Reason}, StateUpdated: e.Now()}
	switch {
	case old != nil:
		a = *old
	case len(a.Tags) > MaxTags:
		return &Error{Code: TooManyTags}
	case share.Limit(MaxAlarms).Free(e.Version(), s.alarmUsage(), c.Account) == 0:
		return &Error{Code: TooManyAlarms}
	}
	a.HonorsDeny = !semantics.PredatesDeny(e.Version())
	return s.reconfigure(e, []change{{old, s.withConfig(e, a, c.Config)}})
}

// withConfig returns the next revision of an alarm, which is not stored yet.
func (s *State) withConfig(e fsm.Entry, a Alarm, config Config) *Alarm {
	a.Config, a.ConfigUpdated, a.Revision = config, e.Now(), s.nextRevision()
	return &a
}

func (s *State) delete(e fsm.Entry, c DeleteAlarms) error {
	var changes []change
	for _, a := range s.named(c.Account, c.Names) {
		changes = append(changes, change{before: a})
	}
	return s.reconfigure(e, changes)
}

func (s *State) setActionsEnabled(e fsm.Entry, c SetActionsEnabled) error {
	var changes []change
	for _, a := range s.named(c.Account, c.Names) {
		if config := a.Config; config.ActionsEnabled != c.Enabled {
			config.ActionsEnabled = c.Enabled
			changes = append(changes, change{a, s.withConfig(e, *a, config)})
		}
	}
	return s.reconfigure(e, changes)
}

// named returns the alarms that exist among the named ones, each once.
func (s *State) named(account string, names []string) (alarms []*Alarm) {
	for _, name := range names {
		if a := s.find(Key{account, name}); a != nil && !slices.Contains(alarms, a) {
			alarms = append(alarms, a)
		}
	}
	return alarms
}

// reconfigure creates, updates and deletes alarms, unless the default bus rejects the events about them.
func (s *State) reconfigure(e fsm.Entry, changes []change) error {
	if err := s.emitRequested(e, configurationEvents(e.Now(), changes)...); err != nil {
		return err
	}
	for _, c := range changes {
		item := HistoryItem{Key: cmp.Or(c.after, c.before).Key, Time: e.Now(), Event: Updated}
		switch {
		case c.after == nil:
			item.Event = Deleted
			e.Invalidate(item.ResourceID())
			s.remove(item.Key)
		case c.before == nil:
			item.Event = Created
			fallthrough
		default:
			s.store(c.after)
		}
		s.history.add(e.Version(), item)
	}
	return nil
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
