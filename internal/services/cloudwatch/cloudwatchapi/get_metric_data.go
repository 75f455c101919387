package cloudwatchapi

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/httpapi/awsshape"
	"holdfast.internal/internal/services/cloudwatch/metricquery"
)

// maxDatapoints is both the default and the maximum number of data points in a response.
const maxDatapoints = 100_800

var timezonePattern = regexp.MustCompile(`^[+-]\d{4}$`)

func getMetricData(r *awsapi.Request) error {
	in := inputOf(r)
	in.Require("MetricDataQueries", "StartTime", "EndTime")
	queries, start, end := readQueries(in, "MetricDataQueries"), in.Time("StartTime"), in.Time("EndTime")
	page := dataPage{
		ascending: in.Enum("ScanBy", "TimestampDescending", "TimestampAscending") == "TimestampAscending",
		limit:     min(cmp.Or(in.Positive("MaxDatapoints", awsshape.Unlimited), maxDatapoints), maxDatapoints),
	}
	token := in.Text("NextToken", 0, awsshape.Unlimited)
	// The time zone is validated but unused: it only affects time variables in labels, which Holdfast rejects.
	options, _ := in.Structure("LabelOptions")
	if zone := options.Text("Timezone", 0, awsshape.Unlimited); zone != "" && !timezonePattern.MatchString(zone) {
		options.Violate("Timezone", zone, "satisfy regular expression pattern: "+timezonePattern.String())
	}
	if err := cmp.Or(in.Err(), checkTimes(start, end, errValidation), checkAccounts(r, queries)); err != nil {
		return err
	}
	if !page.resume(token) {
		return errInvalidNextToken.With("The NextToken is not valid for this request.")
	}
	plan, err := metricquery.Compile(queries)
	if err != nil {
		return queryError(err)
	}
	minutes, err := awaitRange(r, start, end)
	if err != nil {
		return err
	}
	reserved := 0
	results, err := plan.Evaluate(metricquery.Request{
		Store: r.Config.Metrics, Account: r.Caller.Account, Region: r.Settings.Region, Range: minutes,
		Reserve: func(bytes int) error {
			reserved = bytes
			return r.ReserveResponse(bytes)
		},
	})
	if err != nil {
		return queryError(err)
	}
	if err := r.ReserveResponse(reserved + responseSize(results, page.limit)); err != nil {
		return err
	}
	writeMetricData(r, results, page)
	return nil
}

// responseSize estimates the memory, in bytes, needed to select and encode the data points of a page.
func responseSize(results []metricquery.Result, limit int) int {
	const perPoint, perWrittenPoint = 8, 100
	points := 0
	for _, result := range results {
		points += len(result.Points)
	}
	return points*perPoint + min(points, limit)*perWrittenPoint
}

func writeMetricData(r *awsapi.Request, results []metricquery.Result, page dataPage) {
	out := awsshape.Write(r)
	parts, next := page.cut(results)
	var times []time.Time
	var values []float64
	awsshape.WriteList(out, "MetricDataResults", parts, func(part resultPart) {
		times, values = times[:0], values[:0]
		for _, i := range part.points {
			times, values = append(times, timeOfMinute(r, part.Start(i))), append(values, part.Points[i].Value)
		}
		out.Text("Id", part.ID)
		out.Text("Label", part.Label)
		out.Times("Timestamps", times)
		out.Floats("Values", values)
		if part.more || part.NotRetained || part.Truncated {
			out.Text("StatusCode", "PartialData")
		} else {
			out.Text("StatusCode", "Complete")
		}
		if messages := messagesOf(part.Notes); messages != nil {
			writeMessages(out, messages)
		}
	})
	out.OptionalText("NextToken", next)
	var messages []messageData
	if slices.ContainsFunc(results, func(result metricquery.Result) bool { return result.Truncated }) {
		messages = []messageData{{"MaxMetricsExceeded", fmt.Sprintf("Maximum number of allowed metrics exceeded. A SEARCH returns at most %d.", metricquery.MaxSearchResults)}}
	}
	writeMessages(out, messages)
}

type messageData struct{ code, value string }

func messagesOf(n metricquery.Notes) (messages []messageData) {
	if n.Units != nil {
		messages = append(messages, messageData{"MultipleUnits", "Multiple units returned: '[" + strings.Join(n.Units, ", ") + "]'"})
	}
	if n.NotRetained {
		messages = append(messages, messageData{"HistoryNotRetained", "History is retained only for the busiest resources and for the metrics of alarms."})
	}
	if n.Incomplete {
		messages = append(messages, messageData{"IncompletePeriods", "Some values omit minutes that this node did not record."})
	}
	return messages
}

func writeMessages(out awsshape.Output, messages []messageData) {
	awsshape.WriteList(out, "Messages", messages, func(m messageData) {
		out.Text("Code", m.code)
		out.Text("Value", m.value)
	})
}
