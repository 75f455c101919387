package services_test

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/service/eventbridge"
	eventtypes "github.com/aws/aws-sdk-go-v2/service/eventbridge/types"
	awssqs "github.com/aws/aws-sdk-go-v2/service/sqs"

	"holdfast.internal/httpapi"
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

// putAlarms creates alarms named a0, a1 and so on, which change their state at their first evaluation.
func (n *denyNode) putAlarms(count int) {
	n.T.Helper()
	for i := range count {
		n.cloudWatch("PutMetricAlarm", fmt.Sprintf(`{"AlarmName":"a%d","Namespace":"N","MetricName":"M","Statistic":"Sum","Period":60,`+
			`"EvaluationPeriods":1,"Threshold":1,"ComparisonOperator":"GreaterThanThreshold","TreatMissingData":"breaching"}`, i))
	}
}

func TestAlarmCallsAreThrottledWhileTheTargetOfTheirEventIsFull(t *testing.T) {
	runDenyNode(t, "queue at its quota", raftfsm.StateVersion, func(n *denyNode) {
		n.routeAlarmEvents("Configuration Change")
		n.Expect(`PATCH /accounts/`+account+` {"max_queue_messages":2}`, "^200 ")
		n.putAlarms(2)
		time.Sleep(10 * time.Minute)
		before := n.cloudWatch("DescribeAlarms", "{}") + n.cloudWatch("DescribeAlarmHistory", "{}")
		const names = `{"AlarmNames":["a0","a1","a0"]}`
		for action, body := range map[string]string{
			"DisableAlarmActions": names, "DeleteAlarms": names,
			"PutMetricAlarm": `{` + alarmMembers + `"Namespace":"N","MetricName":"M","Statistic":"Sum","Period":60,"Threshold":1}`,
		} {
			_, err := n.callCloudWatch(action, body)
			if got := fmt.Sprint(err); !strings.Contains(got, "ThrottlingException") || !strings.Contains(got, "default event bus") {
				n.T.Errorf("%s: got %s, want throttling that names the bus", action, got)
			}
		}
		if after := n.cloudWatch("DescribeAlarms", "{}") + n.cloudWatch("DescribeAlarmHistory", "{}"); after != before {
			n.T.Errorf("throttled calls changed\n%s\nto\n%s", before, after)
		}
		n.Expect(`PATCH /accounts/`+account+` {"max_queue_messages":0}`, "^200 ")
		n.cloudWatch("DeleteAlarms", names)
		if got := n.takeEvents(); len(got) != 4 {
			n.T.Errorf("got %q, want two creations and two deletions", got)
		}
	})
	runDenyNode(t, "account at its quota, and none of many rules matches", raftfsm.StateVersion, func(n *denyNode) {
		const alarms, rules = 100, 120
		n.putUnrelatedRules(rules)
		n.Expect(`PATCH /accounts/`+account+` {"max_messages":1}`, "^200 ")
		n.send()
		n.putAlarms(alarms)
		n.cloudWatch("DeleteAlarms", alarmNames(alarms))
	})
	runDenyNode(t, "account at its quota, and a rule matches", raftfsm.StateVersion, func(n *denyNode) {
		n.routeAlarmEvents("Configuration Change")
		n.Expect(`PATCH /accounts/`+account+` {"max_messages":1}`, "^200 ")
		n.send()
		n.putAlarms(1) // its delivery shows the bus that the target is full
		time.Sleep(settleTime)
		if _, err := n.callCloudWatch("DeleteAlarms", `{"AlarmNames":["a0"]}`); !strings.Contains(fmt.Sprint(err), "Throttling") {
			n.T.Errorf("got %v, want throttling", err)
		}
	})
}

func TestUnmatchedAlarmEventsAreNotStoredWhileTheDiskIsFull(t *testing.T) {
	runSmallNode(t, func(small *smallNode) {
		n := &denyNode{Node: small.Node, as: httpapi.Principal{Account: small.Broker.Node.Settings().Account}}
		n.putUnrelatedRules(12)
		n.putAlarms(100)
		small.disk.Store(-140 << 20)
		time.Sleep(5 * time.Second)
		for i := range 30 {
			n.cloudWatch([]string{"DisableAlarmActions", "EnableAlarmActions"}[i%2], alarmNames(100))
		}
		n.cloudWatch("DeleteAlarms", alarmNames(100))
		n.Expect("GET /buses", `"unfinished":0,`, `"put":3200,"unmatched":3200,`)
	})
}

