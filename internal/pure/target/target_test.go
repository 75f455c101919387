package target

import "testing"

func TestParseDestination(t *testing.T) {
	const at = ":us-east-1:000000000000:"
	for arn, want := range map[string]struct {
		kind Kind
		name string
	}{
		"arn:aws:sqs" + at + "q.fifo":             {Queue, "q.fifo"},
		"arn:aws:sns" + at + "t":                  {Topic, "t"},
		"arn:aws:lambda" + at + "function:f:live": {Function, "f:live"},
		"arn:aws:events" + at + "event-bus/b":     {Bus, "b"},
		"arn:aws:sns" + at + "t:subscription":     {},
		"arn:aws:events" + at + "rule/r":          {},
		"arn:aws:events" + at + "event-bus/":      {},
		"arn:aws:kinesis" + at + "stream/s":       {},
		"q":                                       {},
	} {
		if got := ParseDestination(arn); got.Kind != want.kind || got.Name != want.name {
			t.Errorf("%s: got %+v, want %+v", arn, got, want)
		}
	}
}

func TestParseTopicName(t *testing.T) {
	if service, name, ok := ParseTopicName(TopicName(Events, "a.fifo")); service != Events || name != "a.fifo" || !ok {
		t.Errorf("got %q, %q, %t", service, name, ok)
	}
	for _, topic := range []string{"", "orders", "@events", "orders@other"} {
		if _, _, ok := ParseTopicName(topic); ok {
			t.Errorf("%q is internal", topic)
		}
	}
}
