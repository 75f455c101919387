package httpapi_test

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"
)

const inboxARN = "arn:aws:sqs:us-east-1:" + accountB + ":inbox"

// worldWithInbox returns a world in which account B has a queue, inbox, that account A's topic may send to.
func worldWithInbox(t *testing.T) *world {
	w := newWorld(t)
	w.b.call(sqsQuery, "CreateQueue", "QueueName", "inbox", "Attribute.1.Name", "Policy", "Attribute.1.Value", policyOf(
		`{"Effect":"Allow","Principal":{"Service":"sns.amazonaws.com"},"Action":"sqs:SendMessage","Resource":"`+inboxARN+
			`","Condition":{"ArnEquals":{"aws:SourceArn":"`+worldTopic+`"}}}`)).expect(t, 200)
	return w
}

// publishToInbox publishes a message, and returns the only SNS envelope in the inbox queue. Its Type must equal kind.
func (w *world) publishToInbox(kind string) (envelope map[string]string) {
	w.t.Helper()
	w.full.call(snsQuery, "Publish", "TopicArn", strings.Replace(worldTopic, "us-east-1", w.node.Settings().Region, 1), "Message", "m").expect(w.t, 200)
	r := w.b.call(sqsJSON, "ReceiveMessage", "QueueUrl", "inbox", "MaxNumberOfMessages", "10", "VisibilityTimeout", "3600")
	var got struct{ Messages []struct{ Body string } }
	if json.Unmarshal([]byte(r.body), &got); len(got.Messages) == 1 {
		json.Unmarshal([]byte(got.Messages[0].Body), &envelope)
	}
	if envelope["Type"] != kind || envelope["Signature"] == "" {
		w.t.Fatalf("got %s, want one signed %s", r.body, kind)
	}
	return envelope
}

func (a actor) subscribeInbox() response {
	return a.call(snsQuery, "Subscribe", "TopicArn", worldTopic, "Protocol", "sqs", "Endpoint", inboxARN)
}

func TestCase50OwnerOfTheQueueSubscribes(t *testing.T) {
	w := worldWithInbox(t)
	w.b.subscribeInbox().expect(t, 403)
	w.full.call(snsQuery, "AddPermission", "TopicArn", worldTopic, "Label", "b", "AWSAccountId.member.1", accountB, "ActionName.member.1", "Subscribe").expect(t, 200)
	w.b.subscribeInbox().expect(t, 200, worldTopic+":")
	w.publishToInbox("Notification")
}

func TestCase51OwnerOfTheTopicSubscribes(t *testing.T) {
	w := worldWithInbox(t)
	open := func(link string) {
		r, _ := http.NewRequest("GET", link, nil)
		w.send(r).expect(t, 200)
	}
	w.full.subscribeInbox().expect(t, 200, "pending confirmation")
	open(w.publishToInbox("SubscriptionConfirmation")["SubscribeURL"])
	open(w.publishToInbox("Notification")["UnsubscribeURL"])
	token := w.publishToInbox("UnsubscribeConfirmation")["Token"]
	w.b.call(snsQuery, "ConfirmSubscription", "TopicArn", worldTopic, "Token", token).expect(t, 200)
	w.publishToInbox("Notification")
}
