package cloudwatchapi_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"holdfast.internal/cluster"
	"holdfast.internal/internal/pure/metricdata"
	"holdfast.internal/internal/services"
	"holdfast.internal/internal/services/cloudwatch"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sigv4"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

const (
	alarmPrefix = "arn:aws:cloudwatch:us-east-1:" + account + ":alarm:"
	topicPrefix = "arn:aws:sns:us-east-1:" + account + ":"

	onMetric  = `"Namespace":"AWS/SQS","MetricName":"m","Statistic":"Sum","Period":60`
	condition = `"EvaluationPeriods":1,"Threshold":0,"ComparisonOperator":"GreaterThanThreshold"`
	pageOnAll = `"AlarmActions":["` + topicPrefix + `t"],"OKActions":["` + topicPrefix + `t"],"InsufficientDataActions":["` + topicPrefix + `t"]`
)

// alarmInput returns a minimal PutMetricAlarm input. The given JSON members are added, or override the defaults.
func alarmInput(name string, members ...string) string {
	return "{" + strings.Join(append([]string{`"AlarmName":"` + name + `"`, onMetric, condition}, members...), ",") + "}"
}

func stateInput(name, state string) string {
	return `{"AlarmName":"` + name + `","StateValue":"` + state + `","StateReason":"a -> b"}`
}

// alarmResponse has the members of DescribeAlarms and DescribeAlarmHistory that tests look at.
type alarmResponse struct {
	MetricAlarms      []map[string]any
	AlarmHistoryItems []struct{ AlarmName, AlarmType, HistoryItemType, HistorySummary, HistoryData string }
	NextToken         string
}

func (f *fixture) describe(action, input string) (r alarmResponse) {
	f.t.Helper()
	testenv.Must(f.t, json.Unmarshal([]byte(f.expect(action, input, "").json), &r))
	return r
}

// expectPages follows NextToken, and compares alarm names or history summaries, with | between pages.
func (f *fixture) expectPages(action, members, want string) {
	f.t.Helper()
	var pages []string
	for input := members; ; {
		r := f.describe(action, "{"+input+"}")
		var items []string
		for _, a := range r.MetricAlarms {
			items = append(items, a["AlarmName"].(string))
		}
		for _, item := range r.AlarmHistoryItems {
			items = append(items, item.HistorySummary)
		}
		if pages = append(pages, strings.Join(items, ",")); r.NextToken == "" {
			break
		}
		input = strings.TrimPrefix(members+`,"NextToken":"`+r.NextToken+`"`, ",")
	}
	if got := strings.Join(pages, "|"); got != want {
		f.t.Errorf("%s %s:\n got %s\nwant %s", action, members, got, want)
	}
}

// subscribeQueue creates the topic t, and subscribes the queue t to it.
func (f *fixture) subscribeQueue() {
	f.t.Helper()
	topic := sns.TopicKey{Account: account, Name: "t"}
	f.apply(sns.CreateTopic{Topic: topic}, sqs.CreateQueue{Queue: sqs.QueueKey(topic)},
		sns.Subscribe{Topic: topic, Protocol: sns.SQS, Owner: account, Endpoint: "arn:aws:sqs:us-east-1:" + account + ":t"})
}

// notifications returns the messages that have arrived in the queue t since the last call, in publish order.
func (f *fixture) notifications() (messages []sns.Message) {
	f.t.Helper()
	var all []sqs.Received
	for more := true; more; {
		o, err := f.node.Do(f.t.Context(), sqs.ReceiveMessage{Queue: sqs.QueueKey{Account: account, Name: "t"}, MaxMessages: 10, VisibilityTimeout: 12 * time.Hour})
		testenv.Must(f.t, cmp.Or(err, o.Err))
		received := o.Result.(sqs.ReceiveMessageResult).Messages
		all, more = append(all, received...), len(received) > 0
	}
	slices.SortFunc(all, func(a, b sqs.Received) int { return cmp.Compare(a.Body, b.Body) })
	for _, received := range all {
		var fetch raftfsm.Fetch
		f.node.View(func(v raftfsm.View) { fetch, _ = v.Body(received.Body, sqs.Copy{}) })
		record, err := fetch()
		testenv.Must(f.t, err)
		stored, err := sns.ParseStored(record)
		testenv.Must(f.t, err)
		messages = append(messages, stored.Message)
	}
	return messages
}

