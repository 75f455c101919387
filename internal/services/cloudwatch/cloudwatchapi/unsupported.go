package cloudwatchapi

import (
	"strings"

	"holdfast.internal/internal/httpapi/awsapi"
)

// unsupportedOperations lists the operations in CloudWatch's API model that Holdfast does not implement.
var unsupportedOperations = []string{
	"AssociateDatasetKmsKey", "CreateResourceMetricsConfiguration", "DeleteAlarmMuteRule", "DeleteAnomalyDetector",
	"DeleteDashboards", "DeleteInsightRules", "DeleteMetricDataQueryDefinition", "DeleteMetricStream",
	"DeleteResourceMetricsConfiguration", "DescribeAlarmContributors", "DescribeAnomalyDetectors", "DescribeInsightRules",
	"DisableInsightRules", "DisassociateDatasetKmsKey", "EnableInsightRules", "GetAlarmMuteRule", "GetDashboard", "GetDataset",
	"GetInsightRuleReport", "GetMetricDataQueryDefinition", "GetMetricStream", "GetMetricWidgetImage", "GetOTelEnrichment",
	"GetResourceMetricsConfiguration", "ListAlarmMuteRules", "ListDashboards", "ListManagedInsightRules",
	"ListMetricDataQueryDefinitions", "ListMetricStreams", "PutAlarmMuteRule", "PutAnomalyDetector", "PutCompositeAlarm",
	"PutDashboard", "PutInsightRule", "PutLogAlarm", "PutManagedInsightRules", "PutMetricDataQueryDefinition", "PutMetricStream",
	"StartMetricStreams", "StartOTelEnrichment", "StopMetricStreams", "StopOTelEnrichment", "UpdateOTelEnrichment",
	"UpdateResourceMetricsConfiguration",
}

func unsupportedActions() (list []awsapi.Action) {
	for _, name := range unsupportedOperations {
		list = append(list, awsapi.Action{Name: name, Rule: awsapi.OnNothing, Run: rejectOperation, ReadOnly: strings.HasPrefix(name, "Describe")})
	}
	return list
}

func rejectOperation(r *awsapi.Request) error {
	return awsapi.UnknownOperation.With("Holdfast does not support the CloudWatch operation " + r.Action.Name + ". It supports metrics and metric alarms.")
}
