package eventsadmin

import (
	"errors"
	"net/http"

	"holdfast.internal/internal/httpapi/adminapi"
	"holdfast.internal/internal/services/eventbridge/eventformat"
	"holdfast.internal/internal/services/eventbridge/eventrule"
	"holdfast.internal/internal/services/eventbridge/targetadmin"
	"holdfast.internal/sns"
)

const (
	// dryRunID is a placeholder for the event ID that PutEvents would assign.
	dryRunID = "00000000-0000-0000-0000-000000000000"
	// maxMatchText is the total size of target bodies at which a page ends early. A single body can be a megabyte.
	maxMatchText = 1 << 20

	withheldBody = "(the body requires the events:ListTargetsByRule permission)"
	failed       = "failed"
)

// match performs a dry run of PutEvents on a page of rules. Patterns and inputs are evaluated outside the state lock.
func (s *service) match(w http.ResponseWriter, r *http.Request) {
	var entry Event
	if err := s.port.Decode(r, &entry); err != nil {
		s.port.Fail(w, err)
		return
	}
	page, err := targetadmin.NewPager[RuleMatch](r)
	if err == nil {
		err = entry.validate()
	}
	if err != nil {
		s.port.Reject(w, http.StatusBadRequest, err.Error())
		return
	}
	b, found := s.requestedBus(w, r)
	if !found {
		return
	}
	run := dryRun{service: s, request: r, now: int64(s.node.Now())}
	run.event = eventrule.NewEvent(string((&eventformat.Event{
		ID: dryRunID, Source: entry.Source, DetailType: entry.DetailType, Detail: entry.Detail, Resources: entry.Resources,
		Account: b.Account, Region: s.node.Settings().Region, Time: run.now,
	}).Append(nil)))
	run.event.StateVersion = s.node.Settings().Version
	for rule := range s.inspectRules(s.inspector(), b.BusKey, r.FormValue("prefix"), page.After) {
		if run.bodyBytes >= maxMatchText || r.Context().Err() != nil {
			page.End()
			break
		}
		if !page.Add(rule.Name, run.tryRule(&rule)) {
			break
		}
	}
	s.port.Respond(w, Matches{run.event.JSON(), page.Page})
}

func (e *Event) validate() error {
	switch {
	case e.Source == "" || e.DetailType == "":
		return errors.New("the event needs a source and a detail type")
	case !eventformat.ValidDetail(e.Detail):
		return errors.New("the event's detail must be a JSON object")
	}
	return nil
}

type dryRun struct {
	*service
	request   *http.Request
	event     *eventrule.Event
	now       int64
	bodyBytes int
}

func (d *dryRun) tryRule(rule *inspectedRule) RuleMatch {
	m := RuleMatch{Rule: rule.Name}
	switch {
	case !targetadmin.MayRead(d.port, d.request, ruleSubject(rule.RuleKey)):
		m.Reason = "not tested: that requires the holdfast:Read permission on the rule"
		return m
	case !rule.Enabled():
		m.Reason = "the rule is disabled"
		return m
	case rule.CompiledPattern() == nil:
		m.Reason = "the rule has a schedule, and no pattern"
		return m
	}
	matched, _, undecided := d.event.Match(rule.CompiledPattern())
	if m.Matched = matched || undecided != nil; !m.Matched {
		m.Reason = "the event does not match the pattern"
		for _, line := range d.event.Explain(rule.CompiledPattern(), rule.Pattern) {
			m.Pattern = append(m.Pattern, PatternLine{line.Text, mismatch(line)})
		}
		return m
	}
	if len(rule.Targets) == 0 {
		m.Reason = "the rule has no targets"
	}
	for i := range rule.Targets {
		m.Targets = append(m.Targets, d.tryTarget(rule, i, undecided))
	}
	return m
}

// tryTarget predicts the delivery to the rule's i-th target. A non-nil failure from the pattern fails every target.
func (d *dryRun) tryTarget(rule *inspectedRule, i int, failure *eventrule.Failure) TargetMatch {
	t, condition := rule.Targets[i], rule.conditions[i].Describe(d.port, d.request)
	m := TargetMatch{ID: t.ID, ARN: t.ARN, Outcome: "delivered"}
	if input := t.CompiledInput(); input != nil && failure == nil {
		var body string
		body, _, failure = input.Apply(d.event, eventrule.Rule{ARN: rule.arn, Name: rule.Name}, d.now)
		d.bodyBytes += len(body)
		if !d.seesInputs(rule) {
			body = withheldBody
		}
		m.Body = &body
	}
	switch {
	case failure != nil:
		m.Outcome, m.Reason, m.Body = failed, failure.Message, nil
	case condition.Problem != "":
		m.Outcome, m.Reason = failed, condition.Problem
	case condition.Paused:
		m.Outcome, m.Reason = "held", "the target is paused"
	}
	return m
}

// seesInputs reports whether the caller may read the inputs of a rule's targets, which can hold secrets.
func (d *dryRun) seesInputs(rule *inspectedRule) bool {
	return d.port.Allows(d.request, adminapi.Rule{Target: adminapi.Fixed(ruleSubject(rule.RuleKey)), Actions: []string{"events:ListTargetsByRule"}})
}

func mismatch(line sns.FilterLine) string {
	switch line.Objection {
	case sns.KeyMissing:
		return "the event has no value for this field"
	case sns.ValueDiffers:
		return "the event has " + line.Found
	case sns.NotANumber:
		return "the event has " + line.Found + ", which is a string, not a number"
	case sns.ValuesApart:
		return "the value matches, but not in the same array element as the other fields"
	}
	return ""
}
