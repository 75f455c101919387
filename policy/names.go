package policy

import (
	"slices"
	"strings"

	"holdfast.internal/internal/pure/typo"
	"holdfast.internal/internal/pure/unicode15"
)

// actionsOf lists, by service, the valid actions, so that mistyped ones can be reported (service authorization
// reference, "Actions, resources, and condition keys").
var actionsOf = map[string][]string{
	"sqs": slices.Concat(grantable, ownersOnly),
	"sns": slices.Concat(topicScope, []string{
		"CheckIfPhoneNumberIsOptedOut", "ConfirmSubscription", "CreatePlatformApplication", "CreatePlatformEndpoint",
		"CreateSMSSandboxPhoneNumber", "CreateTopic", "DeleteEndpoint", "DeletePlatformApplication", "DeleteSMSSandboxPhoneNumber",
		"GetEndpointAttributes", "GetPlatformApplicationAttributes", "GetSMSAttributes", "GetSMSSandboxAccountStatus",
		"GetSubscriptionAttributes", "ListEndpointsByPlatformApplication", "ListOriginationNumbers", "ListPhoneNumbersOptedOut",
		"ListPlatformApplications", "ListSMSSandboxPhoneNumbers", "ListSubscriptions", "ListTopics", "OptInPhoneNumber",
		"SetEndpointAttributes", "SetPlatformApplicationAttributes", "SetSMSAttributes", "SetSubscriptionAttributes", "Unsubscribe",
		"VerifySMSSandboxPhoneNumber",
	}),
	"holdfast": {"Admin", "Read"},
}

// lambdaActions are the main Lambda actions that Holdfast authorizes. AWS has many more, so an unknown Lambda action is reported
// only if it looks like a typo of one of these.
var lambdaActions = []string{
	"CreateEventSourceMapping", "DeleteEventSourceMapping", "GetEventSourceMapping", "ListEventSourceMappings",
	"UpdateEventSourceMapping", "GetFunction", "GetFunctionConfiguration", "ListTags", "TagResource", "UntagResource",
	"CreateFunction", "DeleteFunction", "ListFunctions", "UpdateFunctionCode", "UpdateFunctionConfiguration", "InvokeFunction",
	"PublishVersion", "ListVersionsByFunction", "AddPermission", "RemovePermission", "GetPolicy",
}

func isMistypedLambdaAction(action string) bool {
	name, isLambda := strings.CutPrefix(unicode15.ToLower(action), "lambda:")
	return isLambda && !strings.ContainsAny(name, "*?") &&
		slices.ContainsFunc(lambdaActions, func(served string) bool { return typo.Of(name, unicode15.ToLower(served)) })
}

// batchCalls are API calls that are not policy actions. Each is authorized as its non-batch action.
var batchCalls = []string{"sqs:SendMessageBatch", "sqs:DeleteMessageBatch", "sqs:ChangeMessageVisibilityBatch", "sns:PublishBatch"}

// isUnknownAction reports whether action, which may have wildcards, matches no action of its service.
func isUnknownAction(action string) bool {
	service, pattern, _ := strings.Cut(action, ":")
	names, known := actionsOf[unicode15.ToLower(service)]
	return action != unicode15.TrimSpace(action) || isMistypedLambdaAction(action) ||
		known && !slices.ContainsFunc(names, func(name string) bool { return likeFold(new(budget), name, pattern) })
}

// keysOf lists the valid condition keys by prefix, including keys that Holdfast never sets (IAM user guide, "AWS global
// condition context keys").
var keysOf = map[string][]string{
	"aws": {
		"AssumedRoot", "CalledVia*", "ChatbotSourceArn", "CurrentTime", "Ec2InstanceSourcePrivateIPv4", "Ec2InstanceSourceVpc",
		"EpochTime", "FederatedProvider", "IsMcpServiceAction", "MultiFactorAuthAge", "MultiFactorAuthPresent", "PrincipalAccount",
		"PrincipalArn", "PrincipalIsAWSService", "PrincipalOrgID", "PrincipalOrgPaths", "PrincipalServiceName",
		"PrincipalServiceNamesList", "PrincipalTag/*", "PrincipalType", "Referer", "RequestedRegion", "RequestTag/*",
		"ResourceAccount", "ResourceOrgID", "ResourceOrgPaths", "ResourceTag/*", "RoleSessionName", "SecureTransport", "SourceAccount",
		"SourceArn", "SourceIdentity", "SourceIp", "SourceOrgID", "SourceOrgPaths", "SourceOwner", "SourceVpc*", "TagKeys",
		"TokenIssueTime", "UserAgent", "userid", "username", "ViaAWS*Service", "Vpce*", "VpcSourceIp",
	},
	"lambda": {
		"CodeSigningConfigArn", "EventSourceToken", "FunctionArn", "FunctionUrlAuthType", "InvokedViaFunctionUrl", "Layer", "Principal",
		"SecurityGroupIds", "SourceFunctionArn", "SubnetIds", "VpcIds",
	},
	"sns": {"Endpoint", "Protocol"},
	"sqs": {},
}

func isUnknownKey(key string) bool {
	prefix, name, found := strings.Cut(key, ":")
	patterns, known := keysOf[unicode15.ToLower(prefix)]
	return !found || prefix != unicode15.TrimSpace(prefix) ||
		known && !slices.ContainsFunc(patterns, func(pattern string) bool { return likeFold(new(budget), name, pattern) })
}

func containsFold(names []string, name string) bool {
	return slices.ContainsFunc(names, func(n string) bool { return unicode15.EqualFold(n, name) })
}
