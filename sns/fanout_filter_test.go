package sns_test

import (
	"fmt"
	"strings"
	"testing"

	"holdfast.internal/sns"
)

// counter is an Outlet that counts delivered copies and charges the given steps for each.
type counter struct{ copies, steps int }

func (*counter) Store([]byte) uint64 { return 1 }
func (c *counter) Deliver(*sns.Copy) (sns.Outcome, int) {
	c.copies++
	return sns.Delivered, c.steps
}

// A fan-out whose copies each cost many steps continues in ticks, and reaches every subscription once.
func TestFanOutToCostlyQueues(t *testing.T) {
	fanOutInParts(t, &counter{steps: 99}, `{"a":["last"]}`)
}

// A publish whose body has many values for filters to examine continues in ticks, and reaches every subscription once.
func TestFanOutOfCostlyFilters(t *testing.T) {
	fanOutInParts(t, &counter{}, `{"a":[`+strings.Repeat("1,", 6_400)+`"last"]}`)
}

// fanOutInParts publishes text to 50 subscriptions, each of which costs about 100 steps of the entry's budget.
func fanOutInParts(t *testing.T, out *counter, text string) {
	t.Helper()
	s := sns.New()
	at := sns.Moment{Now: 1, Outlet: out}
	topic := sns.TopicKey{Account: "000000000000", Name: "t"}
	do := func(c sns.Command) {
		t.Helper()
		if _, _, err := s.Apply(at, c); err != nil {
			t.Fatal(err)
		}
	}
	do(sns.CreateTopic{Topic: topic})
	const subscriptions = 50
	for i := range subscriptions {
		do(sns.Subscribe{
			Topic: topic, Subscription: sns.SubscriptionID{byte(i + 1)}, Protocol: sns.SQS, Owner: topic.Account,
			Endpoint: fmt.Sprintf("arn:aws:sqs:us-east-1:000000000000:q%d", i),
			Attributes: []sns.Attribute{
				{Name: sns.FilterPolicyScope, Value: "MessageBody"}, {Name: sns.FilterPolicyAttribute, Value: `{"a":["last"]}`},
			},
		})
	}
	m := sns.Message{Text: []byte(text)}
	do(sns.PublishBatch{Topic: topic, Single: true, Entries: []sns.PublishEntry{{Size: len(m.Text), Content: sns.AppendMessage(nil, &m)}}})
	if out.copies < 5 || out.copies > 15 {
		t.Errorf("got %d copies in the publish, want about ten", out.copies)
	}
	for range subscriptions {
		if _, due := s.NextTick(); !due {
			break
		}
		before := out.copies
		s.Tick(at)
		if out.copies-before > 15 {
			t.Errorf("got %d copies in a tick, want about ten", out.copies-before)
		}
	}
	if out.copies != subscriptions {
		t.Errorf("got %d copies, want %d", out.copies, subscriptions)
	}
}
