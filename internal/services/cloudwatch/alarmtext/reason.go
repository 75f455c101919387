package alarmtext

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"holdfast.internal/internal/services/cloudwatch"
	"holdfast.internal/pure/clustertime"
)

// The API's length limits on StateReason and StateReasonData. A text over its limit lists only shortList datapoints.
const (
	maxReason     = 1023
	maxReasonData = 4000
	shortList     = 5
)

// Evaluation is the evidence for a new state.
type Evaluation struct {
	State      cloudwatch.StateValue
	At         clustertime.Time
	Datapoints []Datapoint // the periods that were evaluated, newest first
	Filled     int         // how many missing datapoints were treated as breaching or not breaching
}

// Datapoint is one period of an Evaluation.
type Datapoint struct {
	Start              clustertime.Time
	Present, Breaching bool
	Value, SampleCount float64 // metric math has no sample count
}

// Status returns the alarm status that results from an evaluation: the state, reason and reason data.
func Status(c *cloudwatch.Config, e Evaluation) cloudwatch.Status {
	status := cloudwatch.Status{Value: e.State, Reason: reason(c, e, len(e.Datapoints)), ReasonData: reasonData(c, e, len(e.Datapoints))}
	if len(status.Reason) > maxReason {
		status.Reason = reason(c, e, shortList)
	}
	if len(status.ReasonData) > maxReasonData {
		status.ReasonData = reasonData(c, e, shortList)
	}
	return status
}

var comparisons = map[cloudwatch.Comparison]string{
	cloudwatch.GreaterThanOrEqual: "greater than or equal to",
	cloudwatch.GreaterThan:        "greater than",
	cloudwatch.LessThan:           "less than",
	cloudwatch.LessThanOrEqual:    "less than or equal to",
}

// reason builds the StateReason text, which lists at most limit datapoints that support the state.
func reason(c *cloudwatch.Config, e Evaluation, limit int) string {
	n, inAlarm := c.EvaluationPeriods, e.State == cloudwatch.StateAlarm
	if e.State == cloudwatch.StateInsufficientData {
		return fmt.Sprintf("Insufficient Data: %s %s unknown.", count(n, "datapoint"), was(n))
	}
	var supporting []string
	received := 0
	for _, d := range e.Datapoints {
		if !d.Present {
			continue
		}
		if received++; d.Breaching == inAlarm {
			supporting = append(supporting, fmt.Sprintf("%v (%s)", double(d.Value), formatTime(d.Start, "02/01/06 15:04:05")))
		}
	}
	k := len(supporting)
	if k == 0 {
		return fmt.Sprintf("Threshold Crossed: %s %s received for %s%s.", count(received, "datapoint"), was(received), count(n, "period"), filled(c, e))
	}

	comparison, needed, direction := comparisons[c.Comparison], c.DatapointsToAlarm, "OK -> ALARM"
	if !inAlarm {
		comparison, needed, direction = "not "+comparison, n-c.DatapointsToAlarm+1, "ALARM -> OK"
	}
	datapoints, minimum := count(k, "datapoint"), ""
	if c.DatapointsToAlarm > 0 {
		datapoints = fmt.Sprintf("%d out of the last %d datapoints", k, n)
		minimum = fmt.Sprintf(" (minimum %s for %s transition)", count(needed, "datapoint"), direction)
	}
	return fmt.Sprintf("Threshold Crossed: %s [%s] %s %s the threshold (%v)%s%s.",
		datapoints, strings.Join(supporting[:min(k, limit)], ", "), was(k), comparison, double(c.Threshold), filled(c, e), minimum)
}

func filled(c *cloudwatch.Config, e Evaluation) string {
	if e.Filled == 0 {
		return ""
	}
	treatment := "NonBreaching"
	if c.TreatMissingData == cloudwatch.TreatAsBreaching {
		treatment = "Breaching"
	}
	return fmt.Sprintf(" and %s %s treated as [%s]", count(e.Filled, "missing datapoint"), was(e.Filled), treatment)
}

func count(n int, noun string) string {
	switch n {
	case 0:
		return "no " + noun + "s"
	case 1:
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}

func was(n int) string {
	if n == 1 {
		return "was"
	}
	return "were"
}

type reasonDocument struct {
	Version             string               `json:"version"`
	QueryDate           string               `json:"queryDate"`
	StartDate           string               `json:"startDate,omitempty"`
	Unit                string               `json:"unit,omitempty"`
	Statistic           string               `json:"statistic,omitempty"`
	Period              int                  `json:"period"`
	RecentDatapoints    []*double            `json:"recentDatapoints"`
	Threshold           double               `json:"threshold"`
	EvaluatedDatapoints []evaluatedDatapoint `json:"evaluatedDatapoints"`
}

type evaluatedDatapoint struct {
	Timestamp   string  `json:"timestamp"`
	SampleCount double  `json:"sampleCount,omitempty"`
	Value       *double `json:"value,omitempty"`
}

// reasonData builds the StateReasonData JSON from the newest datapoints, using at most limit of them.
func reasonData(c *cloudwatch.Config, e Evaluation, limit int) string {
	doc := reasonDocument{
		Version: "1.0", QueryDate: Timestamp(e.At), Unit: c.Stat.Unit, Statistic: c.Stat.Stat, Period: period(c),
		RecentDatapoints: []*double{}, Threshold: double(c.Threshold),
	}
	for _, d := range slices.Backward(e.Datapoints[:min(len(e.Datapoints), limit)]) {
		item := evaluatedDatapoint{Timestamp: Timestamp(d.Start)}
		if d.Present {
			value := double(d.Value)
			item.SampleCount, item.Value = double(d.SampleCount), &value
			doc.StartDate = cmp.Or(doc.StartDate, item.Timestamp)
		}
		if doc.StartDate != "" {
			doc.RecentDatapoints = append(doc.RecentDatapoints, item.Value)
		}
		doc.EvaluatedDatapoints = append(doc.EvaluatedDatapoints, item)
	}
	slices.Reverse(doc.EvaluatedDatapoints)
	return encode(doc)
}