func TestAlarmEventsArriveIfThereAreTooManyRulesToCheckInAdvance(t *testing.T) {
	runDenyNode(t, "the matching rule is the last", raftfsm.StateVersion, func(n *denyNode) {
		n.putUnrelatedRules(120)
		n.putAlarms(100)
		time.Sleep(settleTime)
		n.routeAlarmEvents("Configuration Change")
		n.cloudWatch("DeleteAlarms", alarmNames(100))
		time.Sleep(settleTime)
		if got := n.messages(spareQueue); got != 100 {
			n.T.Errorf("got %d events, want 100", got)
		}
	})
}

// putUnrelatedRules adds rules to the default bus that match no alarm event.
func (n *denyNode) putUnrelatedRules(count int) {
	queue := new("arn:aws:sqs:us-east-1:" + n.as.Account + ":spare")
	for i := range count {
		name := new("r" + strconv.Itoa(i))
		n.Must(n.Events.PutRule(n.T.Context(), &eventbridge.PutRuleInput{Name: name, EventPattern: new(`{"source":["shop"]}`)}))
		n.Must(n.Events.PutTargets(n.T.Context(), &eventbridge.PutTargetsInput{Rule: name, Targets: []eventtypes.Target{{Id: name, Arn: queue}}}))
	}
}

// alarmNames returns a request with the names of the alarms that putAlarms creates.
func alarmNames(count int) string {
	names := make([]string, count)
	for i := range names {
		names[i] = fmt.Sprintf(`"a%d"`, i)
	}
	return `{"AlarmNames":[` + strings.Join(names, ",") + `]}`
}

// routeFiringAlarms creates a queue that is far beyond its quota, and sends it the events of alarms that enter ALARM.
// It returns the queue's ARN and its number of messages.
func (n *denyNode) routeFiringAlarms(queue string) (arn string, stored int) {
	ctx, arn := n.T.Context(), strings.Replace(spareQueue, "spare", queue, 1)
	create, t := awssqs.CreateQueueInput{QueueName: &queue}, eventtypes.Target{Id: new("t"), Arn: &arn, RoleArn: new(placeholderRole)}
	if strings.HasSuffix(queue, ".fifo") {
		create.Attributes = map[string]string{"FifoQueue": "true", "ContentBasedDeduplication": "true"}
		t.SqsParameters = &eventtypes.SqsParameters{MessageGroupId: new("g")}
	}
	n.Must(n.SQS.CreateQueue(ctx, &create))
	for ; stored < 1010; stored++ {
		n.Must(n.SQS.SendMessage(ctx, &awssqs.SendMessageInput{QueueUrl: &queue, MessageBody: new(strconv.Itoa(stored)), MessageGroupId: new("g")}))
	}
	const pattern = `{"detail-type":["CloudWatch Alarm State Change"],"detail":{"state":{"value":["ALARM"]}}}`
	n.Must(n.Events.PutRule(ctx, &eventbridge.PutRuleInput{Name: new("r"), EventPattern: new(pattern)}))
	n.Must(n.Events.PutTargets(ctx, &eventbridge.PutTargetsInput{Rule: new("r"), Targets: []eventtypes.Target{t}}))
	n.Expect(`PATCH /accounts/`+account+` {"max_queue_messages":1}`, "^200 ")
	return arn, stored
}

func TestEvaluatedAlarmEventsIgnoreQuotas(t *testing.T) {
	runDenyNode(t, "queue far beyond its quota", raftfsm.StateVersion, func(n *denyNode) {
		arn, stored := n.routeFiringAlarms("full")
		n.putAlarms(5)
		time.Sleep(10 * time.Minute)
		if got := n.messages(arn) - stored; got != 5 {
			n.T.Errorf("got %d events, want 5", got)
		}
	})
}

