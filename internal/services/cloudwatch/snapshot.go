package cloudwatch

import (
	"cmp"
	"iter"
	"slices"

	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/internal/services/eventbridge/eventformat"
	"holdfast.internal/pure/clustertime"
	"holdfast.internal/pure/fields"
)

type snapshot struct {
	alarms   []*Alarm
	revision uint64
	history  []*HistoryItem
	series   []series
	held     []*stateChange
	retryAt  clustertime.Time
}

// Snapshot implements fsm.State.
func (s *State) Snapshot() fsm.Snapshot {
	return snapshot{
		alarms: slices.Clone(s.alarms), revision: s.revision, history: slices.Clone(s.history.items), series: slices.Clone(s.series),
		held: slices.Clone(s.held), retryAt: s.retryAt,
	}
}

func (s snapshot) Encode(version uint32, write func([]byte)) {
	fields.Encode(version, write, func(f *fields.Walk) { snapshotFields(f, s) })
}

func (snapshot) Bodies() iter.Seq2[uint64, uint64] { return fsm.NoBodies }

func restore(section []byte, version uint32) (fsm.State, error) {
	f := fields.Walk{Data: section, Reading: true, Version: version}
	saved := snapshotFields(&f, snapshot{})
	s := newState()
	s.revision, s.series, s.retryAt = saved.revision, saved.series, saved.retryAt
	for _, a := range saved.alarms {
		s.store(a)
	}
	for _, item := range saved.history {
		s.history.append(item)
	}
	for _, c := range saved.held {
		s.hold(c)
	}
	return s, f.End()
}

func snapshotFields(f *fields.Walk, s snapshot) snapshot {
	s.alarms = fields.Ascending(f, s.alarms, func(a, b *Alarm) int { return a.compare(b.Key) }, byPointer(alarmFields))
	s.revision = f.U64(s.revision)
	s.history = fields.Ascending(f, s.history, func(a, b *HistoryItem) int { return cmp.Compare(a.Sequence, b.Sequence) }, byPointer(historyItemFields))
	s.series = fields.Ascending(f, s.series, series.compare, seriesFields)
	if f.Since(eventformat.AlarmEventsVersion) {
		s.held = fields.Slice(f, s.held, byPointer(stateChangeFields))
		s.retryAt = s.retryAt.Walk(f)
	}
	return s
}

// byPointer adapts a value codec to pointers. The values are immutable, so encoding must not assign to them.
func byPointer[T any](walk func(*fields.Walk, T) T) func(*fields.Walk, *T) *T {
	return func(f *fields.Walk, v *T) *T {
		if f.Reading {
			var zero T
			return new(walk(f, zero))
		}
		walk(f, *v)
		return v
	}
}
