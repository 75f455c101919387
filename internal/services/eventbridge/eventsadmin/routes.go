package eventsadmin

import (
	"fmt"
	"net/http"
	"strings"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/services/eventbridge/events"
	"holdfast.internal/internal/services/eventbridge/targetadmin"
	"holdfast.internal/raftfsm"
)

func (s *service) listBuses(w http.ResponseWriter, r *http.Request) {
	page, err := targetadmin.NewPager[Bus](r)
	if err != nil {
		s.port.Reject(w, http.StatusBadRequest, err.Error())
		return
	}
	account, prefix := r.FormValue("account"), r.FormValue("prefix")
	for _, b := range allBuses(s.node) {
		cursor := b.Account + "/" + b.Name
		if cursor <= page.After || !s.port.Sees(r, b.Account) || account != "" && b.Account != account || !strings.HasPrefix(b.Name, prefix) {
			continue
		}
		listed := Bus{Account: b.Account, Name: b.Name, Withheld: true}
		if targetadmin.MayRead(s.port, r, busSubject(b.BusKey)) {
			listed = describeBus(b)
		}
		if !page.Add(cursor, listed) {
			break
		}
	}
	s.port.Respond(w, page.Page)
}

func describeBus(b bus) Bus {
	return Bus{
		Account: b.Account, Name: b.Name, Rules: b.Rules, Targets: b.stats.Targets, Pending: b.stats.Pending, Unfinished: b.stats.Waiting,
		Put: b.stats.Events, Unmatched: b.stats.Unmatched, Delivered: b.stats.Delivered, Failed: b.stats.Failed, DeadLettered: b.stats.DeadLettered,
	}
}

// requestedBus returns the bus that a request names. If the bus does not exist, it writes a 404 response.
func (s *service) requestedBus(w http.ResponseWriter, r *http.Request) (b bus, found bool) {
	b.BusKey = busKey(r)
	s.node.View(func(v raftfsm.View) {
		var stored events.Bus
		stored, found = events.LookupBus(v, b.BusKey)
		b.Rules = stored.Rules
		for _, stats := range v.Topics().InternalTopics(events.Name) {
			if stats.Account == b.Account && stats.Name == b.Name {
				b.stats = stats
			}
		}
	})
	if found = found && arns.IsAccountID(b.Account); !found {
		s.port.Reject(w, http.StatusNotFound, fmt.Sprintf("event bus %.256q does not exist in account %.64q", b.Name, b.Account))
	}
	return b, found
}

func (s *service) listRules(w http.ResponseWriter, r *http.Request) {
	page, err := targetadmin.NewPager[Rule](r)
	if err != nil {
		s.port.Reject(w, http.StatusBadRequest, err.Error())
		return
	}
	b, found := s.requestedBus(w, r)
	if !found {
		return
	}
	for rule := range s.inspectRules(s.inspector(), b.BusKey, r.FormValue("prefix"), page.After) {
		if !page.Add(rule.Name, s.describeRule(r, &rule)) {
			break
		}
	}
	s.port.Respond(w, RuleList{describeBus(b), page.Page})
}

func (s *service) describeRule(r *http.Request, rule *inspectedRule) Rule {
	if !targetadmin.MayRead(s.port, r, ruleSubject(rule.RuleKey)) {
		return Rule{Name: rule.Name, Withheld: true, Targets: []Target{}}
	}
	described := Rule{
		Name: rule.Name, ARN: rule.arn, Enabled: rule.Enabled(), Pattern: rule.Pattern, Schedule: rule.Schedule,
		Invocations: rule.Counters.Invocations, FailedInvocations: rule.Counters.FailedInvocations, Targets: []Target{},
	}
	if rule.TimerRunning() {
		described.NextMS = int64(rule.Due)
	}
	for i, t := range rule.Targets {
		d := rule.conditions[i].Describe(s.port, r)
		if d.RoleARN == "" && t.GivenRoleARN != "" {
			d.RoleARN, d.RoleIsPlaceholder = t.GivenRoleARN, true
		}
		described.Targets = append(described.Targets, Target{t.ID, d})
	}
	return described
}
