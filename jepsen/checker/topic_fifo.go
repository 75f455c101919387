package checker

import (
	"cmp"
	"time"

	"holdfast.internal/jepsen/history"
)

func checkTopicOrder(r *run, v *verdict) {
	for _, t := range r.topics {
		if t.DedupWindow == 0 {
			continue
		}
		for _, s := range t.subscriptions {
			t.checkOrder(v, s)
		}
	}
}

// checkOrder checks the order in which a subscriber received each group. It assumes that a single client drains the
// queue and deletes only what it has seen, so that the client first sees a group's messages in queue order.
func (t *topic) checkOrder(v *verdict, s *subscription) {
	previous := map[string]arrival{} // the previous arrival in each message group
	newest := map[string]*publish{}  // per message group, the latest-called publish seen so far
	for _, a := range s.collected {
		p := t.byBody[a.message.Body]
		before, later := previous[p.Group], newest[p.Group]
		switch {
		case p.Outcome == history.OK && p.Sequence != a.message.Sequence:
			v.report(p.shownBy(a.Operation), "%s was acknowledged with sequence number %s, and reached %s with %s", p, p.Sequence, s.name, a.message.Sequence)
		case later == nil:
		case a.message.Sequence.Compare(before.message.Sequence) <= 0:
			v.report(p.shownBy(a.Operation, before.Operation), "%s has sequence number %s, and reached %s after number %s of the same group %q",
				p, a.message.Sequence, s.name, before.message.Sequence, p.Group)
		case p.done < later.Call:
			v.report(p.shownBy(a.Operation, later.Operation), "%s reached %s after %s of the same group %q", p, s.name, later, p.Group)
		default:
			v.counters[TopicInOrder]++
		}
		previous[p.Group] = a
		if later == nil || later.Call < p.Call {
			newest[p.Group] = p
		}
	}
}

func checkTopicDedup(r *run, v *verdict) {
	for _, t := range r.topics {
		if t.DedupWindow == 0 {
			continue
		}
		byDedupID, byID := map[string][]*publish{}, map[string]*publish{}
		for _, p := range t.publishes {
			byDedupID[p.DedupID] = append(byDedupID[p.DedupID], p)
			first := cmp.Or(byID[p.id], p)
			byID[p.id] = first
			if p.id != "" && first.DedupID != p.DedupID {
				v.report(p.shownBy(p.Operation, first.Operation), "%s with deduplication ID %q was treated as a duplicate of a message with %q", p, p.DedupID, first.DedupID)
			}
		}
		for _, id := range sortedKeys(byDedupID) {
			t.checkWindow(r, v, byDedupID[id])
		}
		for _, s := range t.subscriptions {
			for _, a := range s.collected {
				if p := t.byBody[a.message.Body]; p.duplicate {
					v.report(p.shownBy(a.Operation), "%s was delivered with two different bodies: the original's and a duplicate's", p)
				}
			}
		}
	}
}

// checkWindow checks publishes that share a deduplication ID against the deduplication window.
func (t *topic) checkWindow(r *run, v *verdict, publishes []*publish) {
	var originals []*publish
	for _, p := range publishes {
		if p.id == "" {
			continue
		}
		from, until := acceptedWithin(publishes, p.id)
		if p.Call > r.overdue(until, deadline(until, t.DedupWindow)) {
			v.report(p.shownBy(p.Operation), "%s was treated as a duplicate of a message accepted by %s s, although the window of %s had expired", p, seconds(until), t.DedupWindow)
		}
		if p.duplicate {
			v.counters[TopicDuplicates]++
			continue
		}
		for _, other := range originals {
			otherFrom, otherUntil := acceptedWithin(publishes, other.id)
			if max(until-otherFrom, otherUntil-from) < t.DedupWindow {
				v.report(p.shownBy(p.Operation, other.Operation), "%s and %s have the deduplication ID %q, and both were accepted within the window of %s",
					other, p, p.DedupID, t.DedupWindow)
			}
		}
		originals = append(originals, p)
	}
}

// acceptedWithin returns the interval in which the topic accepted the message with the given ID. Any publish whose
// message ID is unknown may have created that message.
func acceptedWithin(publishes []*publish, id string) (from, until time.Duration) {
	from, until = history.Never, history.Never
	for _, p := range publishes {
		if p.id == id || p.id == "" {
			from, until = min(from, p.Call), min(until, p.done)
		}
	}
	return from, until
}
