package services_test

import (
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/service/eventbridge"
	eventtypes "github.com/aws/aws-sdk-go-v2/service/eventbridge/types"
	awssqs "github.com/aws/aws-sdk-go-v2/service/sqs"

	"holdfast.internal/raftfsm"
)

const alarmMembers = `"AlarmName":"a","EvaluationPeriods":1,"ComparisonOperator":"GreaterThanThreshold",`

// routeAlarmEvents sends the events of the default bus that have a detail type to the queue "spare".
func (n *denyNode) routeAlarmEvents(detailType string) {
	pattern := `{"source":["aws.cloudwatch"],"detail-type":["CloudWatch Alarm ` + detailType + `"]}`
	n.Must(nil, n.rule(eventbridge.PutRuleInput{EventPattern: &pattern}, spareQueue, ""))
}

func (n *denyNode) putAlarm(members string) {
	n.T.Helper()
	n.cloudWatch("PutMetricAlarm", `{`+alarmMembers+`"Namespace":"N","MetricName":"M","Statistic":"Sum","Period":60,`+members+`}`)
}

func (n *denyNode) setAlarmState(state string) {
	n.T.Helper()
	n.cloudWatch("SetAlarmState", `{"AlarmName":"a","StateValue":"`+state+`","StateReason":"say \"hi\"","StateReasonData":"{\"n\":1}"}`)
}

var (
	uuidText      = regexp.MustCompile(`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}`)
	timestampText = regexp.MustCompile(`\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}\+0000`)
	timeText      = regexp.MustCompile(`\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ`)
)

// takeEvents receives the events in the queue "spare", with placeholders for their UUIDs and times.
func (n *denyNode) takeEvents() (events []string) {
	n.T.Helper()
	time.Sleep(settleTime)
	out, err := n.SQS.ReceiveMessage(n.T.Context(), &awssqs.ReceiveMessageInput{QueueUrl: new("spare"), MaxNumberOfMessages: 10, VisibilityTimeout: 3600})
	n.Must(nil, err)
	ids := map[string]bool{}
	for _, m := range out.Messages {
		var event struct{ ID string }
		if n.Must(nil, json.Unmarshal([]byte(*m.Body), &event)); ids[event.ID] {
			n.T.Errorf("two events have the ID %s", event.ID)
		}
		ids[event.ID] = true
		text := timestampText.ReplaceAllString(uuidText.ReplaceAllString(*m.Body, "UUID"), "TIMESTAMP")
		events = append(events, timeText.ReplaceAllString(text, "TIME"))
	}
	return events
}