// congestDefaultBus makes the events of alarms wait for a FIFO queue until the bus accepts no more. It returns the
// queue's ARN, and the number of messages that the queue has once all events have arrived.
func (n *denyNode) congestDefaultBus() (arn string, messages int) {
	const alarms, rounds = 670, 3
	arn, stored := n.routeFiringAlarms("full.fifo")
	n.cloudWatch("PutMetricAlarm", `{"AlarmName":"first","Namespace":"N","MetricName":"M","Statistic":"Sum","Period":60,`+
		`"EvaluationPeriods":1,"Threshold":1,"ComparisonOperator":"GreaterThanThreshold","TreatMissingData":"ignore"}`)
	// This event waits for the quota, and later ones may not overtake it.
	n.cloudWatch("SetAlarmState", `{"AlarmName":"first","StateValue":"ALARM","StateReason":"r"}`)
	n.putAlarms(alarms)
	for range rounds - 1 {
		time.Sleep(3 * time.Minute)
		for i := range alarms {
			n.cloudWatch("SetAlarmState", fmt.Sprintf(`{"AlarmName":"a%d","StateValue":"OK","StateReason":"r"}`, i))
		}
	}
	time.Sleep(3 * time.Minute)
	return arn, stored + 1 + rounds*alarms
}

func TestAlarmsChangeAndNotifyWhileTheDefaultBusIsCongested(t *testing.T) {
	runDenyNode(t, "a breach ends before the bus has capacity", raftfsm.StateVersion, func(n *denyNode) {
		n.cloudWatch("PutMetricAlarm", `{`+alarmMembers+`"Namespace":"N","MetricName":"Errors","Statistic":"Sum","Period":60,"Threshold":1,`+
			`"TreatMissingData":"notBreaching","AlarmActions":["`+guardedTopic+`"]}`)
		time.Sleep(3 * time.Minute)
		const pattern = `{"detail-type":["CloudWatch Alarm State Change"],"detail":{"alarmName":["a"]}}`
		n.Must(nil, n.rule(eventbridge.PutRuleInput{EventPattern: new(pattern)}, spareQueue, ""))
		arn, messages := n.congestDefaultBus()

		for range 2 {
			n.cloudWatch("PutMetricData", `{"Namespace":"N","MetricData":[{"MetricName":"Errors","Value":5}]}`)
			time.Sleep(10 * time.Minute)
		}
		history := n.cloudWatch("DescribeAlarmHistory", `{"AlarmName":"a"}`)
		if got := strings.Count(history, "Successfully executed action"); got != 2 {
			n.T.Errorf("got %d notifications, want one for each of two breaches: %s", got, history)
		}
		if got := strings.Count(history, "a later event reports the same state"); got != 2 {
			n.T.Errorf("got %d replaced events, want those of the first breach: %s", got, history)
		}
		n.expectReported("alarm-events-delayed.* 13 events")
		checkRestoredUsage(n.Node)
		for action, body := range map[string]string{
			"DeleteAlarms": `{"AlarmNames":["a"]}`, "SetAlarmState": `{"AlarmName":"a","StateValue":"ALARM","StateReason":"r"}`,
		} {
			if _, err := n.callCloudWatch(action, body); !strings.Contains(fmt.Sprint(err), "Throttling") {
				n.T.Errorf("%s: got %v, want throttling", action, err)
			}
		}

		n.Expect(`PATCH /accounts/`+account+` {"max_queue_messages":0}`, "^200 ")
		time.Sleep(time.Minute)
		if got, want := n.messages(arn), messages+1; got != want {
			n.T.Errorf("got %d messages, want %d", got, want)
		}
		states := regexp.MustCompile(`"state":{"value":"(\w+)".*"previousState":{"value":"(\w+)"`)
		var got []string
		for _, event := range n.takeEvents() {
			match := states.FindStringSubmatch(event)
			got = append(got, match[2]+" to "+match[1])
		}
		if want := []string{"OK to ALARM", "ALARM to OK"}; !slices.Equal(got, want) {
			n.T.Errorf("got the changes %q, want %q", got, want)
		}
		n.cloudWatch("DeleteAlarms", `{"AlarmNames":["a"]}`)
	})
}
