package cloudwatchapi_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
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

// past writes custom metrics of the namespace "shop" directly into the store of a node. Its minute
// 0 is half an hour ago, so nothing depends on when a test runs.
type past struct {
	store     *metricstore.Store
	now, zero metricstore.Minute
	index     uint64
}

func pastOf(f *fixture) *past {
	now := metricstore.MinuteOf(f.node.Now(), time.Minute)
	return &past{f.node.MetricStore(), now, now - 30, 1 << 40}
}

// put adds samples to the given minute. dimensions holds alternating names and values.
func (p *past) put(name, unit string, minute int, values []float64, dimensions ...string) {
	d := metricstore.Datum{Metric: metricstore.Metric{Account: account, Namespace: "shop", Name: name}, Unit: unit, Minute: p.zero + metricstore.Minute(minute)}
	for pair := range slices.Chunk(dimensions, 2) {
		d.Metric.Dimensions = append(d.Metric.Dimensions, metricstore.Dimension{Name: pair[0], Value: pair[1]})
	}
	for _, x := range values {
		d.Stats = metricstore.Stats{Count: 1, Sum: x, Min: x, Max: x}
		p.index++
		p.store.Put(p.index, p.now, []metricstore.Datum{d})
	}
}

// at returns the time d after the start of minute 0, as a JSON string.
func (p *past) at(d time.Duration) string {
	return time.Unix(int64(p.zero)*60, 0).Add(d).UTC().Format(`"` + time.RFC3339 + `"`)
}

func (p *past) span(start, end time.Duration) string {
	return `"StartTime":` + p.at(start) + `,"EndTime":` + p.at(end)
}

func (p *past) dataInput(queries string, members ...string) string {
	return `{` + strings.Join(append(members, p.span(0, 10*time.Minute), `"MetricDataQueries":[`+queries+`]`), ",") + `}`
}

func shopQuery(id, name string) string {
	return `{"Id":"` + id + `","MetricStat":{"Metric":{"Namespace":"shop","MetricName":"` + name + `"},"Period":60,"Stat":"Sum"}}`
}

type dataResponse struct {
	NextToken         string
	MetricDataResults []struct {
		ID, Label, StatusCode string
		Values                []float64
	}
}

func (f *fixture) getMetricData(input string) (got dataResponse) {
	f.t.Helper()
	testenv.Must(f.t, json.Unmarshal([]byte(f.expect("GetMetricData", input, "").json), &got))
	return got
}

func TestGetMetricData(t *testing.T) {
	f := start(t)
	p := pastOf(f)
	p.put("Orders", "Count", 0, []float64{1, 5})
	p.put("Orders", "Count", 1, []float64{4})
	p.put("Carts", "Count", 0, []float64{4})
	p.put("Latency", "Seconds", 0, []float64{1})
	p.put("Latency", "Milliseconds", 0, []float64{2})
	t0, t1 := p.at(0), p.at(time.Minute)
	f.eachProtocol(func(f *fixture) {
		hidden := strings.Replace(shopQuery("m2", "Carts"), "{", `{"ReturnData":false,"AccountId":"`+account+`",`, 1)
		queries := shopQuery("m1", "Orders") + `,` + hidden + `,{"Id":"sum","Expression":"m1+m2","Label":"both"},{"Id":"ratio","Expression":"m1/m2"},` +
			shopQuery("none", "Absent") + `,` + shopQuery("units", "Latency")
		got := f.expect("GetMetricData", p.dataInput(queries, `"LabelOptions":{"Timezone":"+0100"}`), `{"Messages":[],"MetricDataResults":[
			{"Id":"m1","Label":"Orders","StatusCode":"Complete","Timestamps":[`+t1+`,`+t0+`],"Values":[4,6]},
			{"Id":"sum","Label":"both","StatusCode":"Complete","Timestamps":[`+t1+`,`+t0+`],"Values":[4,10]},
			{"Id":"ratio","Label":"ratio","StatusCode":"Complete","Timestamps":[`+t0+`],"Values":[1.5]},
			{"Id":"none","Label":"Absent","StatusCode":"Complete","Timestamps":[],"Values":[]},
			{"Id":"units","Label":"Latency","StatusCode":"Complete","Timestamps":[`+t0+`],"Values":[2],
				"Messages":[{"Code":"MultipleUnits","Value":"Multiple units returned: '[Milliseconds, Seconds]'"}]}]}`)
		if want := map[protocol]string{jsonProtocol: "[4.0,6.0]", cborProtocol: "\xc1\xfb", queryProtocol: ">4.0<"}[f.protocol]; !bytes.Contains(got.body, []byte(want)) {
			f.t.Errorf("the response lacks %q: %q", want, got.body)
		}
		// StartTime is rounded down, and EndTime is exclusive.
		for end, want := range map[time.Duration]string{60 * time.Second: "[6]", 61 * time.Second: "[4 6]"} {
			got := f.getMetricData(`{` + p.span(59*time.Second, end) + `,"MetricDataQueries":[` + shopQuery("m1", "Orders") + `]}`)
			if values := fmt.Sprint(got.MetricDataResults[0].Values); values != want {
				f.t.Errorf("until %v: got %s, want %s", end, values, want)
			}
		}
	})
}

