package sns

import (
	"math"
	"math/bits"
	"slices"
)

// A choice is a bit set of keys that describes one way to pick values in part of a document. A term's key is in the set
// if a matching value was picked for it. An absent key is in the set if it has a value that is consistent with those
// picked. A family is a bit set of the choices that are possible: bit c stands for choice c.
type (
	choice uint8
	family uint32
)

// without[k] is the family of all choices that lack key k.
var without = [maxFilterKeys]family{0x55555555, 0x33333333, 0x0f0f0f0f, 0x00ff00ff, 0x0000ffff}

// disjoint[c] is the family of all choices that share no key with c.
var disjoint = func() (families [1 << maxFilterKeys]family) {
	for c := range families {
		families[c] = math.MaxUint32
		for key := range keySet(c).all() {
			families[c] &= without[key]
		}
	}
	return families
}()

func single(c choice) family { return 1 << c }

// with returns f with key added to each choice.
func (f family) with(key int) family { return f&^without[key] | f&without[key]<<(1<<key) }

// part is the matching state of the root or of an array element that is still being scanned. some holds the choices
// that pick at least one value in it, and none is the choice that picks no value.
type part struct {
	element int32
	some    family
	none    choice
	array   int32 // the array being scanned within this part; -1 if there is none
	inside  family
	outside choice // the array's choice if no value is picked from it
}

func (f *part) all() family { return f.some | single(f.none) }

// take records a matching value of key: each choice that lacks the key may pick that value or skip it.
func (f *part) take(key int) { f.some |= (f.all() & without[key]).with(key) }

// meet records a value of a key that must be absent.
func (f *part) meet(key int) {
	f.some = f.some.with(key)
	f.none |= 1 << key
}

// matchesConsistently reports whether a matching value can be picked for each term such that no two come from different
// elements of one array, and no absent key has a value in the picked elements. Scalar array elements count as part of
// whatever contains the array. It makes a single pass, in document order, over the values of at most maxFilterKeys
// keys.
func (b *branch) matchesConsistently(d *document, found []span, keys keySet) bool {
	d.parts = append(d.parts[:0], part{array: -1})
	var wanted choice
	var cursors [maxFilterKeys]valueCursor
	count := 0 // keys are renumbered from 0 to fit into a choice
	for key := range keys.all() {
		cursor := &cursors[count]
		cursor.values = found[key]
		if c := b.conditionsOf(key); c != nil {
			wanted |= 1 << count
			cursor.matching = d.matching(c, found[key])
		}
		d.examined += found[key].len()
		cursor.seek(d, found[key].from)
		count++
	}
	for !d.overLimit() {
		key := 0
		for k := 1; k < count; k++ {
			if cursors[k].offset < cursors[key].offset {
				key = k
			}
		}
		cursor := &cursors[key]
		if cursor.at == cursor.values.to {
			break
		}
		if p := d.enter(d.values[cursor.at].element, wanted); cursor.matching == nil {
			p.meet(key)
		} else {
			p.take(key)
		}
		cursor.seek(d, cursor.at+1)
	}
	d.leave(1, wanted)
	root := &d.parts[0]
	root.closeArray(d, wanted)
	return root.all()&single(wanted) != 0
}

// valueCursor iterates over the matching values of a key, or over all values of a key that must be absent.
type valueCursor struct {
	values   span
	matching valueSet // nil for an absent key
	at       int32
	offset   int32 // text offset of the current value; math.MaxInt32 after the last value
}

func (c *valueCursor) seek(d *document, i int32) {
	for i < c.values.to && c.matching != nil && !c.matching.has(i-c.values.from) {
		i++
	}
	if c.at, c.offset = i, math.MaxInt32; i < c.values.to {
		c.offset = d.values[i].from
	}
}

// enter moves the scan to element e: it closes the parts that do not contain e, opens those that do, and returns the
// part for e. A part's index in d.parts is the depth of its element.
func (d *document) enter(e int32, wanted choice) *part {
	d.inner = d.inner[:0]
	depth := d.elements[e].depth
	for int(depth) >= len(d.parts) || d.parts[depth].element != e {
		d.inner = append(d.inner, e)
		e = d.elements[e].parent
		depth--
	}
	d.examined += arrayCost * (1 + len(d.inner))
	d.leave(int(depth)+1, wanted)
	for _, e := range slices.Backward(d.inner) {
		d.parts[len(d.parts)-1].openArray(d, d.elements[e].array, wanted)
		d.parts = append(d.parts, part{element: e, array: -1})
	}
	return &d.parts[len(d.parts)-1]
}

// leave closes the parts at this depth and deeper, merging each one's choices into its parent.
func (d *document) leave(depth int, wanted choice) {
	for len(d.parts) > depth {
		last := &d.parts[len(d.parts)-1]
		last.closeArray(d, wanted)
		above := &d.parts[len(d.parts)-2]
		above.inside |= last.some
		above.outside |= last.none
		d.parts = d.parts[:len(d.parts)-1]
	}
}

func (f *part) openArray(d *document, array int32, wanted choice) {
	if f.array == array {
		return
	}
	f.closeArray(d, wanted)
	f.array = array
}

// closeArray ends the open array. It combines each choice of the part with each choice that the array allows, unless
// both pick a value for the same key.
func (f *part) closeArray(d *document, wanted choice) {
	if f.array < 0 {
		return
	}
	before, array := f.all(), f.inside|single(f.outside)
	f.some = 0
	for rest := array; rest != 0; rest &= rest - 1 {
		c := choice(bits.TrailingZeros32(uint32(rest)))
		joined := (before & disjoint[c&wanted]) << (c & wanted)
		for absent := c &^ wanted; absent != 0; absent &= absent - 1 {
			joined = joined.with(bits.TrailingZeros8(uint8(absent)))
		}
		f.some |= joined &^ disjoint[wanted]
	}
	d.examined += 4 * bits.OnesCount32(uint32(array))
	f.none |= f.outside
	f.array, f.inside, f.outside = -1, 0, 0
}
