package policy_test

import (
	"testing"

	"holdfast.internal/policy"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// A replica that cached a decision under state version 1 must agree with a replica that has just started.
func TestDecisionsFollowTheVersion(t *testing.T) {
	const text = `{"Statement":{"Effect":"Allow","Principal":{"Service":"sns.us-east-1.amazonaws.com"},"Action":"*"}}`
	cache := policy.NewCache()
	for _, version := range []uint32{1, 2} {
		got, _ := cache.AllowsSend(text, "us-east-1", sns.TopicKey{Name: "t"}, sqs.QueueKey{Name: "q"}, 0, version)
		if want := version == 2; got != want {
			t.Errorf("version %d: got %v, want %v", version, got, want)
		}
	}
}

// All cases share one cache, so a decision cached for one sender must not be reused for the next.
func TestRulesSendAsEventBridge(t *testing.T) {
	const (
		orders  = "arn:aws:events:us-east-1:111122223333:rule/orders"
		refunds = "arn:aws:events:us-east-1:111122223333:rule/refunds"
	)
	allow := func(service, condition string) string {
		return `{"Statement":{"Effect":"Allow","Principal":{"Service":"` + service + `"},"Action":"sqs:SendMessage","Condition":{` + condition + `}}}`
	}
	onlyOrders := allow("events.amazonaws.com", `"ArnEquals":{"aws:SourceArn":"`+orders+`"}`)
	sameAccount := `"StringEquals":{"aws:SourceAccount":"111122223333"}`
	cache := policy.NewCache()
	for i, c := range []struct {
		text, rule string
		want       bool
	}{
		{onlyOrders, orders, true},
		{onlyOrders, refunds, false},
		{onlyOrders, orders, true},
		{onlyOrders, "", false},
		{allow("events.amazonaws.com", sameAccount), refunds, true},
		{allow("events.amazonaws.com", sameAccount), "", false},
		{allow("events.us-east-1.amazonaws.com", sameAccount), orders, true},
		{allow("events.us-east-1.amazonaws.com", sameAccount), "", false},
		{allow("sns.amazonaws.com", sameAccount), "", true},
		{allow("sns.amazonaws.com", sameAccount), orders, false},
		{allow("sns.us-east-1.amazonaws.com", sameAccount), orders, false},
		{allow("events.amazonaws.com", `"StringEquals":{"aws:PrincipalServiceName":"events.amazonaws.com"}`), orders, true},
	} {
		got, _ := cache.Allows(c.text, false, policy.Delivery{
			Region: "us-east-1", Topic: sns.TopicKey{Account: "111122223333", Name: "t"}, Queue: sqs.QueueKey{Name: "q"}, Version: 5, Rule: c.rule,
		})
		if got != c.want {
			t.Errorf("case %d, rule %q, policy %s: got %v, want %v", i, c.rule, c.text, got, c.want)
		}
	}
}
