package sns

import (
	"math"
	"math/bits"
	"slices"
)

// A choice is the set of keys, as bits, that have been given a value in a part
// of a document, and of absent keys that have a value there which could belong
// to those chosen. A family is the set of choices, as bits, that are possible.
type (
	choice uint8
	family uint32
)

// without[k] is the family of all choices that lack key k.
var without = [maxFilterKeys]family{0x55555555, 0x33333333, 0x0f0f0f0f, 0x00ff00ff, 0x0000ffff}

// disjoint[c] is the family of all choices that have no key of c.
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

// with adds the key to each choice.
func (f family) with(key int) family { return f&^without[key] | f&without[key]<<(1<<key) }

// part is what is known of an open part of the document, the root or an element
// of an array: the choices that take a value in it, and the one that takes none.
type part struct {
	element int32
	some    family
	none    choice
	array   int32 // the array in it that is open, -1 if none
	inside  family
	outside choice // what is there if none is taken from the array
}

func (f *part) all() family { return f.some | single(f.none) }

// take lets each choice have the key's value, or not.
func (f *part) take(key int) { f.some |= (f.all() & without[key]).with(key) }

// meet notes a value of an absent key.
func (f *part) meet(key int) {
	f.some = f.some.with(key)
	f.none |= 1 << key
}

// matchesConsistently decides whether a value can be chosen for each term such
// that no two of them, and no value of an absent key with them, come from
// different elements of one array. (Elements that are no objects or arrays
// belong to what the array belongs to.) It goes once through the values of the
// keys, of which there are at most maxFilterKeys, in the order of the document.
func (b *branch) matchesConsistently(d *document, found []span, keys keySet) bool {
	d.parts = append(d.parts[:0], part{array: -1})
	var wanted choice
	var cursors [maxFilterKeys]valueCursor
	count := 0 // the keys are numbered anew, to fit into a choice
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

// valueCursor goes through the values of a key that match, or through all those of an absent key.
type valueCursor struct {
	values   span
	matching valueSet // nil for an absent key
	at       int32
	offset   int32 // of that value in the text; the largest at the end
}

func (c *valueCursor) seek(d *document, i int32) {
	for i < c.values.to && c.matching != nil && !c.matching.has(i-c.values.from) {
		i++
	}
	if c.at, c.offset = i, math.MaxInt32; i < c.values.to {
		c.offset = d.values[i].from
	}
}

// enter closes the parts that a value of the element is not in, opens those that
// it is in, and returns the innermost. A part's place in d.parts is the depth of
// its element.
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

// leave closes the parts from a depth on.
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

// closeArray joins each choice with each that the array allows, unless both have
// a value for a key.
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
