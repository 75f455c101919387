package sns_test

import (
	"slices"
	"testing"

	"holdfast.internal/sns"
)

func TestPauseEndpoints(t *testing.T) {
	s, at, topic := sns.New(), sns.Moment{Now: start, Version: 2, Outlet: &forgetful{}}, key("t")
	idle, pending, departed, queue := sns.SubscriptionID{1}, sns.SubscriptionID{2}, sns.SubscriptionID{3}, sns.SubscriptionID{4}
	for _, c := range []sns.Command{
		sns.CreateTopic{Topic: topic},
		sns.Subscribe{Topic: topic, Subscription: idle, Protocol: sns.Lambda, Endpoint: "f"},
		sns.Subscribe{Topic: topic, Subscription: pending, Protocol: sns.HTTP, Endpoint: "http://a.test", Token: sns.Token{1}},
		sns.Subscribe{Topic: topic, Subscription: departed, Protocol: sns.HTTP, Endpoint: "http://b.test", Token: sns.Token{2}},
		sns.ConfirmSubscription{Topic: topic, Token: sns.Token{2}},
		sns.UnsubscribeByLink{Topic: topic, Subscription: departed, Token: sns.Token{3}},
		sns.Subscribe{Topic: topic, Subscription: queue, Protocol: sns.SQS, Endpoint: "arn:aws:sqs:us-east-1:000000000000:q", Owner: topic.Account},
	} {
		if _, _, refusal := s.Apply(at, c); refusal != nil {
			t.Fatalf("%+v: %v", c, refusal)
		}
	}
	s.PauseEndpoints()
	var encoded []byte
	s.Freeze().Encode(2, func(part []byte) { encoded = append(encoded, part...) })
	s, err := sns.Thaw(encoded, 2)
	if err != nil {
		t.Fatal(err)
	}
	if got, want := s.Paused(), []sns.SubscriptionKey{{Topic: topic, ID: idle}, {Topic: topic, ID: pending}}; !slices.Equal(got, want) {
		t.Errorf("got %v paused, want %v", got, want)
	}
	if got := s.JobCount(); got != 1 {
		t.Errorf("got %d jobs, want the confirmation of the pending one only", got)
	}
}

// Anyone with the link can unsubscribe, and only the token in the unsubscribe notice can undo that.
func TestPauseDoesNotHoldTheNoticeOfAnUnsubscription(t *testing.T) {
	s, at, topic, id := sns.New(), sns.Moment{Now: start, Version: 2, Outlet: &forgetful{}}, key("t"), sns.SubscriptionID{1}
	apply := func(c sns.Command) {
		if _, _, refusal := s.Apply(at, c); refusal != nil {
			t.Fatalf("%+v: %v", c, refusal)
		}
	}
	apply(sns.CreateTopic{Topic: topic})
	apply(sns.Subscribe{Topic: topic, Subscription: id, Protocol: sns.HTTP, Endpoint: "http://a.test", Token: sns.Token{1}})
	apply(sns.ConfirmSubscription{Topic: topic, Token: sns.Token{1}})
	s.PauseEndpoints()
	apply(sns.UnsubscribeByLink{Topic: topic, Subscription: id, Token: sns.Token{2}})
	if paused := s.Outbox(sns.SubscriptionKey{Topic: topic, ID: id}).Paused(); paused || s.JobCount() != 1 {
		t.Errorf("got %d jobs, paused %v; want the notice on its way", s.JobCount(), paused)
	}
}
