package console

import (
	"context"
	"maps"
	"net/http"
	"slices"
	"time"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/services/sns/snsmetrics"
	"holdfast.internal/internal/services/sqs/sqsmetrics"
)

// metricPatience limits the wait for metrics. Reading them needs a leader, but the pages that show them do not.
const metricPatience = 3 * time.Second

// builtInMetrics returns metric names by namespace. ListMetrics omits those that have no datapoints yet.
func builtInMetrics() map[string][]string {
	metrics := map[string][]string{
		"AWS/Lambda": {"Errors", "Invocations", "Throttles"}, "AWS/Events": {"FailedInvocations", "Invocations"}, "Holdfast": {"Findings"},
	}
	for _, column := range slices.Concat(sqsmetrics.Schema.Columns, snsmetrics.Schema.Columns) {
		if column.Name != "" {
			metrics[column.Namespace] = append(metrics[column.Namespace], column.Name)
		}
	}
	return metrics
}

// suggestForAlarm adds the suggestions that the user may see. The form works without them.
func (v *request) suggestForAlarm(f *resourceForm) {
	metrics := builtInMetrics()
	if f.Denied == nil && len(v.session.NotReady) == 0 && v.httpRequest.Method != http.MethodPost {
		ctx, cancel := context.WithTimeout(v.httpRequest.Context(), metricPatience)
		defer cancel()
		var listed struct {
			Metrics []struct{ Namespace, MetricName string }
		}
		_ = v.api(f.Account).cloudWatch(ctx, "ListMetrics", struct{}{}, &listed)
		for _, m := range listed.Metrics {
			metrics[m.Namespace] = append(metrics[m.Namespace], m.MetricName)
		}
	}
	f.suggest(slices.Collect(maps.Keys(metrics)), "Namespace")
	names := metrics[f.value("Namespace")]
	if names == nil {
		names = slices.Concat(slices.Collect(maps.Values(metrics))...)
	}
	f.suggest(names, "MetricName")

	var topics []admin.Topic
	if route := "/topics" + (viewQuery{"account": f.Account}).With("limit", topicRows); v.may(http.MethodGet, route) == nil {
		_ = v.get(route, &topics)
	}
	names = nil
	for _, t := range topics {
		names = append(names, t.Name)
	}
	f.suggest(names, alarmActionMembers...)
}