// expectAlarmEvents checks the new events, given their members of detail after alarmName.
func (n *denyNode) expectAlarmEvents(detailType string, details ...string) {
	n.T.Helper()
	for i, detail := range details {
		details[i] = `{"version":"0","id":"UUID","detail-type":"CloudWatch Alarm ` + detailType + `","source":"aws.cloudwatch","account":"` + account +
			`","time":"TIME","region":"us-east-1","resources":["arn:aws:cloudwatch:us-east-1:` + account + `:alarm:a"],"detail":{"alarmName":"a",` + detail + `}}`
	}
	if got, want := strings.Join(n.takeEvents(), "\n"), strings.Join(details, "\n"); got != want {
		n.T.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestAlarmStateChangesReachTheDefaultBus(t *testing.T) {
	const kind = "State Change"
	runDenyNode(t, "set by a client, with actions disabled", raftfsm.StateVersion, func(n *denyNode) {
		n.routeAlarmEvents(kind)
		n.putAlarm(`"Threshold":1,"ActionsEnabled":false,"AlarmDescription":"a\n\uffff","Unit":"Count","Dimensions":[{"Name":"b","Value":"2"},{"Name":"a","Value":"1"}]`)
		n.setAlarmState("ALARM")
		n.setAlarmState("ALARM")
		n.expectAlarmEvents(kind, `"state":{"value":"ALARM","reason":"say \"hi\"","reasonData":"{\"n\":1}","timestamp":"TIMESTAMP"},`+
			`"previousState":{"value":"INSUFFICIENT_DATA","reason":"Unchecked: Initial alarm creation","timestamp":"TIMESTAMP"},`+
			`"configuration":{"metrics":[{"id":"UUID","metricStat":{"metric":{"namespace":"N","name":"M","dimensions":{"a":"1","b":"2"}},`+
			`"period":60,"stat":"Sum","unit":"Count"},"returnData":true}],"description":"a\u000a\uffff"}`)
	})
	runDenyNode(t, "evaluated, while the target is at its quota", raftfsm.StateVersion, func(n *denyNode) {
		n.routeAlarmEvents(kind)
		n.Expect(`PATCH /accounts/`+account+` {"max_messages":1}`, "^200 ")
		n.send()
		n.cloudWatch("PutMetricAlarm", `{`+alarmMembers+`"Threshold":1,"TreatMissingData":"breaching","Metrics":[{"Id":"e","Expression":"m*2","Label":"L"},`+
			`{"Id":"m","ReturnData":false,"MetricStat":{"Metric":{"Namespace":"N","MetricName":"M"},"Period":60,"Stat":"Sum"}}]}`)
		time.Sleep(10 * time.Minute)
		const metrics = `{"metrics":[{"id":"e","expression":"m*2","label":"L","returnData":true},` +
			`{"id":"m","metricStat":{"metric":{"namespace":"N","name":"M","dimensions":{}},"period":60,"stat":"Sum"},"returnData":false}]}`
		if got := n.takeEvents(); len(got) != 1 || !strings.Contains(got[0], `"state":{"value":"ALARM"`) || !strings.Contains(got[0], metrics) {
			n.T.Errorf("got %q, want one change to ALARM with %s", got, metrics)
		}
	})
	runDenyNode(t, "not in state version 5", 5, func(n *denyNode) {
		n.routeAlarmEvents(kind)
		n.putAlarm(`"Threshold":1`)
		n.setAlarmState("ALARM")
		n.expectAlarmEvents(kind)
		n.expectReported("rule-never-matches.*state version 6")
	})
}

func TestAlarmConfigurationChangesReachTheDefaultBus(t *testing.T) {
	const kind, state = "Configuration Change", `"state":{"value":"INSUFFICIENT_DATA","timestamp":"TIMESTAMP"},`
	config := func(threshold string, enabled bool) string {
		return fmt.Sprintf(`{"evaluationPeriods":1,"threshold":%s,"comparisonOperator":"GreaterThanThreshold","treatMissingData":"ignore",`+
			`"metrics":[{"id":"UUID","metricStat":{"metric":{"namespace":"N","name":"M","dimensions":{}},"period":60,"stat":"Sum"},"returnData":true}],`+
			`"alarmName":"a","actionsEnabled":%v,"timestamp":"TIMESTAMP","okActions":[],"alarmActions":[%q],"insufficientDataActions":[]}`, threshold, enabled, guardedTopic)
	}
	runDenyNode(t, "create, update and delete", raftfsm.StateVersion, func(n *denyNode) {
		n.routeAlarmEvents(kind)
		for _, threshold := range []string{"1", "1", "2.5"} {
			n.putAlarm(`"TreatMissingData":"ignore","AlarmActions":["` + guardedTopic + `"],"Threshold":` + threshold)
		}
		n.cloudWatch("DisableAlarmActions", `{"AlarmNames":["a","unknown"]}`)
		n.cloudWatch("DeleteAlarms", `{"AlarmNames":["a","unknown"]}`)
		n.expectAlarmEvents(kind,
			`"operation":"create",`+state+`"configuration":`+config("1", true),
			`"operation":"update",`+state+`"configuration":`+config("2.5", true)+`,"previousConfiguration":`+config("1", true),
			`"operation":"update",`+state+`"configuration":`+config("2.5", false)+`,"previousConfiguration":`+config("2.5", true),
			`"operation":"delete",`+state+`"configuration":`+config("2.5", false))
	})
}

func TestAlarmEventsWaitForAFullTargetAndReportWhatTheBusRejects(t *testing.T) {
	runDenyNode(t, "queue at its quota", raftfsm.StateVersion, func(n *denyNode) {
		n.routeAlarmEvents("Configuration Change")
		n.Expect(`PATCH /accounts/`+account+` {"max_queue_messages":1}`, "^200 ")
		var names []string
		for i := range 50 {
			names = append(names, fmt.Sprintf(`"a%d"`, i))
			n.cloudWatch("PutMetricAlarm", `{"AlarmName":`+names[i]+`,"Namespace":"N","MetricName":"M","Statistic":"Sum","Period":60,`+
				`"EvaluationPeriods":1,"Threshold":1,"ComparisonOperator":"GreaterThanThreshold"}`)
		}
		for i := range 30 {
			time.Sleep(time.Second)
			n.expectReported("!alarm-event-dropped")
			n.cloudWatch([]string{"Disable", "Enable"}[i%2]+"AlarmActions", `{"AlarmNames":[`+strings.Join(names, ",")+`]}`)
		}
		n.Expect("GET /buses", `"unfinished":500,"put":1501,`)
		out, err := n.Events.PutEvents(n.T.Context(), &eventbridge.PutEventsInput{
			Entries: []eventtypes.PutEventsRequestEntry{{Source: new("shop"), DetailType: new("order"), Detail: new("{}")}},
		})
		if err != nil || out.FailedEntryCount > 0 {
			n.T.Errorf("an event for no full target: got %+v and %v", out, err)
		}
		n.expectReported("alarm-event-dropped")
		n.Expect("GET /status", `"bus-full":49\b`)
		if history := n.cloudWatch("DescribeAlarmHistory", `{"AlarmName":"a49"}`); !strings.Contains(history, "Failed to send an event to the default event bus") {
			n.T.Errorf("got the history %s, want the dropped event", history)
		}
		n.Expect(`PATCH /accounts/`+account+` {"max_queue_messages":0}`, "^200 ")
		time.Sleep(settleTime)
		if got := n.messages(spareQueue); got != 1501 {
			n.T.Errorf("got %d events, want all 1501 that the bus accepted", got)
		}
	})
}
