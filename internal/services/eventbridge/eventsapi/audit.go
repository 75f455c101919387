package eventsapi

import (
	"slices"

	"holdfast.internal/httpapi/audit"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/httpapi/awsshape"
	"holdfast.internal/internal/services/eventbridge/events"
)

// auditResources logs the parameters of a request, except for patterns and inputs, which may quote
// the content of events.
func auditResources(r *awsapi.Request, p awsapi.Parameters, account string) []audit.Resource {
	p.Texts("Name", "Rule", "EventBusName", "ResourceARN", "ScheduleExpression", "State", "RoleArn")
	p.Hidden("EventPattern")
	p.List("ids", awsshape.ListOf("Ids"))
	p.List("tagKeys", awsshape.ListOf("TagKeys"))
	auditTagsAndTargets(inputOf(r), p)

	in := inputOf(r)
	in.account = account
	if in.action == "PutEvents" {
		return auditEntries(in)
	}
	switch s, err := in.subject(); {
	case err != nil || s == subject{}:
		return nil
	case s.isBus():
		return []audit.Resource{auditBus(in, s.Bus)}
	default:
		return []audit.Resource{{ARN: s.ARN(in.scope), Account: account, Type: "AWS::Events::Rule"}}
	}
}

func auditBus(in input, bus events.BusKey) audit.Resource {
	return audit.Resource{ARN: bus.ARN(in.scope), Account: bus.Account, Type: "AWS::Events::EventBus"}
}

// auditEntries returns the distinct buses named by the entries of a PutEvents request.
func auditEntries(in input) (buses []audit.Resource) {
	entries, _ := in.entries()
	for i := range entries {
		if bus := auditBus(in, entries[i].bus); !slices.Contains(buses, bus) {
			buses = append(buses, bus)
		}
	}
	return buses
}

func auditTagsAndTargets(in input, p awsapi.Parameters) {
	tags, targets := map[string]any{}, map[string]any{}
	for _, t := range in.Tags() {
		tags[t.Key] = t.Value
	}
	for _, item := range in.Structures("Targets", maxTargetsInRequest) {
		spec := readSpec(item)
		t := map[string]any{"arn": spec.ARN}
		if spec.DeadLetterARN != "" {
			t["deadLetterArn"] = spec.DeadLetterARN
		}
		targets[item.Text("Id", 1, maxName)] = t
	}
	if len(tags) > 0 {
		p.Set("tags", tags)
	}
	if len(targets) > 0 {
		p.Set("targets", targets)
	}
}
