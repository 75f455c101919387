package checker

import (
	"cmp"
	"net/http"
	"slices"
	"time"

	"holdfast.internal/jepsen/history"
)

// CheckRegister judges the writes and reads of one tag of a queue that exists
// throughout. No value is written twice, and the tag is empty at first.
//
//	R1-written  what is read was written, by a call that had begun and did not fail
//	R2-fresh    no answer is older than its request: the history is linearizable
//	R3-failure  a read that fails is a server error that says "not-applied"
func CheckRegister(operations []history.Operation) []Violation {
	v := &verdict{property: "R1-written"}
	pointers := make([]*history.Operation, len(operations))
	for i := range operations {
		pointers[i] = &operations[i]
	}
	values := registerValues(pointers, v)

	v.property = "R2-fresh"
	checkFresh(values, v)

	v.property = "R3-failure"
	for _, o := range operations {
		notApplied := o.Status >= http.StatusInternalServerError && o.Outcome == history.Fail
		if o.Kind == history.ReadTag && o.Status > http.StatusOK && !notApplied {
			v.report(shownBy(&o), "the read at %v returned %d %s, outcome %s", o.Call, o.Status, o.Error, o.Outcome)
		}
	}
	return v.violations
}

// checkFresh uses that a history of distinct values is linearizable unless two of them must
// each come before the other (Gibbons and Korach, "Testing Shared Memories", 1997).
func checkFresh(values []*registerValue, v *verdict) {
	slices.SortStableFunc(values, func(a, b *registerValue) int { return cmp.Compare(a.firstReturn, b.firstReturn) })
	for i, a := range values {
		for _, b := range values[i+1:] {
			if b.firstReturn >= a.lastCall {
				break
			}
			if a.firstReturn < b.lastCall {
				v.report(shownBy(a.last, a.write, a.first, b.write, b.first, b.last),
					"a read %s returned the stale tag %q of queue %s, although the newer %q was confirmed %s, before the read began",
					when(a.last), a.text, a.last.Queue, b.text, when(b.first))
				break
			}
		}
	}
}

// registerValue is what the write and the reads of one value tell together.
type registerValue struct {
	text        string
	written     time.Duration      // the call of its write
	firstReturn time.Duration      // it had been stored by then; Never if it may not have been
	lastCall    time.Duration      // it had not been replaced by then
	first, last *history.Operation // which tell these two
	write       *history.Operation // nil for the empty value
}

// registerValues returns the values that may have been stored, and reports reads of
// others.
func registerValues(operations []*history.Operation, v *verdict) []*registerValue {
	empty := &registerValue{written: -1, firstReturn: -1, lastCall: -1}
	values, byText := []*registerValue{empty}, map[string]*registerValue{"": empty}
	for _, o := range operations {
		if o.Kind == history.Tag && o.Outcome != history.Fail {
			byText[o.Body] = &registerValue{text: o.Body, written: o.Call, firstReturn: o.Return, lastCall: o.Call, first: o, last: o, write: o}
			values = append(values, byText[o.Body])
		}
	}
	for _, o := range operations {
		if o.Kind != history.ReadTag || o.Outcome != history.OK {
			continue
		}
		value := byText[o.Value]
		if value == nil || o.Return < value.written {
			v.report(shownBy(o), "a read %s returned the tag %q of queue %s, which was never written", when(o), o.Value, o.Queue)
			continue
		}
		if o.Return < value.firstReturn {
			value.firstReturn, value.first = o.Return, o
		}
		if o.Call > value.lastCall {
			value.lastCall, value.last = o.Call, o
		}
	}
	return values
}
