package lambdaapi

import (
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/services/lambda"
)

// Service returns the Lambda API.
func Service() *awsapi.Service {
	actions := awsapi.Actions(lambda.Name, []awsapi.Action{
		{Name: "CreateEventSourceMapping", Rule: mayCreate, Run: createMapping},
		{Name: "GetEventSourceMapping", Rule: onMapping, Run: getMapping},
		{Name: "UpdateEventSourceMapping", Rule: mayUpdate, Run: updateMapping},
		{Name: "DeleteEventSourceMapping", Rule: onMapping, Run: deleteMapping},
		{Name: "ListEventSourceMappings", Rule: awsapi.OnAccount, Run: listMappings},
		{Name: "ListTags", Rule: onTags, Run: listTags},
		{Name: "TagResource", Rule: onTags, Run: tagResource},
		{Name: "UntagResource", Rule: onTags, Run: untagResource},
		{Name: "GetFunction", Rule: onFunction, Run: getFunction},
		{Name: "GetFunctionConfiguration", Rule: onFunction, Run: getFunctionConfiguration},
	})
	return &awsapi.Service{
		Name: lambda.Name, Actions: actions, Claim: claim(actions),
		ConditionKey: conditionKey,
		Conditions:   conditions, Code: errorOfCode, Message: errorMessage, AppendError: appendError,
		AuditResources: auditResources,
	}
}
