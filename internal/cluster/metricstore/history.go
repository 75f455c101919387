package metricstore

// history is the past of a series that is busy or pinned.
type history struct {
	columns []*column // nil: not kept, or zero throughout
	absent  minuteSet // between a deletion and the next creation
	lost    minuteSet // the cumulative columns had no usable baseline
}

// column holds the values of one column of a series. Only values other than zero are written.
type column struct {
	lostThrough Minute // the series' lostThrough when the column was created
	minutes     numbers

	// The blocks are kept for metrics only, and contain only known minutes.
	nonzero        minuteSet
	sums, min, max numbers // min and max are of the nonzero values of a gauge
}

// The most memory that the parts of a history take, as the allocator rounds them. The high words of
// numbers are counted for sizes only: other values stay far below 32 bits.
const (
	historyBytes = 96 + 2*minuteSetBytes // and a pointer per column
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
