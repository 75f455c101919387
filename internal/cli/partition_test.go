package cli

import (
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"github.com/aws/aws-sdk-go-v2/service/sqs"

	"holdfast.internal/internal/cli/clitest"
)

const (
	chinaQueue = "arn:aws-cn:sqs:cn-northwest-1:000000000000:orders"
	chinaTopic = "arn:aws-cn:sns:cn-northwest-1:000000000000:events"
)

func TestNewClusterUsesThePartitionOfItsRegion(t *testing.T) {
	data := t.TempDir()
	s := serve(t, data, "--region", "cn-northwest-1", "--queue-policies", "enforce")
	run := func(line string) string { return command(t, 0, append(strings.Fields(line), "--admin", s.Admin)...) }
	s.apply(0, ordersFile)
	s.expectDelivery("events", "orders")
	snsCall(t, s, "AddPermission", "TopicArn", chinaTopic, "Label", "l", "AWSAccountId.member.1", "222222222222", "ActionName.member.1", "Publish")
	run("user add app")
	run("queue create bare")
	snsCall(t, s, "Subscribe", "TopicArn", chinaTopic, "Protocol", "sqs", "Endpoint", strings.Replace(chinaQueue, "orders", "bare", 1))
	for what, text := range map[string]string{
		"queue policy":  s.queuePolicy("orders"),
		"topic":         snsCall(t, s, "GetTopicAttributes", "TopicArn", chinaTopic),
		"subscriptions": snsCall(t, s, "ListSubscriptions") + run("topic subscriptions events --json"),
		"identities":    run("user show app --json") + run("policy list --json"),
		"findings":      get(t, http.DefaultClient, s.Admin+"/trouble", 200),
		"queue page":    get(t, http.DefaultClient, s.Admin+"/console/queues/000000000000/orders", 200),
		"topic page":    get(t, http.DefaultClient, s.Admin+"/console/topics/000000000000/events", 200),
	} {
		if !strings.Contains(text, "arn:aws-cn:") || strings.Contains(text, "arn:aws:") {
			t.Errorf("%s: got %s, want ARNs of aws-cn only", what, text)
		}
	}

	// An import into another partition must rewrite the policy; otherwise the queue would reject the topic's messages.
	file := filepath.Join(t.TempDir(), "export.jsonl")
	clitest.WriteFile(t, file, get(t, http.DefaultClient, s.Admin+"/export", 200))
	target := serve(t, t.TempDir(), "--queue-policies", "enforce")
	command(t, 0, "import", file, "--endpoint", target.API)
	target.expectDelivery("events", "orders")

	s.stop()
	s = serve(t, data, "--region", "us-gov-west-1")
	checkSaid(t, run("settings get partition"), "aws-cn")
	checkSaid(t, snsCall(t, s, "ListTopics"), chinaTopic)
}

// The API accepts a queue ARN in any partition, so clusters created by earlier releases have subscriptions with such
// ARNs.
func TestFirstPolicyKeepsSubscriptionsThatNameAnotherPartition(t *testing.T) {
	s := serve(t, t.TempDir())
	if _, err := s.SQS.CreateQueue(t.Context(), &sqs.CreateQueueInput{QueueName: new("q")}); err != nil {
		t.Fatal(err)
	}
	snsCall(t, s, "CreateTopic", "Name", "earlier")
	snsCall(t, s, "Subscribe", "TopicArn", s.operatorClients().TopicARN("earlier"), "Protocol", "sqs",
		"Endpoint", "arn:aws-cn:sqs:us-east-1:000000000000:q", "Attributes.entry.1.key", "RawMessageDelivery", "Attributes.entry.1.value", "true")
	s.apply(0, subscribing("later", "q"))
	s.expectDelivery("earlier", "q")
}

// The API accepts a topic ARN in any partition, but a policy matches only ARNs in the cluster's own partition.
func TestQueuePolicyNamesTopicsInTheClustersPartition(t *testing.T) {
	s := serve(t, t.TempDir(), "--region", "cn-northwest-1", "--queue-policies", "enforce")
	run := func(line string) string { return command(t, 0, append(strings.Fields(line), "--admin", s.Admin)...) }
	topic := strings.Replace(chinaTopic, "aws-cn", "aws", 1)
	run("topic create events")
	run("queue create allowed --allow-topic " + topic)
	run("queue create orders")
	run("topic subscribe " + topic + " --queue orders RawMessageDelivery=true")
	for _, queue := range []string{"allowed", "orders"} {
		if got := s.queuePolicy(queue); !strings.Contains(got, chinaTopic) {
			t.Fatalf("queue %s: got the policy %s, want %s in it", queue, got, chinaTopic)
		}
	}
	s.expectDelivery("events", "orders")
}

// An import rewrites the partition in a subscribed queue's ARN. If apply missed the existing subscription, it would
// create a second one, and each message would be delivered twice.
func TestApplyFindsASubscriptionInAnyPartition(t *testing.T) {
	s := serve(t, t.TempDir(), "--region", "cn-northwest-1")
	byARN := func(topic string) string {
		return strings.Replace(subscribing(topic, "orders"), "queue: orders", `protocol: sqs, endpoint: "arn:aws:sqs:cn-northwest-1:000000000000:orders"`, 1)
	}
	const unchanged = "0 created, 0 updated, 3 unchanged\n"
	s.apply(0, subscribing("first", "orders"))
	s.expectApply(byARN("first"), unchanged)
	s.apply(0, byARN("second"))
	s.expectApply(subscribing("second", "orders"), unchanged)
}
