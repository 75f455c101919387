package schedulerapi

import (
	"holdfast.internal/httpapi/audit"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/httpapi/awsshape"
	"holdfast.internal/internal/services/eventbridge/scheduler"
)

// auditResources logs the parameters of a request, except for Input, which is the content of a message.
func auditResources(r *awsapi.Request, p awsapi.Parameters, account string) []audit.Resource {
	p.Texts("GroupName", "NamePrefix", "ScheduleExpression", "ScheduleExpressionTimezone", "State", "ActionAfterCompletion")
	p.List("tagKeys", awsshape.ListOf("TagKeys"))
	auditTagsAndTarget(inputOf(r), p)

	in := inputOf(r)
	in.account = account
	switch key, err := in.subject(); {
	case err != nil || key.Group.Name == "":
		return nil
	case key.Name == "":
		return []audit.Resource{{ARN: key.Group.ARN(in.scope), Account: account, Type: "AWS::Scheduler::ScheduleGroup"}}
	default:
		return []audit.Resource{{ARN: key.ARN(in.scope), Account: account, Type: "AWS::Scheduler::Schedule"}}
	}
}

func auditTagsAndTarget(in input, p awsapi.Parameters) {
	tags := map[string]any{}
	for _, t := range in.Tags() {
		tags[t.Key] = t.Value
	}
	if len(tags) > 0 {
		p.Set("tags", tags)
	}
	t, ok := in.Structure("Target")
	if !ok {
		return
	}
	var d scheduler.Details
	spec := readTarget(t, &d)
	target := map[string]any{"arn": spec.ARN, "roleArn": d.RoleARN}
	if spec.DeadLetterARN != "" {
		target["deadLetterArn"] = spec.DeadLetterARN
	}
	if d.Input != "" {
		target["input"] = audit.Hidden
	}
	p.Set("target", target)
}
