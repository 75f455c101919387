package conformance

import (
	"fmt"
	"reflect"
	"testing"
	"time"
)

const keepAMonth = `{"MessageRetentionPeriod":"30"}`

// archiving creates a topic with an archive, and a FIFO queue that is not subscribed yet.
func (s *stage) archiving() (topic, queueURL, beginning string) {
	s.Helper()
	topic = s.fifoTopic("ContentBasedDeduplication", "true", "ArchivePolicy", keepAMonth)
	return topic, s.scene.create(s.name()+".fifo", "FifoQueue", "true"), s.topicAttributes(topic)["BeginningArchiveTime"]
}

func replayFrom(point string) string {
	return fmt.Sprintf(`{"PointType":"Timestamp","StartingPoint":%q}`, point)
}

// colored returns Publish parameters with a "color" message attribute and a fixed message group.
func colored(color string) in {
	return in{"MessageGroupId": "g", "MessageAttributes": in{"color": in{"DataType": "String", "StringValue": color}}}
}

// getsInOrder checks that a FIFO queue holds exactly these SNS messages, in order.
func (s *stage) getsInOrder(queueURL string, want ...string) {
	s.Helper()
	for _, text := range want {
		if got := s.envelope(queueURL).text("Message"); got != text {
			s.Errorf("got %q, want %q", got, text)
		}
	}
	s.none(queueURL)
}

func TestSNSArchives(t *testing.T) { perform(t, archiveActs) }

var archiveActs = []act{
	{id: "C17", title: "a topic is deleted only without its ArchivePolicy", play: func(s *stage) {
		topic := s.fifoTopic("ArchivePolicy", keepAMonth)
		if got := s.topicAttributes(topic); got["ArchivePolicy"] != keepAMonth || got["BeginningArchiveTime"] == "" {
			s.Errorf("got %v", got)
		}
		s.bad("DeleteTopic", in{"TopicArn": topic}, "InvalidState", "Invalid state: Cannot delete a topic with an ArchivePolicy")
		s.setTopic(topic, "ArchivePolicy", "{}")
		if got := s.topicAttributes(topic); got["ArchivePolicy"] != "" || got["BeginningArchiveTime"] != "" {
			s.Errorf("got %v", got)
		}
		s.done("DeleteTopic", in{"TopicArn": topic})
	}},
	{id: "C82", title: "a bounded replay leaves the subscription silent until the next", play: func(s *stage) {
		topic, queueURL, beginning := s.archiving()
		sub := s.subscribe(topic, queueURL)
		s.publish(topic, "one", colored("red"))
		s.envelope(queueURL)
		time.Sleep(2 * time.Millisecond)
		s.publish(topic, "at the end", colored("red"))
		end := s.envelope(queueURL).text("Timestamp")
		s.setSubscription(sub, "ReplayPolicy", fmt.Sprintf(`{"PointType":"Timestamp","StartingPoint":%q,"EndingPoint":%q}`, beginning, end))
		s.getsInOrder(queueURL, "one")
		time.Sleep(2 * time.Millisecond) // past the EndingPoint
		s.publish(topic, "two", colored("red"))
		s.none(queueURL)
		if got := s.subscriptionAttributes(sub)["ReplayStatus"]; got != "Completed" {
			s.Errorf("ReplayStatus: got %q, want Completed", got)
		}
		s.setSubscription(sub, "ReplayPolicy", replayFrom(end))
		s.publish(topic, "three", colored("red"))
		s.getsInOrder(queueURL, "at the end", "two", "three")
	}},
	{id: "C83", title: "a replay obeys the filter policy", play: func(s *stage) {
		topic, queueURL, beginning := s.archiving()
		for i, color := range []string{"red", "blue", "red"} {
			s.publish(topic, fmt.Sprint(i), colored(color))
		}
		s.subscribe(topic, queueURL, "FilterPolicy", `{"color":["red"]}`, "ReplayPolicy", replayFrom(beginning))
		s.getsInOrder(queueURL, "0", "2")
	}},
	{id: "C84", title: "a replayed envelope is the original, Timestamp and all, with a mark", play: func(s *stage) {
		topic, queueURL, beginning := s.archiving()
		sub := s.subscribe(topic, queueURL)
		s.publish(topic, "one", colored("red"))
		first := s.delivered(queueURL)
		s.setSubscription(sub, "ReplayPolicy", replayFrom(beginning))
		again, want := s.delivered(queueURL), s.unwrap(first)
		want["Replayed"] = "true"
		if got := s.unwrap(again); !reflect.DeepEqual(got, want) {
			s.Errorf("got %v, want %v", got, want)
		}
		was, is := attributesOf(first), attributesOf(again)
		if again.text("MessageId") == first.text("MessageId") || is["MessageDeduplicationId"] == was["MessageDeduplicationId"] || is["MessageGroupId"] != "g" {
			s.Errorf("got %v after %v, want other ids in the same group", again, first)
		}
	}},
	{id: "replay to dead letters", title: "they keep the order of their group", play: func(s *stage) {
		topic, dead, beginning := s.archiving()
		s.publish(topic, "one", colored("red"))
		s.publish(topic, "two", colored("red"))
		s.done("Subscribe", subscribeMembers(topic, "arn:aws:sqs:eu-west-1:000000000000:"+s.name()+".fifo",
			"RedrivePolicy", `{"deadLetterTargetArn":"`+s.arn(dead)+`"}`, "ReplayPolicy", replayFrom(beginning)))
		s.publish(topic, "three", colored("red"))
		s.getsInOrder(dead, "one", "two", "three")
	}},
}
