package sns

import (
	"math/bits"
	"slices"
)

// tally sums up the values of a branch's keys in a part of a document.
type tally struct {
	present   keySet // keys of terms that have a value there
	satisfied keySet // those of them that have a matching value in a consistent place
	forbidden bool   // an absent key has a value there that cannot be avoided
}

// elementTally is that of the root or of an element, and of the array in it that is being summed up.
type elementTally struct {
	tally
	array      int32
	arrayTally tally // satisfied is that of the array's best element
}

// mark is a value in the list of those of an element.
type mark struct {
	next    int32 // place in evaluation.marks, from 1
	key     uint8
	matches bool
}

// matchesInOneElement replaces matchesConsistently for more keys than a family can hold. In each
// array, one element must satisfy all terms that have values in that array, and have no value of an
// absent key. Its time is linear in the values of the keys and the elements of the document.
func (b *branch) matchesInOneElement(d *document, found []span, keys keySet) bool {
	count := 0
	for key := range keys.all() {
		count += found[key].len()
	}
	d.marks, d.firstMark = slices.Grow(d.marks[:0], count), zeroed(d.firstMark, len(d.elements))
	for key := range keys.all() {
		values, matching := found[key], valueSet(nil)
		if c := b.conditionsOf(key); c != nil {
			matching = d.matching(c, values)
		}
		for i := values.from; i < values.to; i++ {
			first := &d.firstMark[d.values[i].element]
			d.marks = append(d.marks, mark{*first, uint8(key), matching != nil && matching.has(i-values.from)})
			*first = int32(len(d.marks))
		}
	}
	d.examined += valueCost * (len(d.marks) + len(d.elements))
	// Elements are numbered in text order, so going backwards finishes each before its parent,
	// and each array of a parent before the next. One tally for each depth is therefore enough.
	d.tallies = d.tallies[:0]
	for i := len(d.elements) - 1; ; i-- {
		e := d.elements[i]
		for len(d.tallies) <= int(e.depth) {
			d.tallies = append(d.tallies, elementTally{})
		}
		t := &d.tallies[e.depth]
		for m := d.firstMark[i]; m != 0; m = d.marks[m-1].next {
			t.addValue(d.marks[m-1], b.absent)
		}
		t.closeArray()
		if i == 0 {
			return t.satisfied == keys&^b.absent && !t.forbidden
		}
		d.tallies[e.depth-1].addElement(e.array, t.tally)
		*t = elementTally{}
	}
}

func (t *tally) addValue(m mark, absent keySet) {
	key := keySet(1) << m.key
	if absent&key != 0 {
		t.forbidden = true
		return
	}
	if t.present |= key; m.matches {
		t.satisfied |= key
	}
}

func (t *elementTally) addElement(array int32, element tally) {
	if t.array != array {
		t.closeArray()
		t.array = array
	}
	a := &t.arrayTally
	a.present |= element.present
	if element.forbidden {
		a.forbidden = true
	} else if bits.OnesCount64(uint64(element.satisfied)) > bits.OnesCount64(uint64(a.satisfied)) {
		a.satisfied = element.satisfied
	}
}

// closeArray takes the best element of the open array, if it satisfies all that it must. If none is
// taken, the values of absent keys in all elements count.
func (t *elementTally) closeArray() {
	a := t.arrayTally
	t.arrayTally = tally{}
	t.present |= a.present
	if a.present != 0 && a.satisfied == a.present {
		t.satisfied |= a.satisfied
	} else if a.forbidden {
		t.forbidden = true
	}
}
