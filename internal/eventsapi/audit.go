package eventsapi

import (
	"holdfast.internal/httpapi/audit"
	"holdfast.internal/internal/awsapi"
	"holdfast.internal/internal/awsshape"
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
	switch s, err := in.subject(); {
	case err != nil || s == subject{}:
		return nil
	case s.isBus():
		return []audit.Resource{{ARN: s.Bus.ARN(in.scope), Account: account, Type: "AWS::Events::EventBus"}}
	default:
		return []audit.Resource{{ARN: s.ARN(in.scope), Account: account, Type: "AWS::Events::Rule"}}
	}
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
