package metricstore

// ring holds the values at the newest positions of a sequence. Older, newer and unwritten positions
// read as zero, so an idle ring needs no upkeep. It allocates at the first write.
type ring[T comparable] struct {
	slots []T
	head  int64 // the newest position written
}

func (r *ring[T]) holds(position int64) bool {
	return position <= r.head && position > r.head-int64(len(r.slots))
}

func (r *ring[T]) slot(position int64) *T {
	size := int64(len(r.slots))
	return &r.slots[(position%size+size)%size]
}

func (r *ring[T]) get(position int64) (value T) {
	if r.holds(position) {
		return *r.slot(position)
	}
	return value
}

// set stores a value, unless the position is too old for the ring. All calls on a ring must pass the same size.
func (r *ring[T]) set(position int64, value T, size int) {
	var zero T
	if r.slots == nil {
		if value == zero {
			return
		}
		r.slots, r.head = make([]T, size), position
	}
	for p := max(r.head, position-int64(size)) + 1; p <= position; p++ {
		*r.slot(p) = zero
	}
	if r.head = max(r.head, position); r.holds(position) {
		*r.slot(position) = value
	}
}

// numbers is a ring of 64-bit values that takes half the space while they all fit in 32 bits.
type numbers struct {
	low  ring[uint32]
	high *ring[uint32]
}

func (n *numbers) get(position int64) uint64 {
	value := uint64(n.low.get(position))
	if n.high != nil {
		value |= uint64(n.high.get(position)) << 32
	}
	return value
}

func (n *numbers) set(position int64, value uint64, size int) {
	n.low.set(position, uint32(value), size)
	if n.high == nil && value>>32 != 0 {
		n.high = &ring[uint32]{}
	}
	if n.high != nil {
		n.high.set(position, uint32(value>>32), size)
	}
}

// minuteSet is a bitset of minutes, large enough to cover the retention period.
type minuteSet struct{ words ring[uint64] }

const minuteSetWords = KeptMinutes/64 + 2

func (s *minuteSet) contains(m Minute) bool { return s.words.get(int64(m>>6))>>(m&63)&1 != 0 }

func (s *minuteSet) add(m Minute) {
	s.words.set(int64(m>>6), s.words.get(int64(m>>6))|1<<(m&63), minuteSetWords)
}

// addRange adds the minutes from first to last, as far as they are within the retention.
func (s *minuteSet) addRange(first, last Minute) {
	for m := max(first, last-KeptMinutes); m <= last; m++ {
		s.add(m)
	}
}

func floorDiv(a, b int64) int64 {
	if a%b < 0 {
		return a/b - 1
	}
	return a / b
}
