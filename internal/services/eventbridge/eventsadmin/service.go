// Package eventsadmin exposes event buses, rules and targets to operators through admin API routes and Prometheus and
// CloudWatch metrics. It also collects the data from which their findings are derived.
//
// All of this state is replicated, so any node reads it locally.
package eventsadmin

import (
	"cmp"
	"iter"
	"net/http"
	"slices"
	"strings"

	"holdfast.internal/cluster"
	"holdfast.internal/internal/httpapi/adminapi"
	"holdfast.internal/internal/httpapi/adminhttp"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/services/eventbridge/events"
	"holdfast.internal/internal/services/eventbridge/targetadmin"
	"holdfast.internal/policy"
	"holdfast.internal/raftfsm"
	"holdfast.internal/trouble"
)

type service struct {
	node *cluster.Node
	port adminapi.Port
}

// New returns EventBridge's part of the admin API.
func New(node *cluster.Node, port adminapi.Port) adminapi.Part {
	s := &service{node, port}
	matchers := adminapi.Readers(queryBus)
	matchers.Sensitive = true
	resource := func(of trouble.SubjectType, lookup func(account, name string) *policy.Resource) adminapi.ResourceType {
		return adminapi.ResourceType{
			Type: of, Lookup: lookup,
			Metric: "holdfast_events_findings", MetricLabel: "resource", MetricHelp: "Active problems found on an event bus, or on a rule, which is named BUS/RULE.",
		}
	}
	return adminapi.Part{
		// The bus name is a query parameter, because a name such as ".." cannot be passed in a URL path.
		Routes: []adminapi.Route{
			adminapi.NewRoute("GET /buses", "ListEventBuses", adminapi.Readers(adminapi.QueryAccount), port.WhenReady(s.listBuses)),
			adminapi.NewRoute("GET /rules/{account}", "ListRules", adminapi.Readers(queryBus), port.WhenReady(s.listRules)),
			adminapi.NewRoute("POST /rules/{account}/match", "MatchEvent", matchers, port.WhenReady(s.match)).In(adminhttp.Lists),
		},
		Resources: []adminapi.ResourceType{resource(trouble.BusSubject, s.lookupBus), resource(trouble.RuleSubject, s.lookupRule)},
		FindARN:   s.findARN,
		Collect:   s.collect,
		Facts:     s.addFacts,
		Flow:      s.addFlow,
	}
}

func busKey(r *http.Request) events.BusKey {
	return events.BusKey{Account: r.PathValue("account"), Name: cmp.Or(r.FormValue("bus"), events.DefaultBus)}
}

func queryBus(r *http.Request, _ string) adminapi.Target { return busSubject(busKey(r)) }

func busSubject(k events.BusKey) trouble.Subject {
	return trouble.Subject{Type: trouble.BusSubject, Account: k.Account, Name: k.Name}
}

func ruleSubject(k events.RuleKey) trouble.Subject {
	return trouble.Subject{Type: trouble.RuleSubject, Account: k.Bus.Account, Name: k.Bus.Name + "/" + k.Name}
}

func (s *service) lookupBus(account, name string) *policy.Resource {
	return s.node.Resource(raftfsm.KeyOf(events.BusKey{Account: account, Name: name}.ResourceID())).Parsed()
}

func (s *service) lookupRule(account, name string) *policy.Resource {
	bus, rule, _ := strings.Cut(name, "/")
	return s.node.Resource(raftfsm.KeyOf(events.RuleKey{Bus: events.BusKey{Account: account, Name: bus}, Name: rule}.ResourceID())).Parsed()
}

func (s *service) findARN(text string) (found *policy.Resource) {
	arn, _ := arns.Parse(text)
	if arn.Service != events.Name {
		return nil
	}
	if name, ok := strings.CutPrefix(arn.Resource, "event-bus/"); ok {
		found = s.lookupBus(arn.Account, name)
	} else {
		found = s.lookupRule(arn.Account, trouble.SubjectOfSource(text).Name)
	}
	if found.ARN != text {
		return nil
	}
	return found
}

type bus struct {
	events.Bus
	stats target.Stats
}

// allBuses returns all buses, sorted by account and name. A default bus is included only if it is in use or belongs to
// the cluster's own account.
func allBuses(n targetadmin.Viewer) []bus {
	found := map[events.BusKey]bus{}
	n.View(func(v raftfsm.View) {
		found[events.BusKey{Account: v.Settings().Account, Name: events.DefaultBus}] = bus{}
		for _, stats := range v.Topics().InternalTopics(target.Events) {
			found[events.BusKey{Account: stats.Account, Name: stats.Name}] = bus{stats: stats}
		}
	})
	from := func(v raftfsm.View, b events.Bus) iter.Seq[events.Bus] { return events.Buses(v, b.BusKey) }
	for b := range targetadmin.Scan(n, events.Bus{}, from, targetadmin.Keep) {
		found[b.BusKey] = bus{Bus: b, stats: found[b.BusKey].stats}
	}
	all := make([]bus, 0, len(found))
	for key, b := range found {
		b.BusKey = key
		all = append(all, b)
	}
	slices.SortFunc(all, func(a, b bus) int { return cmp.Or(cmp.Compare(a.Account, b.Account), cmp.Compare(a.Name, b.Name)) })
	return all
}

// scanRules yields the result of read for each rule on the bus whose name starts with prefix and sorts later than
// after.
func scanRules[R any](n targetadmin.Viewer, bus events.BusKey, prefix, after string, read func(raftfsm.View, events.Rule) R) iter.Seq[R] {
	from := func(v raftfsm.View, first events.Rule) iter.Seq[events.Rule] {
		return targetadmin.While(events.Rules(v, first.RuleKey), func(r events.Rule) bool { return strings.HasPrefix(r.Name, prefix) })
	}
	return targetadmin.Scan(n, events.Rule{RuleKey: events.RuleKey{Bus: bus, Name: max(prefix, after+"\x00")}}, from, read)
}

// inspectedRule is a rule together with the delivery status of each of its targets.
type inspectedRule struct {
	events.Rule
	arn        string
	conditions []targetadmin.Condition
}

func (s *service) inspectRules(in *targetadmin.Inspector, bus events.BusKey, prefix, after string) iter.Seq[inspectedRule] {
	topic := bus.Topic()
	return scanRules(s.node, bus, prefix, after, func(v raftfsm.View, r events.Rule) inspectedRule {
		rule := inspectedRule{Rule: r, arn: r.ARN(in.Scope)}
		for _, t := range r.Targets {
			c := in.Inspect(v, topic, target.Target{ID: target.ID(t.Subscription), SourceARN: rule.arn, Spec: t.Spec})
			c.Name = t.ID
			rule.conditions = append(rule.conditions, c)
		}
		return rule
	})
}

func (s *service) inspector() *targetadmin.Inspector {
	return targetadmin.NewInspector(s.node.Settings(), s.node.Now())
}
