package cloudwatchadmin_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/aws/aws-sdk-go-v2/service/sns"
	"github.com/aws/aws-sdk-go-v2/service/sqs"

	"holdfast.internal/cluster"
	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/resources"
	"holdfast.internal/internal/services"
	"holdfast.internal/internal/services/cloudwatch/cloudwatchadmin"
	"holdfast.internal/internal/testutil/testbroker"
	"holdfast.internal/jepsen/manual/table"
)

// node is a complete node with an admin port, in virtual time.
type node struct {
	*testbroker.Broker
	t    *testing.T
	port *admin.Port
}

func withNode(t *testing.T, test func(*node)) {
	synctest.Test(t, func(t *testing.T) {
		b, err := testbroker.StartNode(func(c *cluster.Config) { c.DiskReserve, c.Memory = -1, 1<<40 }) // the node has no disk, so suppress the disk-low finding
		if err != nil {
			t.Fatal(err)
		}
		defer b.Close()
		n := &node{Broker: b, t: t, port: services.All().NewAdmin(b.Node, admin.Config{
			Node: b.Node, Metrics: admin.NewMetrics(), Logger: slog.New(slog.DiscardHandler), Access: admin.Access{TrustLoopback: true},
			APIURL: func(string) string { return "" },
		})}
		time.Sleep(5 * time.Second) // wait for the node to become ready
		test(n)
	})
}

func (n *node) must(_ any, err error) {
	n.t.Helper()
	if err != nil {
		n.t.Fatal(err)
	}
}

func (n *node) apply(text string) {
	n.t.Helper()
	file, problems := resources.Parse([]byte(text))
	if problems != nil {
		n.t.Fatal(problems)
	}
	if report, err := resources.Apply(n.t.Context(), n.Clients, file, resources.Options{}); err != nil || len(report.Rejected) > 0 {
		n.t.Fatal(err, report.Rejected)
	}
}

// expect sends a GET and returns the response body. "STATUS BODY" must match every pattern.
func (n *node) expect(path string, patterns ...string) string {
	n.t.Helper()
	request, response := httptest.NewRequest(http.MethodGet, "http://localhost"+path, nil), httptest.NewRecorder()
	request.RemoteAddr = "127.0.0.1:1"
	n.port.ServeHTTP(response, request)
	for _, want := range patterns {
		if got := fmt.Sprint(response.Code, " ", response.Body); !regexp.MustCompile(want).MatchString(got) {
			n.t.Errorf("%s: got %.2000s, want a match of %s", path, got, want)
		}
	}
	return response.Body.String()
}

const rule = "x-rule: &rule {Statistic: Maximum, Period: 60, EvaluationPeriods: 1, Threshold: 1, ComparisonOperator: GreaterThanOrEqualToThreshold}\n"

