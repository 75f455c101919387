package metricstore

import "encoding/binary"

const (
	// A series is as busy as in its busiest minute, which fades by this factor with each later one.
	fading = 0.9
	// A series takes the place of a kept one if it is this many times as busy. Otherwise near
	// equals would take turns, and neither would have a history.
	tenure = 2
)

// series is one queue, topic or the like. A table has many, so it is small.
type series struct {
	key            string
	since, through Minute // the first and last minute in which it existed
	lastActive     Minute // the last minute with a value other than zero, or in which it was created again
	lostThrough    Minute // the last minute with a value that was not kept
	busy           float64
	latest         packed // the values of the table's last minute, if that is lastActive
	omit, pinned   uint32 // sets of columns
	exists         bool
	latestLost     bool // the cumulative columns of latest are unknown
	kept           bool // it is among the busiest
	history        *history

	// These are not saved: counters are unknown across a restart.
	incarnation uint64
	baseline    packed // the cumulative columns at the last sample
}

func (s *series) existedIn(m Minute) bool {
	return m >= s.since && m <= s.through && (s.history == nil || !s.history.absent.contains(m))
}

func (s *series) column(i int) *column {
	if s.history == nil {
		return nil
	}
	return s.history.columns[i]
}

// usedColumns returns the set of the columns that a full history has, including those of the latest values.
func (s *series) usedColumns() (columns uint32) {
	for i, value := range s.latest.unpack() {
		if value != 0 || s.history != nil && i < len(s.history.columns) && s.history.columns[i] != nil {
			columns |= 1 << i
		}
	}
	return columns
}

func (s *series) valueIn(column int, m Minute) uint64 {
	if c := s.column(column); c != nil {
		return c.minutes.get(int64(m))
	}
	return 0
}

// lostIn reports whether the cumulative columns are unknown in m, given the table's last minute.
func (s *series) lostIn(m, last Minute) bool {
	return m == last && s.latestLost || s.history != nil && s.history.lost.contains(m)
}

// claim ranks the series that compete for a history.
func (s *series) claim() float64 {
	if s.kept {
		return s.busy * tenure
	}
	return s.busy
}

// row has a value for each column.
type row [maxColumns]uint64

// packed is a row as varints, without its trailing zeros.
type packed string

// pack returns the values of some columns. It returns old, without allocating, if they are equal.
func pack(values []uint64, columns uint32, old packed) packed {
	var buffer [maxColumns * binary.MaxVarintLen64]byte
	data, end := buffer[:0], 0
	for i, value := range values {
		if !has(columns, i) {
			value = 0
		}
		if data = binary.AppendUvarint(data, value); value != 0 {
			end = len(data)
		}
	}
	if string(data[:end]) == string(old) {
		return old
	}
	return packed(data[:end])
}

func (p packed) unpack() (values row) {
	data := []byte(p)
	for i := range values {
		value, n := binary.Uvarint(data)
		if n <= 0 {
			break
		}
		values[i], data = value, data[n:]
	}
	return values
}