func TestGetMetricDataIsPaged(t *testing.T) {
	f := start(t)
	p := pastOf(f)
	for minute := range 3 {
		p.put("A", "None", minute, []float64{float64(minute)})
	}
	p.put("B", "None", 0, []float64{10})
	queries := shopQuery("a", "A") + "," + shopQuery("b", "B") + "," + shopQuery("c", "C")
	f.eachProtocol(func(f *fixture) {
		for options, want := range map[string]string{
			`"MaxDatapoints":4`: "[{a A Complete [2 1 0]} {b B Complete [10]} {c C Complete []}]",
			`"MaxDatapoints":3`: "[{a A Complete [2 1 0]} {b B PartialData []} {c C Complete []}][{b B Complete [10]}]",
			`"MaxDatapoints":1,"ScanBy":"TimestampAscending"`: "[{a A PartialData [0]} {b B PartialData []} {c C Complete []}]" +
				"[{b B Complete [10]}][{a A PartialData [1]}][{a A Complete [2]}]",
		} {
			page := f.getMetricData(p.dataInput(queries, options))
			got := fmt.Sprint(page.MetricDataResults)
			for page.NextToken != "" && len(got) < len(want) {
				page = f.getMetricData(p.dataInput(queries, options, `"NextToken":"`+page.NextToken+`"`))
				got += fmt.Sprint(page.MetricDataResults)
			}
			if got != want || page.NextToken != "" {
				f.t.Errorf("%s:\n got %s %s\nwant %s", options, got, page.NextToken, want)
			}
		}
		token := f.getMetricData(p.dataInput(queries, `"MaxDatapoints":1`)).NextToken
		f.expectError("GetMetricData", p.dataInput(queries, `"ScanBy":"TimestampAscending","NextToken":"`+token+`"`), "InvalidNextToken", "")
	})
}

func TestInvalidGetMetricData(t *testing.T) {
	f := start(t)
	p, m1 := pastOf(f), shopQuery("m1", "A")
	f.eachProtocol(func(f *fixture) {
		for input, message := range map[string]string{
			`{}`:            "3 validation errors",
			p.dataInput(""): "between 1 and 500",
			p.dataInput(strings.Repeat(m1+",", 500) + m1):                             "less than or equal to 500",
			p.dataInput(m1 + `,{"Id":"e","Expression":"ANOMALY_DETECTION_BAND(m1)"}`): "ANOMALY_DETECTION_BAND",
			p.dataInput(m1 + `,{"Id":"e","Expression":"MAX(m1)"}`):                    "not a scalar",
			p.dataInput(strings.Replace(m1, "Sum", "p99", 1)):                         "p99",
			p.dataInput(`{"Id":"m","MetricStat":{"Stat":"Sum","Period":60}}`):         `metricDataQueries\.1\.member\.metricStat\.metric'`,
			p.dataInput(`{"Id":"e","Expression":"1","AccountId":"222222222222"}`):     "cross-account",
			p.dataInput(m1, `"ScanBy":"Size"`):                                        "scanBy",
			p.dataInput(m1, `"MaxDatapoints":0`):                                      "maxDatapoints",
			p.dataInput(m1, `"LabelOptions":{"Timezone":"CET"}`):                      `labelOptions\.timezone`,
			`{` + p.span(0, 0) + `,"MetricDataQueries":[` + m1 + `]}`:                 "StartTime must be less",
		} {
			f.expectError("GetMetricData", input, "ValidationError", message)
		}
	})
}

