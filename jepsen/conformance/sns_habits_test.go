package conformance

import (
	"fmt"
	"strings"
	"testing"
)

// TestSNSHabits sends SNS requests in the forms that real users and client libraries produce.
func TestSNSHabits(t *testing.T) {
	const queueARN = "arn:aws:sqs:eu-west-1:000000000000:q"
	perform(t, []act{
		{id: "structure", title: "any MessageStructure but json is a plain message", play: func(s *stage) {
			topic, q, _ := s.subscribed()
			const message = `{"default":"d"}`
			for _, structure := range []string{"string", "", "JSON"} {
				s.publish(topic, message, in{"MessageStructure": structure})
				s.gets(q, message)
			}
			s.done("PublishBatch", in{"TopicArn": topic, "PublishBatchRequestEntries": []in{{"Id": "a", "Message": "m", "MessageStructure": "string"}}})
			s.gets(q, "m")
		}},
		{id: "scope", title: "known ids outlast a change of FifoThroughputScope", play: func(s *stage) {
			topic := s.fifoTopic()
			publish := func(group, id string) tree { return s.publish(topic, "m", dedup(id), in{"MessageGroupId": group}) }
			ofTopic := publish("g1", "d")
			s.setTopic(topic, "FifoThroughputScope", "MessageGroup")
			s.isDuplicate(publish("g1", "d"), ofTopic)
			ofGroup := publish("g1", "e")
			s.setTopic(topic, "FifoThroughputScope", "Topic")
			s.isDuplicate(publish("g1", "e"), ofGroup)
			if publish("g2", "e").text("MessageId") == ofGroup.text("MessageId") {
				s.Error("the id of another group: got a duplicate, want a new message")
			}
		}},
		{id: "blank", title: "an ARN that no queue can have", play: func(s *stage) {
			topic, _, subscription := s.subscribed()
			const badTarget = "RedrivePolicy: deadLetterTargetArn is an invalid arn"
			for _, end := range []string{" ", "\n", "\r\n", `"`} {
				s.invalid("Subscribe", subscribeMembers(topic, queueARN+end), "SQS endpoint ARN")
				redrive := fmt.Sprintf(`{"deadLetterTargetArn":%q}`, queueARN+end)
				s.invalid("Subscribe", subscribeMembers(topic, queueARN, "RedrivePolicy", redrive), "Attributes Reason: "+badTarget)
				s.invalid("SetSubscriptionAttributes", in{"SubscriptionArn": subscription, "AttributeName": "RedrivePolicy", "AttributeValue": redrive}, badTarget)
			}
		}},
		{id: "elsewhere", title: "copies for another region are dead letters", play: func(s *stage) {
			topic, dead := s.topic(), s.queue()
			redrive := fmt.Sprintf(`{"deadLetterTargetArn":%q}`, s.attributes(dead, "QueueArn")["QueueArn"])
			s.done("Subscribe", subscribeMembers(topic, "arn:aws:sqs:us-west-2:000000000000:"+queueName(s.queue()), "RedrivePolicy", redrive))
			s.publish(topic, "m")
			s.gets(dead, "m")
		}},
		{id: "attributes", title: "the words for wrong attributes of a topic", play: func(s *stage) {
			s.invalid("CreateTopic", topicMembers(s.name(), "DisplayName", strings.Repeat("x", 101)), "Attributes Reason: DisplayName")
			s.invalid("CreateTopic", topicMembers(s.name(), "Colour", "red"), "Attributes Reason: Unknown attribute Colour")
			s.invalid("SetTopicAttributes", in{"TopicArn": s.topic(), "AttributeName": "Policy", "AttributeValue": ""}, "Policy is empty")
		}},
		{id: "tags", title: "the characters of tags", play: func(s *stage) {
			const reason = "Tags Reason: The given tag(s) contain invalid characters"
			topic := s.topic()
			for _, tag := range []in{{"Key": "day", "Value": "Monday, 14-Oct-19"}, {"Key": "a*", "Value": "v"}} {
				s.invalid("CreateTopic", in{"Name": s.name(), "Tags": []in{tag}}, reason)
				s.invalid("TagResource", in{"ResourceArn": topic, "Tags": []in{tag}}, reason)
			}
			s.done("TagResource", in{"ResourceArn": topic, "Tags": []in{{"Key": "Größe 1 हिन्दी", "Value": "_.:/=+-@"}}})
		}},
		{id: "column", title: "errors of filters are placed in the compact text", play: func(s *stage) {
			const filter, reason = "{\r\n  \"key\": [ [\"value\"] ]\r\n}", "FilterPolicy: Match value must be String, number, true, false, or null" +
				"\n at [Source: REDACTED (`StreamReadFeature.INCLUDE_SOURCE_IN_LOCATION` disabled); line: 1, column: 10]"
			topic, _, subscription := s.subscribed()
			s.invalid("Subscribe", subscribeMembers(topic, queueARN, "FilterPolicy", filter), "Attributes Reason: "+reason)
			s.invalid("SetSubscriptionAttributes", in{"SubscriptionArn": subscription, "AttributeName": "FilterPolicy", "AttributeValue": filter}, reason)
		}},
		{id: "again", title: "the same filter in other white space", play: func(s *stage) {
			topic := s.topic()
			with := func(filter string) in { return subscribeMembers(topic, queueARN, "FilterPolicy", filter) }
			want := s.done("Subscribe", with(`{"a": ["b c"]}`)).text("SubscriptionArn")
			if got := s.done("Subscribe", with("{\r\n\t\"a\":[\"b c\"]\r\n}\r\n")).text("SubscriptionArn"); got != want {
				s.Errorf("got %s, want %s", got, want)
			}
			s.invalid("Subscribe", with(`{"a": ["bc"]}`), "Attributes Reason: Subscription already exists with different attributes")
		}},
		{id: "sequence", title: "topics and queues count from different bases", play: func(s *stage) {
			ids := dedup("d").with(in{"MessageGroupId": "g"})
			ofTopic, ofQueue := s.publish(s.fifoTopic(), "m", ids).text("SequenceNumber"), s.send(s.fifo(), "m", ids).text("SequenceNumber")
			if ofTopic == ofQueue || len(ofTopic) != 20 {
				s.Errorf("got %s and %s, want different numbers of 20 digits", ofTopic, ofQueue)
			}
		}},
		{id: "indented", title: "the compact text of a policy counts", play: func(s *stage) {
			policy := servicePolicy("s3.amazonaws.com", "sns:Publish", "*")
			s.has(s.topicAttributes(s.topic("Policy", widened(policy))), "Policy", policy)
		}},
		{id: "principal", title: "the principal of SNS with a region", play: func(s *stage) {
			topic, q, _ := s.subscribed()
			for _, service := range []string{"sqs.us-east-1.amazonaws.com", "sns.a.b.amazonaws.com", "sns.us-east-1.amazonaws.com"} {
				s.set(q, "Policy", servicePolicy(service, "sqs:SendMessage", "*"))
				s.publish(topic, service)
			}
			s.gets(q, "sns.us-east-1.amazonaws.com")
		}},
	})
}
