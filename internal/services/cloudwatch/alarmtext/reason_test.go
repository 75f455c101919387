package alarmtext

import (
	"encoding/json"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"holdfast.internal/internal/services/cloudwatch"
)

var gap = math.NaN()

// evaluation returns an Evaluation with one value per minute up to 14:31, oldest first. Values above 3 breach.
func evaluation(state cloudwatch.StateValue, filled int, values ...float64) Evaluation {
	e := Evaluation{State: state, At: now, Filled: filled}
	start := now - now%60_000
	for _, v := range slices.Backward(values) {
		start = start.Add(-time.Minute)
		e.Datapoints = append(e.Datapoints, Datapoint{Start: start, Present: !math.IsNaN(v), Breaching: v > 3, Value: v, SampleCount: 2})
	}
	return e
}

func TestReason(t *testing.T) {
	const alarm, ok, insufficient = cloudwatch.StateAlarm, cloudwatch.StateOK, cloudwatch.StateInsufficientData
	for _, c := range []struct {
		m       int
		missing cloudwatch.MissingData
		e       Evaluation
		want    string
	}{
		{0, "", evaluation(alarm, 0, 21.5), "1 datapoint [21.5 (26/02/26 14:31:00)] was greater than the threshold (3.0)."},
		{0, "", evaluation(ok, 0, 1, 2), "2 datapoints [2.0 (26/02/26 14:31:00), 1.0 (26/02/26 14:30:00)] were not greater than the threshold (3.0)."},
		{2, "", evaluation(alarm, 0, 5, 1, 6), "2 out of the last 3 datapoints [6.0 (26/02/26 14:31:00), 5.0 (26/02/26 14:29:00)] " +
			"were greater than the threshold (3.0) (minimum 2 datapoints for OK -> ALARM transition)."},
		{3, "", evaluation(ok, 0, 5, 1, 6), "1 out of the last 3 datapoints [1.0 (26/02/26 14:30:00)] " +
			"was not greater than the threshold (3.0) (minimum 1 datapoint for ALARM -> OK transition)."},
		{0, cloudwatch.TreatAsBreaching, evaluation(alarm, 2, gap, gap, 4), "1 datapoint [4.0 (26/02/26 14:31:00)] " +
			"was greater than the threshold (3.0) and 2 missing datapoints were treated as [Breaching]."},
		{0, cloudwatch.TreatAsBreaching, evaluation(alarm, 2, gap, gap), "no datapoints were received for 2 periods and 2 missing datapoints were treated as [Breaching]."},
		{0, cloudwatch.TreatAsNotBreaching, evaluation(ok, 1, gap), "no datapoints were received for 1 period and 1 missing datapoint was treated as [NonBreaching]."},
		{0, cloudwatch.TreatAsNotBreaching, evaluation(ok, 1, 4, gap), "1 datapoint was received for 2 periods and 1 missing datapoint was treated as [NonBreaching]."},
		{0, "", evaluation(insufficient, 0, gap), "1 datapoint was unknown."},
		{0, "", evaluation(insufficient, 0, gap, gap), "2 datapoints were unknown."},
	} {
		config, want := newAlarm("").Config, "Threshold Crossed: "+c.want
		config.EvaluationPeriods, config.DatapointsToAlarm, config.TreatMissingData = len(c.e.Datapoints), c.m, c.missing
		if c.e.State == insufficient {
			want = "Insufficient Data: " + c.want
		}
		if got := Status(&config, c.e).Reason; got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}

func TestReasonData(t *testing.T) {
	config := newAlarm("").Config
	config.Stat.Unit = "Count"
	for want, e := range map[string]Evaluation{
		`"startDate":"2026-02-26T14:29:00.000+0000","unit":"Count","statistic":"SampleCount","period":60,"recentDatapoints":[5.0,null,0.0],"threshold":3.0,` +
			`"evaluatedDatapoints":[{"timestamp":"2026-02-26T14:31:00.000+0000","sampleCount":2.0,"value":0.0},{"timestamp":"2026-02-26T14:30:00.000+0000"},` +
			`{"timestamp":"2026-02-26T14:29:00.000+0000","sampleCount":2.0,"value":5.0}]}`: evaluation(cloudwatch.StateOK, 0, 5, gap, 0),
		`"unit":"Count","statistic":"SampleCount","period":60,"recentDatapoints":[],"threshold":3.0,` +
			`"evaluatedDatapoints":[{"timestamp":"2026-02-26T14:31:00.000+0000"}]}`: evaluation(cloudwatch.StateInsufficientData, 0, gap),
	} {
		want = `{"version":"1.0","queryDate":"2026-02-26T14:32:05.130+0000",` + want
		if got := Status(&config, e).ReasonData; got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}

func TestLongReasonsAreShortened(t *testing.T) {
	config := newAlarm("").Config
	config.EvaluationPeriods = 180
	got := Status(&config, evaluation(cloudwatch.StateAlarm, 0, slices.Repeat([]float64{math.MaxFloat64}, 180)...))
	if len(got.Reason) > maxReason || !strings.Contains(got.Reason, "180 datapoints [") || strings.Count(got.Reason, "E308") != shortList {
		t.Errorf("got reason %s", got.Reason)
	}
	if len(got.ReasonData) > maxReasonData || !json.Valid([]byte(got.ReasonData)) {
		t.Errorf("got reason data %s", got.ReasonData)
	}
}

func TestNumbersAreFormattedAsInJava(t *testing.T) {
	for value, want := range map[double]string{
		0: "0.0", 21: "21.0", -0.5: "-0.5", 9999999: "9999999.0", 1e7: "1.0E7", -123456789: "-1.23456789E8", 0.001: "0.001", 0.00025: "2.5E-4", 1e100: "1.0E100",
	} {
		if got := value.String(); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
