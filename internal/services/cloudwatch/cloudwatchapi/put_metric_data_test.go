package cloudwatchapi_test

import (
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"holdfast.internal/cluster"
	"holdfast.internal/iam"
	"holdfast.internal/internal/cluster/metricstore"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sigv4"
)

// putInput returns a PutMetricData input that uses the protocol's name as the namespace.
func (f *fixture) putInput(data ...string) string {
	return fmt.Sprintf(`{"Namespace":%q,"MetricData":[%s]}`, f.protocol, strings.Join(data, ","))
}

// expectStored checks a metric's recent data, formatted as "UNIT COUNT SUM MIN MAX" for each unit.
func (f *fixture) expectStored(name, want string, dimensions ...metricstore.Dimension) {
	f.t.Helper()
	metric := metricstore.Metric{Account: account, Namespace: string(f.protocol), Name: name, Dimensions: dimensions}
	var got []string
	for _, series := range f.node.MetricStore().Read(metric, metricstore.MinuteOf(f.node.Now(), time.Minute)-60, 70, 1) {
		if p := series.Points[0]; p.Count > 0 {
			got = append(got, fmt.Sprint(series.Unit, " ", p.Count, p.Sum, p.Min, p.Max))
		}
	}
	if strings.Join(got, ", ") != want {
		f.t.Errorf("%s: got %q, want %q", name, got, want)
	}
}

func timestampIn(d time.Duration) string {
	return `"Timestamp":"` + time.Now().Add(d).UTC().Format(time.RFC3339) + `"`
}

func repeated(n int, item func(i int) string) string {
	items := make([]string, n)
	for i := range items {
		items[i] = item(i)
	}
	return strings.Join(items, ",")
}

func TestPutMetricDataSummarizesValues(t *testing.T) {
	start(t).eachProtocol(func(f *fixture) {
		f.expect("PutMetricData", f.putInput(
			`{"MetricName":"value","Value":1.5,"Dimensions":[{"Name":"b","Value":"2"},{"Name":"a","Value":"1"}]}`,
			`{"MetricName":"value","Value":0,"Dimensions":[{"Name":"a","Value":"1"},{"Name":"b","Value":"2"}],"StorageResolution":1}`,
			`{"MetricName":"values","Values":[99,-1,3,-99],"Counts":[0,2,4,0]}`,
			`{"MetricName":"values","Values":[1,2],"Unit":"Count"}`,
			`{"MetricName":"set","StatisticValues":{"SampleCount":3,"Sum":12,"Minimum":2,"Maximum":7},"Values":[1]}`,
			`{"MetricName":"times","Value":1,`+timestampIn(-30*time.Minute)+`}`,
			`{"MetricName":"times","Value":2,`+timestampIn(time.Hour)+`}`,
			`{"MetricName":"times","Value":4,`+timestampIn(-48*time.Hour)+`}`,
		), `{}`)
		f.expectStored("value", "None 2 1.5 0 1.5", metricstore.Dimension{Name: "a", Value: "1"}, metricstore.Dimension{Name: "b", Value: "2"})
		f.expectStored("values", "Count 2 3 1 2, None 6 10 -1 3")
		f.expectStored("set", "None 4 13 1 7")
		f.expectStored("times", "None 2 3 1 2")
	})
}

func TestPutMetricDataAcceptsLargeSignedRequests(t *testing.T) {
	start(t, func(c *cluster.Config) { c.Seed.Access = raftfsm.PoliciesEnforce }).eachProtocol(func(f *fixture) {
		datum := `{"MetricName":"m","Values":[` + strings.Repeat("1,", 19) + `2]}`
		body := f.encode("PutMetricData", f.putInput(repeated(1000, func(int) string { return datum })))
		for _, got := range []response{f.send("PutMetricData", body), f.send("PutMetricData", gzipped(body), "Content-Encoding", "gzip")} {
			if got.status != http.StatusOK {
				f.t.Fatalf("got %d %s: %s", got.status, got.code, got.message)
			}
		}
		now := time.Now()
		got := f.expect("GetMetricStatistics", fmt.Sprintf(`{"Namespace":%q,"MetricName":"m","Statistics":["Sum"],"Period":7200,"StartTime":%q,"EndTime":%q}`,
			f.protocol, now.Add(-time.Hour).UTC().Format(time.RFC3339), now.Add(time.Hour).UTC().Format(time.RFC3339)), "")
		if !strings.Contains(got.json, `"Sum":42000,`) {
			f.t.Errorf("got %s, want a sum of 42000", got.json)
		}
	})
}

