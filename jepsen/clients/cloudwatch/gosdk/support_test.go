package gosdk

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/cloudwatch"
	"github.com/aws/aws-sdk-go-v2/service/cloudwatch/types"
	"github.com/aws/aws-sdk-go-v2/service/sqs"
)

const (
	minute  = time.Second
	visible = "ApproximateNumberOfMessagesVisible"
)

var config = aws.Config{
	BaseEndpoint: new(os.Getenv("AWS_ENDPOINT_URL")),
	Region:       "us-east-1",
	Credentials: aws.CredentialsProviderFunc(func(context.Context) (aws.Credentials, error) {
		return aws.Credentials{AccessKeyID: "test", SecretAccessKey: "test"}, nil
	}),
	RetryMaxAttempts:            1,
	RequestMinCompressSizeBytes: 10240, // the default of config.LoadDefaultConfig
}

// client is a CloudWatch client that fails its test unless the SDK uses the protocol named in CLOUDWATCH_PROTOCOL.
type client struct {
	*cloudwatch.Client
	t        *testing.T
	encoding string // Content-Encoding of the last request
}

func newClient(t *testing.T) *client {
	if *config.BaseEndpoint == "" {
		t.Fatal("AWS_ENDPOINT_URL is not set; use run.sh cloudwatch-go")
	}
	c := &client{t: t}
	c.Client = cloudwatch.NewFromConfig(config, func(o *cloudwatch.Options) { o.HTTPClient = c })
	return c
}

func (c *client) Do(r *http.Request) (*http.Response, error) {
	contentTypes := map[string]string{"cbor": "application/cbor", "query": "application/x-www-form-urlencoded"}
	equal(c.t, r.Header.Get("Content-Type"), contentTypes[os.Getenv("CLOUDWATCH_PROTOCOL")])
	c.encoding = r.Header.Get("Content-Encoding")
	return http.DefaultClient.Do(r)
}

// createQueue creates a queue that holds the given number of messages.
func createQueue(t *testing.T, name string, messages int) (url *string) {
	queues := sqs.NewFromConfig(config)
	url = must(queues.CreateQueue(t.Context(), &sqs.CreateQueueInput{QueueName: &name}))(t).QueueUrl
	for range messages {
		must(queues.SendMessage(t.Context(), &sqs.SendMessageInput{QueueUrl: url, MessageBody: new("order")}))(t)
	}
	return url
}

func queueMetric(queue, name string) *types.Metric {
	return &types.Metric{
		Namespace: new("AWS/SQS"), MetricName: &name,
		Dimensions: []types.Dimension{{Name: new("QueueName"), Value: &queue}},
	}
}

// depthAlarm returns an alarm that fires while the queue has a message.
func depthAlarm(queue string, actions ...string) *cloudwatch.PutMetricAlarmInput {
	metric := queueMetric(queue, visible)
	return &cloudwatch.PutMetricAlarmInput{
		AlarmName: new(queue + " waiting"), Namespace: metric.Namespace, MetricName: metric.MetricName, Dimensions: metric.Dimensions,
		Statistic: types.StatisticMaximum, Period: aws.Int32(60), EvaluationPeriods: aws.Int32(1),
		ComparisonOperator: types.ComparisonOperatorGreaterThanThreshold, Threshold: new(0.5), AlarmActions: actions,
	}
}

// must returns a function that fails the test if err is not nil, and otherwise returns result.
func must[T any](result T, err error) func(*testing.T) T {
	return func(t *testing.T) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return result
	}
}

// equal compares values by their JSON encoding, which dereferences the SDK's pointers.
func equal(t *testing.T, got, want any) {
	t.Helper()
	if g, w := must(json.Marshal(got))(t), must(json.Marshal(want))(t); string(g) != string(w) {
		t.Errorf("got  %s\nwant %s", g, w)
	}
}

func wantError[E error](t *testing.T, err error, message string) {
	t.Helper()
	if _, ok := errors.AsType[E](err); !ok || !strings.Contains(err.Error(), message) {
		t.Errorf("got %v, want a %T with %q", err, *new(E), message)
	}
}

func waitFor(t *testing.T, condition func() bool) {
	t.Helper()
	for deadline := time.Now().Add(5 * time.Minute); !condition(); time.Sleep(100 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatal("timed out")
		}
	}
}
