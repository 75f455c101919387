package metricstore

import "encoding/binary"

const (
	// fading is the per-minute decay of a series' busy score, which is the decayed activity of its busiest minute.
	fading = 0.9
	// tenure is how many times busier a series must be to take over another's history slot. Otherwise series with
	// similar activity would keep displacing each other, and neither would build a history.
	tenure = 2
)

// series is the state of one resource, such as a queue or topic. It is kept small because a table holds many.
type series struct {
	key            string
	since, through Minute // first and last minute in which the series existed
	lastActive     Minute // last minute with a nonzero value, or in which the series was re-created
	lostThrough    Minute // the last minute with a value that was not kept
	busy           float64
	latest         packed // values for the table's last minute, if the series was active in it
	omit, pinned   uint32 // bitmasks of the omitted and the pinned columns
	exists         bool
	latestLost     bool // the cumulative columns of latest are unknown
	kept           bool // the series is among the busiest, so it has a full history
	history        *history

	// The following fields are not saved, so counters are unknown across a restart.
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

// usedColumns returns a bitmask of the columns that are in the history or have a nonzero latest value.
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

// claim returns the series' priority for a history slot. A series that already has a slot gets a bonus.
func (s *series) claim() float64 {
	if s.kept {
		return s.busy * tenure
	}
	return s.busy
}

// row holds one value for each column of a series.
type row [maxColumns]uint64

// packed is a row encoded as varints, with trailing zeros omitted.
type packed string

// pack encodes the values of the columns in the bitmask. If the result equals old, it returns old without allocating.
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
