package services_test

import (
	"context"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/sns"
	"github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"

	"holdfast.internal/cluster"
	"holdfast.internal/cluster/store"
	"holdfast.internal/internal/cluster/metricrecorder"
	"holdfast.internal/internal/cluster/metricstore"
	"holdfast.internal/internal/services"
	"holdfast.internal/internal/testutil/testbroker"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/raftfsm"
)

// recorded is a broker in virtual time whose recorded metrics a test checks.
type recorded struct {
	*testbroker.Broker
	t      *testing.T
	minute metricstore.Minute // most recent completed minute
}

func withRecorder(t *testing.T, test func(*testing.T, *recorded)) {
	t.Helper()
	for name, start := range map[string]func() (*testbroker.Broker, error){
		"without Raft": func() (*testbroker.Broker, error) { return testbroker.Start() },
		"single node":  func() (*testbroker.Broker, error) { return testbroker.StartNode() },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				b, err := start()
				testenv.Must(t, err)
				defer b.Close()
				r := &recorded{Broker: b, t: t}
				r.closeMinute()
				test(t, r)
			})
		})
	}
}

func (r *recorded) closeMinute() { r.minute, _ = r.AwaitMinute(r.t.Context(), r.minute) }

// expect checks the metric sums of the last completed minute, for a resource given as DIMENSION=VALUE.
func (r *recorded) expect(namespace, resource string, want map[string]string) {
	r.t.Helper()
	dimension, value, _ := strings.Cut(resource, "=")
	for name, want := range want {
		m := metricstore.Metric{
			Account: raftfsm.DefaultSettings().Account, Namespace: namespace, Name: name,
			Dimensions: []metricstore.Dimension{{Name: dimension, Value: value}},
		}
		series := r.Metrics.Read(m, r.minute, 1, 1)[0]
		got := fmt.Sprint(series.Points[0].Sum, " ", series.Unit)
		if series.Points[0].Unknown > 0 {
			got = "unknown"
		} else if series.Points[0].Count == 0 {
			got = "missing"
		}
		if got != want {
			r.t.Errorf("%s of %s: got %s, want %s", name, value, got, want)
		}
	}
}

func (r *recorded) createQueue(name string, attributes map[string]string) {
	r.t.Helper()
	_, err := r.SQS.CreateQueue(r.t.Context(), &sqs.CreateQueueInput{QueueName: &name, Attributes: attributes})
	testenv.Must(r.t, err)
}

func (r *recorded) send(queue string) {
	r.t.Helper()
	_, err := r.SQS.SendMessage(r.t.Context(), &sqs.SendMessageInput{QueueUrl: &queue, MessageBody: aws.String("Hello")})
	testenv.Must(r.t, err)
}

func (r *recorded) receive(queue string) []types.Message {
	r.t.Helper()
	out, err := r.SQS.ReceiveMessage(r.t.Context(), &sqs.ReceiveMessageInput{QueueUrl: &queue})
	testenv.Must(r.t, err)
	return out.Messages
}

const localQueueARN = "arn:aws:sqs:us-east-1:000000000000:"

func TestMessageThatComesAndGoesWithinAMinute(t *testing.T) {
	withRecorder(t, func(t *testing.T, r *recorded) {
		r.createQueue("q", nil)
		r.receive("q")
		r.send("q")
		_, err := r.SQS.DeleteMessage(t.Context(), &sqs.DeleteMessageInput{QueueUrl: aws.String("q"), ReceiptHandle: r.receive("q")[0].ReceiptHandle})
		testenv.Must(t, err)
		r.closeMinute()
		r.expect("AWS/SQS", "QueueName=q", map[string]string{
			"NumberOfMessagesSent": "1 Count", "SentMessageSize": "5 Bytes", "NumberOfEmptyReceives": "1 Count",
			"NumberOfMessagesReceived": "1 Count", "NumberOfMessagesDeleted": "1 Count", "ApproximateNumberOfMessagesVisible": "0 Count",
		})
		r.closeMinute()
		r.expect("AWS/SQS", "QueueName=q", map[string]string{"NumberOfMessagesSent": "0 Count", "SentMessageSize": "missing", "NumberOfEmptyReceives": "0 Count"})
	})
}

func TestPoisonMessageAndItsDeadLetterMove(t *testing.T) {
	withRecorder(t, func(_ *testing.T, r *recorded) {
		r.createQueue("dead", nil)
		r.createQueue("q", map[string]string{"VisibilityTimeout": "0", "RedrivePolicy": `{"maxReceiveCount":3,"deadLetterTargetArn":"` + localQueueARN + `dead"}`})
		time.Sleep(19500 * time.Millisecond)
		r.send("q")
		r.receive("q")
		r.receive("q")
		r.closeMinute()
		r.expect("AWS/SQS", "QueueName=q", map[string]string{"ApproximateAgeOfOldestMessage": "40 Seconds"})

		r.receive("q")
		r.closeMinute()
		r.expect("AWS/SQS", "QueueName=q", map[string]string{"ApproximateAgeOfOldestMessage": "0 Seconds"})
		r.expect("Holdfast/SQS", "QueueName=q", map[string]string{"PoisonMessages": "1 Count", "AgeOfOldestPoisonMessage": "100 Seconds"})

		r.receive("q")
		r.closeMinute()
		r.expect("Holdfast/SQS", "QueueName=q", map[string]string{"PoisonMessages": "0 Count", "DeadLetterMoves": "1 Count"})
		r.expect("AWS/SQS", "QueueName=dead", map[string]string{"ApproximateNumberOfMessagesVisible": "1 Count", "NumberOfMessagesSent": "0 Count"})
	})
}

