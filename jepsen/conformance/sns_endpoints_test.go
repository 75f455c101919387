package conformance

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"
)

// twoRetries is a DeliveryPolicy whose three attempts take one second in total.
const twoRetries = `{"healthyRetryPolicy":{"minDelayTarget":1,"maxDelayTarget":1,"numRetries":2,"numNoDelayRetries":1}}`

// C37, C39, C40, C72: confirmations of HTTP subscriptions.
func TestConfirmations(t *testing.T) {
	perform(t, []act{
		{id: "C37-C39", title: "the token counts, and counts twice", play: func(s *stage) {
			h := s.pendingHook(s.topic())
			e := h.next().envelope
			members := in{"TopicArn": s.topic(), "Token": e.text("Token"), "AuthenticateOnUnsubscribe": "true"}
			for range 2 {
				if got := s.done("ConfirmSubscription", members).text("SubscriptionArn"); got != h.subscription {
					s.Errorf("got %s, want %s", got, h.subscription)
				}
			}
			s.has(s.subscriptionAttributes(h.subscription), "PendingConfirmation", "false", "ConfirmationWasAuthenticated", "true")
			s.open(e.text("SubscribeURL"), 403, "<Message>Subscription already confirmed</Message>")
		}},
		{id: "C40", title: "unsubscribed by the link, and restored", play: func(s *stage) {
			topic := s.topic()
			h := s.hook(topic)
			s.publish(topic, "one")
			s.open(h.next().envelope.text("UnsubscribeURL"), 200, "<UnsubscribeResponse")
			s.bad("GetSubscriptionAttributes", in{"SubscriptionArn": h.subscription}, "NotFound", "Subscription does not exist")
			p := h.next()
			s.has(p.header, "x-amz-sns-message-type", "UnsubscribeConfirmation", "x-amz-sns-subscription-arn", h.subscription)
			s.has(texts(p.envelope), "Message", "You have chosen to deactivate subscription "+h.subscription+
				".\nTo cancel this operation and restore the subscription, visit the SubscribeURL included in this message.")
			s.verify(p.envelope, "1")
			s.open(p.envelope.text("SubscribeURL"), 200, h.subscription)
			s.publish(topic, "two")
			s.has(texts(h.next().envelope), "Message", "two")
		}},
		{id: "C72", title: "neither raw nor of the policy's type", play: func(s *stage) {
			topic := s.topic()
			p := s.pendingHook(topic, "RawMessageDelivery", "true", "DeliveryPolicy", `{"requestPolicy":{"headerContentType":"text/csv"}}`).next()
			s.has(p.header, "x-amz-sns-message-type", "SubscriptionConfirmation", "x-amz-sns-message-id", p.envelope.text("MessageId"),
				"x-amz-sns-topic-arn", topic, "x-amz-sns-subscription-arn", "-", "x-amz-sns-rawdelivery", "-",
				"content-type", "text/plain; charset=UTF-8", "user-agent", "Amazon Simple Notification Service Agent")
			s.has(texts(p.envelope), "Type", "SubscriptionConfirmation", "TopicArn", topic, "Message",
				"You have chosen to subscribe to the topic "+topic+".\nTo confirm the subscription, visit the SubscribeURL included in this message.")
		}},
	})
}

// C73–C76, C79, C81: deliveries to HTTP endpoints.
func TestHTTPDelivery(t *testing.T) {
	perform(t, []act{
		{id: "C73", title: "raw has neither subject nor attributes", play: func(s *stage) {
			topic := s.topic()
			h := s.hook(topic, "RawMessageDelivery", "true", "DeliveryPolicy", `{"requestPolicy":{"headerContentType":"text/csv"}}`)
			s.publish(topic, "a,é", in{"Subject": "left out"}, messageAttributes(in{"a": text("left out")}))
			p := h.next()
			s.has(p.header, "x-amz-sns-rawdelivery", "true", "content-type", "text/csv", "content-length", "4")
			if p.body != "a,é" || strings.Contains(fmt.Sprint(p.header), "left out") {
				s.Errorf("got %v %q", p.header, p.body)
			}
		}},
		{id: "C74 404", title: "permanent", play: respondedWith(404, 1)},
		{id: "C74-C76 429", title: "tried again, alike", play: respondedWith(429, 3)},
		{id: "C74-C76 503", title: "tried again, alike", play: respondedWith(503, 3)},
		{id: "C75", title: "a redirect is permanent", play: respondedWith(301, 1)},
		{id: "C79", title: "unsubscribed before the retry", play: unsubscribedBeforeRetry},
		{id: "C81", title: "a message that waits holds up no other", play: func(s *stage) {
			topic := s.topic()
			h := s.hook(topic, "DeliveryPolicy", `{"healthyRetryPolicy":{"minDelayTarget":3000,"maxDelayTarget":3000,"numRetries":1}}`)
			s.publish(topic, "first")
			h.respond(500)
			s.publish(topic, "second")
			s.has(texts(h.next().envelope), "Message", "second")
			s.done("DeleteTopic", in{"TopicArn": topic})
		}},
		{id: "effective policy", title: "what is shown is what holds", play: effectivePolicy},
		{id: "story 13 version 1", title: "signed text beyond ASCII", play: signedFor("1")},
		{id: "story 13 version 2", title: "signed text beyond ASCII", play: signedFor("2")},
	})
}

