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
		{Name: "CreateFunction", Rule: mayCreateFunction, Run: createFunction, Upload: []string{"Code", "ZipFile"}},
		{Name: "GetFunction", Rule: onFunction, Run: getFunction},
		{Name: "GetFunctionConfiguration", Rule: onFunction, Run: getFunctionConfiguration},
		{Name: "UpdateFunctionConfiguration", Rule: mayConfigure, Run: updateFunctionConfiguration},
		{Name: "UpdateFunctionCode", Rule: onLatest, Run: updateFunctionCode, Upload: []string{"ZipFile"}},
		{Name: "DeleteFunction", Rule: onFunction, Run: deleteFunction},
		{Name: "ListFunctions", Rule: awsapi.OnAccount, Run: listFunctions},
		{Name: "PublishVersion", Rule: onLatest, Run: publishVersion},
		{Name: "ListVersionsByFunction", Rule: onLatest, Run: listVersionsByFunction},
		{Name: "GetFunctionCodeSigningConfig", Rule: onLatest, Run: getFunctionCodeSigningConfig},
		{Name: "PutFunctionConcurrency", Rule: onLatest, Run: putFunctionConcurrency},
		{Name: "GetFunctionConcurrency", Rule: onLatest, Run: getFunctionConcurrency},
		{Name: "DeleteFunctionConcurrency", Rule: onLatest, Run: deleteFunctionConcurrency},
		{Name: "AddPermission", Rule: mayAddPermission, Run: addPermission},
		{Name: "GetPolicy", Rule: onFunction, Run: getPolicy},
		{Name: "RemovePermission", Rule: mayRemovePermission, Run: removePermission},
		{Name: "PutFunctionEventInvokeConfig", Rule: onLatest, Run: putFunctionEventInvokeConfig},
		{Name: "GetFunctionEventInvokeConfig", Rule: onLatest, Run: getFunctionEventInvokeConfig},
		{Name: "DeleteFunctionEventInvokeConfig", Rule: onLatest, Run: deleteFunctionEventInvokeConfig},
	})
	return &awsapi.Service{
		Name: lambda.Name, Actions: actions, Claim: claim(actions),
		ConditionKey: conditionKey,
		Conditions:   conditions, Code: errorOfCode, Message: errorMessage, AppendError: appendError,
		AuditResources: auditResources,
	}
}
