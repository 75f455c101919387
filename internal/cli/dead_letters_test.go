package cli

import (
	"net/http"
	"strings"
	"testing"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/sns"
	"github.com/aws/aws-sdk-go-v2/service/sqs"

	"holdfast.internal/internal/cli/cmdutil"
)

func wantMentioned(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("got\n%s\nwant %q in it", text, part)
		}
	}
}

func TestQueueRedriveStopsOnReturn(t *testing.T) {
	t.Parallel()
	const messages = 60 // takes a minute to move at the task's rate
	s := serve(t, t.TempDir())
	createQueue(t, s, "dead", nil)
	orders := createQueue(t, s, "orders", map[string]string{
		"VisibilityTimeout": "0",
		"RedrivePolicy":     `{"deadLetterTargetArn":"arn:aws:sqs:us-east-1:000000000000:dead","maxReceiveCount":1}`,
	})
	for range messages {
		send(t, s, orders, "x")
	}
	for getAttributes(t, s, orders)["ApproximateNumberOfMessages"] != "0" {
		receive(t, s, orders, 10)
	}
	said := make(chan string, 1)
	go func() {
		said <- command(t, cmdutil.ExitNo, "queue", "redrive", "dead", "--rate", "1", "--stop-on-return", "1", "--admin", s.Admin)
	}()
	for len(said) == 0 {
		if _, err := s.SQS.ReceiveMessage(t.Context(), &sqs.ReceiveMessageInput{QueueUrl: &orders, WaitTimeSeconds: 1}); err != nil {
			t.Error(err)
			break
		}
	}
	wantMentioned(t, <-said, "of 60 moved, ", " dead-lettered again\n", "--stop-on-return", "messages remain in queue dead")
}

// A publish reaches three queues. One queue is purged, one is deleted, and one keeps its copy of the message.
func TestCopiesOfAPublishAreAccountedFor(t *testing.T) {
	t.Parallel()
	s := serve(t, t.TempDir())
	client := sns.New(sns.Options{Region: "us-east-1", BaseEndpoint: &s.API, Credentials: s.SQS.Options().Credentials})
	topic := createTopic(t, client, "news", nil)
	urls := map[string]string{}
	for _, name := range []string{"emptied", "gone", "kept"} {
		urls[name] = createQueue(t, s, name, nil)
		arn := "arn:aws:sqs:us-east-1:000000000000:" + name
		if _, err := client.Subscribe(t.Context(), &sns.SubscribeInput{TopicArn: &topic, Protocol: aws.String("sqs"), Endpoint: &arn}); err != nil {
			t.Fatal(err)
		}
	}
	published, err := client.Publish(t.Context(), &sns.PublishInput{TopicArn: &topic, Message: aws.String("x")})
	if err != nil {
		t.Fatal(err)
	}
	command(t, 0, "queue", "purge", "emptied", "--admin", s.Admin)
	if _, err := s.SQS.DeleteQueue(t.Context(), &sqs.DeleteQueueInput{QueueUrl: aws.String(urls["gone"])}); err != nil {
		t.Fatal(err)
	}
	id := *receive(t, s, urls["kept"], 1)[0].MessageId

	wantMentioned(t, command(t, 0, "queue", "trace", *published.MessageId, "--admin", s.Admin),
		"topic news", "copy "+id, "purged", "queue-deleted", "1 message, age ", "now: "+id)
	wantMentioned(t, command(t, 0, "queue", "show", "emptied", "--admin", s.Admin), "purged messages")
	wantMentioned(t, get(t, http.DefaultClient, s.Admin+"/metrics", http.StatusOK),
		`holdfast_sqs_purged_messages_total{account="000000000000",queue="emptied"} 1`, "holdfast_sqs_deleted_queue_messages_total 1")
	s.stop()
	wantMentioned(t, s.log.String(), "messages were purged", "messages were deleted with their queue")
}
