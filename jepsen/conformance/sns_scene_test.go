package conformance

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
)

// stage is one run of an SNS test case. Its SQS calls use the JSON protocol.
type stage struct{ *scene }

// act is one SNS test case. Its id is a case ID from README.md (such as C46) or a name.
type act struct {
	id      string
	title   string
	setting setting
	play    func(s *stage)
}

// perform runs the test cases in parallel.
func perform(t *testing.T, acts []act) {
	t.Parallel()
	for _, c := range acts {
		t.Run(c.id, func(t *testing.T) {
			t.Parallel()
			c.play(&stage{&scene{T: t, wire: jsonWire, endpoint: endpoint(t, c.setting)}})
		})
	}
}

// request sends a raw request to SNS.
func (s *stage) request(r request) response {
	s.Helper()
	return s.ask(snsWire, r)
}

// sns calls an SNS action and returns the response.
func (s *stage) sns(action string, members in) response {
	s.Helper()
	return s.request(snsRequest(action, members))
}

// voids are the actions without an output (SNS API reference).
var voids = map[string]bool{
	"AddPermission": true, "RemovePermission": true, "DeleteTopic": true, "SetTopicAttributes": true,
	"SetSubscriptionAttributes": true, "Unsubscribe": true, "PutDataProtectionPolicy": true,
}

// done calls an SNS action that must succeed, and returns its output.
func (s *stage) done(action string, members in) tree {
	s.Helper()
	a := s.sns(action, members)
	s.succeeded(action, a)
	return a.out
}

// snsFaults lists the HTTP status of each error code whose status is not 400.
var snsFaults = map[string]int{
	"NotFound": 404, "ResourceNotFound": 404, "AuthorizationError": 403, "MissingAuthenticationToken": 403,
	"FilterPolicyLimitExceeded": 403,
}

// bad calls an action that must fail with exactly this code and text. A text that ends in "…" matches as a prefix.
func (s *stage) bad(action string, members in, code, text string) {
	s.Helper()
	s.wentWrong(action, s.sns(action, members), code, text)
}

// invalid calls an action that must fail with InvalidParameter for the given reason.
func (s *stage) invalid(action string, members in, reason string) {
	s.Helper()
	s.bad(action, members, "InvalidParameter", "Invalid parameter: "+reason)
}

func (s *stage) wentWrong(action string, a response, code, text string) {
	s.Helper()
	status := snsFaults[code]
	if status == 0 {
		status = 400
	}
	if a.status != status || a.code != code || a.fault != "Sender" {
		s.Errorf("%s: got %d %s %s %q, want %d %s Sender %q", action, a.status, a.code, a.fault, a.message, status, code, text)
		return
	}
	beginning, cut := strings.CutSuffix(text, "…")
	if cut && !strings.HasPrefix(a.message, beginning) || !cut && a.message != text {
		s.Errorf("%s: message\n got %q\nwant %q", action, a.message, text)
	}
	if a.detail {
		s.Errorf("%s: the Error has a Detail: %s", action, a.body)
	}
	s.hasContentType(a)
	s.hasRequestID(action, a)
}

// topic creates a topic with attributes given as name and value pairs, and returns its ARN.
func (s *stage) topic(attributes ...string) string {
	s.Helper()
	return s.create(s.name(), attributes...)
}

func (s *stage) fifoTopic(attributes ...string) string {
	s.Helper()
	return s.create(s.name()+".fifo", append([]string{"FifoTopic", "true"}, attributes...)...)
}

func (s *stage) create(name string, attributes ...string) string {
	s.Helper()
	return s.done("CreateTopic", topicMembers(name, attributes...)).text("TopicArn")
}

func topicMembers(name string, attributes ...string) in {
	members := in{"Name": name}
	if len(attributes) > 0 {
		members["Attributes"] = pairs(attributes...)
	}
	return members
}

// arnOf returns the ARN for a topic name without creating the topic.
func (s *stage) arnOf(name string) string { return "arn:aws:sns:eu-west-1:000000000000:" + name }

func topicName(arn string) string { return arn[strings.LastIndexByte(arn, ':')+1:] }