func TestAlarmOnFindingsCoversALaterQueue(t *testing.T) {
	withNode(t, func(n *node) {
		ctx := n.t.Context()
		n.apply(rule + `
queues: {pages: {}}
topics: {pager: {subscriptions: [{queue: pages, RawMessageDelivery: true}]}}
alarms:
  warnings: {<<: *rule, Namespace: Holdfast, MetricName: Findings, Dimensions: [{Name: Severity, Value: warning}], AlarmActions: [pager], OKActions: [pager]}`)
		expectPages := func(within time.Duration, want string) {
			n.t.Helper()
			var got []string
			for end := time.Now().Add(within); time.Now().Before(end); {
				out, err := n.SQS.ReceiveMessage(ctx, &sqs.ReceiveMessageInput{QueueUrl: new("pages"), WaitTimeSeconds: 10})
				n.must(nil, err)
				for _, m := range out.Messages {
					var page struct{ NewStateValue string }
					n.must(nil, json.Unmarshal([]byte(*m.Body), &page))
					got = append(got, page.NewStateValue)
					n.must(n.SQS.DeleteMessage(ctx, &sqs.DeleteMessageInput{QueueUrl: new("pages"), ReceiptHandle: m.ReceiptHandle}))
				}
			}
			if strings.Join(got, " ") != want {
				n.t.Fatalf("got the notifications %v, want %s", got, want)
			}
		}
		n.expect("/trouble?only=trouble", `"findings":\[\]`)
		expectPages(2*time.Minute, "OK")

		n.apply("queues: {orders: {VisibilityTimeout: 0, deadLetter: {queue: dead, maxReceiveCount: 1}}, dead: {}}")
		n.must(n.SQS.SendMessage(ctx, &sqs.SendMessageInput{QueueUrl: new("orders"), MessageBody: new("order")}))
		for range 2 {
			n.must(n.SQS.ReceiveMessage(ctx, &sqs.ReceiveMessageInput{QueueUrl: new("orders")}))
		}
		expectPages(2*time.Minute, "ALARM")
		n.expect("/trouble?only=trouble", `"kind":"dead-letters"`, `"kind":"alarm","severity":"warning","subject":{"type":"alarm",[^}]*"name":"warnings"`)
		n.expect("/alarm?name=warnings&account="+n.Account, `"state":"ALARM"`, `"reason":"Threshold Crossed`, `Notified topic pager.*Changed from OK to ALARM.*Created`)
		n.expect("/metrics", `holdfast_cloudwatch_alarms{state="ALARM"} 1\n`, `holdfast_cloudwatch_alarms{state="OK"} 0\n`)

		n.must(n.SQS.PurgeQueue(ctx, &sqs.PurgeQueueInput{QueueUrl: new("dead")}))
		expectPages(2*time.Minute, "OK")
	})
}

func TestFindingsAboutAlarms(t *testing.T) {
	withNode(t, func(n *node) {
		n.apply(rule + `
queues: {orders: {deadLetter: {queue: dead, maxReceiveCount: 5}}, dead: {}}
topics: {pager: {}}
alarms:
  blind: {<<: *rule, queue: dead, MetricName: NumberOfMessagesSent}
  depth: {<<: *rule, queue: dead, MetricName: ApproximateNumberOfMessagesVisible, AlarmActions: [pager], OKActions: [pager]}
  muted: {<<: *rule, queue: orders, MetricName: NumberOfMessagesSent, AlarmActions: [pager], ActionsEnabled: false}`)
		about := regexp.MustCompile(`"kind":"([a-z-]+)","severity":"(\w+)","subject":{"type":"alarm","account":"\d+","name":"(\w+)"`)
		expectFindings := func(want string) {
			n.t.Helper()
			time.Sleep(time.Second)
			var got []string
			for _, match := range about.FindAllStringSubmatch(n.expect("/trouble?fresh=true"), -1) {
				got = append(got, strings.Join(match[1:], " "))
			}
			if strings.Join(got, ", ") != want {
				n.t.Errorf("got %q, want %s", got, want)
			}
		}
		expectFindings("alarm-no-subscriber warning depth, blind-alarm advice blind")
		n.expect("/trouble", `pager has no confirmed subscription\. .*"holdfast topic show --account \d+ --admin \S+ pager"`)
		n.apply("queues: {inbox: {}}\ntopics: {pager: {subscriptions: [{queue: inbox}]}}")
		expectFindings("blind-alarm advice blind")
		n.must(n.SNS.DeleteTopic(n.t.Context(), &sns.DeleteTopicInput{TopicArn: new(n.TopicARN("pager"))}))
		expectFindings("alarm-no-subscriber warning depth, blind-alarm advice blind")
		n.expect("/trouble", `pager does not exist\. .*"holdfast topic create --account \d+ --admin \S+ pager"`)
	})
}

