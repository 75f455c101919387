package cloudwatch

import (
	"slices"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/share"
	"holdfast.internal/internal/pure/usage"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/pure/clustertime"
)

// State holds the replicated alarms, alarm history and custom series. It implements fsm.State and fsm.AccountCleaner.
//
// It does not need fsm.Pauser: alarms reach the outside world only through subscriptions and targets, which a
// restore pauses. It does not need fsm.Enforcer: alarms publish only within their own account.
type State struct {
	alarms   []*Alarm // sorted by key
	revision uint64   // latest revision assigned to any alarm
	history  history
	series   []series         // custom metric series, sorted
	held     []*stateChange   // changes whose events wait for the default bus; immutable, oldest first
	retryAt  clustertime.Time // when a tick next tries the held events
	ledger   usage.Ledger
}

var _ fsm.AccountCleaner = (*State)(nil)

func newState() *State {
	s := new(State)
	s.history.ledger = &s.ledger
	return s
}

func stateOf(v fsm.View) *State { return fsm.StateOf(v, Name, newState) }

// Alarms returns all alarms, sorted by account and name. The result stays valid after the view ends.
func Alarms(v fsm.View) []*Alarm { return slices.Clone(stateOf(v).alarms) }

// Lookup returns the alarm with the given key, and whether it exists.
func Lookup(v fsm.View, key Key) (*Alarm, bool) {
	a := stateOf(v).find(key)
	return a, a != nil
}

// AlarmUsage returns how many alarms each account has.
func AlarmUsage(v fsm.View) share.Usage { return stateOf(v).alarmUsage() }

func (s *State) alarmUsage() share.Usage {
	return share.Count(s.alarms, func(a *Alarm) string { return a.Account })
}

// History returns a page of the alarm history.
func History(v fsm.View, q ListHistory) HistoryPage { return stateOf(v).history.list(q) }

func (s *State) search(key Key) (int, bool) {
	return slices.BinarySearchFunc(s.alarms, key, func(a *Alarm, key Key) int { return a.compare(key) })
}

func (s *State) find(key Key) *Alarm {
	if i, found := s.search(key); found {
		return s.alarms[i]
	}
	return nil
}

func (s *State) store(a *Alarm) {
	if i, found := s.search(a.Key); found {
		s.countAlarm(s.alarms[i], -1)
		s.alarms[i] = a
	} else {
		s.alarms = slices.Insert(s.alarms, i, a)
	}
	s.countAlarm(a, 1)
}

func (s *State) remove(key Key) {
	if i, found := s.search(key); found {
		s.countAlarm(s.alarms[i], -1)
		s.alarms = slices.Delete(s.alarms, i, i+1)
	}
}

func (s *State) nextRevision() uint64 {
	s.revision++
	return s.revision
}

// Apply implements fsm.State.
func (s *State) Apply(e fsm.Entry, command any, _ [][]byte) (any, error) {
	switch c := command.(type) {
	case PutAlarm:
		return nil, s.put(e, c)
	case DeleteAlarms:
		return nil, s.delete(e, c)
	case SetActionsEnabled:
		return nil, s.setActionsEnabled(e, c)
	case TagAlarm:
		return nil, s.tag(e, c)
	case SetAlarmState:
		return nil, s.setState(e, c.Transition)
	case RecordTransitions:
		return s.recordTransitions(e, c), nil
	case PutMetricData:
		return nil, s.putMetricData(e, c)
	}
	return s.Read(e.Now(), command)
}

// Read implements fsm.State.
func (s *State) Read(_ clustertime.Time, command any) (any, error) {
	switch c := command.(type) {
	case GetAlarm:
		if a := s.find(c.Key); a != nil {
			return *a, nil
		}
		return nil, &Error{Code: NotFound}
	case ListAlarms:
		return s.list(c), nil
	case ListHistory:
		return s.history.list(c), nil
	}
	return nil, fsm.ErrNeedsLog
}

// Recover has nothing to isolate after a panic, because commands replace an alarm atomically. SNS isolates a panic
// during a publish, which is then recorded as a failed action.
func (*State) Recover(fsm.Entry, any, [][]byte) fsm.ResourceID { return fsm.ResourceID{} }

// SkipIdentifiers advances the revision, from which the IDs of notifications are derived.
func (s *State) SkipIdentifiers(gap uint64) { s.revision += gap }

// Resource implements fsm.State.
func (s *State) Resource(scope arns.Scope, id fsm.ResourceID) fsm.Resource {
	key := Key{id.Account, id.Name}
	r := fsm.Resource{ARN: key.ARN(scope)}
	if a := s.find(key); a != nil {
		r.Exists, r.Tags = true, a.Tags
	}
	return r
}

// CleanAccount drops the history of the account's deleted alarms, and releases its series.
func (s *State) CleanAccount(account string) {
	s.series = slices.DeleteFunc(s.series, func(one series) bool { return one.account == account })
	kept := history{ledger: &s.ledger}
	for _, item := range s.history.items {
		s.history.count(item, -1)
		if item.Account != account {
			kept.append(item)
		}
	}
	s.history = kept
}
