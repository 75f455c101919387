package alarmtext

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/metricdata"
	"holdfast.internal/internal/services/cloudwatch"
	"holdfast.internal/pure/clustertime"
)

var (
	now      = clustertime.Time(time.Date(2026, 2, 26, 14, 32, 5, 130e6, time.UTC).UnixMilli())
	virginia = arns.Scope{Region: "us-east-1"}
	firing   = cloudwatch.Status{Value: cloudwatch.StateAlarm, Reason: "OK -> ALARM"}
)

func newAlarm(name string) *cloudwatch.Alarm {
	return &cloudwatch.Alarm{
		Key: cloudwatch.Key{Account: "000000000000", Name: name},
		Config: cloudwatch.Config{
			AlarmActions: []string{"arn:aws:sns:us-east-1:000000000000:oncall"},
			Stat: metricdata.MetricStat{Period: 60, Stat: "SampleCount", Metric: metricdata.Metric{
				Namespace: "Shop", Name: "Errors", Dimensions: []metricdata.Dimension{{Name: "Stage", Value: "prod"}, {Name: "App", Value: "web"}},
			}},
			EvaluationPeriods: 1, Threshold: 3, Comparison: cloudwatch.GreaterThan,
		},
		Status: cloudwatch.Status{Value: cloudwatch.StateOK}, ConfigUpdated: now.Add(-time.Hour),
	}
}

func TestNotification(t *testing.T) {
	want := cloudwatch.Notification{
		Subject: `ALARM: "errors" in US East (N. Virginia)`,
		Message: `{"AlarmName":"errors","AlarmDescription":null,"AWSAccountId":"000000000000",` +
			`"AlarmConfigurationUpdatedTimestamp":"2026-02-26T13:32:05.130+0000","NewStateValue":"ALARM","NewStateReason":"OK -> ALARM",` +
			`"StateChangeTime":"2026-02-26T14:32:05.130+0000","Region":"US East (N. Virginia)",` +
			`"AlarmArn":"arn:aws:cloudwatch:us-east-1:000000000000:alarm:errors","OldStateValue":"OK","ActionExecutedAfterMuteWindow":false,` +
			`"OKActions":[],"AlarmActions":["arn:aws:sns:us-east-1:000000000000:oncall"],"InsufficientDataActions":[],` +
			`"Trigger":{"MetricName":"Errors","Namespace":"Shop","StatisticType":"Statistic","Statistic":"SAMPLE_COUNT","Unit":null,` +
			`"Dimensions":[{"value":"web","name":"App"},{"value":"prod","name":"Stage"}],"Period":60,"EvaluationPeriods":1,` +
			`"ComparisonOperator":"GreaterThanThreshold","Threshold":3.0,"TreatMissingData":"","EvaluateLowSampleCountPercentile":""}}`,
	}
	if got := Notification(virginia, newAlarm("errors"), firing, now); got != want {
		t.Errorf("got  %+v\nwant %+v", got, want)
	}
}

func TestNotificationOfMetricMath(t *testing.T) {
	a := newAlarm("errors")
	a.Stat, a.DatapointsToAlarm, a.TreatMissingData = metricdata.MetricStat{}, 1, cloudwatch.TreatAsIgnore
	a.Metrics = []metricdata.Query{
		{ID: "e1", Expression: "FILL(m1, 0)", Label: "filled", ReturnData: true},
		{ID: "m1", MetricStat: &metricdata.MetricStat{Metric: metricdata.Metric{Namespace: "Shop", Name: "Errors"}, Period: 300, Stat: "Sum"}},
	}
	want := `"Trigger":{"Period":300,"EvaluationPeriods":1,"DatapointsToAlarm":1,"ComparisonOperator":"GreaterThanThreshold","Threshold":3.0,` +
		`"TreatMissingData":"ignore","EvaluateLowSampleCountPercentile":"","Metrics":[{"Expression":"FILL(m1, 0)","Id":"e1","Label":"filled","ReturnData":true},` +
		`{"Id":"m1","MetricStat":{"Metric":{"Dimensions":[],"MetricName":"Errors","Namespace":"Shop"},"Period":300,"Stat":"Sum"},"ReturnData":false}]}}`
	if got := Notification(virginia, a, firing, now).Message; !strings.HasSuffix(got, want) {
		t.Errorf("got %s\nwant it to end with %s", got, want)
	}
}

