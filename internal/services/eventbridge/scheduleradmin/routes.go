package scheduleradmin

import (
	"fmt"
	"iter"
	"net/http"
	"strings"

	"holdfast.internal/internal/services/eventbridge/scheduler"
	"holdfast.internal/internal/services/eventbridge/targetadmin"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// visibleGroups yields the groups at or after first that the caller may see, filtered by the ?account= parameter.
func (s *service) visibleGroups(r *http.Request, first scheduler.GroupKey) iter.Seq[scheduler.Group] {
	account := r.FormValue("account")
	if first.Account < account {
		first = scheduler.GroupKey{Account: account}
	}
	return func(yield func(scheduler.Group) bool) {
		for g := range s.groups(first) {
			if account != "" && g.Account != account {
				return
			}
			if s.port.Sees(r, g.Account) && !g.Deleting && !yield(g) {
				return
			}
		}
	}
}

// listSchedules handles GET /schedules. Page cursors have the form ACCOUNT/GROUP/SCHEDULE.
func (s *service) listSchedules(w http.ResponseWriter, r *http.Request) {
	page, err := targetadmin.NewPager[Schedule](r)
	if err != nil {
		s.port.Reject(w, http.StatusBadRequest, err.Error())
		return
	}
	account, name, _ := strings.Cut(page.After, "/")
	after, group, prefix, in := scheduleKey(account, name), r.FormValue("group"), r.FormValue("prefix"), s.inspector()
	found := group == "" || group == scheduler.DefaultGroup || page.After != ""
	for g := range s.visibleGroups(r, after.Group) {
		if group != "" && g.Name != group {
			continue
		}
		found = true
		first := scheduler.Key{Group: g.GroupKey, Name: prefix}
		if g.GroupKey == after.Group {
			first.Name = max(prefix, after.Name+"\x00")
		}
		for sc := range s.inspectSchedules(in, first, prefix) {
			if !page.Add(g.Account+"/"+g.Name+"/"+sc.Name, s.describe(r, &sc)) {
				break
			}
		}
		if page.Next != "" {
			break
		}
	}
	if !found {
		s.port.Reject(w, http.StatusNotFound, fmt.Sprintf("schedule group %.64q does not exist", group))
		return
	}
	s.port.Respond(w, page.Page)
}

func (s *service) describe(r *http.Request, sc *inspectedSchedule) Schedule {
	d := Schedule{Account: sc.Group.Account, Group: sc.Group.Name, Name: sc.Name}
	if d.Withheld = !targetadmin.MayRead(s.port, r, scheduleSubject(sc.Key)); d.Withheld {
		return d
	}
	d.Expression, d.TimeZone, d.Target = sc.Expression, sc.Zone, sc.condition.Describe(s.port, r)
	d.Target.RoleIsPlaceholder = d.Target.RoleARN == "" // every schedule names a role
	if d.Target.RoleIsPlaceholder && r.FormValue("prefix") == sc.Name {
		d.Target.RoleARN = s.placeholderRole(&sc.Schedule)
	}
	d.StartMS, d.EndMS = int64(sc.Start), int64(sc.End)
	switch {
	case !sc.Enabled:
		d.State = "disabled"
	case sc.Completed && sc.Last.Result == scheduler.None:
		d.State = "never-fires"
	case sc.Completed:
		d.State = "completed"
	case sc.Paused:
		d.State, d.NextMS = "paused", int64(sc.Due)
	default:
		d.State, d.NextMS = "enabled", int64(sc.Due)
	}
	if sc.Last.Result != scheduler.None {
		d.Last = new(describeOutcome(sc.Last))
	}
	return d
}

// placeholderRole returns the RoleArn in a schedule's stored details, or "" if this node cannot read them. That may
// take a disk read, which is too slow for a whole list.
func (s *service) placeholderRole(sc *scheduler.Schedule) string {
	var fetch raftfsm.Fetch
	var found bool
	s.node.View(func(v raftfsm.View) { fetch, found = v.Body(sc.Revision, sqs.Copy{}) })
	if !found {
		return ""
	}
	body, err := fetch()
	if err != nil {
		return ""
	}
	details, _ := scheduler.ParseDetails(body)
	return details.RoleARN
}

func describeOutcome(o scheduler.Outcome) Outcome {
	described := Outcome{AtMS: int64(o.Time), Result: o.Result.String()}
	if o.Cause != 0 {
		described.Cause = o.Cause.String()
	}
	return described
}
