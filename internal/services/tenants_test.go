package services_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/service/sns"
	"github.com/aws/aws-sdk-go-v2/service/sqs"

	"holdfast.internal/httpapi"
	"holdfast.internal/iam"
	"holdfast.internal/internal/cluster/metricstore"
	"holdfast.internal/internal/pure/metricdata"
	"holdfast.internal/internal/services/cloudwatch"
	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/internal/testutil/admintest"
	"holdfast.internal/raftfsm"
)

func applyOn(n *admintest.Node, c raftfsm.Command, bodies ...[]byte) {
	n.T.Helper()
	outcome, err := n.Node.Do(n.T.Context(), c, bodies...)
	n.Must(nil, err)
	n.Must(nil, outcome.Err)
}

func TestListsOmitDeniedResources(t *testing.T) {
	admintest.Run(t, func(n *admintest.Node) {
		ctx, traces := n.T.Context(), map[string]string{}
		for _, name := range []string{"public", "secret"} {
			n.Must(n.SQS.CreateQueue(ctx, &sqs.CreateQueueInput{QueueName: &name}))
			sent, err := n.SQS.SendMessage(ctx, &sqs.SendMessageInput{QueueUrl: &name, MessageBody: new("x")})
			n.Must(nil, err)
			traces[name] = "GET /messages/" + *sent.MessageId + "/trace"
			topic, err := n.SNS.CreateTopic(ctx, &sns.CreateTopicInput{Name: &name})
			n.Must(nil, err)
			n.Must(n.SNS.Subscribe(ctx, &sns.SubscribeInput{TopicArn: topic.TopicArn, Protocol: new("email"), Endpoint: new("a@example.test")}))
			applyOn(n, lambda.CreateMapping{Key: lambda.Key{Account: n.Account, UUID: name}, QueueName: name, Config: lambda.Config{Function: "f"}})
			applyOn(n, cloudwatch.PutAlarm{Key: cloudwatch.Key{Account: n.Account, Name: name}})
		}
		all := n.User("all", admintest.Statement("Allow", "holdfast:Read", "arn:aws:iam::*:root"))
		denied := n.User("denied", admintest.Statement("Allow", "holdfast:Read", "*"), admintest.Statement("Deny", "holdfast:Read", "arn:aws:*:*:*:*secret"))
		time.Sleep(time.Millisecond)
		for _, path := range []string{"/queues", "/queues?limit=10&fresh=true", "/topics", "/jobs", "/functions", "/alarms", "/trouble"} {
			all.Expect("GET "+path, "public", "secret")
			denied.Expect("GET "+path, "public", "!secret")
		}
		all.Expect("GET /trouble", `"kind":"no-dead-letter-queue"`, "not authorized", `!"command":"[^"]`)
		all.Expect(traces["secret"], "secret")
		denied.Expect(traces["public"], "public")
		denied.Expect(traces["secret"], "^200 ", "!secret")
	})
}

func TestNewAccountReadsNothingOfADeletedOne(t *testing.T) {
	admintest.Run(t, func(n *admintest.Node) {
		const tenant = "222222222222"
		ctx, client := n.T.Context(), sqs.NewFromConfig(n.SDKConfig(httpapi.Principal{Account: tenant, APIURL: "http://localhost"}))
		send := func(queue string) (trace string) {
			n.Must(client.CreateQueue(ctx, &sqs.CreateQueueInput{QueueName: &queue, Attributes: map[string]string{"MessageRetentionPeriod": "60"}}))
			sent, err := client.SendMessage(ctx, &sqs.SendMessageInput{QueueUrl: &queue, MessageBody: new("x")})
			n.Must(nil, err)
			return "GET /messages/" + *sent.MessageId + "/trace"
		}
		recorded := func() string {
			metrics, _ := n.Node.MetricStore().List(metricstore.Filter{Account: tenant}, "", 1000)
			var losses any
			n.Node.View(func(v raftfsm.View) { losses = new(v.Losses()).Recent(v.Now()) })
			return fmt.Sprint(metrics, losses)
		}
		applyOn(n, iam.Update{Changes: []iam.Change{iam.CreateAccount{ID: tenant}}})
		oldTrace := send("old-queue")
		datum := metricdata.Datum{Metric: metricdata.Metric{Namespace: "old-namespace", Name: "m"}, Count: 1}
		applyOn(n, cloudwatch.PutMetricData{Batch: metricdata.Batch{Account: tenant, Data: []metricdata.Datum{datum}}, Retention: time.Hour})
		time.Sleep(3 * time.Minute) // the message expires
		n.Must(client.DeleteQueue(ctx, &sqs.DeleteQueueInput{QueueUrl: new("old-queue")}))
		if got := recorded(); !strings.Contains(got, "old-namespace") || !strings.Contains(got, "QueueName old-queue") || !strings.Contains(got, tenant+" old-queue") {
			n.T.Fatalf("got %s, want a custom metric, a queue's metrics and a loss", got)
		}

		applyOn(n, iam.Update{Changes: []iam.Change{iam.DeleteAccount{ID: tenant}, iam.CreateAccount{ID: tenant}}})
		time.Sleep(time.Millisecond)
		newTrace := send("new-queue")
		time.Sleep(2 * time.Minute)
		if got := recorded(); strings.Contains(got, "old-") || !strings.Contains(got, "QueueName new-queue") {
			n.T.Errorf("got %s, want only the new account's metrics and losses", got)
		}
		user := n.UserOf(tenant, "u", admintest.Statement("Allow", "holdfast:Read", "*"))
		user.Expect(newTrace, "new-queue")
		user.Expect(oldTrace, "^200 ", "!old-queue")
		n.Expect(oldTrace, "old-queue")
	})
}
