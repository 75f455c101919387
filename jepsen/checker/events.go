package checker

import (
	"cmp"
	"slices"
	"time"

	"holdfast.internal/jepsen/history"
)

// Names of the coverage counters for event buses and schedules.
const (
	EventsInQueues        = "events copied to queues"
	EventsNotMatched      = "events that a rule did not match"
	Occurrences           = "occurrences of schedules"
	SchedulesAcrossFaults = "schedules across a fault"
)

// eventProperties are the guarantees of event buses and schedules.
var eventProperties = []Property{{
	Name: "P29-bus", check: checkBuses,
	Text: "an accepted event reaches the queue of each matching rule once, and no other queue",
	Explanation: "Each event carries a numeric level, and each rule matches a range of levels. The clients never retry, so a queue " +
		"must hold exactly one copy of each acknowledged entry that its rule matches, with the acknowledged ID. An entry with an " +
		"unknown outcome reaches all matching rules or none, and a rejected entry reaches none. A missing copy counts as lost only " +
		"after the final drain. Typical cause: an unfinished fan-out is missing from a snapshot.",
}, {
	Name: "P30-schedule", check: checkSchedules,
	Text: "each occurrence of a schedule enters its queue exactly once, and never early",
	Explanation: "Clients create one-time and recurring schedules, whose input names the schedule and the scheduled time. The " +
		"SentTimestamp of a message must not precede that time. An occurrence may be skipped only if it was already due when an " +
		"earlier one fired. After the final drain, every occurrence up to the last one-time schedule must have arrived. Typical " +
		"cause: a new leader fires what the former leader had already fired.",
}}

// checkBuses checks each event bus as if it were a topic, with its rules as the subscriptions.
func checkBuses(r *run, v *verdict) {
	buses, found := *r, &verdict{property: v.property, counters: Counters{}}
	buses.topics = newTopics(r.all, r.options.Buses)
	checkFanOut(&buses, found)
	checkFilters(&buses, found)
	v.violations = append(v.violations, found.violations...)
	v.counters[EventsInQueues] += found.counters[CopiesInQueues]
	v.counters[EventsNotMatched] += found.counters[FilteredOut]
}

// schedule is a CreateSchedule that may have taken effect, and the messages that it sent.
type schedule struct {
	*history.Operation
	fired []occurrence // sorted by due time
}

// occurrence is a message that a schedule sent, with the time at which it was due.
type occurrence struct {
	arrival
	due time.Time
}

func (s *schedule) first() time.Time { return time.Unix(int64(s.Level), 0).UTC() }

// occursAt reports whether the schedule has an occurrence at t.
func (s *schedule) occursAt(t time.Time) bool {
	since := t.Sub(s.first())
	return since == 0 || since > 0 && s.Wait > 0 && since%s.Wait == 0
}

// after returns the due time of the occurrence that must follow o. Occurrences that were already due when o fired are
// coalesced into o.
func (s *schedule) after(o occurrence) time.Time {
	late := max(0, time.UnixMilli(o.message.SentAt).Sub(o.due))
	return o.due.Add(late.Truncate(s.Wait) + s.Wait)
}

// missing returns the occurrences that were skipped, or that are due by the horizon and have not arrived.
func (s *schedule) missing(horizon time.Time) (due []time.Time) {
	next, owed := s.first(), s.Outcome == history.OK
	for _, o := range s.fired {
		if owed && o.due.After(next) {
			due = append(due, next)
		}
		if owed = s.Wait > 0; owed {
			next = s.after(o)
		}
	}
	if owed && !next.After(horizon) {
		due = append(due, next)
	}
	return due
}

// newSchedules collects the schedules in a history. It also returns the messages that no schedule explains, and the
// horizon: the due time of the last acknowledged one-time schedule.
func newSchedules(operations []history.Operation) (schedules []*schedule, strays []arrival, horizon time.Time) {
	byBody, queues, seen := map[string]*schedule{}, map[string]bool{}, map[string]bool{}
	for i := range operations {
		o := &operations[i]
		if o.Kind != history.CreateSchedule {
			continue
		}
		if queues[o.Queue] = true; o.Outcome == history.Fail {
			continue
		}
		s := &schedule{Operation: o}
		schedules, byBody[o.Body] = append(schedules, s), s
		if o.Outcome == history.OK && o.Wait == 0 && s.first().After(horizon) {
			horizon = s.first()
		}
	}
	for i := range operations {
		o := &operations[i]
		for j := range o.Messages {
			m := &o.Messages[j]
			if !queues[o.Queue] || seen[m.MessageID] {
				continue
			}
			seen[m.MessageID] = true
			due, err := time.Parse(time.RFC3339, m.PublishID)
			if s := byBody[m.Body]; s != nil && err == nil && s.Queue == o.Queue && s.occursAt(due) {
				s.fired = append(s.fired, occurrence{arrival{o, m}, due})
			} else {
				strays = append(strays, arrival{o, m})
			}
		}
	}
	for _, s := range schedules {
		slices.SortStableFunc(s.fired, func(a, b occurrence) int { return a.due.Compare(b.due) })
	}
	return schedules, strays, horizon
}

// Unfired returns the number of schedule occurrences that are expected but have not yet arrived in their queues.
func Unfired(operations []history.Operation) (count int) {
	schedules, _, horizon := newSchedules(operations)
	for _, s := range schedules {
		count += len(s.missing(horizon))
	}
	return count
}

func checkSchedules(r *run, v *verdict) {
	schedules, strays, horizon := newSchedules(r.all)
	for _, a := range strays {
		v.report(shownBy(a.Operation), "message %s, received %s, is for %s, which is no occurrence of an accepted schedule",
			a.message.MessageID, when(a.Operation), cmp.Or(a.message.PublishID, "no time"))
	}
	var faults []history.Operation
	for i := range r.all {
		if r.all[i].Kind == history.Fault {
			faults = append(faults, r.all[i])
		}
	}
	for _, s := range schedules {
		s.checkFired(v)
		if len(s.fired) > 0 && between(faults, s.Operation, s.fired[0].Operation) {
			v.counters[SchedulesAcrossFaults]++
		}
		for _, due := range s.missing(horizon) {
			if r.options.Drained {
				v.report(shownBy(s.Operation), "the schedule created %s never delivered its occurrence of %s", when(s.Operation), due.Format(time.RFC3339))
			}
		}
	}
}

func (s *schedule) checkFired(v *verdict) {
	v.counters[Occurrences] += len(s.fired)
	for i, o := range s.fired {
		if early := o.due.Sub(time.UnixMilli(o.message.SentAt)); early > 0 {
			v.report(shownBy(o.Operation, s.Operation), "the schedule created %s fired %s before its occurrence of %s", when(s.Operation), early, o.message.PublishID)
		}
		if i > 0 && o.due.Equal(s.fired[i-1].due) {
			v.report(shownBy(o.Operation, s.fired[i-1].Operation, s.Operation), "the schedule created %s delivered its occurrence of %s twice, as %s and %s",
				when(s.Operation), o.message.PublishID, s.fired[i-1].message.MessageID, o.message.MessageID)
		}
	}
}