func TestAlarmIsDescribedAsItWasPut(t *testing.T) {
	const noLists = `"OKActions":[],"AlarmActions":[],"InsufficientDataActions":[],"Dimensions":[],"ActionsEnabled":true`
	startWithoutEvaluator(t).eachProtocol(func(f *fixture) {
		f.expect("DescribeAlarms", `{}`, `{"MetricAlarms":[],"CompositeAlarms":[],"LogAlarms":[]}`)
		for _, members := range []string{
			onMetric + "," + condition,
			onMetric + `,"AlarmDescription":"<ä>\n","ActionsEnabled":false,` + pageOnAll + `,"Unit":"Count","Period":300,` +
				`"Dimensions":[{"Name":"Z","Value":"z"},{"Name":"A","Value":"a"}],"EvaluationPeriods":288,"DatapointsToAlarm":2,` +
				`"Threshold":-0.1,"ComparisonOperator":"LessThanOrEqualToThreshold","TreatMissingData":"missing"`,
			condition + `,"Metrics":[{"Id":"e","Expression":"m * 2","Label":"twice","ReturnData":true},{"Id":"m","ReturnData":false,` +
				`"MetricStat":{"Metric":{"Namespace":"n","MetricName":"m","Dimensions":[{"Name":"A","Value":"a"}]},"Period":120,"Stat":"Sum"}}]`,
		} {
			f.expect("PutMetricAlarm", `{"AlarmName":"a:b/c",`+members+`}`, "")
			got := f.describe("DescribeAlarms", `{}`).MetricAlarms[0]
			for _, name := range []string{"AlarmConfigurationUpdatedTimestamp", "StateUpdatedTimestamp", "StateTransitionedTimestamp"} {
				if text, _ := got[name].(string); !strings.HasPrefix(text, "20") {
					f.t.Errorf("got %s %v", name, got[name])
				}
				delete(got, name)
			}
			want := f.parseJSON(`{"AlarmName":"a:b/c","AlarmArn":"` + alarmPrefix + `a:b/c","StateValue":"INSUFFICIENT_DATA",` +
				`"StateReason":"Unchecked: Initial alarm creation",` + noLists + "," + members + `}`)
			if got, want := f.formatJSON(got), f.formatJSON(want); got != want {
				f.t.Errorf("\n got %s\nwant %s", got, want)
			}
		}
		f.expect("DeleteAlarms", `{"AlarmNames":["unknown","a:b/c"]}`, "")
	})
}

func TestInvalidAlarmsAreRejected(t *testing.T) {
	cases := [][2]string{
		{`"AlarmName":"a\nb"`, `control characters`},
		{`"AlarmName":"` + strings.Repeat("ä", 256) + `"`, `'alarmName' .* 255`},
		{`"ComparisonOperator":"LessThanLowerThreshold"`, `not support anomaly detection`},
		{`"TreatMissingData":"Missing"`, `'treatMissingData'`},
		{`"DatapointsToAlarm":2`, `DatapointsToAlarm must be less`},
		{`"Period":61`, `^The parameter Period must be 10, 20, 30 or a multiple of 60`},
		{`"EvaluationPeriods":181`, `<= 10800`},
		{`"EvaluationPeriods":181,"Period":10`, `<= 10800`},
		{`"EvaluationPeriods":289,"Period":300`, `<= 86400`},
		{`"EvaluationPeriods":2147483647,"Period":2147483640`, `86400`},
		{`"Metrics":[{"Id":"e","Expression":"1"}]`, `Metrics and Namespace are mutually exclusive`},
		{`"AlarmActions":["arn:aws:lambda:us-east-1:` + account + `:function:f"]`, `not support the action .* subscribe it`},
		{`"OKActions":["t"]`, `not the ARN of an SNS topic`},
		{`"OKActions":["` + topicPrefix + `t:subscription"]`, `not the ARN of an SNS topic`},
		{`"InsufficientDataActions":["arn:aws:sns:eu-west-1:` + account + `:t"]`, `region us-east-1`},
		{`"AlarmActions":["arn:aws:sns:us-east-1:222222222222:t"]`, `account ` + account},
		{`"AlarmActions":["a","b","c","d","e","f"]`, `'alarmActions' .* 5`},
	}
	for _, name := range []string{
		"ExtendedStatistic", "EvaluateLowSampleCountPercentile", "ThresholdMetricId", "EvaluationCriteria",
		"EvaluationInterval", "EvaluationWindow", "WarmUpConfiguration", "ActionConfiguration",
	} {
		cases = append(cases, [2]string{`"` + name + `":"x"`, `not support the parameter ` + name})
	}
	onQuery := func(members string) string {
		return `{"AlarmName":"a",` + condition + `,"Metrics":[{"Id":"m",` + members + `}]}`
	}
	const stat = `"MetricStat":{"Metric":{"Namespace":"n","MetricName":"m"},"Period":60,"Stat":"Sum"}`
	f := startWithoutEvaluator(t)
	f.eachProtocol(func(f *fixture) {
		for _, c := range cases {
			f.expectError("PutMetricAlarm", alarmInput("a", c[0]), "ValidationError", c[1])
		}
		f.expectError("PutMetricAlarm", `{"AlarmName":"a"}`, "ValidationError", `^7 validation errors`)
		f.expectError("PutMetricAlarm", onQuery(`"Expression":"ANOMALY_DETECTION_BAND(m)"`), "ValidationError", `ANOMALY_DETECTION_BAND`)
		f.expectError("PutMetricAlarm", onQuery(stat+`,"Label":"`+strings.Repeat("x", 32<<10)+`"`), "ValidationError", `32768 bytes|label`)
		f.expectError("PutMetricAlarm", onQuery(stat+`,"AccountId":"222222222222"`), "ValidationError", `(?i)account`)
		f.expectError("PutMetricAlarm", alarmInput("a", `"Tags":[{"Key":"aws:k","Value":""}]`), "InvalidParameterValue", `reserved`)
	})
	f.in(queryProtocol).expectError("PutMetricAlarm", alarmInput("a", `"Threshold":"NaN"`), "ValidationError", `finite`)
	f.expectPages("DescribeAlarms", ``, ``)
}

