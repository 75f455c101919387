package checker

import (
	"strings"

	"holdfast.internal/jepsen/history"
)

// checkBatch reports batch entries that did not get their own correct result, or were stored out of order. The other
// checks verify the effect of each entry, as for a single call.
func checkBatch(r *run, v *verdict) {
	for i, o := range r.judged {
		if o.Batch == 0 {
			continue
		}
		flawed := strings.Contains(o.Body, history.Forbidden)
		switch {
		case o.Error == history.NoResult || o.Error == history.ManyResults:
			v.report(shownBy(o), "a %s in a batch for queue %s returned %s with %s", o.Kind, o.Queue, when(o), o.Error)
		case o.Kind != history.Send:
		case flawed && o.Outcome == history.OK:
			v.report(shownBy(o), "an entry with a forbidden character was accepted in a batch for queue %s %s", o.Queue, when(o))
		case flawed && refused(o):
			v.counters[PartialBatches]++
		case refused(o) && o.Error == "InvalidMessageContents":
			v.report(shownBy(o), "a valid entry of a batch for queue %s was rejected %s (%s)", o.Queue, when(o), o.Error)
		case i > 0 && r.overtook(o, r.judged[i-1]):
			v.report(shownBy(o, r.judged[i-1]), "two entries for group %q of queue %s were stored %s in a different order than in their batch",
				o.Group, o.Queue, when(o))
		}
	}
}

// overtook reports whether entry o was stored ahead of before, its predecessor in the same batch and message group.
func (r *run) overtook(o, before *history.Operation) bool {
	stored := func(o *history.Operation) bool {
		return o.Kind == history.Send && o.Outcome == history.OK && r.byKey[key{o.Queue, o.MessageID}].origin(r) == o
	}
	neighbours := before.Process == o.Process && before.Call == o.Call && before.Group == o.Group
	return neighbours && o.Sequence.Compare(before.Sequence) < 0 && stored(o) && stored(before)
}
