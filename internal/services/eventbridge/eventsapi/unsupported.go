package eventsapi

import (
	"strings"

	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/services/eventbridge/targetapi"
)

const (
	httpHint         = "Target a topic with an HTTP subscription."
	archiveHint      = "Use a FIFO topic with an archive."
	otherAccountHint = "Target a topic that the other account subscribes to."
)

// unsupportedOperations lists the EventBridge operations that Holdfast lacks, keyed by the hint in their error message.
var unsupportedOperations = map[string][]string{
	httpHint: {
		"CreateApiDestination", "DeleteApiDestination", "DescribeApiDestination", "ListApiDestinations", "UpdateApiDestination",
		"CreateConnection", "DeauthorizeConnection", "DeleteConnection", "DescribeConnection", "ListConnections", "UpdateConnection",
	},
	archiveHint: {
		"CreateArchive", "DeleteArchive", "DescribeArchive", "ListArchives", "UpdateArchive",
		"CancelReplay", "DescribeReplay", "ListReplays", "StartReplay",
	},
	otherAccountHint: {"PutPermission", "RemovePermission"},
	"": {
		"ActivateEventSource", "DeactivateEventSource", "DescribeEventSource", "ListEventSources", "PutPartnerEvents",
		"CreatePartnerEventSource", "DeletePartnerEventSource", "DescribePartnerEventSource", "ListPartnerEventSourceAccounts", "ListPartnerEventSources",
		"CreateEndpoint", "DeleteEndpoint", "DescribeEndpoint", "ListEndpoints", "UpdateEndpoint",
	},
}

func unsupportedActions() (list []awsapi.Action) {
	for hint, names := range unsupportedOperations {
		for _, name := range names {
			reject := func(*awsapi.Request) error { return targetapi.Unsupported(name, hint) }
			list = append(list, awsapi.Action{Name: name, Rule: awsapi.OnNothing, Run: reject, ReadOnly: strings.HasPrefix(name, "Describe")})
		}
	}
	return list
}

// unsupportedParameters are the target members that configure destination types that Holdfast does not support.
var unsupportedParameters = []struct{ name, hint string }{
	{"HttpParameters", httpHint},
	{name: "AppSyncParameters"},
	{name: "BatchParameters"},
	{name: "EcsParameters"},
	{name: "KinesisParameters"},
	{name: "RedshiftDataParameters"},
	{name: "RunCommandParameters"},
	{name: "SageMakerPipelineParameters"},
}
