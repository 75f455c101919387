package cloudwatchapi

import (
	"slices"

	"holdfast.internal/internal/cluster/metricstore"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/httpapi/awsshape"
	"holdfast.internal/internal/pure/metricdata"
)

const (
	metricsPerPage = 500
	recentMinutes  = 180 // RecentlyActive=PT3H means 3 hours
)

func listMetrics(r *awsapi.Request) error {
	in := inputOf(r)
	filter := metricstore.Filter{Account: r.Caller.Account, Namespace: in.Text("Namespace", 1, 255), Name: in.Text("MetricName", 1, 255)}
	for _, d := range in.Structures("Dimensions", 10) {
		d.Require("Name")
		filter.Dimensions = append(filter.Dimensions, metricstore.Dimension(readDimension(d)))
	}
	if in.Enum("RecentlyActive", "PT3H") != "" {
		filter.ActiveSince = currentMinute(r) - recentMinutes
	}
	// Holdfast has no linked accounts, so IncludeLinkedAccounts only adds OwningAccounts to the response.
	withOwners, owner := in.Bool("IncludeLinkedAccounts", false), in.Text("OwningAccount", 1, 255)
	token := in.Text("NextToken", 0, awsshape.Unlimited)
	if err := in.Err(); err != nil {
		return err
	}
	if owner != "" && owner != r.Caller.Account {
		return errInvalidParameter.With("Holdfast does not support cross-account queries. The parameter OwningAccount must be the account of the caller.")
	}
	after, ok := awsapi.ReadPageToken(token, r.Action.Name)
	if token != "" && !ok {
		return errInvalidParameter.With("The parameter NextToken is not valid.")
	}
	if err := r.State.Sync(r.Context()); err != nil {
		return err
	}
	metrics, next := r.Config.Metrics.List(filter, after, metricsPerPage)
	out := awsshape.Write(r)
	awsshape.WriteList(out, "Metrics", metrics, func(stored metricstore.Metric) {
		m := metricdata.Metric{Namespace: stored.Namespace, Name: stored.Name}
		for _, d := range stored.Dimensions {
			m.Dimensions = append(m.Dimensions, metricdata.Dimension(d))
		}
		writeMetric(out, m)
	})
	if next != "" {
		out.Text("NextToken", awsapi.PageToken(r.Action.Name, next))
	}
	if withOwners {
		out.Texts("OwningAccounts", slices.Repeat([]string{r.Caller.Account}, len(metrics)))
	}
	return nil
}
