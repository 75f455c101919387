package jepsen_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"holdfast.internal/jepsen/fault"
)

// recordedFunction is the only Lambda function in a recording. Everything that invokes it is paused or disabled, so
// that a node that later opens the data directories does not call the port used during recording.
const recordedFunction = "handler"

const mappingsPath = "/2015-03-31/event-source-mappings"

// pendingCall is an invocation of recordedFunction that a CLI command or an API request triggers.
type pendingCall struct {
	Command []string `json:"command,omitempty"`
	Request *request `json:"request,omitempty"`
	Text    string   `json:"text"` // text that appears only in this invocation's payload
}

// expectCalls points recordedFunction to a new server, then triggers and checks each call in order.
func expectCalls(t *testing.T, n *fault.Node, calls []pendingCall) {
	t.Helper()
	if len(calls) == 0 {
		return
	}
	var (
		mu       sync.Mutex
		payloads []string
	)
	serveFunction(t, n, func(payload string) int {
		mu.Lock()
		defer mu.Unlock()
		payloads = append(payloads, payload)
		return http.StatusOK
	})
	for _, call := range calls {
		arrived := func() bool {
			mu.Lock()
			defer mu.Unlock()
			return slices.ContainsFunc(payloads, func(p string) bool { return strings.Contains(p, call.Text) })
		}
		if arrived() {
			t.Errorf("the call with %s came before it was triggered", call.Text)
		}
		if call.Request != nil {
			insist(t, callersOf(n)[0], *call.Request)
		} else {
			runOK(t, append(slices.Clone(call.Command), "--admin", n.Admin())...)
		}
		awaitTrue(t, "the call with "+call.Text, arrived)
	}
}

// serveFunction points recordedFunction to a server that responds with the status that handle returns.
func serveFunction(t *testing.T, n *fault.Node, handle func(payload string) int) {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		payload, _ := io.ReadAll(r.Body)
		w.WriteHeader(handle(string(payload)))
	}))
	t.Cleanup(server.Close)
	runOK(t, "settings", "set", "lambda", recordedFunction+"="+server.URL, "--admin", n.Admin())
}

// services creates the kinds of resources that state version 5 added.
func (s *scenario) services(prefix string) {
	serveFunction(s.t, s.nodes[0], func(payload string) int {
		if strings.Contains(payload, "rejected") {
			return http.StatusNotFound // a permanent failure
		}
		return http.StatusServiceUnavailable
	})
	s.parkedGroup(prefix + "-parked.fifo")
	s.mappings(prefix+"-mapped", prefix+"-unmapped")
	s.alarm(prefix + "-alarm")
	s.bus(prefix + "-bus")
	s.functionTargets(prefix + "-calls")
	s.schedules(prefix + "-schedules")
}

func (s *scenario) parkedGroup(q string) {
	s.queue(q, object{"FifoQueue": "true", "ContentBasedDeduplication": "true", "ParkAfterReceives": "1"})
	s.call(sendRequest(q, "parked", "MessageGroupId", "parked"))
	s.take(q, 0)
	s.take(q, 0)
	s.call(sendRequest(q, "free", "MessageGroupId", "free"))
	s.later(receiveRequest(q))
}

// mappings creates an enabled mapping with a filter, and a disabled mapping whose queue has a message.
func (s *scenario) mappings(enabled, disabled string) {
	create := func(q, state string, input object) (path string) {
		s.queue(q, object{})
		input["EventSourceArn"], input["FunctionName"], input["Tags"] = queueARN+q, recordedFunction, object{"team": q}
		created := s.call(restRequest("POST "+mappingsPath, input))
		path = mappingsPath + "/" + between(created, `"UUID":"`, `"`)
		s.await(restRequest("GET "+path, nil), `"State":"`+state+`"`)
		s.ask(restRequest("GET "+path, nil), restRequest("GET /2017-03-31/tags/"+between(created, `"EventSourceMappingArn":"`, `"`), nil))
		return path
	}
	create(enabled, "Enabled", object{
		"BatchSize": 3, "FunctionResponseTypes": []string{"ReportBatchItemFailures"}, "ScalingConfig": object{"MaximumConcurrency": 2},
		"FilterCriteria": object{"Filters": []object{{"Pattern": `{"body":[{"prefix":"sent"}]}`}}},
	})
	path := create(disabled, "Disabled", object{"Enabled": false})
	s.call(sendRequest(disabled, "waiting in "+disabled))
	s.pending(
		pendingCall{Request: new(sendRequest(enabled, "sent to "+enabled)), Text: "sent to " + enabled},
		pendingCall{Request: new(restRequest("PUT "+path, object{"Enabled": true})), Text: "waiting in " + disabled},
	)
}

