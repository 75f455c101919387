package resources

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"

	"holdfast.internal/internal/testutil/testbroker"
)

const alarmFile = `x-rule: &rule {EvaluationPeriods: 1, Threshold: 0, ComparisonOperator: GreaterThanThreshold}
queues: {q: {}}
topics: {pager: {}}
alarms:
  a:
    <<: *rule
    `

const singleMetric = "queue: q\n    MetricName: M\n    Statistic: Sum\n    Period: 60\n    "

func TestMistakesInAlarmsNameTheirLine(t *testing.T) {
	for _, tt := range [][2]string{
		{singleMetric + "threshold: 1", `line 11: alarm a: unknown key "threshold"; did you mean Threshold?`},
		{singleMetric + "ExtendedStatistic: p99", `line 11: alarm a: unknown key "ExtendedStatistic"; valid keys are queue, topic, tags, AlarmDescription`},
		{singleMetric + "Threshold: NaN", `line 11: alarm a: invalid Threshold "NaN": expected a number`},
		{singleMetric + "ActionsEnabled: yes", `line 11: alarm a: invalid ActionsEnabled "yes": expected true or false`},
		{singleMetric + "AlarmActions: pager", "line 11: alarm a: AlarmActions: expected a list"},
		{singleMetric + "OKActions:\n      - pager\n      - pagre", `line 13: alarm a: topic "pagre" is not declared`},
		{singleMetric + "Dimensions: [{Name: a, Value: b}]", "line 7: alarm a: use only one of queue, topic, Dimensions and Metrics"},
		{singleMetric + "TreatMissingData: zero", "line 11: alarm a: "},
		{singleMetric + "DatapointsToAlarm: 2", "line 11: alarm a: "},
		{singleMetric + "ComparisonOperator: '>'", "line 11: alarm a: Value '>' at 'comparisonOperator'"},
		{strings.Replace(singleMetric, "60", "61", 1), "line 10: alarm a: "},
		{strings.Replace(singleMetric, "q\n", "r\n", 1), `line 7: alarm a: queue "r" is not declared`},
		{"Dimensions: {Severity: critical}", "line 7: alarm a: Dimensions: expected a list such as [{Name: ..., Value: ...}]"},
		{"Metrics:\n      - {Id: m, MetricStat: {Statistic: Sum}}", `line 8: alarm a: Metrics: MetricStat: unknown key "Statistic"; valid keys are Metric, Period`},
		{"Metrics: [{Id: e, Expression: ANOMALY_DETECTION_BAND(e)}]", "line "},
	} {
		if file, problems := parseText(t, alarmFile+tt[0]); file != nil || len(problems) != 1 || !strings.HasPrefix(problems[0].String(), tt[1]) {
			t.Errorf("%q:\ngot  %q\nwant %s", tt[0], problems, tt[1])
		}
	}
}

func TestAlarmFollowsItsDeclaration(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b, err := testbroker.StartNode()
		if err != nil {
			t.Fatal(err)
		}
		defer b.Close()
		const (
			paging = singleMetric + "AlarmActions: [pager]\n    tags: {team: a}\n    "
			math   = "Metrics: [{Id: e, Expression: m*2}, {Id: m, ReturnData: false, MetricStat: {Period: 60, Stat: Sum, Metric: {Namespace: N, MetricName: M}}}]"
		)
		for _, step := range [][2]string{
			{paging, "[create queue q create topic pager create alarm a]"},
			{paging + "Threshold: 1e3", `[update alarm a: Threshold "0" -> "1000"]`},
			{paging + "ActionsEnabled: false", `[update alarm a: ActionsEnabled "true" -> "false", Threshold "1000" -> "0"]`},
			{paging + "AlarmDescription: <b>", `[update alarm a: AlarmDescription "" -> "<b>"]`}, // the actions stay disabled
			{singleMetric + "AlarmActions: ['" + b.TopicARN("pager") + "']\n    tags: {team: b}", `[update alarm a: AlarmDescription "<b>" -> "", tags.team "a" -> "b"]`},
			{math, `[update alarm a: AlarmActions`},
		} {
			file, problems := parseText(t, alarmFile+step[0])
			if problems != nil {
				t.Fatal(problems)
			}
			for run, want := range []string{step[1], step[1], "[]"} {
				report, err := Apply(t.Context(), b.Clients, file, Options{DryRun: run == 0})
				if got := fmt.Sprint(report.Changes); err != nil || len(report.Rejected) > 0 || !strings.HasPrefix(got, want) {
					t.Fatalf("run %d of %q: got %s, %v, %v; want %s", run, step[0], got, report.Rejected, err, want)
				}
			}
		}

		file, _ := parseText(t, alarmFile+singleMetric+"OKActions: ['arn:aws:sns:us-east-1:222222222222:theirs']")
		if report, err := Apply(t.Context(), b.Clients, file, Options{}); err != nil || len(report.Rejected) != 1 || report.Remaining.Len() != 1 {
			t.Errorf("a topic of another account: got %+v, %v; want one rejection", report, err)
		}
	})
}
