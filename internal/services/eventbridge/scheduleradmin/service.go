// Package scheduleradmin exposes schedules and groups to operators through admin API routes, metrics and findings.
//
// This state is replicated, so any node reads it locally. The package never scans all schedules, and reads their
// stored details only for placeholder roles.
package scheduleradmin

import (
	"iter"
	"net/http"
	"strings"
	"sync/atomic"

	"holdfast.internal/cluster"
	"holdfast.internal/internal/httpapi/adminapi"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/services/eventbridge/scheduler"
	"holdfast.internal/internal/services/eventbridge/targetadmin"
	"holdfast.internal/policy"
	"holdfast.internal/raftfsm"
	"holdfast.internal/trouble"
)

type service struct {
	node *cluster.Node
	port adminapi.Port

	placeholderRoles atomic.Value // placeholders.roles of the latest health check
}

// New returns EventBridge Scheduler's part of the admin API.
func New(node *cluster.Node, port adminapi.Port) adminapi.Part {
	s := &service{node: node, port: port}
	resource := func(of trouble.SubjectType, lookup func(account, name string) *policy.Resource) adminapi.ResourceType {
		return adminapi.ResourceType{
			Type: of, Lookup: lookup, Metric: "holdfast_scheduler_findings", MetricLabel: "resource",
			MetricHelp: "Active problems found on a schedule group, or on a schedule, which is named GROUP/SCHEDULE.",
		}
	}
	return adminapi.Part{
		Routes: []adminapi.Route{
			adminapi.NewRoute("GET /schedules", "ListSchedules", adminapi.Readers(queryGroup), port.WhenReady(s.listSchedules)),
		},
		Resources: []adminapi.ResourceType{resource(trouble.ScheduleGroupSubject, s.lookupGroup), resource(trouble.ScheduleSubject, s.lookupSchedule)},
		FindARN:   s.findARN,
		Collect:   s.collect,
		Facts:     s.addFacts,
		Flow:      s.addFlow,
	}
}

// queryGroup returns the resource to authorize: the group in the ?group= parameter, or else the account.
func queryGroup(r *http.Request, own string) adminapi.Target {
	account := adminapi.QueryAccount(r, own)
	if name := r.FormValue("group"); name != "" {
		return groupSubject(scheduler.GroupKey{Account: account.Account, Name: name})
	}
	return account
}

func groupSubject(k scheduler.GroupKey) trouble.Subject {
	return trouble.Subject{Type: trouble.ScheduleGroupSubject, Account: k.Account, Name: k.Name}
}

func scheduleSubject(k scheduler.Key) trouble.Subject {
	return trouble.Subject{Type: trouble.ScheduleSubject, Account: k.Group.Account, Name: k.Group.Name + "/" + k.Name}
}

// scheduleKey builds a key from an account and a name of the form GROUP/SCHEDULE.
func scheduleKey(account, name string) scheduler.Key {
	group, name, _ := strings.Cut(name, "/")
	return scheduler.Key{Group: scheduler.GroupKey{Account: account, Name: group}, Name: name}
}

func (s *service) lookupGroup(account, name string) *policy.Resource {
	return s.node.Resource(raftfsm.KeyOf(scheduler.GroupKey{Account: account, Name: name}.ResourceID())).Parsed()
}

func (s *service) lookupSchedule(account, name string) *policy.Resource {
	return s.node.Resource(raftfsm.KeyOf(scheduleKey(account, name).ResourceID())).Parsed()
}

func (s *service) findARN(text string) *policy.Resource {
	arn, _ := arns.Parse(text)
	if arn.Service != scheduler.Name {
		return nil
	}
	kind, name, _ := strings.Cut(arn.Resource, "/")
	lookup := s.lookupSchedule
	if kind == string(trouble.ScheduleGroupSubject) {
		lookup = s.lookupGroup
	}
	if found := lookup(arn.Account, name); found.ARN == text {
		return found
	}
	return nil
}

// groups yields the groups at or after first, by account and name.
func (s *service) groups(first scheduler.GroupKey) iter.Seq[scheduler.Group] {
	from := func(v raftfsm.View, g scheduler.Group) iter.Seq[scheduler.Group] {
		return scheduler.Groups(v, g.GroupKey)
	}
	return targetadmin.Scan(s.node, scheduler.Group{GroupKey: first}, from, targetadmin.Keep)
}

// inspectedSchedule is a schedule together with the delivery status of its target.
type inspectedSchedule struct {
	scheduler.Schedule
	condition targetadmin.Condition
}

func inspect(in *targetadmin.Inspector, v raftfsm.View, sc scheduler.Schedule) inspectedSchedule {
	key := sc.Subscription()
	c := in.Inspect(v, key.Topic, target.Target{ID: target.ID(key.ID), SourceARN: sc.ARN(in.Scope), Spec: sc.Target})
	c.Idle, c.Paused = !sc.Enabled || sc.Completed, c.Paused || sc.Paused
	return inspectedSchedule{sc, c}
}

// inspectSchedules yields a group's schedules, starting at first.Name, for as long as their names start with prefix.
func (s *service) inspectSchedules(in *targetadmin.Inspector, first scheduler.Key, prefix string) iter.Seq[inspectedSchedule] {
	from := func(v raftfsm.View, first scheduler.Schedule) iter.Seq[scheduler.Schedule] {
		return targetadmin.While(scheduler.Schedules(v, first.Key), func(sc scheduler.Schedule) bool { return strings.HasPrefix(sc.Name, prefix) })
	}
	read := func(v raftfsm.View, sc scheduler.Schedule) inspectedSchedule { return inspect(in, v, sc) }
	return targetadmin.Scan(s.node, scheduler.Schedule{Key: first}, from, read)
}

func (s *service) inspector() *targetadmin.Inspector {
	return targetadmin.NewInspector(s.node.Settings(), s.node.Now())
}