func TestPutMetricDataRejectsTheWholeRequest(t *testing.T) {
	const invalid, combination, member = "InvalidParameterValue", "InvalidParameterCombination", "MetricData.member.2."
	const valid, set = `{"MetricName":"m","Value":1}`, `"StatisticValues":{"SampleCount":1,"Sum":1,"Minimum":1,"Maximum":1}`
	dimensions := func(n int, value string) string {
		return `"Value":1,"Dimensions":[` + repeated(n, func(i int) string { return fmt.Sprintf(`{"Name":"d%d","Value":%q}`, i, value) }) + `]`
	}
	start(t).eachProtocol(func(f *fixture) {
		for _, c := range []struct{ members, code, message string }{
			{`"Value":1,"Values":[1]`, combination, "The parameters " + member + "Value and " + member + "Values are mutually exclusive and you have specified both."},
			{`"Value":1,` + set, combination, member + "StatisticValues are mutually exclusive"},
			{`"Unit":"Count"`, combination, "At least one of"},
			{`"Values":[1,2],"Counts":[1]`, invalid, "The parameters " + member + "Values and " + member + "Counts must be of the same size."},
			{`"Values":[` + strings.Repeat("1,", 150) + `1]`, invalid, "greater than 150"},
			{`"Values":[1],"Counts":[-1]`, invalid, "The value -1.0 for parameter " + member + "Counts is invalid."},
			{`"Value":"NaN"`, invalid, "The value NaN for parameter " + member + "Value is invalid."},
			{`"Values":["-Infinity"]`, invalid, "The value -Infinity"},
			{`"Value":3e108`, invalid, "The value 3E+108"},
			{`"Value":"one"`, "MalformedQueryString", "can not be converted to a Double"},
			{strings.Replace(set, `Count":1`, `Count":0`, 1), invalid, "SampleCount must be greater than 0"},
			{strings.Replace(set, `Maximum":1`, `Maximum":0`, 1), invalid, "Maximum must not be less than"},
			{`"StatisticValues":{"SampleCount":1}`, "ValidationError", "3 validation errors detected: Value null at 'metricData.2.member.statisticValues.sum'"},
			{`"Value":1,"Unit":"Apples"`, invalid, "Unit must be a value in the set [Seconds, "},
			{`"Value":1,"StorageResolution":30`, invalid, "[1, 60]"},
			{`"Value":1,"Timestamp":"soon"`, "MalformedQueryString", "can not be converted to a Timestamp"},
			{`"Value":1,` + timestampIn(-15*24*time.Hour), invalid, "two weeks"},
			{`"Value":1,` + timestampIn(3*time.Hour), invalid, "two hours"},
			{dimensions(31, "v"), "ValidationError", "less than or equal to 30"},
			{dimensions(2, strings.Repeat("v", 1024)), invalid, "2048 bytes"},
			{dimensions(1, "é"), invalid, member + "Dimensions.member.1.Value must contain only ASCII"},
			{dimensions(1, " "), invalid, "non-whitespace"},
			{strings.Replace(dimensions(2, "v"), "d1", "d0", 1), invalid, "must not repeat"},
			{strings.Replace(dimensions(1, "v"), "d0", ":d", 1), invalid, "colon"},
		} {
			f.expectError("PutMetricData", f.putInput(valid, `{"MetricName":"m",`+c.members+`}`), c.code, regexp.QuoteMeta(c.message))
		}
		for _, namespace := range []string{"AWS/SQS", "Holdfast", "Holdfast/SQS"} {
			f.expectError("PutMetricData", `{"Namespace":"`+namespace+`","MetricData":[`+valid+`]}`, invalid, "for parameter Namespace is invalid")
		}
		f.expectError("PutMetricData", `{"MetricData":[`+valid+`]}`, "MissingParameter", "Namespace")
		f.expectError("PutMetricData", f.putInput(), "MissingParameter", "MetricData")
		f.expectError("PutMetricData", f.putInput(repeated(1001, func(int) string { return valid })), "ValidationError", "less than or equal to 1000")
		f.expectError("PutMetricData", `{"Namespace":"n","EntityMetricData":[{"MetricData":[`+valid+`]}]}`, "ValidationError", "does not support the parameter EntityMetricData")
		f.expectStored("m", "")
	})
}

func TestPutMetricDataPastTheSeriesLimitAddsNothing(t *testing.T) {
	f := start(t)
	f.expect("PutMetricData", f.putInput(repeated(1000, func(i int) string { return fmt.Sprintf(`{"MetricName":"m%d","Value":1}`, i) })), "")
	f.expectError("PutMetricData", f.putInput(`{"MetricName":"m0","Value":2}`, `{"MetricName":"new","Value":2}`), "LimitExceeded", "1000")
	f.expect("PutMetricData", f.putInput(`{"MetricName":"m0","Value":4}`), "")
	f.expectStored("m0", "None 2 5 1 4")
	f.expectStored("new", "")
}

func TestPolicyCanLimitTheNamespace(t *testing.T) {
	f, key := start(t, func(c *cluster.Config) { c.Seed.Access = raftfsm.PoliciesEnforce }), sigv4.Credentials{ID: "AKIAUSER", Secret: "secret-of-the-user-key"}
	f.apply(iam.Update{Changes: []iam.Change{
		iam.CreateUser{Account: account, User: "u"},
		iam.AddKey{Account: account, User: "u", ID: key.ID, Secret: iam.Secret{Data: key.Secret}},
		iam.PutUserPolicy{Account: account, User: "u", Policy: "p", Document: `{"Statement":[
			{"Effect":"Allow","Action":"cloudwatch:PutMetricData","Resource":"*","Condition":{"StringEquals":{"cloudwatch:namespace":"mine"}}}]}`},
	}})
	f.as(key).expect("PutMetricData", `{"Namespace":"mine","MetricData":[{"MetricName":"m","Value":1}]}`, "")
	f.as(key).expectError("PutMetricData", `{"Namespace":"other","MetricData":[{"MetricName":"m","Value":1}]}`, "AccessDenied", "cloudwatch:PutMetricData")
}

func TestCustomMetricsSurviveRestartsWithoutCountingTwice(t *testing.T) {
	dir := t.TempDir()
	for i := 1; i <= 4; i++ {
		f := start(t, func(c *cluster.Config) { c.DataDir = dir })
		f.expect("PutMetricData", f.putInput(`{"MetricName":"m","Value":1}`), "")
		f.expectStored("m", fmt.Sprint("None ", i, i, 1, 1))
		if i == 2 { // take a snapshot, so that later starts do not replay the first two puts
			_, snapshot, err := f.node.OpenSnapshot(t.Context())
			testenv.Must(t, err)
			testenv.Must(t, snapshot.Close())
		}
		testenv.Must(t, f.node.Close())
	}
}