func TestAlarmsAreFilteredAndPaged(t *testing.T) {
	f := startWithoutEvaluator(t)
	f.expect("PutMetricAlarm", alarmInput("b1", pageOnAll), "")
	f.expect("PutMetricAlarm", alarmInput("b2", `"Period":300`), "")
	f.expect("PutMetricAlarm", alarmInput("a", `"Dimensions":[{"Name":"X","Value":"x"},{"Name":"Y","Value":"y"}]`), "")
	f.expect("SetAlarmState", stateInput("b2", "OK"), "")
	f.as(sigv4.Credentials{ID: "222222222222", Secret: "s"}).expect("PutMetricAlarm", alarmInput("b3"), "")
	f.eachProtocol(func(f *fixture) {
		for members, want := range map[string]string{
			``:                                     "a,b1,b2",
			`"MaxRecords":2`:                       "a,b1|b2",
			`"AlarmNamePrefix":"b","MaxRecords":1`: "b1|b2",
			`"AlarmNames":["b2","b3","a"]`:         "a,b2",
			`"StateValue":"OK"`:                    "b2",
			`"ActionPrefix":"arn:aws:sns"`:         "b1",
			`"AlarmTypes":["CompositeAlarm"]`:      "",
		} {
			f.expectPages("DescribeAlarms", members, want)
		}
		for members, want := range map[string]string{
			`"Period":300`: "b2", `"Statistic":"Sum"`: "b1,b2", `"Statistic":"Maximum"`: "", `"Unit":"Count"`: "",
			`"Dimensions":[{"Name":"X","Value":"x"}]`:                          "",
			`"Dimensions":[{"Name":"Y","Value":"y"},{"Name":"X","Value":"x"}]`: "a",
		} {
			f.expectPages("DescribeAlarmsForMetric", `"Namespace":"AWS/SQS","MetricName":"m",`+members, want)
		}
		f.expectError("DescribeAlarms", `{"NextToken":"x"}`, "InvalidNextToken", ``)
		f.expectError("DescribeAlarms", `{"AlarmNames":["a"],"AlarmNamePrefix":"a"}`, "ValidationError", `mutually exclusive`)
		f.expectError("DescribeAlarms", `{"ChildrenOfAlarmName":"a"}`, "ValidationError", `ChildrenOfAlarmName`)
	})

	large := cloudwatch.Config{Description: strings.Repeat("x", 200<<10), Stat: metricdata.MetricStat{Metric: metricdata.Metric{Namespace: "n", Name: "m"}}}
	for _, name := range []string{"c1", "c2", "c3", "c4"} {
		f.apply(cloudwatch.PutAlarm{Key: cloudwatch.Key{Account: account, Name: name}, Config: large})
	}
	f.expectPages("DescribeAlarms", `"AlarmNamePrefix":"c"`, "c1,c2,c3|c4")
	f.expectPages("DescribeAlarmsForMetric", `"Namespace":"n","MetricName":"m"`, "c1,c2,c3,c4")
}