// alarm creates an alarm that is in ALARM and has notified a topic. It ignores missing data, so it stays in ALARM.
func (s *scenario) alarm(name string) {
	s.call(snsRequest("CreateTopic", "Name", name))
	s.subscribe(name, name, object{})
	s.call(cloudWatchRequest("PutMetricAlarm", object{
		"AlarmName": name, "AlarmDescription": "größe", "Namespace": "Shop", "MetricName": "Refunds", "Statistic": "Sum", "Period": 60,
		"Dimensions": []object{{"Name": "Store", "Value": name}}, "EvaluationPeriods": 3, "DatapointsToAlarm": 2,
		"ComparisonOperator": "GreaterThanThreshold", "Threshold": 1.5, "TreatMissingData": "ignore",
		"AlarmActions": []string{topicARN + name}, "Tags": []object{{"Key": "team", "Value": name}},
	}))
	s.call(cloudWatchRequest("SetAlarmState", object{"AlarmName": name, "StateValue": "ALARM", "StateReason": "recorded"}))
	s.call(cloudWatchRequest("PutMetricData", object{"Namespace": "Shop", "MetricData": []object{{"MetricName": name, "Value": 1}}}))
	s.ask(
		cloudWatchRequest("DescribeAlarms", object{"AlarmNames": []string{name}}),
		cloudWatchRequest("DescribeAlarmHistory", object{"AlarmName": name}),
		cloudWatchRequest("ListTagsForResource", object{"ResourceARN": "arn:aws:cloudwatch:us-east-1:000000000000:alarm:" + name}),
	)
	s.later(receiveRequest(name))
}

// metricHistory puts a custom metric, and waits up to a minute until each node has saved its history file.
func (s *scenario) metricHistory() {
	s.call(cloudWatchRequest("PutMetricData", object{"Namespace": "Shop", "MetricData": []object{
		{"MetricName": "Orders", "Unit": "Count", "Values": []int{2, 40}, "Dimensions": []object{{"Name": "Store", "Value": "main"}}},
	}}))
	awaitEqualStates(s.t, s.nodes...)
	applied := time.Now()
	for _, n := range s.nodes {
		awaitTrue(s.t, "a saved metric history", func() bool {
			file, err := os.Stat(filepath.Join(n.DataDir(), "metric-history"))
			return err == nil && file.ModTime().After(applied)
		})
	}
	read := cloudWatchRequest("GetMetricStatistics", object{
		"Namespace": "Shop", "MetricName": "Orders", "Dimensions": []object{{"Name": "Store", "Value": "main"}},
		"StartTime": recordingTime.Unix(), "EndTime": recordingTime.Add(time.Hour).Unix(), "Period": 60,
		"Statistics": []string{"Sum", "Minimum", "Maximum", "SampleCount"},
	})
	s.await(read, `"Sum":42`)
	s.recording.Metrics = append(s.recording.Metrics, exchange{Request: read})
}

// bus creates an event bus that has delivered an event with each kind of input, through another bus, and to a
// dead-letter queue. It also adds a disabled rule, and a scheduled rule on the default bus.
func (s *scenario) bus(name string) {
	next, q, dead := name+"-next", name+"-delivered", name+"-dead"
	s.queue(q, object{})
	s.queue(dead, object{})
	s.createBus(name)
	s.createBus(next)
	pattern := object{"EventPattern": `{"source":["shop"],"detail":{"total":[{"numeric":[">",100]}]}}`}
	s.rule(name, "orders", pattern,
		object{"Id": "constant", "Arn": queueARN + q, "Input": `{"constant":true}`},
		object{"Id": "template", "Arn": queueARN + q, "RoleArn": roleARN, "InputTransformer": object{
			"InputPathsMap": object{"total": "$.detail.total"}, "InputTemplate": `{"sum":<total>}`,
		}},
		object{"Id": "missing", "Arn": queueARN + "missing", "DeadLetterConfig": object{"Arn": queueARN + dead}},
		object{"Id": "forward", "Arn": busARN + next, "RoleArn": roleARN},
	)
	s.rule(next, "forwarded", pattern, object{"Id": "path", "Arn": queueARN + q, "InputPath": "$.detail"})
	s.rule(name, "disabled", object{"EventPattern": `{"source":["shop"]}`, "State": "DISABLED"}, object{"Id": "all", "Arn": queueARN + q})
	s.rule("default", name, object{"ScheduleExpression": "cron(0 12 * * ? *)"}, object{"Id": "noon", "Arn": queueARN + q})
	s.call(eventRequest(name, "shop", object{"total": 250}))
	s.await(attributesRequest(q), `"ApproximateNumberOfMessages":"3"`)
	s.later(receiveRequest(q), receiveRequest(dead))
}

