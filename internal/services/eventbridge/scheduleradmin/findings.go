package scheduleradmin

import (
	"fmt"
	"iter"
	"slices"

	"holdfast.internal/internal/httpapi/adminapi"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/raftfsm/loss"
	"holdfast.internal/internal/services/eventbridge/scheduler"
	"holdfast.internal/internal/services/eventbridge/targetadmin"
	"holdfast.internal/internal/trouble/targetfacts"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
	"holdfast.internal/trouble"
)

var scheduleLimit = adminapi.SharedLimit{
	Limit: scheduler.MaxSchedules, Kind: "schedule-limit", Plural: "schedules",
	Remedy: "Delete schedules that are no longer needed, and set ActionAfterCompletion to DELETE on one-time schedules.",
}

func (s *service) addFacts(facts *trouble.Facts) {
	groups := slices.DeleteFunc(slices.Collect(s.groups(scheduler.GroupKey{})), func(g scheduler.Group) bool { return g.Deleting })
	var earliest scheduler.Schedule
	s.node.View(func(v raftfsm.View) {
		earliest, _ = scheduler.EarliestDue(v)
		if scheduler.Count(v) >= scheduler.MaxSchedules {
			facts.Problems = append(facts.Problems, scheduleLimit.Problems(v.Settings().Version, scheduler.Usage(v))...)
		}
		for account, c := range scheduler.AccountCounters(v) {
			if c.LastMiss != 0 && facts.Now.Sub(c.LastMiss) < loss.Window {
				facts.Problems = append(facts.Problems, missed(account, c))
			}
		}
	})
	share, in := targetadmin.Share(groups, func(g scheduler.Group) int { return g.Schedules }), s.inspector()
	known := &placeholders{roles: map[uint64]string{}}
	known.previous, _ = s.placeholderRoles.Load().(map[uint64]string)
	defer s.placeholderRoles.Store(known.roles)
	for _, g := range groups {
		group := targetfacts.Group{Topic: g.Topic(), Targets: make([]targetfacts.Target, 0, min(g.Schedules, share)), Incomplete: g.Schedules > share}
		var longestDue *scheduler.Schedule
		if earliest.Group == g.GroupKey && !awaitsRole(&earliest, facts) {
			longestDue = &earliest
		}
		expectsRoles := targetadmin.ExpectsRoles(s.node, g.Account)
		for sc := range s.sample(in, g.GroupKey, share) {
			if expectsRoles && sc.Target.RoleARN == "" {
				sc.condition.Placeholder = s.placeholderOf(known, &sc.Schedule)
			}
			group.Targets = append(group.Targets, sc.condition.Target)
			// A postponed schedule may be more overdue than the schedule that wakes first.
			if !sc.Paused && !awaitsRole(&sc.Schedule, facts) && (longestDue == nil || sc.Due < longestDue.Due) {
				longestDue = new(sc.Schedule)
			}
		}
		facts.Targets = append(facts.Targets, group)
		if longestDue != nil && targetadmin.IsOverdue(longestDue.Due, facts.Now) {
			facts.Problems = append(facts.Problems, targetadmin.Overdue(s.node, scheduleSubject(longestDue.Key), longestDue.Due, longestDue.Target.ARN))
		}
		if f := g.LastFailure; f.Schedule != "" && facts.Now.Sub(f.Time) < loss.Window {
			facts.Problems = append(facts.Problems, failed(scheduler.Key{Group: g.GroupKey, Name: f.Schedule}, f.Outcome))
		}
	}
}

// awaitsRole reports whether a schedule was just postponed because its role is denied, which target-denied reports.
func awaitsRole(sc *scheduler.Schedule, facts *trouble.Facts) bool {
	return sc.Last.Result == scheduler.AwaitingRole && !targetadmin.IsOverdue(sc.Last.Time, facts.Now)
}

// sample yields the first size schedules of a group, then up to size more that have a subscription. A schedule has a
// subscription only while it has pending deliveries, paused delivery or dead letters.
func (s *service) sample(in *targetadmin.Inspector, group scheduler.GroupKey, size int) iter.Seq[inspectedSchedule] {
	return func(yield func(inspectedSchedule) bool) {
		last, n := scheduler.Key{Group: group}, 0
		for sc := range s.inspectSchedules(in, last, "") {
			if n == size {
				slices.Values(s.subscribedAfter(in, last, size))(yield)
				return
			}
			if last, n = sc.Key, n+1; !yield(sc) {
				return
			}
		}
	}
}

// subscribedAfter examines a group's first size subscriptions, and returns their schedules that sort after last.
func (s *service) subscribedAfter(in *targetadmin.Inspector, last scheduler.Key, size int) (found []inspectedSchedule) {
	topic := last.Group.Topic()
	from := func(v raftfsm.View, first target.Target) iter.Seq[target.Target] {
		return func(yield func(target.Target) bool) {
			for key, t := range v.Topics().Targets(sns.SubscriptionKey{Topic: topic, ID: sns.SubscriptionID(first.ID)}) {
				if key.Topic != topic || !yield(t) {
					return
				}
			}
		}
	}
	read := func(v raftfsm.View, t target.Target) *inspectedSchedule {
		source := trouble.SubjectOfSource(t.SourceARN)
		if sc, ok := scheduler.Lookup(v, scheduleKey(source.Account, source.Name)); ok && sc.Name > last.Name {
			return new(inspect(in, v, sc))
		}
		return nil
	}
	for sc := range targetadmin.Scan(s.node, target.Target{}, from, read) {
		if size--; size < 0 {
			break
		}
		if sc != nil {
			found = append(found, *sc)
		}
	}
	return found
}

// failed returns the finding for a failed occurrence. The schedule may have been deleted since its last occurrence.
func failed(key scheduler.Key, o scheduler.Outcome) trouble.Problem {
	return trouble.Problem{
		Kind: "schedule-failed", Severity: trouble.Warning, Subject: scheduleSubject(key), Since: o.Time,
		Describe: func(site trouble.Site) (string, string) {
			text := fmt.Sprintf("An occurrence of the schedule was %v. It is the most recent failure in the group.", describeOutcome(o))
			if o.Result == scheduler.DeadLettered {
				text += " To retry it, use " + trouble.CommandLine("holdfast", "schedule", "redrive", "--account", key.Group.Account, "--group="+key.Group.Name) +
					" " + trouble.Operand(key.Name) + ". " +
					"If the schedule has been deleted, move the message out of its dead-letter queue with holdfast queue redrive --to."
			}
			return text, trouble.CommandLine("holdfast", "schedule", "list", "--account", key.Group.Account, "--group="+key.Group.Name, "--admin", site.Admin)
		},
	}
}

func missed(account string, c scheduler.Counters) trouble.Problem {
	return trouble.Problem{
		Kind: "schedules-missed", Severity: trouble.Warning, Subject: adminapi.Account(account), Since: c.LastMiss,
		Describe: func(site trouble.Site) (string, string) {
			return fmt.Sprintf("A recurring schedule fired once for several occurrences, after an outage, throttling or a restore. "+
					"Occurrences that the account's schedules have missed in total: %d.", c.Missed),
				trouble.CommandLine("holdfast", "schedule", "list", "--account", account, "--admin", site.Admin)
		},
	}
}