func TestSetAlarmStateErrors(t *testing.T) {
	f := startWithoutEvaluator(t)
	for _, c := range []struct {
		protocol  protocol
		queryMode string
		status    int
	}{{jsonProtocol, "", http.StatusBadRequest}, {jsonProtocol, "true", http.StatusNotFound}, {queryProtocol, "", http.StatusNotFound}} {
		got := f.in(c.protocol).call("SetAlarmState", stateInput("unknown", "OK"), "x-amzn-query-mode", c.queryMode)
		if got.status != c.status || got.code != "ResourceNotFound" || strings.Contains(strings.ToLower(string(got.body)), "message") {
			t.Errorf("%+v: got %d %s", c, got.status, got.body)
		}
	}
	f.eachProtocol(func(f *fixture) {
		f.expectError("SetAlarmState", stateInput("a", "INVALID"), "ValidationError", "^"+regexp.QuoteMeta("1 validation error detected: Value 'INVALID' at "+
			"'stateValue' failed to satisfy constraint: Member must satisfy enum value set: [INSUFFICIENT_DATA, ALARM, OK]")+"$")
		f.expectError("SetAlarmState", `{"AlarmName":"a","StateValue":"OK","StateReason":"","StateReasonData":"{"}`, "InvalidFormat", `JSON`)
	})
}

func TestStateChangesNotifyAndAreInTheHistory(t *testing.T) {
	f := startWithoutEvaluator(t)
	f.subscribeQueue()
	f.expect("PutMetricAlarm", alarmInput("a", pageOnAll), "")
	f.expect("SetAlarmState", `{"AlarmName":"a","StateValue":"ALARM","StateReason":"a -> b","StateReasonData":"{\"k\": 1}"}`, "")
	f.expect("SetAlarmState", `{"AlarmName":"a","StateValue":"ALARM","StateReason":"again"}`, "")
	f.expect("DisableAlarmActions", `{"AlarmNames":["a","unknown"]}`, "")
	f.expect("SetAlarmState", stateInput("a", "OK"), "")
	f.expect("EnableAlarmActions", `{"AlarmNames":["a"]}`, "")
	const want = `"NewStateValue":"ALARM","NewStateReason":"a -> b",.*"OldStateValue":"INSUFFICIENT_DATA"`
	if got := f.notifications(); len(got) != 1 || got[0].Subject != `ALARM: "a" in US East (N. Virginia)` || !regexp.MustCompile(want).Match(got[0].Text) {
		t.Errorf("got %+v, want one message with %s", got, want)
	}
	f.apply(sns.DeleteTopic{Topic: sns.TopicKey{Account: account, Name: "t"}})
	f.expect("SetAlarmState", stateInput("a", "ALARM"), "")
	f.expect("PutMetricAlarm", alarmInput("a"), "")
	f.expectPages("DescribeAlarms", `"StateValue":"ALARM"`, "a")
	f.expect("DeleteAlarms", `{"AlarmNames":["a"]}`, "")
	f.expect("PutMetricAlarm", alarmInput("b"), "")

	f.eachProtocol(func(f *fixture) {
		for members, want := range map[string]string{
			`"HistoryItemType":"StateUpdate","MaxRecords":2`:                                      "Alarm updated from OK to ALARM,Alarm updated from ALARM to OK|Alarm updated from INSUFFICIENT_DATA to ALARM",
			`"HistoryItemType":"Action","MaxRecords":1,"ScanBy":"TimestampAscending"`:             "Successfully executed action " + topicPrefix + "t|Failed to execute action " + topicPrefix + "t",
			`"HistoryItemType":"ConfigurationUpdate","AlarmName":"a"`:                             `Alarm "a" deleted,Alarm "a" updated,Alarm "a" updated,Alarm "a" updated,Alarm "a" created`,
			`"AlarmName":"b","StartDate":"2001-01-01T00:00:00Z","EndDate":"2999-01-01T00:00:00Z"`: `Alarm "b" created`,
			`"StartDate":"2999-01-01T00:00:00Z"`:                                                  "",
			`"EndDate":"1970-01-01T00:00:00Z"`:                                                    "",
			`"AlarmTypes":["CompositeAlarm"]`:                                                     "",
		} {
			f.expectPages("DescribeAlarmHistory", members, want)
		}
		const want = `{"version":"1.0","oldState":{"stateValue":"INSUFFICIENT_DATA","stateReason":"Unchecked: Initial alarm creation"},` +
			`"newState":{"stateValue":"ALARM","stateReason":"a -> b","stateReasonData":{"k":1}}}`
		if got := f.describe("DescribeAlarmHistory", `{"HistoryItemType":"StateUpdate"}`).AlarmHistoryItems[2]; got.HistoryData != want || got.AlarmType != "MetricAlarm" {
			f.t.Errorf("got %+v, want data %s", got, want)
		}
	})
	f.as(sigv4.Credentials{ID: "222222222222", Secret: "s"}).expectPages("DescribeAlarmHistory", ``, "")
}

