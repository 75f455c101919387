package metricstore

import (
	"maps"
	"slices"
	"strings"

	"holdfast.internal/pure/clustertime"
	"holdfast.internal/pure/fields"
)

// erasure is the latest deletion of an account that the store has seen.
type erasure struct {
	account string
	at      clustertime.Time
	minute  Minute
}

// EraseAccount drops all metrics of a deleted account, because a new account can reuse the ID. The arguments give the
// time and minute of the deletion. A deletion that was already seen, even before a restart, is ignored. The call must
// precede the Put of any later log entry, and does not wait for a running Save. The file from such a Save lacks the
// deletion, so the account is erased again after a crash.
func (s *Store) EraseAccount(account string, at clustertime.Time, minute Minute) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.erased[account].at >= at {
		return
	}
	s.erased[account] = erasure{account, at, minute}
	s.unsavedErasure.Store(true)
	prefix := seriesKey(account, nil)
	for _, t := range s.allTables() {
		t.series = slices.DeleteFunc(t.series, func(one *series) bool { return strings.HasPrefix(one.key, prefix) })
	}
	s.custom.mu.Lock()
	defer s.custom.mu.Unlock()
	s.custom.series = slices.DeleteFunc(s.custom.series, func(one *customSeries) bool { return strings.HasPrefix(one.key, prefix) })
}

// withoutErased filters out readings that may belong to a deleted account, which can be erased between taking a sample
// and adding it.
func (s *Store) withoutErased(batch Batch, minute Minute) Batch {
	all := batch.Readings
	batch.Readings = func(yield func(Reading) bool) {
		for r := range all {
			if e, erased := s.erased[r.Account]; (!erased || minute > e.minute) && !yield(r) {
				return
			}
		}
	}
	return batch
}

func (s *Store) walkErased(f *fields.Walk) {
	s.mu.Lock()
	defer s.mu.Unlock()
	fields.Slice(f, slices.Collect(maps.Values(s.erased)), func(f *fields.Walk, e erasure) erasure {
		if e = (erasure{f.Text(e.account), fields.Time(f, e.at), fields.Time(f, e.minute)}); f.Reading {
			s.erased[e.account] = e
		}
		return e
	})
}

// seriesOf returns a copy of a table's list of series, which EraseAccount may change during a Save.
func (s *Store) seriesOf(t *table) []*series {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return slices.Clone(t.series)
}
