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
	logMember(p, "eventSourceArn", nonZero(c.body.EventSourceARN))
	logMember(p, "functionName", c.body.FunctionName)
	logMember(p, "enabled", c.body.Enabled)
	logMember(p, "batchSize", c.body.BatchSize)
	logMember(p, "maximumBatchingWindowInSeconds", c.body.MaximumBatchingWindowInSeconds)
	if types := c.body.FunctionResponseTypes; types != nil {
		p.Set("functionResponseTypes", types)
	}
	p.Map("tags", wire.Map{JSON: "Tags"})
	if c.body.FilterCriteria != nil {
		p.Set("filterCriteria", audit.Hidden)
	}
	if scaling := c.body.ScalingConfig; scaling != nil {
		p.Set("maximumConcurrency", valueOr(scaling.MaximumConcurrency, 0))
	}
	if keys := c.Query["tagKeys"]; keys != nil {
		p.Set("tagKeys", keys)
	}
	tagged, _ := taggedKey(r)
	key := lambda.Key{Account: account, UUID: cmp.Or(c.created, tagged.UUID, c.Name)}
	if _, ok := wire.ParseUUID(key.UUID); !ok {
		return nil
	}
	return []audit.Resource{{ARN: key.ARN(r.Settings.ARNs()), Account: account, Type: "AWS::Lambda::EventSourceMapping"}}
}

func logMember[T any](p awsapi.Parameters, name string, value *T) {
	if value != nil {
		p.Set(name, *value)
	}
}
