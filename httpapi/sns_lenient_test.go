package httpapi_test

import (
	"strings"
	"testing"
)

// Applications written for earlier releases may rely on this leniency. docs/aws.md lists the cases.
func TestSNSAcceptsSomeInputThatAWSRejects(t *testing.T) {
	w := newWorld(t)
	publish := func(pairs ...string) response {
		return w.root.call(snsQuery, "Publish", append(pairs, "TopicArn", worldTopic, "Message", "m")...)
	}
	const attribute = "MessageAttributes.entry.1."
	publish(attribute+"Name", "a", attribute+"Value.DataType", "String", attribute+"Value.StringValue", "😀").expect(t, 200)
	publish("Subject", strings.Repeat("😀", 100)).expect(t, 200)
	publish("Subject", strings.Repeat("😀", 101)).expect(t, 400)
	w.root.call(snsQuery, "SetTopicAttributes", "TopicArn", worldTopic, "AttributeName", "Policy", "AttributeValue",
		policyOf(`{"Effect":"Allow","Principal":{"AWS":"`+accountB+`"},"Action":"sns:*","Resource":"`+worldTopic+`"}`)).expect(t, 200)
	w.b.call(snsQuery, "Publish", "TopicArn", worldTopic, "Message", "m").expect(t, 200)
}
