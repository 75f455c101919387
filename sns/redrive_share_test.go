package sns_test

import (
	"testing"

	"holdfast.internal/sns"
)

// oneDeadLetter reports a message in every dead-letter queue, which is enough to start a redrive.
type oneDeadLetter struct{ sns.DeadLetters }

func (oneDeadLetter) Last(sns.TopicKey, sns.QueueARN) (uint64, bool) { return 1, true }

func TestAccountKeepsItsShareOfRedrives(t *testing.T) {
	g := newArchiveRig(t)
	startUntilRejected := func(version uint32) (n int) {
		at := g.moment()
		at.Version, at.DeadLetters = version, oneDeadLetter{}
		for ; n < 200; n++ {
			c := g.subscriber(n, sns.Attribute{Name: sns.RedrivePolicy, Value: `{"deadLetterTargetArn":"arn:aws:sqs:us-east-1:` + g.topic.Account + `:d.fifo"}`})
			g.do(c)
			if _, _, err := g.state.Apply(at, sns.StartRedrive{Subscription: sns.SubscriptionKey{Topic: g.topic, ID: c.Subscription}}); err != nil {
				if err.Reason != sns.ReasonTooManyRedrives {
					t.Fatal(err)
				}
				break
			}
			if n == sns.MaxFIFOSubscriptions-1 {
				g.create("u.fifo")
			}
		}
		return n
	}
	if got := startUntilRejected(6); got != 100 {
		t.Errorf("got %d redrives of the first account, want 100", got)
	}
	g.topic.Account = "222222222222"
	g.do(sns.CreateTopic{Topic: g.topic, Attributes: []sns.Attribute{{Name: sns.FifoTopic, Value: "true"}}})
	if before, after := startUntilRejected(5), startUntilRejected(6); before != 0 || after != 5 {
		t.Errorf("got %d redrives of another account in version 5 and %d in version 6, want 0 and 5", before, after)
	}
}
