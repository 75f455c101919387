package metricstore

import (
	"slices"
	"sync"
	"sync/atomic"
)

// Store is the metric history of a node. It is safe for concurrent use.
type Store struct {
	tables  []*table
	columns map[metricName]columnRef
	custom  customMetrics // has its own lock, because the goroutine that applies the log writes to it

	restoredIndex  atomic.Uint64 // log index of the most recently restored snapshot
	unsavedErasure atomic.Bool   // the file may still contain an erased account

	// writer serializes Add and Save. Its holder may read a table without mu, except for the list of series, so readers
	// of the store never wait for disk I/O.
	writer       sync.Mutex
	file         *file // nil if the store is in memory only
	sampledIndex uint64

	mu          sync.RWMutex       // guards the contents of the tables, and the fields below
	erased      map[string]erasure // keyed by account ID
	first, last Minute
}

// maxStepBack is the largest backward clock step, in minutes, that the store waits out. Cluster time can go back when
// an idle cluster restarts. After a larger step, the store clears its samples rather than ignore all new ones.
const maxStepBack = 5

type metricName struct{ namespace, name string }

type columnRef struct {
	table  *table
	column int
}

// New returns an empty store in memory. It panics if a schema is invalid.
func New(schemas ...*Schema) *Store {
	s := &Store{columns: map[metricName]columnRef{}, erased: map[string]erasure{}, last: never}
	s.custom.now, s.custom.forgottenThrough = never, never
	for _, schema := range schemas {
		if err := schema.validate(); err != nil {
			panic(err)
		}
		t := newTable(schema)
		s.tables = append(s.tables, t)
		for i, c := range schema.Columns {
			if c.Name != "" {
				s.columns[metricName{c.Namespace, c.Name}] = columnRef{t, i}
			}
		}
	}
	return s
}

// table returns the table of the named schema. It panics if the schema was not passed to New.
func (s *Store) table(schema string) *table {
	i := slices.IndexFunc(s.tables, func(t *table) bool { return t.Name == schema })
	if i < 0 {
		panic("metricstore: unknown schema " + schema)
	}
	return s.tables[i]
}

// Last returns the newest closed minute, or false if there is none.
func (s *Store) Last() (Minute, bool) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.last, s.last != never
}

// Pin replaces the set of metrics whose history is kept regardless of activity. It takes effect with the next sample.
func (s *Store) Pin(metrics []Metric) {
	pins := map[*table]map[string]uint32{}
	for _, t := range s.tables {
		pins[t] = map[string]uint32{}
	}
	for _, m := range metrics {
		if ref, key, ok := s.resolve(m); ok && len(key) <= maxKeyBytes {
			pins[ref.table][key] |= ref.table.inputs(ref.column)
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for t, columns := range pins {
		t.pins = columns
	}
}

// Declares reports whether a schema has a metric with that name and those dimension names. It need not have data.
func (s *Store) Declares(m Metric) bool {
	ref, _, ok := s.resolve(m)
	return ok && len(m.Dimensions) == len(ref.table.Dimensions)
}

// resolve returns the column and the series key of a metric, or false if no schema declares it.
func (s *Store) resolve(m Metric) (ref columnRef, key string, ok bool) {
	if ref, ok = s.columns[metricName{m.Namespace, m.Name}]; ok {
		key, ok = ref.table.key(m.Account, m.Dimensions)
	}
	return ref, key, ok
}

// Add records a sample and closes its minute, unless that minute or a later one is already closed. Skipped minutes are
// unknown, and so are the cumulative columns in the minute after a gap.
func (s *Store) Add(sample Sample) {
	s.writer.Lock()
	defer s.writer.Unlock()
	s.mu.Lock()
	defer s.mu.Unlock()
	if sample.Minute < s.last-maxStepBack {
		s.clear()
	} else if sample.Minute <= s.last {
		return
	}
	jumped := s.sampledIndex < s.restoredIndex.Load()
	s.first, s.last, s.sampledIndex = sample.First, sample.Minute, sample.Index
	updates := map[*table]*update{}
	for _, batch := range sample.Batches {
		t := s.table(batch.Schema.Name)
		updates[t] = t.prepare(&sample, s.withoutErased(batch, sample.Minute), jumped)
		t.apply(updates[t])
	}
	s.custom.closeMinute(&sample)
	if s.file != nil {
		s.file.queue(updates)
	}
}

// clear drops all samples. It is called when cluster time has gone back by more than maxStepBack.
func (s *Store) clear() {
	for _, t := range s.tables {
		t.clear()
	}
	s.custom.reopenMinutes()
	if s.file != nil {
		s.file.current = false
	}
}

// Restored notifies the store that a snapshot has replaced the state, at startup or later. It takes the index and
// minute of the snapshot's last entry, and must precede the next Put. Cumulative columns become unknown in the next
// minute, and custom metrics in the minutes whose entries the store has not seen.
func (s *Store) Restored(index uint64, at Minute) {
	s.restoredIndex.Store(index)
	s.custom.skipTo(index, at)
}
