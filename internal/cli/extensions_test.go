package cli

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"

	"holdfast.internal/internal/cli/adminclient"
)

// sendThree creates a queue, sends the messages a, b and c, and returns the queue's URL and the message IDs.
func sendThree(t *testing.T, s *served, name string, attributes map[string]string) (queue string, ids []string) {
	t.Helper()
	if strings.HasSuffix(name, ".fifo") {
		attributes["FifoQueue"], attributes["ContentBasedDeduplication"] = "true", "true"
	}
	queue = createQueue(t, s, name, attributes)
	for _, body := range []string{"a", "b", "c"} {
		sent, err := s.SQS.SendMessage(t.Context(), &sqs.SendMessageInput{QueueUrl: &queue, MessageBody: &body, MessageGroupId: &body})
		if err != nil {
			t.Fatal(err)
		}
		ids = append(ids, *sent.MessageId)
	}
	return queue, ids
}

func receiveUpTo(t *testing.T, s *served, queue string, most int32) (bodies string) {
	t.Helper()
	got, err := s.SQS.ReceiveMessage(t.Context(), &sqs.ReceiveMessageInput{QueueUrl: &queue, MaxNumberOfMessages: most, VisibilityTimeout: 3600})
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range got.Messages {
		bodies += *m.Body
	}
	return bodies
}

func TestInFlightLimitOfAQueue(t *testing.T) {
	t.Parallel()
	s := serve(t, t.TempDir())
	for _, name := range []string{"q", "q.fifo"} {
		queue, _ := sendThree(t, s, name, map[string]string{"InFlightLimit": "2"})
		for _, want := range []struct{ limit, bodies string }{{"2", "ab"}, {"", "c"}} {
			shown, err := s.SQS.GetQueueAttributes(t.Context(), &sqs.GetQueueAttributesInput{QueueUrl: &queue, AttributeNames: []types.QueueAttributeName{"All"}})
			if err != nil {
				t.Fatal(err)
			}
			if limit, bodies := shown.Attributes["InFlightLimit"], receiveUpTo(t, s, queue, 10); limit != want.limit || bodies != want.bodies {
				t.Errorf("%s: got limit %q and %q, want %+v", name, limit, bodies, want)
			}
			if _, err := s.SQS.SetQueueAttributes(t.Context(), &sqs.SetQueueAttributesInput{QueueUrl: &queue, Attributes: map[string]string{"InFlightLimit": "0"}}); err != nil {
				t.Fatal(err)
			}
		}
	}
}

func TestDeleteOneMessage(t *testing.T) {
	t.Parallel()
	s := serve(t, t.TempDir())
	for _, name := range []string{"q", "q.fifo"} {
		queue, ids := sendThree(t, s, name, map[string]string{})
		receiveUpTo(t, s, queue, 1)
		for _, step := range []struct{ id, want string }{{ids[0], "in flight"}, {ids[1], "<nil>"}, {ids[1], "not in the queue"}, {"b", "expected a MessageId"}} {
			err := adminclient.Call(t.Context(), http.MethodDelete, s.Admin+"/queues/000000000000/"+name+"/messages/"+step.id, nil, time.Minute, new(any))
			if !strings.Contains(fmt.Sprint(err), step.want) {
				t.Errorf("%s: got %v, want %s", name, err, step.want)
			}
		}
		if got := receiveUpTo(t, s, queue, 10); got != "c" {
			t.Errorf("%s: got %q, want c alone", name, got)
		}
	}
}
