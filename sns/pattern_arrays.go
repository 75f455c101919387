package sns

import (
	"math/bits"
	"slices"
)

// tally summarizes which of a branch's keys occur and match within one part of a document.
type tally struct {
	present   keySet // required keys that have a value in this part
	satisfied keySet // present keys with a matching value that respects array consistency
	forbidden bool   // a key that must be absent has a value here, and no choice of elements avoids it
}

// elementTally is the tally of the root or of an array element, plus that of the child array being processed.
type elementTally struct {
	tally
	array      int32
	arrayTally tally // its satisfied field comes from the array's best element
}

// mark is a node in the linked list of the values within one array element.
type mark struct {
	next    int32 // 1-based index of the next node in evaluation.marks; 0 ends the list
	key     uint8
	matches bool
}

// matchesInOneElement replaces matchesConsistently when there are more than maxFilterKeys keys. In each array, one
// element must satisfy all terms that have values in that array, and contain no key that must be absent. The running
// time is linear in the number of the keys' values and the document's elements.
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

// closeArray merges the current array into the tally. It uses the array's best element if that satisfies all keys
// present in the array. Otherwise a forbidden key in any element makes the tally forbidden.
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