func TestAlarmOnAMetricThatCannotExistIsAFinding(t *testing.T) {
	withNode(t, func(n *node) {
		n.apply(rule + `
queues: {q: {}}
alarms:
  bad_case: {<<: *rule, Namespace: Holdfast, MetricName: Findings, Dimensions: [{Name: Severity, Value: Critical}]}
  bad_dimension: {<<: *rule, Namespace: AWS/SQS, MetricName: NumberOfMessagesSent, Dimensions: [{Name: Queue, Value: q}]}
  bad_name: {<<: *rule, queue: q, MetricName: ApproximateNumberOfMessages}
  bad_namespace: {<<: *rule, queue: q, MetricName: PoisonMessages}
  no_dimension: {<<: *rule, Namespace: AWS/SQS, MetricName: NumberOfMessagesSent}
  custom: {<<: *rule, Namespace: Shop, MetricName: Orders}
  findings: {<<: *rule, Namespace: Holdfast, MetricName: Findings, Dimensions: [{Name: Severity, Value: critical}]}
  future_queue: {<<: *rule, Namespace: AWS/SQS, MetricName: NumberOfMessagesSent, Dimensions: [{Name: QueueName, Value: later}]}
  poison: {<<: *rule, queue: q, Namespace: Holdfast/SQS, MetricName: PoisonMessages}`)
		time.Sleep(time.Second)
		about := regexp.MustCompile(`"kind":"alarm-metric-unknown","severity":"warning","subject":{"type":"alarm","account":"\d+","name":"(\w+)"`)
		var got []string
		for _, match := range about.FindAllStringSubmatch(n.expect("/trouble?fresh=true", "no metric PoisonMessages .* AWS/SQS"), -1) {
			got = append(got, match[1])
		}
		if want := "bad_case bad_dimension bad_name bad_namespace no_dimension"; strings.Join(got, " ") != want {
			n.t.Errorf("got %q, want %s", got, want)
		}
	})
}

func TestListAndShowAlarms(t *testing.T) {
	withNode(t, func(n *node) {
		file := rule + "queues: {q: {}}\ntopics: {q: {}}\nalarms:\n  '..': {<<: *rule, topic: q, MetricName: M}\n  'ü/ &': {<<: *rule, topic: q, MetricName: M}\n"
		for i := range 100 {
			file += fmt.Sprintf("  a%02d: {<<: *rule, queue: q, MetricName: M}\n", i)
		}
		n.apply(file)
		list := func(query string) (l cloudwatchadmin.AlarmList) {
			n.must(nil, json.Unmarshal([]byte(n.expect("/alarms?"+query, "^200")), &l))
			return l
		}
		for query, want := range map[string]string{
			"": "100 " + n.Account + "/a98", "after=" + url.QueryEscape(list("").Next): "2 -",
			"queue=q": "100 -", "topic=q": "2 -", "state=ALARM": "0 -", "account=222222222222": "0 -",
		} {
			l := list(query)
			if got := fmt.Sprint(len(l.Alarms), " ", cmp.Or(l.Next, "-")); got != want {
				n.t.Errorf("?%s: got %s, want %s", query, got, want)
			}
		}
		for _, name := range []string{"..", "ü/ &"} {
			n.expect("/alarm?"+url.Values{"account": {n.Account}, "name": {name}}.Encode(), `^200 .*:alarm:`+regexp.QuoteMeta(name)+`"`)
		}
		n.expect("/alarm?name=none&account="+n.Account, "^404 .*does not exist")
		n.expect("/alarm?name=a00", "^400 ")
		n.expect("/alarms?state=alarm", "^400 .*expected OK, ALARM or")
	})
}

func TestDocsMetrics(t *testing.T) {
	rows := [][]string{{"name", "type", "labels", "meaning"}}
	withNode(t, func(n *node) {
		for _, family := range regexp.MustCompile(`# HELP (holdfast_cloudwatch\w+) (.*)\n# TYPE \w+ (\w+)\n\w+{(\w+)`).FindAllStringSubmatch(n.expect("/metrics"), -1) {
			rows = append(rows, []string{table.Code(family[1]), family[3], family[4], family[2]})
		}
	})
	table.Check(t, "../../../../docs/metrics.md", "holdfast_cloudwatch", rows)
}