// functionTargets creates two rules that target the function: one with a pending delivery, one with a dead letter.
func (s *scenario) functionTargets(bus string) {
	s.queue(bus, object{})
	s.createBus(bus)
	put := func(rule string) (targetID string) {
		s.rule(bus, rule, object{"EventPattern": `{"source":["` + rule + `"]}`}, object{
			"Id": "call", "Arn": functionARN + recordedFunction, "InputPath": "$.detail", "DeadLetterConfig": object{"Arn": queueARN + bus},
			"RetryPolicy": object{"MaximumRetryAttempts": 100, "MaximumEventAgeInSeconds": 7200},
		})
		s.call(eventRequest(bus, rule, object{"text": rule + " on " + bus}))
		return s.targetID("bus", "rules", bus, "--prefix", rule)
	}
	retried := put("retried")
	s.operate("topic", "pause", retried)
	rejected := put("rejected")
	s.await(attributesRequest(bus), `"ApproximateNumberOfMessages":"1"`)
	s.pending(
		pendingCall{Command: []string{"topic", "resume", retried}, Text: `{"text":"retried on ` + bus + `"}`},
		pendingCall{Command: []string{"topic", "redrive", rejected}, Text: `{"text":"rejected on ` + bus + `"}`},
	)
}

// schedules creates a group of schedules in each state: not yet due, fired, dead-lettered and pending delivery.
func (s *scenario) schedules(group string) {
	fired, dead := group+"-fired", group+"-dead"
	s.queue(fired, object{})
	s.queue(dead, object{})
	s.call(restRequest("POST /schedule-groups/"+group, object{"Tags": []object{{"Key": "team", "Value": group}}}))
	input := func(name string) string { return `{"text":"` + name + " in " + group + ` ✓"}` }
	create := func(name, expression, arn string) {
		s.call(restRequest("POST /schedules/"+name, object{
			"GroupName": group, "Description": name, "ScheduleExpression": expression, "ScheduleExpressionTimezone": "Europe/Berlin",
			"FlexibleTimeWindow": object{"Mode": "OFF"},
			"Target":             object{"Arn": arn, "RoleArn": roleARN, "Input": input(name), "DeadLetterConfig": object{"Arn": queueARN + dead}},
		}))
		s.ask(restRequest("GET /schedules/"+name+"?groupName="+group, nil))
	}
	create("later", "at(2100-06-01T09:00:00)", queueARN+fired)
	create("weekly", "cron(0 9 ? * MON *)", queueARN+fired)
	create("daily", "rate(1 day)", queueARN+fired)
	create("missing", "rate(1 day)", queueARN+"missing")
	create("retried", "rate(1 day)", functionARN+recordedFunction)
	retried := s.targetID("schedule", "list", "--group", group, "--prefix", "retried")
	s.operate("topic", "pause", retried)
	for _, q := range []string{fired, dead} {
		s.await(attributesRequest(q), `"ApproximateNumberOfMessages":"1"`)
		s.later(receiveRequest(q))
	}
	s.ask(restRequest("GET /schedule-groups/"+group, nil), restRequest("GET /schedules?ScheduleGroup="+group, nil))
	s.pending(pendingCall{Command: []string{"topic", "resume", retried}, Text: input("retried")})
}

func (s *scenario) createBus(name string) {
	s.call(eventsRequest("CreateEventBus", object{"Name": name, "Description": name, "Tags": []object{{"Key": "team", "Value": name}}}))
	s.ask(
		eventsRequest("DescribeEventBus", object{"Name": name}), eventsRequest("ListRules", object{"EventBusName": name}),
		eventsRequest("ListTagsForResource", object{"ResourceARN": busARN + name}),
	)
}

func (s *scenario) rule(bus, name string, rule object, targets ...object) {
	putRule(s.t, s.next(), bus, name, rule, targets...)
	s.ask(
		eventsRequest("DescribeRule", object{"EventBusName": bus, "Name": name}),
		eventsRequest("ListTargetsByRule", object{"EventBusName": bus, "Rule": name}),
	)
}

// targetID runs a CLI command of the release until it prints the subscription ARN of a target, and returns the first.
func (s *scenario) targetID(args ...string) (id string) {
	awaitTrue(s.t, "a target ID", func() bool {
		_, output := execute(s.t, s.executable, append(slices.Clone(args), "--json", "--admin", s.nodes[0].Admin())...)
		id = between([]byte(output), `"subscription":"`, `"`)
		return id != ""
	})
	return id
}

// await repeats a read until its response contains the text.
func (s *scenario) await(r request, text string) {
	s.t.Helper()
	awaitTrue(s.t, text+" in the response to "+r.Route+r.Body, func() bool { return strings.Contains(string(s.call(r)), text) })
}

func (s *scenario) pending(calls ...pendingCall) {
	s.recording.Calls = append(s.recording.Calls, calls...)
}