// deadLetterQueue creates a queue and returns its URL and a RedrivePolicy that targets it.
func (s *stage) deadLetterQueue() (queueURL, policy string) {
	s.Helper()
	queueURL = s.queue()
	return queueURL, `{"deadLetterTargetArn":"` + s.arn(queueURL) + `"}`
}

var longestWait = in{"WaitTimeSeconds": 20}

func respondedWith(status, attempts int) func(*stage) {
	return func(s *stage) {
		topic := s.topic()
		dead, policy := s.deadLetterQueue()
		h := s.hook(topic, "DeliveryPolicy", twoRetries, "RedrivePolicy", policy)
		id := s.publish(topic, "é").text("MessageId")
		bodies := map[string]bool{}
		for range attempts {
			p := h.respond(status)
			s.has(p.header, "x-amz-sns-message-type", "Notification", "x-amz-sns-message-id", id, "x-amz-sns-subscription-arn", h.subscription)
			bodies[p.body] = true
		}
		if letter := s.one(dead, longestWait).text("Body"); len(bodies) != 1 || !bodies[letter] {
			s.Errorf("got the bodies %v and the dead letter %s, want all alike", bodies, letter)
		}
		h.silent(0)
	}
}

func unsubscribedBeforeRetry(s *stage) {
	topic := s.topic()
	dead, policy := s.deadLetterQueue()
	h := s.hook(topic, "DeliveryPolicy", twoRetries, "RedrivePolicy", policy)
	s.publish(topic, "m")
	open := h.hold()
	s.done("Unsubscribe", in{"SubscriptionArn": h.subscription})
	open.status <- 500
	h.silent(2 * time.Second)
	s.none(dead)
}

func effectivePolicy(s *stage) {
	topic := s.topic()
	h := s.hook(topic, "DeliveryPolicy", `{"requestPolicy":{"headerContentType":"text/plain"}}`)
	for topicWins, want := range map[bool]string{false: "text/plain", true: "application/json"} {
		s.setTopic(topic, "DeliveryPolicy",
			fmt.Sprintf(`{"http":{"disableSubscriptionOverrides":%t,"defaultRequestPolicy":{"headerContentType":"application/json"}}}`, topicWins))
		s.has(s.subscriptionAttributes(h.subscription), "EffectiveDeliveryPolicy",
			`{"healthyRetryPolicy":{"minDelayTarget":20,"maxDelayTarget":20,"numRetries":3,"numMaxDelayRetries":0,"numNoDelayRetries":0,`+
				`"numMinDelayRetries":0,"backoffFunction":"linear"},"sicklyRetryPolicy":null,"throttlePolicy":null,`+
				`"requestPolicy":{"headerContentType":"`+want+`"},"guaranteed":false}`)
		s.publish(topic, "m")
		s.has(h.next().header, "content-type", want)
	}
}

func signedFor(version string) func(*stage) {
	return func(s *stage) {
		const message = "こんにちは 🎉\n<&>\u2028"
		topic := s.topic("SignatureVersion", version)
		h := s.pendingHook(topic)
		confirmation := h.next().envelope
		s.verify(confirmation, version)
		s.open(confirmation.text("SubscribeURL"), 200, h.subscription)
		s.publish(topic, message, in{"Subject": "件名"})
		e := h.next().envelope
		s.has(texts(e), "Message", message, "Subject", "件名")
		s.verify(e, version)
	}
}

// C67, C70, C71: deliveries to Lambda functions.
func TestFunctionDelivery(t *testing.T) {
	perform(t, []act{{id: "C67-C70-C71", title: "the event and its dead letter", setting: functions, play: func(s *stage) {
		topic, h := s.topic("SignatureVersion", "2"), s.listen(functionPath)
		dead, policy := s.deadLetterQueue()
		s.done("Subscribe", in{
			"TopicArn": topic, "Protocol": "lambda", "Endpoint": "arn:aws:lambda:eu-west-1:000000000000:function:f",
			"Attributes": pairs("RedrivePolicy", policy),
		})
		id := s.publish(topic, "m").text("MessageId")
		body := h.respond(http.StatusNotFound).body
		var event struct{ Records []struct{ SNS tree } }
		if err := json.Unmarshal([]byte(body), &event); err != nil || len(event.Records) != 1 {
			s.Fatalf("got %s: %v", body, err)
		}
		e := event.Records[0].SNS
		s.has(texts(e), "MessageId", id, "MessageAttributes", "map[]", "SignatureVersion", "1")
		e["SignatureVersion"], e["SigningCertURL"] = "2", e["SigningCertUrl"] // AWS reports version 1 but signs with version 2
		s.verify(e, "2")
		letter := s.unwrap(s.one(dead, longestWait))
		s.has(texts(letter), "MessageId", id, "Message", "m", "Records", "-", "MessageAttributes", "-")
		s.verify(letter, "2")
	}}})
}

// texts returns the members of a document, each formatted with fmt.Sprint.
func texts(document tree) map[string]string {
	members := map[string]string{}
	for name, value := range document {
		members[name] = fmt.Sprint(value)
	}
	return members
}
