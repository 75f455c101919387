package metricstore

// history holds the past values of a series that is among the busiest or is pinned.
type history struct {
	columns []*column // an element is nil if that column is not kept or has always been zero
	absent  minuteSet // minutes between a deletion of the series and its re-creation
	lost    minuteSet // minutes in which the cumulative columns had no usable baseline
}

// column holds the values of one column of a series. Only values other than zero are written.
type column struct {
	lostThrough Minute // the series' lostThrough when the column was created
	minutes     numbers

	// Five-minute blocks are kept only for columns that a named metric needs, and include only known minutes.
	nonzero        minuteSet
	sums, min, max numbers // min and max are of the nonzero values of a gauge
}

// Upper bounds on the memory of a history's parts, including allocator rounding. The high 32 bits of a numbers ring are
// counted only for size columns, because other values stay far below 32 bits.
const (
	historyBytes = 96 + 2*minuteSetBytes // excludes the pointer that a history has for each column
	columnBytes  = 208
	minutesBytes = 768
	blocksBytes  = 1280

	minuteSetBytes = 8 * minuteSetWords
)

func maxColumnBytes(kind Kind, inBlocks bool) int {
	switch {
	case !inBlocks:
		return columnBytes + minutesBytes
	case kind == Gauge:
		return columnBytes + minuteSetBytes + minutesBytes + 3*blocksBytes
	case kind.isSize():
		return columnBytes + minuteSetBytes + 2*(minutesBytes+blocksBytes+32)
	}
	return columnBytes + minuteSetBytes + minutesBytes + blocksBytes
}

func (c *column) addToBlock(m Minute, value uint64, kind Kind) {
	block := m.block()
	c.nonzero.add(m)
	c.sums.set(block, c.sums.get(block)+value, keptBlocks)
	if kind != Gauge {
		return
	}
	if least := c.min.get(block); least == 0 || value < least {
		c.min.set(block, value, keptBlocks)
	}
	c.max.set(block, max(c.max.get(block), value), keptBlocks)
}