func TestConcurrentStateChangesNameTheRightOldState(t *testing.T) {
	f := startWithoutEvaluator(t)
	f.subscribeQueue()
	f.expect("PutMetricAlarm", alarmInput("a", pageOnAll), "")
	var clients sync.WaitGroup
	for _, state := range []string{"OK", "ALARM", "INSUFFICIENT_DATA"} {
		clients.Go(func() {
			for range 10 { // each request can lose at most 20 races, fewer than the server's retry limit
				if got := f.call("SetAlarmState", stateInput("a", state)); got.status != http.StatusOK {
					t.Errorf("got %d %s", got.status, got.body)
				}
			}
		})
	}
	clients.Wait()
	state := "INSUFFICIENT_DATA"
	for _, message := range f.notifications() {
		var change struct{ OldStateValue, NewStateValue string }
		testenv.Must(t, json.Unmarshal(message.Text, &change))
		if change.OldStateValue != state {
			t.Errorf("got %+v after %s", change, state)
		}
		state = change.NewStateValue
	}
	f.expectPages("DescribeAlarms", `"StateValue":"`+state+`"`, "a")
}

func TestAlarmTags(t *testing.T) {
	const resource = `"ResourceARN":"` + alarmPrefix + `a:b"`
	var many []string
	for i := range cloudwatch.MaxTags {
		many = append(many, fmt.Sprintf(`{"Key":"k%d","Value":"v"}`, i))
	}
	startWithoutEvaluator(t).eachProtocol(func(f *fixture) {
		f.expect("ListTagsForResource", `{`+resource+`}`, `{"Tags":[]}`)
		f.expectError("UntagResource", `{`+resource+`,"TagKeys":["a"]}`, "ResourceNotFoundException", ``)
		f.expect("PutMetricAlarm", alarmInput("a:b", `"Tags":[{"Key":"c","Value":"old"},{"Key":"b","Value":"v"}]`), "")
		f.expect("PutMetricAlarm", alarmInput("a:b", `"Tags":[{"Key":"only at creation","Value":"v"}]`), "")
		f.expect("TagResource", `{`+resource+`,"Tags":[{"Key":"c","Value":"new"},{"Key":"a","Value":"v"}]}`, "")
		f.expect("UntagResource", `{`+resource+`,"TagKeys":["b","unknown"]}`, "")
		f.expectError("TagResource", `{`+resource+`,"Tags":[`+strings.Join(many, ",")+`]}`, "InvalidParameterValue", `at most 50 tags`)
		f.expectError("TagResource", `{`+resource+`,"Tags":[`+many[0]+`,`+many[0]+`]}`, "InvalidParameterValue", `repeated`)
		f.expect("ListTagsForResource", `{`+resource+`}`, `{"Tags":[{"Key":"a","Value":"v"},{"Key":"c","Value":"new"}]}`)
		f.expectError("ListTagsForResource", `{"ResourceARN":"`+topicPrefix+`t"}`, "InvalidParameterValue", `ARN of an alarm`)
		f.as(sigv4.Credentials{ID: "222222222222", Secret: "s"}).expectError("ListTagsForResource", `{`+resource+`}`, "ResourceNotFoundException", ``)
		f.expect("DeleteAlarms", `{"AlarmNames":["a:b"]}`, "")
	})
}

// startWithoutEvaluator is like start, but runs no alarm evaluator, so the test makes every transition itself.
func startWithoutEvaluator(t *testing.T, options ...func(*cluster.Config)) *fixture {
	t.Helper()
	list := services.All()
	for i := range list {
		if list[i].State == cloudwatch.Service {
			list[i].Workers = nil
		}
	}
	return startWith(t, list, options...)
}
