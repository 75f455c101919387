package checker

import (
	"fmt"
	"slices"

	"holdfast.internal/jepsen/history"
)

// Undelivered returns the number of topic deliveries that are expected but have not yet reached their subscribers.
func Undelivered(operations []history.Operation, topics map[string]Topic) (count int) {
	for _, t := range newTopics(operations, topics) {
		for _, s := range t.subscriptions {
			for _, p := range t.publishes {
				if s.lacks(p) {
					count++
				}
			}
		}
	}
	return count
}

// lacks reports whether the message of p must be delivered to the subscription, but has not arrived.
func (s *subscription) lacks(p *publish) bool {
	if p.done == history.Never || p.duplicate || len(s.copies[p]) > 0 || slices.ContainsFunc(s.posts[p], postAccepted) {
		return false
	}
	_, must, _ := s.wants(p)
	return must || len(s.posts[p]) > 0
}

func checkFanOut(r *run, v *verdict) {
	for _, t := range r.topics {
		for _, a := range t.strays {
			v.report(shownBy(a.Operation), "subscriber %s received a message %s that was not published to %s with that body and ID, or whose publish was rejected",
				a.Subscription, when(a.Operation), a.Topic)
		}
		for _, s := range t.subscriptions {
			for _, p := range t.publishes {
				if c := s.copies[p]; len(c) > 1 {
					v.report(p.shownBy(c[1].Operation, c[0].Operation), "%s is in queue %s twice, as %s and %s", p, c[1].Queue, c[0].message.MessageID, c[1].message.MessageID)
				}
				if r.options.Drained && s.lacks(p) {
					s.reportLoss(r, v, p)
				}
			}
			if !t.Endpoints {
				v.counters[CopiesInQueues] += len(s.collected)
			}
		}
	}
}

func (s *subscription) reportLoss(r *run, v *verdict, p *publish) {
	_, _, held := s.wants(p)
	posts := s.posts[p]
	if len(posts) == 0 {
		v.report(p.shownBy(p.Operation, held...), "%s never reached subscriber %s, which %s", p, s.name, describeSettings(held))
		return
	}
	last := posts[len(posts)-1]
	v.report(r.atLeader(p.shownBy(last, slices.Concat(posts, held)...)),
		"%s is lost: attempt %d at endpoint %s failed at %s s, no retry followed, and it is not in the dead-letter queue", p, len(posts), s.name, seconds(last.Call))
}

func checkFilters(r *run, v *verdict) {
	for _, t := range r.topics {
		for _, s := range t.subscriptions {
			for _, p := range t.publishes {
				s.checkFilter(v, p)
			}
			for _, setting := range s.settings {
				if setting.Kind == history.SetFilter && setting.Outcome == history.OK {
					v.counters[FilterChanges]++
				}
			}
		}
	}
}

func (s *subscription) checkFilter(v *verdict, p *publish) {
	may, _, held := s.wants(p)
	if may || p.done == history.Never {
		return
	}
	var got *history.Operation
	switch {
	case len(s.posts[p]) > 0:
		got = s.posts[p][0]
	case len(s.copies[p]) > 0:
		got = s.copies[p][0].Operation
	default:
		v.counters[FilteredOut]++
		return
	}
	v.report(p.shownBy(got, held...), "%s was delivered %s to subscriber %s, which %s", p, when(got), s.name, describeSettings(held))
}

// describeSettings describes, for a violation's text, the newest subscription setting that may have applied to a
// publish.
func describeSettings(held []*history.Operation) string {
	if len(held) == 0 {
		return "was not subscribed at the time of the publish"
	}
	o := held[len(held)-1]
	if o.Kind == history.Unsubscribe {
		return "was unsubscribed " + when(o)
	}
	return fmt.Sprintf("had a filter for %s at the time of the publish (set %s)", o.Filter, when(o))
}
