package sns_test

import (
	"testing"

	"holdfast.internal/sns"
)

func TestUrgentPublishExceedsTheLimitOfPendingDeliveriesUpToTheHardLimit(t *testing.T) {
	r := newDryRunRig(t, "t")
	r.state.SetJobLimits(2, 100)
	r.do(sns.Subscribe{Topic: r.topic, Protocol: sns.Lambda, Owner: r.topic.Account, Endpoint: "arn:aws:lambda:us-east-1:000000000000:function:f"})
	c := sns.PublishBatch{Topic: r.topic, Entries: []sns.PublishEntry{{Content: sns.AppendMessage(nil, &sns.Message{Text: []byte("m")})}}}
	r.do(c)
	r.do(c)
	if _, _, err := r.state.Apply(r.moment(), c); err == nil || err.Code != sns.Throttling {
		t.Fatalf("got %v, want throttling", err)
	}
	c.Urgent = true
	for range 5 {
		r.do(c)
	}
	if got := r.state.JobCount(); got != 4 {
		t.Errorf("got %d pending deliveries, want 4", got)
	}
}