func TestMetricsDependOnTheTypeOfQueue(t *testing.T) {
	withRecorder(t, func(_ *testing.T, r *recorded) {
		r.createQueue("q", nil)
		r.createQueue("q.fifo", map[string]string{"FifoQueue": "true"})
		r.send("q")
		r.closeMinute()
		const groups, duplicates, quiet = "ApproximateNumberOfGroupsWithInflightMessages", "NumberOfDeduplicatedSentMessages", "ApproximateNumberOfMessagesVisibleInQuietGroups"
		r.expect("AWS/SQS", "QueueName=q", map[string]string{groups: "missing", duplicates: "missing", quiet: "1 Count"})
		r.expect("AWS/SQS", "QueueName=q.fifo", map[string]string{groups: "0 Count", duplicates: "0 Count", quiet: "missing"})
	})
}

func TestTopicMetrics(t *testing.T) {
	withRecorder(t, func(t *testing.T, r *recorded) {
		topic, err := r.SNS.CreateTopic(t.Context(), &sns.CreateTopicInput{Name: aws.String("t")})
		testenv.Must(t, err)
		for queue, attributes := range map[string]map[string]string{"all": nil, "some": {"FilterPolicy": `{"color":["red"]}`}} {
			r.createQueue(queue, nil)
			_, err = r.SNS.Subscribe(t.Context(), &sns.SubscribeInput{
				TopicArn: topic.TopicArn, Protocol: aws.String("sqs"), Endpoint: aws.String(localQueueARN + queue), Attributes: attributes,
			})
			testenv.Must(t, err)
		}
		_, err = r.SNS.Publish(t.Context(), &sns.PublishInput{TopicArn: topic.TopicArn, Message: aws.String("Hello")})
		testenv.Must(t, err)
		r.closeMinute()
		r.expect("AWS/SNS", "TopicName=t", map[string]string{
			"NumberOfMessagesPublished": "1 Count", "PublishSize": "5 Bytes", "NumberOfNotificationsDelivered": "1 Count",
			"NumberOfNotificationsFailed": "0 Count", "NumberOfNotificationsFilteredOut": "1 Count",
			"NumberOfNotificationsFilteredOut-NoMessageAttributes": "1 Count", "ApproximateNumberOfMessagesArchived": "missing",
		})
	})
}

func TestEveryDocumentedCloudWatchNameIsRecorded(t *testing.T) {
	page, err := os.ReadFile("../../docs/metrics.md")
	testenv.Must(t, err)
	var columns []metricstore.Column
	for _, schema := range metricrecorder.Schemas(services.All().Metrics()) {
		columns = append(columns, schema.Columns...)
	}
	rows := regexp.MustCompile("(?m)^\\| `holdfast_(s[qn]s)_.* \\| ([A-Za-z-]+) \\|$").FindAllStringSubmatch(string(page), -1)
	if len(rows) < 30 {
		t.Fatalf("found only %d names in the manual", len(rows))
	}
	for _, row := range rows {
		if !slices.ContainsFunc(columns, func(c metricstore.Column) bool {
			return c.Namespace == "AWS/"+strings.ToUpper(row[1]) && c.Name == row[2]
		}) {
			t.Errorf("%s is not recorded", row[2])
		}
	}
}

func TestAddedServiceIsRecordedInShortMinutes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		config := cluster.Config{InMemory: store.NewInMemory(), Ephemeral: true, Seed: raftfsm.DefaultSettings()}
		config.Seed.TestMode, config.Seed.Minute = true, 2*time.Second
		node, err := append(services.All(), counters()).StartNode(context.Background(), config)
		testenv.Must(t, err)
		defer node.Close()
		r := &recorded{Broker: &testbroker.Broker{Metrics: node.MetricStore(), AwaitMinute: node.AwaitMinute}, t: t}
		r.closeMinute()
		for range 3 {
			_, err := node.Do(t.Context(), increment{config.Seed.Account, "a"})
			testenv.Must(t, err)
		}
		began := time.Now()
		r.closeMinute()
		r.expect("Counters", "CounterName=a", map[string]string{"Increments": "3 Count"})
		if took := time.Since(began); took > 2*time.Second {
			t.Errorf("the minute took %v of virtual time", took)
		}
	})
}
