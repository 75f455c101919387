package jepsen_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os/exec"
	"regexp"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/service/sqs"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/bench"
	"holdfast.internal/jepsen/fault"
)

// alarmCostFocus matches the stacks that record metrics and evaluate alarms.
const alarmCostFocus = `internal/[a-z/]+/(metric[a-z]+|cloudwatch[a-z]*)\.`

// BenchmarkAlarmCost reports the share of a node's CPU time, under send load, that goes to the metric history and
// alarms. Every queue holds a message, so that no queue is skipped as idle. The profile spans whole minutes, because
// the work is done once a minute.
func BenchmarkAlarmCost(b *testing.B) {
	const queues, alarms, profiled = 10_000, 1000, 2 * time.Minute
	node := newNode(b, b.TempDir())
	restart(b, node)
	createWaitingQueues(b, node, queues)
	for i := range alarms {
		callCloudWatch(b, node, "PutMetricAlarm", costedAlarm(i), &struct{}{})
	}
	for b.Loop() {
		var load sync.WaitGroup
		load.Go(func() {
			options := bench.Options{Endpoints: []string{node.Endpoint()}, Phases: []string{"send"}, Body: 100, Duration: profiled}
			if _, err := bench.Run(b.Context(), options, b.Output()); err != nil {
				b.Error(err)
			}
		})
		share := profileShare(b, node, profiled, alarmCostFocus)
		load.Wait()
		b.ReportMetric(0, "ns/op")
		b.ReportMetric(share, "%-of-profile")
	}

	var unevaluated struct{ MetricAlarms []struct{ AlarmName string } }
	callCloudWatch(b, node, "DescribeAlarms", object{"StateValue": "INSUFFICIENT_DATA"}, &unevaluated)
	if len(unevaluated.MetricAlarms) > 0 {
		b.Errorf("alarms were not evaluated: %v", unevaluated.MetricAlarms)
	}
}

// costedAlarm returns alarm i, on a gauge or on metric math. Alarm 0 is on Findings, which scans all queues.
func costedAlarm(i int) object {
	alarm := object{
		"AlarmName": fmt.Sprint("a", i), "EvaluationPeriods": 5, "DatapointsToAlarm": 1,
		"ComparisonOperator": "GreaterThanOrEqualToThreshold", "Threshold": 0,
	}
	query := func(id, namespace, metric, dimension, value string, returned bool) object {
		return object{"Id": id, "ReturnData": returned, "MetricStat": object{"Period": 60, "Stat": "Maximum", "Metric": object{
			"Namespace": namespace, "MetricName": metric, "Dimensions": []object{{"Name": dimension, "Value": value}},
		}}}
	}
	gauge := func(id, metric string, returned bool) object {
		return query(id, "AWS/SQS", metric, "QueueName", fmt.Sprint("waiting-", i), returned)
	}
	switch {
	case i == 0:
		alarm["Metrics"] = []object{query("m", "Holdfast", "Findings", "Severity", "critical", true)}
	case i%2 == 0:
		alarm["Metrics"] = []object{gauge("m", "ApproximateAgeOfOldestMessage", true)}
	default:
		alarm["Metrics"] = []object{
			gauge("visible", "ApproximateNumberOfMessagesVisible", false), gauge("hidden", "ApproximateNumberOfMessagesNotVisible", false),
			{"Id": "all", "Expression": "visible + hidden"},
		}
	}
	return alarm
}

func createWaitingQueues(t testing.TB, node *fault.Node, count int) {
	const connections = 32
	client := newSQSClient(node)
	var creators sync.WaitGroup
	for first := range connections {
		creators.Go(func() {
			for i := first; i < count; i += connections {
				q, err := client.CreateQueue(t.Context(), &sqs.CreateQueueInput{QueueName: new(fmt.Sprint("waiting-", i))})
				if err == nil {
					_, err = client.SendMessage(t.Context(), &sqs.SendMessageInput{QueueUrl: q.QueueUrl, MessageBody: new("m")})
				}
				if err != nil {
					t.Error(err)
					return
				}
			}
		})
	}
	creators.Wait()
}

func callCloudWatch(t testing.TB, node *fault.Node, action string, in object, out any) {
	t.Helper()
	body, err := json.Marshal(in)
	testenv.Must(t, err)
	request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, node.Endpoint(), bytes.NewReader(body))
	testenv.Must(t, err)
	request.Header.Set("Content-Type", "application/x-amz-json-1.0")
	request.Header.Set("X-Amz-Target", "GraniteServiceVersion20100801."+action)
	response, err := http.DefaultClient.Do(request)
	testenv.Must(t, err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	testenv.Must(t, err)
	if response.StatusCode != http.StatusOK {
		t.Fatalf("%s: status %d: %s", action, response.StatusCode, text)
	}
	if len(text) > 0 {
		testenv.Must(t, json.Unmarshal(text, out))
	}
}

// profileShare takes a CPU profile of a node, and returns the percentage of samples whose stacks match focus.
func profileShare(t testing.TB, node *fault.Node, d time.Duration, focus string) float64 {
	t.Helper()
	pprof := exec.CommandContext(t.Context(), "go", "tool", "pprof", "-top", "-nodefraction=0", "-focus", focus,
		fmt.Sprintf("%s/debug/pprof/profile?seconds=%.0f", node.Admin(), d.Seconds()))
	pprof.Env = append(pprof.Environ(), "PPROF_TMPDIR="+t.TempDir())
	output, err := pprof.CombinedOutput()
	summary := regexp.MustCompile(`accounting for \S+, ([\d.]+)% of \S+ total`).FindSubmatch(output)
	if err != nil || summary == nil {
		t.Fatalf("pprof: %v\n%s", err, output)
	}
	t.Logf("%s", summary[0])
	share, err := strconv.ParseFloat(string(summary[1]), 64)
	testenv.Must(t, err)
	return share
}
