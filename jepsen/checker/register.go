package checker

import (
	"cmp"
	"net/http"
	"slices"
	"time"

	"holdfast.internal/jepsen/history"
)

// CheckRegister checks the writes and reads of one tag on a queue that exists throughout the run. It assumes that the
// tag is initially empty, and that no value is written twice. The properties are:
//
//   - R1-written: every value read was written by a call that had started and did not fail.
//   - R2-fresh: no read is stale; that is, the history is linearizable.
//   - R3-failure: a failed read returns a server error marked "not-applied".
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

// checkFresh reports stale reads. A history of distinct values is linearizable unless there are two values that must
// each precede the other (Gibbons and Korach, "Testing Shared Memories", 1997).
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

// registerValue holds the time bounds that the write and the reads of one value establish.
type registerValue struct {
	text        string
	written     time.Duration      // call time of the write
	firstReturn time.Duration      // time by which the value was certainly stored; Never if it may not have been
	lastCall    time.Duration      // time until which the value was certainly not overwritten
	first, last *history.Operation // the operations that determine firstReturn and lastCall
	write       *history.Operation // nil for the initial, empty value
}

// registerValues returns the values that may have been stored, and reports any read of another value as a violation.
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
