package sns_test

import (
	"testing"
	"time"

	"holdfast.internal/sns"
)

// Logs written in state version 1 must be replayed with that version's behavior.
func TestRulesByVersion(t *testing.T) {
	for _, want := range []struct {
		version    uint32
		sequence   uint64 // sequence number when a deduplication ID is repeated after a scope change
		sameFilter bool   // filter policies that differ only in white space are equal
	}{{1, 2, false}, {2, 1e18 + 1, true}} {
		s, topic := sns.New(), sns.TopicKey{Account: "000000000000", Name: "t.fifo"}
		at := sns.Moment{Now: start, Version: want.version, Rules: sns.Rules{DedupWindow: time.Minute}, Outlet: &forgetful{}}
		must := func(c sns.Command) sns.Result {
			result, _, err := s.Apply(at, c)
			if err != nil {
				t.Fatal(err)
			}
			return result
		}
		publish := sns.PublishBatch{Topic: topic, Entries: []sns.PublishEntry{{GroupID: "g", DeduplicationID: "d"}}}
		must(sns.CreateTopic{Topic: topic, Attributes: []sns.Attribute{{Name: sns.FifoTopic, Value: "true"}}})
		must(publish)
		must(sns.SetTopicAttributes{Topic: topic, Attribute: sns.Attribute{Name: sns.FifoThroughputScope, Value: "MessageGroup"}})
		if got := must(publish).(sns.PublishBatchResult).Entries[0].SequenceNumber; got != want.sequence {
			t.Errorf("version %d: got sequence number %d, want %d", want.version, got, want.sequence)
		}
		subscribe := func(filter string) sns.Subscribe {
			return sns.Subscribe{
				Topic: topic, Protocol: sns.SQS, Endpoint: "arn:aws:sqs:us-east-1:000000000000:q",
				Attributes: []sns.Attribute{{Name: sns.FilterPolicyAttribute, Value: filter}},
			}
		}
		must(subscribe(`{"a":[1]}`))
		if _, _, err := s.Apply(at, subscribe(`{"a": [1]}`)); (err == nil) != want.sameFilter {
			t.Errorf("version %d: subscribing again: got %v, want success %v", want.version, err, want.sameFilter)
		}
	}
}
