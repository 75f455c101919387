package lambdaapi

import (
	"cmp"

	"holdfast.internal/httpapi/audit"
	"holdfast.internal/httpapi/wire"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/services/lambda"
)

// auditResources logs the parameters of a request, except for filter patterns, which may quote
// the content of messages.
func auditResources(r *awsapi.Request, p awsapi.Parameters, account string) []audit.Resource {
	c := callOf(r)
	p.Map("tags", wire.Map{JSON: "Tags"})
	if keys := c.Query["tagKeys"]; keys != nil {
		p.Set("tagKeys", keys)
	}
	if c.function != nil {
		return auditFunction(r, p, account)
	}
	logMember(p, "eventSourceArn", nonZero(c.body.EventSourceARN))
	logMember(p, "functionName", c.body.FunctionName)
	logMember(p, "enabled", c.body.Enabled)
	logMember(p, "batchSize", c.body.BatchSize)
	logMember(p, "maximumBatchingWindowInSeconds", c.body.MaximumBatchingWindowInSeconds)
	if types := c.body.FunctionResponseTypes; types != nil {
		p.Set("functionResponseTypes", types)
	}
	if c.body.FilterCriteria != nil {
		p.Set("filterCriteria", audit.Hidden)
	}
	if scaling := c.body.ScalingConfig; scaling != nil {
		p.Set("maximumConcurrency", valueOr(scaling.MaximumConcurrency, 0))
	}
	tagged, _ := taggedKey(r)
	key := lambda.Key{Account: account, UUID: cmp.Or(c.created, tagged.UUID, c.Name)}
	if _, ok := wire.ParseUUID(key.UUID); !ok {
		return nil
	}
	return []audit.Resource{{ARN: key.ARN(r.Settings.ARNs()), Account: account, Type: "AWS::Lambda::EventSourceMapping"}}
}

// auditFunction logs the parameters that affect access or delivery. It logs only the presence of code, environment
// variables and tokens.
func auditFunction(r *awsapi.Request, p awsapi.Parameters, account string) []audit.Resource {
	c, ref := callOf(r), refOf(r)
	in := c.function
	logMember(p, "functionName", nonZero(ref.Name))
	logMember(p, "qualifier", nonZero(ref.qualifier))
	logMember(p, "statementId", cmp.Or(in.StatementID, nonZero(c.item)))
	p.Texts("Role", "Runtime", "Handler", "Action", "Principal", "SourceArn", "SourceAccount", "PrincipalOrgID")
	p.Numbers("Timeout", "ReservedConcurrentExecutions", "MaximumRetryAttempts", "MaximumEventAgeInSeconds")
	p.Hidden("EventSourceToken")
	logMember(p, "publish", nonZero(in.Publish))
	logMember(p, "onFailure", nonZero(in.DestinationConfig.OnFailure.Destination))
	if in.DeadLetterConfig != nil {
		p.Set("deadLetterTargetArn", in.DeadLetterConfig.TargetARN)
	}
	if in.Environment != nil {
		p.Set("environment", audit.Hidden)
	}
	if r.Upload().Given {
		p.Set("zipFile", audit.Hidden)
	}
	if ref.Account = account; ref.Name == "" {
		return nil
	}
	return []audit.Resource{{ARN: ref.ARN(r.Settings.ARNs()), Account: account, Type: "AWS::Lambda::Function"}}
}

func logMember[T any](p awsapi.Parameters, name string, value *T) {
	if value != nil {
		p.Set(name, *value)
	}
}