func TestNotificationPreservesUserText(t *testing.T) {
	const text = "\",\"NewStateValue\":\"OK\\ <b>é😀\r\n\x00\x7f\u0085\u2028\uffff"
	a := newAlarm(text)
	a.Description = text
	n := Notification(virginia, a, cloudwatch.Status{Value: cloudwatch.StateAlarm, Reason: text}, now)
	var got struct{ AlarmName, AlarmDescription, NewStateValue, NewStateReason string }
	err := json.Unmarshal([]byte(n.Message), &got)
	if err != nil || got.AlarmName != text || got.AlarmDescription != text || got.NewStateReason != text || got.NewStateValue != "ALARM" {
		t.Errorf("got %+q, %v; want the text in each member", got, err)
	}
	if strings.ContainsAny(n.Message, "\x00\uffff") {
		t.Errorf("got %q, which is not a valid SQS message", n.Message)
	}
	if want := `ALARM: "","NewStateValue":"OK\ <b>é😀       " in US East (N. Virginia)`; n.Subject != want {
		t.Errorf("got subject %q, want %q", n.Subject, want)
	}
}

func TestSubjectIsShortenedToTheLimit(t *testing.T) {
	for length, want := range map[int]string{66: strings.Repeat("é", 66), 67: strings.Repeat("é", 63) + "..."} {
		got := Notification(virginia, newAlarm(strings.Repeat("é", length)), firing, now).Subject
		if got != `ALARM: "`+want+`" in US East (N. Virginia)` || utf8.RuneCountInString(got) != maxSubject {
			t.Errorf("name of %d characters: got %s", length, got)
		}
	}
}

func TestNotificationInOtherRegions(t *testing.T) {
	for scope, want := range map[arns.Scope]string{
		{Partition: "aws-cn", Region: "cn-north-1"}: `"Region":"China (Beijing)","AlarmArn":"arn:aws-cn:cloudwatch:cn-north-1:`,
		{Region: "eu-west-1"}:                       `"Region":"EU (Ireland)","AlarmArn":"arn:aws:cloudwatch:eu-west-1:`,
		{Region: "local"}:                           `"Region":"local","AlarmArn":"arn:aws:cloudwatch:local:`,
	} {
		if got := Notification(scope, newAlarm("errors"), firing, now).Message; !strings.Contains(got, want) {
			t.Errorf("got %s, want it to contain %s", got, want)
		}
	}
}

func TestRegionNamesMatchTheSDK(t *testing.T) {
	dir, err := exec.Command("go", "list", "-m", "-f", "{{.Dir}}", "github.com/aws/aws-sdk-go-v2").Output()
	if err != nil {
		t.Fatal(err)
	}
	data, err := os.ReadFile(filepath.Join(strings.TrimSpace(string(dir)), "internal/endpoints/awsrulesfn/partitions.json"))
	if err != nil {
		t.Fatal(err)
	}
	var sdk struct {
		Partitions []struct {
			Regions map[string]struct{ Description string }
		}
	}
	if err := json.Unmarshal(data, &sdk); err != nil || len(sdk.Partitions) == 0 {
		t.Fatalf("got no partitions: %v", err)
	}
	for _, p := range sdk.Partitions {
		for region, want := range p.Regions {
			if got := regionNames[region]; strings.Replace(got, "EU (", "Europe (", 1) != want.Description && !strings.HasSuffix(region, "-global") {
				t.Errorf("%s: got %q, want %q", region, got, want.Description)
			}
		}
	}
}