func TestGetMetricStatistics(t *testing.T) {
	const day = 24 * time.Hour
	f := start(t)
	p := pastOf(f)
	p.put("Digits", "None", 0, []float64{0, 1, 2, 3, 4, 5, 6, 7, 8, 9})
	p.put("Mixed", "Count", 1, []float64{4})
	for i, unit := range []string{"Count", "None", "Seconds"} {
		p.put("Mixed", unit, 0, []float64{float64(i)})
	}
	input := func(name string, end time.Duration, members string) string {
		return `{"Namespace":"shop","MetricName":"` + name + `",` + p.span(time.Second, time.Second+end) + `,` + members + `}`
	}
	const action, sum = "GetMetricStatistics", `"Statistics":["Sum"]`
	t0, t1 := `{"Timestamp":`+p.at(0), `{"Timestamp":`+p.at(time.Minute)
	f.eachProtocol(func(f *fixture) {
		f.expect(action, input("Digits", day, `"Period":60,"Statistics":["Average","Maximum","Minimum","SampleCount","Sum"]`),
			`{"Label":"Digits","Datapoints":[`+t0+`,"Average":4.5,"Maximum":9,"Minimum":0,"SampleCount":10,"Sum":45,"Unit":"None"}]}`)
		f.expect(action, input("Mixed", day, `"Period":60,`+sum), `{"Label":"Mixed","Datapoints":[`+
			t0+`,"Sum":0,"Unit":"Count"},`+t0+`,"Sum":1,"Unit":"None"},`+t0+`,"Sum":2,"Unit":"Seconds"},`+t1+`,"Sum":4,"Unit":"Count"}]}`)
		f.expect(action, input("Mixed", day, `"Period":120,"Unit":"Count",`+sum), `{"Label":"Mixed","Datapoints":[`+t0+`,"Sum":4,"Unit":"Count"}]}`)
		f.expect(action, input("Absent", day, `"Period":60,`+sum), `{"Label":"Absent","Datapoints":[]}`)

		for _, c := range []struct {
			end                    time.Duration
			members, code, message string
		}{
			{day, `"Period":1,` + sum, "Combination", "You have requested up to 86400 datapoints, which exceeds the limit of 1440. " +
				"You may reduce the datapoints requested by increasing Period, or decreasing the time range.$"},
			{day + time.Minute, `"Period":60,` + sum, "Combination", "You have requested up to 1441 "},
			{day, `"Period":60`, "Combination", "At least one of the parameters Statistics and ExtendedStatistics must be specified.$"},
			{0, `"Period":60,` + sum, "Value", "The parameter StartTime must be less than the parameter EndTime.$"},
			{day, `"Period":61,` + sum, "Value", "The parameter Period must be a multiple of 60.$"},
			{day, `"Period":7,` + sum, "Value", `The parameter Period must be a value in the set \[1, 5, 10, 20, 30\].$`},
			{day, `"Period":60,"ExtendedStatistics":["p99"]`, "Value", ".* ExtendedStatistics"},
		} {
			f.expectError(action, input("Digits", c.end, c.members), "InvalidParameter"+c.code, "^"+c.message)
		}
	})
}

