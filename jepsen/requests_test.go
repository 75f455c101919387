package jepsen_test

import (
	"maps"
	"strings"
	"testing"
)

// accountReads returns the reads that name no queue or topic. Together with the three lists below, they cover all reads
// that the state machine serves.
func accountReads() []request {
	return []request{
		sqsRequest("ListQueues", object{}), snsRequest("ListTopics"), snsRequest("ListSubscriptions"), snsRequest("GetSMSAttributes"),
	}
}

func queueReads(q string) []request {
	return []request{
		sqsRequest("GetQueueUrl", object{"QueueName": q}),
		attributesRequest(q),
		queueRequest("ListQueueTags", q),
		queueRequest("ListDeadLetterSourceQueues", q),
		sqsRequest("ListMessageMoveTasks", object{"SourceArn": queueARN + q}),
	}
}

func topicReads(topic string) []request {
	return []request{
		snsRequest("GetTopicAttributes", "TopicArn", topicARN+topic),
		snsRequest("ListSubscriptionsByTopic", "TopicArn", topicARN+topic),
		snsRequest("ListTagsForResource", "ResourceArn", topicARN+topic),
		snsRequest("GetDataProtectionPolicy", "ResourceArn", topicARN+topic),
	}
}

func subscriptionRead(arn string) request {
	return snsRequest("GetSubscriptionAttributes", "SubscriptionArn", arn)
}

func attributesRequest(q string) request {
	return queueRequest("GetQueueAttributes", q, "AttributeNames", []string{"All"})
}

func createRequest(q string, attributes object) request {
	return sqsRequest("CreateQueue", object{"QueueName": q, "Attributes": attributes})
}

func sendRequest(q, body string, parameters ...any) request {
	return queueRequest("SendMessage", q, append([]any{"MessageBody", body}, parameters...)...)
}

func subscribeRequest(topic, q string) request {
	return snsRequest("Subscribe", "TopicArn", topicARN+topic, "Protocol", "sqs", "Endpoint", queueARN+q)
}

func eventRequest(bus, source string, details ...object) request {
	var entries []object
	for _, detail := range details {
		entries = append(entries, object{"EventBusName": bus, "Source": source, "DetailType": "test", "Detail": jsonText(detail)})
	}
	return eventsRequest("PutEvents", object{"Entries": entries})
}

// putRule creates a rule with the given parameters and targets.
func putRule(t *testing.T, b caller, bus, name string, parameters object, targets ...object) {
	t.Helper()
	rule := object{"EventBusName": bus, "Name": name}
	maps.Copy(rule, parameters)
	insist(t, b, eventsRequest("PutRule", rule))
	response, err := b.call(eventsRequest("PutTargets", object{"EventBusName": bus, "Rule": name, "Targets": targets}))
	if err != nil || !strings.Contains(string(response), `"FailedEntryCount":0`) {
		t.Fatalf("PutTargets of rule %s: %s, %v", name, response, err)
	}
}