func (s *stage) topicAttributes(topic string) map[string]string {
	s.Helper()
	return attributesOf(s.done("GetTopicAttributes", in{"TopicArn": topic}))
}

func (s *stage) subscriptionAttributes(subscription string) map[string]string {
	s.Helper()
	return attributesOf(s.done("GetSubscriptionAttributes", in{"SubscriptionArn": subscription}))
}

func (s *stage) setTopic(topic, name, value string) {
	s.Helper()
	s.done("SetTopicAttributes", in{"TopicArn": topic, "AttributeName": name, "AttributeValue": value})
}

func (s *stage) setSubscription(subscription, name, value string) {
	s.Helper()
	s.done("SetSubscriptionAttributes", in{"SubscriptionArn": subscription, "AttributeName": name, "AttributeValue": value})
}

// subscribe subscribes a queue to a topic, with attributes given as name and value pairs.
func (s *stage) subscribe(topic, queueURL string, attributes ...string) string {
	s.Helper()
	return s.done("Subscribe", subscribeMembers(topic, s.arn(queueURL), attributes...)).text("SubscriptionArn")
}

func subscribeMembers(topic, queueARN string, attributes ...string) in {
	members := in{"TopicArn": topic, "Protocol": "sqs", "Endpoint": queueARN}
	if len(attributes) > 0 {
		members["Attributes"] = pairs(attributes...)
	}
	return members
}

// subscribed creates a topic and a queue that is subscribed to it.
func (s *stage) subscribed(attributes ...string) (topic, queueURL, subscription string) {
	s.Helper()
	topic, queueURL = s.topic(), s.queue()
	return topic, queueURL, s.subscribe(topic, queueURL, attributes...)
}

// publish publishes a message, with optional extra parameters.
func (s *stage) publish(topic, message string, more ...in) tree {
	s.Helper()
	members := in{"TopicArn": topic, "Message": message}
	for _, m := range more {
		members = members.with(m)
	}
	out := s.done("Publish", members)
	if !uuid.MatchString(out.text("MessageId")) {
		s.Errorf("MessageId: got %q, want a UUID", out.text("MessageId"))
	}
	return out
}

// all holds ReceiveMessage parameters that request every system and message attribute.
var all = in{"AttributeNames": []string{"All"}, "MessageAttributeNames": []string{"All"}, "WaitTimeSeconds": 5}

// delivered receives one message and deletes it.
func (s *stage) delivered(queueURL string) tree {
	s.Helper()
	m := s.one(queueURL, all)
	s.delete(queueURL, handle(m))
	return m
}

// envelope receives and deletes one message, and returns its body parsed as an SNS envelope.
func (s *stage) envelope(queueURL string) tree {
	s.Helper()
	return s.unwrap(s.delivered(queueURL))
}

func (s *stage) unwrap(m tree) tree {
	s.Helper()
	var e tree
	if err := json.Unmarshal([]byte(m.text("Body")), &e); err != nil {
		s.Fatalf("the body %q is no envelope: %v", m.text("Body"), err)
	}
	return e
}

// gets checks that a queue has received SNS envelopes with these message texts, in any order.
func (s *stage) gets(queueURL string, want ...string) {
	s.Helper()
	left := map[string]int{}
	for _, text := range want {
		left[text]++
	}
	for range want {
		text := s.envelope(queueURL).text("Message")
		if left[text]--; left[text] < 0 {
			s.Errorf("got %q, want %q", text, want)
		}
	}
	s.none(queueURL)
}

// publishEntries returns n PublishBatch entries.
func publishEntries(n int) []in {
	list := make([]in, n)
	for i := range list {
		list[i] = in{"Id": fmt.Sprint(i + 1), "Message": fmt.Sprint("message ", i+1)}
	}
	return list
}

// groupEntries returns n PublishBatch entries for a FIFO topic, all in one message group.
func groupEntries(n int) []in {
	list := publishEntries(n)
	for i := range list {
		list[i]["MessageGroupId"] = "g"
		list[i]["MessageDeduplicationId"] = fmt.Sprint(i)
	}
	return list
}
