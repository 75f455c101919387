package cloudwatchadmin

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"unicode/utf8"

	"holdfast.internal/internal/pure/metricdata"
	"holdfast.internal/internal/services/cloudwatch"
)

// maxWatchedText limits the metric description in lists and findings, as an alarm's configuration can be kilobytes.
const maxWatchedText = 300

var comparisonTexts = map[cloudwatch.Comparison]string{
	cloudwatch.GreaterThanOrEqual: "at least", cloudwatch.GreaterThan: "above", cloudwatch.LessThan: "below", cloudwatch.LessThanOrEqual: "at most",
}

// conditionText describes an alarm's condition in words, for example "Sum of AWS/SQS NumberOfMessagesSent (QueueName=q)
// is above 5 for 2 of 3 periods of 5 minutes".
func conditionText(c *cloudwatch.Config) string {
	var watched string
	var period int // in seconds; the same for every query that has a period
	for _, q := range c.Queries() {
		if q.ReturnData {
			watched = cmp.Or(q.Label, queryText(q))
		}
		if period = cmp.Or(period, q.Period); q.MetricStat != nil {
			period = q.MetricStat.Period
		}
	}
	if utf8.RuneCountInString(watched) > maxWatchedText {
		watched = fmt.Sprintf("%.*s…", maxWatchedText, watched)
	}
	window := plural(max(period/60, 1), "minute") // periods under a minute are evaluated as one minute
	if n := c.EvaluationPeriods; c.DatapointsToAlarm != 0 && c.DatapointsToAlarm < n {
		window = fmt.Sprintf("%d of %d periods of %s", c.DatapointsToAlarm, n, window)
	} else if n > 1 {
		window = fmt.Sprintf("%d periods of %s", n, window)
	}
	return fmt.Sprintf("%s is %s %s for %s", watched, comparisonTexts[c.Comparison], strconv.FormatFloat(c.Threshold, 'g', 15, 64), window)
}

func queryText(q metricdata.Query) string {
	if q.MetricStat == nil {
		return q.Expression
	}
	m := q.MetricStat.Metric
	text := q.MetricStat.Stat + " of " + m.Namespace + " " + m.Name
	var details []string
	for _, d := range m.Dimensions {
		details = append(details, d.Name+"="+d.Value)
	}
	if unit := q.MetricStat.Unit; unit != "" {
		details = append(details, "in "+unit)
	}
	if len(details) == 0 {
		return text
	}
	return text + " (" + strings.Join(details, ", ") + ")"
}

func eventText(item cloudwatch.HistoryItem) string {
	switch item.Event {
	case cloudwatch.StateChanged:
		return fmt.Sprintf("Changed from %s to %s", item.Old.Value, item.New.Value)
	case cloudwatch.ActionSucceeded:
		return "Notified topic " + topicName(item.Action)
	case cloudwatch.ActionFailed:
		return "Failed to notify topic " + topicName(item.Action) + ": " + item.Failure
	case cloudwatch.EventDropped:
		return "Failed to send an event to the default event bus: " + item.DropReason()
	}
	return string(item.Event)
}

func plural(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}