func TestListMetrics(t *testing.T) {
	const (
		action = "ListMetrics"
		web    = `{"Namespace":"shop","MetricName":"A","Dimensions":[{"Name":"App","Value":"web"},{"Name":"Zone","Value":"eu"}]}`
		old    = `{"Namespace":"shop","MetricName":"Old","Dimensions":[]}`
	)
	f := start(t)
	p, one := pastOf(f), []float64{1}
	p.put("A", "None", 0, one, "Zone", "eu", "App", "web")
	p.put("Old", "None", -300, one)
	for i := range 501 {
		p.put("Many", "None", 0, one, "App", fmt.Sprint("app", i))
	}
	f.eachProtocol(func(f *fixture) {
		for input, want := range map[string]string{
			`{"Namespace":"AWS/Billing","MetricName":"EstimatedCharges"}`: "",
			`{"Dimensions":[{"Name":"Zone"}],"RecentlyActive":"PT3H"}`:    web,
			`{"Dimensions":[{"Name":"App","Value":"web"}]}`:               web,
			`{"Namespace":"shop","MetricName":"Old"}`:                     old,
			`{"MetricName":"Old","RecentlyActive":"PT3H"}`:                "",
		} {
			f.expect(action, input, `{"Metrics":[`+want+`]}`)
		}
		var first, second struct {
			Metrics        []any
			OwningAccounts []any
			NextToken      string
		}
		testenv.Must(f.t, json.Unmarshal([]byte(f.expect(action, `{"MetricName":"Many"}`, "").json), &first))
		testenv.Must(f.t, json.Unmarshal([]byte(f.expect(action, `{"MetricName":"Many","IncludeLinkedAccounts":true,"NextToken":"`+first.NextToken+`"}`, "").json), &second))
		if len(first.Metrics) != 500 || len(second.Metrics) != 1 || len(second.OwningAccounts) != 1 || second.NextToken != "" {
			f.t.Errorf("got %d metrics, and then %+v", len(first.Metrics), second)
		}
		f.expectError(action, `{"NextToken":"x"}`, "InvalidParameterValue", "NextToken")
		f.expectError(action, `{"OwningAccount":"222222222222"}`, "InvalidParameterValue", "cross-account")
		f.expectError(action, `{"RecentlyActive":"PT1H"}`, "ValidationError", "recentlyActive")
	})
}

func TestMetricsAreReadWithPermissionAndInTheOwnAccount(t *testing.T) {
	const other = "222222222222"
	root := start(t, func(c *cluster.Config) { c.Seed.Access = raftfsm.PoliciesEnforce })
	p := pastOf(root)
	p.put("Orders", "Count", 0, []float64{4711.5})
	key := sigv4.Credentials{ID: "AKIAOTHER", Secret: "secret-of-the-other-key"}
	root.apply(iam.Update{Changes: []iam.Change{
		iam.CreateAccount{ID: other},
		iam.CreateUser{Account: other, User: "u"},
		iam.AddKey{Account: other, User: "u", ID: key.ID, Secret: iam.Secret{Data: key.Secret}},
	}})
	for _, c := range []struct{ action, input, secret string }{
		{"ListMetrics", `{}`, "Orders"},
		{"GetMetricData", p.dataInput(shopQuery("m", "Orders")), "4711.5"},
		{"GetMetricData", p.dataInput(`{"Id":"e","Expression":"SEARCH('{shop}','Sum',60)"}`), "4711.5"},
		{"GetMetricStatistics", `{"Namespace":"shop","MetricName":"Orders","Period":60,"Statistics":["Sum"],` + p.span(0, time.Hour) + `}`, "4711.5"},
	} {
		permit := func(element string) {
			document := `{"Statement":{"Effect":"Allow","` + element + `":"cloudwatch:` + c.action + `","Resource":"*"}}`
			root.apply(iam.Update{Changes: []iam.Change{iam.PutUserPolicy{Account: other, User: "u", Policy: "p", Document: document}}})
		}
		permit("NotAction")
		root.as(key).expectError(c.action, c.input, "AccessDenied", "cloudwatch:"+c.action)
		permit("Action")
		own, foreign := root.expect(c.action, c.input, "").json, root.as(key).expect(c.action, c.input, "").json
		if !strings.Contains(own, c.secret) || strings.Contains(foreign, c.secret) {
			t.Errorf("%s: the owner got %s, and another account %s", c.action, own, foreign)
		}
	}
}
