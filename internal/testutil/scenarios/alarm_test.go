package scenarios

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	awssns "github.com/aws/aws-sdk-go-v2/service/sns"
	awssqs "github.com/aws/aws-sdk-go-v2/service/sqs"

	"holdfast.internal/internal/services/cloudwatch/cloudwatchworker"
	"holdfast.internal/internal/testutil/testbroker"
	"holdfast.internal/internal/testutil/testenv"
)

// pager is a topic for alarms, with a queue that collects its notifications.
type pager struct {
	*testbroker.Broker
	t *testing.T
}

const pagerName = "on-call"

func newPager(t *testing.T, b *testbroker.Broker) pager {
	testenv.Value(b.SQS.CreateQueue(t.Context(), &awssqs.CreateQueueInput{QueueName: new(pagerName)}))
	topic := testenv.Value(b.SNS.CreateTopic(t.Context(), &awssns.CreateTopicInput{Name: new(pagerName)}))
	testenv.Value(b.SNS.Subscribe(t.Context(), &awssns.SubscribeInput{
		TopicArn: topic.TopicArn, Protocol: new("sqs"), Endpoint: new(b.QueueARN(pagerName)), Attributes: map[string]string{"RawMessageDelivery": "true"},
	}))
	return pager{b, t}
}

func (p pager) call(action string, in map[string]any, out any) {
	p.t.Helper()
	if err := p.JSON(p.t.Context(), "GraniteServiceVersion20100801."+action, in, out); err != nil {
		p.t.Fatal(err)
	}
}

// watch creates an alarm that notifies the pager as soon as the metric exceeds threshold for one minute.
func (p pager) watch(alarm, namespace, metric, queue string, threshold float64) {
	p.t.Helper()
	p.call("PutMetricAlarm", map[string]any{
		"AlarmName": alarm, "Namespace": namespace, "MetricName": metric, "Dimensions": []map[string]string{{"Name": "QueueName", "Value": queue}},
		"Statistic": "Maximum", "Period": 60, "EvaluationPeriods": 1, "ComparisonOperator": "GreaterThanThreshold", "Threshold": threshold,
		"AlarmActions": []string{p.TopicARN(pagerName)},
	}, nil)
}

// expectPages checks which alarms have paged since the last call.
func (p pager) expectPages(when string, want ...string) {
	p.t.Helper()
	var got []string
	in := &awssqs.ReceiveMessageInput{QueueUrl: new(pagerName), MaxNumberOfMessages: 10}
	for _, m := range testenv.Value(p.SQS.ReceiveMessage(p.t.Context(), in)).Messages {
		var notification struct{ AlarmName string }
		if err := json.Unmarshal([]byte(*m.Body), &notification); err != nil {
			p.t.Fatal(err)
		}
		got = append(got, notification.AlarmName)
		testenv.Value(p.SQS.DeleteMessage(p.t.Context(), &awssqs.DeleteMessageInput{QueueUrl: in.QueueUrl, ReceiptHandle: m.ReceiptHandle}))
	}
	slices.Sort(got)
	expectExactly(p.t, "pages "+when, fmt.Sprint(got), fmt.Sprint(want))
}

func (p pager) expectOK(alarm string) {
	p.t.Helper()
	var out struct{ MetricAlarms []struct{ StateValue string } }
	p.call("DescribeAlarms", map[string]any{"AlarmNames": []string{alarm}}, &out)
	expectExactly(p.t, "state of the alarm "+alarm, out.MetricAlarms[0].StateValue, "OK")
}

// Part 5 of the article "Queues & Delivery Semantics": an order fails for hours and is then dead-lettered. As on AWS,
// an alarm on the queue's age misses the failures, and an alarm on sends to the dead-letter queue misses the move.
// Alarms on Holdfast's poison message count and on the dead-letter queue's depth detect the two events.
func TestAlarmsOnAnOrderThatKeepsFailing(t *testing.T) {
	const (
		orders, dead = "fulfil", "fulfil-dlq"
		visibility   = 30 * time.Second
		redelivery   = visibility + time.Second
		maxAge       = 5 * time.Minute
	)
	during := testenv.Size(t, time.Hour, time.Hour, day)
	synctest.Test(t, func(t *testing.T) {
		b := testenv.Value(testbroker.Start(cloudwatchworker.New))
		defer b.Close()
		p := newPager(t, b)
		send := func(queue string) {
			testenv.Value(b.SQS.SendMessage(t.Context(), &awssqs.SendMessageInput{QueueUrl: &queue, MessageBody: new(badOrder)}))
		}
		receive := func() int {
			in := &awssqs.ReceiveMessageInput{QueueUrl: new(orders), VisibilityTimeout: int32(visibility.Seconds())}
			return len(testenv.Value(b.SQS.ReceiveMessage(t.Context(), in)).Messages)
		}
		failFor := func(d time.Duration) {
			for end := time.Now().Add(d); time.Until(end) > 0; time.Sleep(min(redelivery, time.Until(end))) {
				receive()
			}
		}
		testenv.Value(b.SQS.CreateQueue(t.Context(), &awssqs.CreateQueueInput{QueueName: new(orders)}))
		p.watch("age", "AWS/SQS", "ApproximateAgeOfOldestMessage", orders, maxAge.Seconds())
		p.watch("poison", "Holdfast/SQS", "PoisonMessages", orders, 0)

		send(orders)
		failFor(2 * redelivery)
		p.expectPages("before the third receive")
		failFor(2 * time.Minute)
		p.expectPages("within two minutes of the third receive", "poison")
		failFor(during)
		p.expectPages("while the order keeps failing")
		p.expectOK("age")

		testenv.Value(b.SQS.CreateQueue(t.Context(), &awssqs.CreateQueueInput{QueueName: new(dead)}))
		p.watch("sent", "AWS/SQS", "NumberOfMessagesSent", dead, 0)
		p.watch("depth", "AWS/SQS", "ApproximateNumberOfMessagesVisible", dead, 0)
		testenv.Value(b.SQS.SetQueueAttributes(t.Context(), &awssqs.SetQueueAttributesInput{QueueUrl: new(orders), Attributes: map[string]string{
			"RedrivePolicy": fmt.Sprintf(`{"deadLetterTargetArn":%q,"maxReceiveCount":%d}`, b.QueueARN(dead), maxReceiveCount),
		}}))
		time.Sleep(redelivery)
		expectExactly(t, "deliveries in place of the move", receive(), 0)
		time.Sleep(2 * time.Minute)
		p.expectPages("within two minutes of the move", "depth")
		time.Sleep(during)
		p.expectPages("while the order is in the dead-letter queue")
		p.expectOK("age")
		p.expectOK("sent")

		// The two alarms that stayed silent do fire for an order that is never received, and for a direct send.
		send(orders)
		send(dead)
		time.Sleep(maxAge + 2*time.Minute)
		p.expectPages("for a backlog and a send", "age", "sent")
	})
}
