package metricstore

import (
	"fmt"
	"iter"
	"slices"

	"holdfast.internal/pure/clustertime"
)

// Kind determines how the values of a column are reported and aggregated.
type Kind uint8

// Column kinds. When read, a counter yields one sample of value 1 per event, or a single 0 in a minute without events.
// A size yields one sample of the mean size per event, and is missing in a minute without events.
const (
	Gauge         Kind = iota // a sample at the end of the minute
	Counter                   // a cumulative number of events
	Increment                 // the number of events in this minute
	Size                      // cumulative total size of the events that a Counter column counts
	SizeIncrement             // total size of this minute's events in an Increment column
)

func (k Kind) cumulative() bool { return k == Counter || k == Size }
func (k Kind) isSize() bool     { return k == Size || k == SizeIncrement }

// Column is one value that every series of a schema reports.
type Column struct {
	Namespace, Name, Unit string // a column without a Name is not a metric; it is only charted or counted
	Kind                  Kind
	Count                 int    // for sizes: the index of the column that counts the events
	Chart                 string // name by which [Store.Chart] selects the column, if any
	Max                   bool   // totals take the maximum of this gauge instead of the sum
}

// Schema declares the metrics of one type of resource, such as queues. It must not change after [New].
type Schema struct {
	Name       string // unique within a store
	Dimensions []string
	Columns    []Column // at most 32
	Keep       int      // how many of the busiest series have a history
	// MaxBytes, unless 0, limits the memory of all histories, including pinned ones. If the busiest series use many
	// columns, fewer than Keep of them get a history. Pinned metrics are kept even beyond the limit.
	MaxBytes int
	Totals   bool // also keep per-account totals of the columns that have a Chart name
	OnDemand bool // a series without a reading is unknown, not missing
}

const (
	maxColumns = 32
	allColumns = 1<<maxColumns - 1
)

// has reports whether the bitmask columns contains the given column.
func has(columns uint32, column int) bool { return columns>>column&1 != 0 }

func (s *Schema) validate() error {
	if len(s.Columns) > maxColumns {
		return fmt.Errorf("schema %s has more than %d columns", s.Name, maxColumns)
	}
	counterOf := map[Kind]Kind{Size: Counter, SizeIncrement: Increment}
	for _, c := range s.Columns {
		if c.Kind.isSize() && (c.Count < 0 || c.Count >= len(s.Columns) || s.Columns[c.Count].Kind != counterOf[c.Kind]) {
			return fmt.Errorf("schema %s: the Count of %s is not a counter of the same kind", s.Name, c.Name)
		}
	}
	return nil
}

// columnsWhere returns a bitmask of the columns for which match returns true.
func (s *Schema) columnsWhere(match func(Column) bool) (columns uint32) {
	for i, c := range s.Columns {
		if match(c) {
			columns |= 1 << i
		}
	}
	return columns
}

// inputs returns a bitmask of the columns needed to read a column: the column itself and, for a size, its count.
func (s *Schema) inputs(column int) uint32 {
	if c := s.Columns[column]; c.Kind.isSize() {
		return 1<<column | 1<<c.Count
	}
	return 1 << column
}

// key returns the key of the series that has exactly these dimensions, if the schema allows them.
func (s *Schema) key(account string, dimensions []Dimension) (string, bool) {
	values := make([]string, len(s.Dimensions))
	for _, d := range dimensions {
		i := slices.Index(s.Dimensions, d.Name)
		if i < 0 || values[i] != "" || d.Value == "" {
			return "", false
		}
		values[i] = d.Value
	}
	return seriesKey(account, values), true
}

// Reading holds the values of one series at the end of a minute. The store copies what it keeps.
type Reading struct {
	Account     string
	Dimensions  []string // the values, in the schema's order; empty if the series lacks that dimension
	Incarnation uint64   // a change means that the series' counters have restarted from 0
	Backlog     uint64   // added to the minute's event count to rank how busy the series is
	Omit        uint32   // the columns that this series does not have, one bit each
	Values      []uint64 // one per column
}

// Batch holds the readings of all series of one schema.
type Batch struct {
	Schema *Schema
	// Readings yields every series that exists, idle or not. It runs under the store's lock.
	Readings iter.Seq[Reading]
	Unknown  uint32 // the columns that are unknown for all series, one bit each
}

// Sample holds the readings that close one minute. The minute is unknown for a schema that has no batch.
type Sample struct {
	Minute Minute
	At     clustertime.Time // when the sample was taken
	Index  uint64           // a log index up to which every [Store.Put] has been called
	First  Minute           // minute in which the cluster was created, or 0; earlier minutes are missing, not unknown
	// Late means that the sample was taken too long after the end of the minute. Its gauges are provisional. Counters
	// are unknown in this minute, and in the next unless they were all zero.
	Late bool
	// Interrupted means that the node was down or not ready for part of the minute. Clients may have been unable to
	// send data, so a custom metric without data is unknown, not missing.
	Interrupted bool
	Batches     []Batch
}
