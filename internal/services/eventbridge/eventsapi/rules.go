package eventsapi

import (
	"cmp"

	"holdfast.internal/httpapi/words"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/httpapi/awsshape"
	"holdfast.internal/internal/services/eventbridge/calendar"
	"holdfast.internal/internal/services/eventbridge/events"
	"holdfast.internal/sns"
)

// Maximum lengths from AWS's API model, in characters.
const (
	maxPattern  = 4096
	maxSchedule = 256
)

func readState(in input) events.RuleState {
	state := in.Enum("State", string(events.Enabled), string(events.Disabled), string(events.EnabledWithCloudTrail))
	return cmp.Or(events.RuleState(state), events.Enabled)
}

func readPutRule(in input) (events.PutRule, error) {
	config := events.RuleConfig{
		Pattern:     in.Text("EventPattern", 0, maxPattern),
		Schedule:    in.Text("ScheduleExpression", 0, maxSchedule),
		State:       readState(in),
		Description: in.Text("Description", 0, maxDescription),
		RoleARN:     in.Text("RoleArn", 1, maxARN),
	}
	tags := in.Tags()
	s, err := in.subject()
	if err == nil {
		err = cmp.Or(checkTriggers(s.Bus, config), awsshape.CheckTags(tags, errValidation))
	}
	return events.PutRule{RuleKey: s.RuleKey, Config: config, Tags: tags}, err
}

func checkTriggers(bus events.BusKey, c events.RuleConfig) error {
	switch {
	case c.Pattern == "" && c.Schedule == "":
		return validationError("Parameter(s) EventPattern or ScheduleExpression must be specified.")
	case c.Schedule != "" && bus.Name != events.DefaultBus:
		return validationError("ScheduleExpression is supported only on the default event bus.")
	}
	if c.Schedule != "" {
		if _, err := calendar.Parse(calendar.Rule, c.Schedule, ""); err != nil {
			return validationError("Parameter ScheduleExpression is not valid. Reason: %s.", calendar.Reason(err))
		}
	}
	if c.Pattern != "" {
		if _, err := sns.ParseEventPattern(c.Pattern); err != nil {
			return errInvalidPattern.With(words.EventPattern(err))
		}
	}
	return nil
}

func putRule(r *awsapi.Request) error {
	c, err := readPutRule(inputOf(r))
	if err != nil {
		return err
	}
	schedule, _ := calendar.Parse(calendar.Rule, c.Config.Schedule, "") // valid or absent
	if err := r.RequireVersion(schedule.Since()); err != nil {
		return err
	}
	if _, err := awsapi.Do[any](r, c); err != nil {
		return err
	}
	r.Out.Text("RuleArn", c.ARN(r.Settings.ARNs()))
	return nil
}

func writeRule(r *awsapi.Request, rule events.Rule) {
	out := awsshape.Write(r)
	out.Text("Name", rule.Name)
	out.Text("Arn", rule.ARN(r.Settings.ARNs()))
	out.OptionalText("EventPattern", rule.Pattern)
	out.OptionalText("ScheduleExpression", rule.Schedule)
	out.Text("State", string(rule.State))
	out.OptionalText("Description", rule.Description)
	out.OptionalText("RoleArn", rule.RoleARN)
	out.Text("EventBusName", rule.Bus.Name)
}

func describeRule(r *awsapi.Request) error {
	s, err := inputOf(r).subject()
	if err != nil {
		return err
	}
	rule, err := awsapi.Do[events.Rule](r, events.GetRule(s))
	if err != nil {
		return err
	}
	writeRule(r, rule)
	r.Out.Text("CreatedBy", rule.Bus.Account)
	return nil
}

func setRuleState(state events.RuleState) func(*awsapi.Request) error {
	return func(r *awsapi.Request) error {
		s, err := inputOf(r).subject()
		if err == nil {
			_, err = awsapi.Do[any](r, events.SetRuleState{RuleKey: s.RuleKey, State: state})
		}
		return err
	}
}

// deleteRule ignores Force, as AWS does for a rule that is not managed by one of its services.
func deleteRule(r *awsapi.Request) error {
	s, err := inputOf(r).subject()
	if err == nil {
		_, err = awsapi.Do[any](r, events.DeleteRule(s))
	}
	return err
}

func listRules(r *awsapi.Request) error {
	in := inputOf(r)
	rules, err := rulePage(r, in, in.Matching("NamePrefix", 1, maxName, namePattern), "")
	if err != nil {
		return err
	}
	awsshape.WriteList(awsshape.Write(r), "Rules", rules, func(rule events.Rule) { writeRule(r, rule) })
	return nil
}

func listRuleNamesByTarget(r *awsapi.Request) error {
	in := inputOf(r)
	in.Require("TargetArn")
	rules, err := rulePage(r, in, "", in.Text("TargetArn", 1, maxARN))
	if err != nil {
		return err
	}
	names := make([]string, len(rules))
	for i := range rules {
		names[i] = rules[i].Name
	}
	awsshape.Write(r).Texts("RuleNames", names)
	return nil
}

// rulePage returns a page of rules, and writes NextToken to the response if there are more.
func rulePage(r *awsapi.Request, in input, prefix, targetARN string) ([]events.Rule, error) {
	wanted, pageErr := in.page(prefix)
	s, err := in.subject()
	if err := cmp.Or(err, pageErr); err != nil {
		return nil, err
	}
	page, err := awsapi.Do[events.RulePage](r, events.ListRules{Bus: s.Bus, TargetARN: targetARN, Range: wanted})
	if page.More {
		writeNextToken(r, page.Rules[len(page.Rules)-1].Name)
	}
	return page.Rules, err
}
