package policy_test

import (
	"fmt"
	"runtime"
	"slices"
	"strings"
	"testing"

	"holdfast.internal/policy"
	"holdfast.internal/sqs"
)

// allocated returns the number of bytes that f allocates.
func allocated(f func()) uint64 {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	f()
	runtime.ReadMemStats(&after)
	return after.TotalAlloc - before.TotalAlloc
}

// Each negated condition would be true if the evaluator abandoned it as too costly, so the only safe result is to deny
// the whole request.
func TestCostlyDecisionsDeny(t *testing.T) {
	value := func(n int) policy.Context { return policy.Context{{Key: "a:key", Value: strings.Repeat("a", n)}} }
	many := `"StringNotEquals":{"a:key":[` + strings.Repeat(`"b",`, 1500) + `"b"]}`
	for name, c := range map[string]struct {
		text         string
		large, small policy.Context
	}{
		"expansion":   {comparing("StringNotEquals", strings.Repeat("${a:key}", 900)), value(8000), value(256)},
		"matching":    {comparing("StringNotLike", "*"+strings.Repeat("a", 4000)+"b"), value(8000), value(256)},
		"long value":  {comparing("StringNotEquals", "b"), value(1 << 20), value(8192)},
		"many values": {comparing("StringNotEquals", "b"), slices.Repeat(value(1), 257), slices.Repeat(value(1), 256)},
		"many pairs":  {condition(many), slices.Repeat(value(1), 50), slices.Repeat(value(1), 10)},
	} {
		for _, d := range []*policy.Document{parse(t, c.text), parse(t, c.text).Legacy()} {
			q := policy.Query{Caller: new(policy.Identity), Action: "sqs:SendMessage", Resource: &policy.Resource{ARN: queue, Policy: d}, Facts: c.small}
			if v := policy.Decide(q); !v.Allowed() {
				t.Errorf("%s: the small request gets %+v", name, v)
			}
			var v policy.Verdict
			q.Facts = c.large
			if n := allocated(func() { v = policy.Decide(q) }); n > 16<<20 {
				t.Errorf("%s: allocates %d bytes", name, n)
			}
			if v.Allowed() || !strings.Contains(v.Why(q.Action), "exceeds a limit") {
				t.Errorf("%s: got %+v", name, v)
			}
			if got := d.Evaluate(policy.Request{Action: q.Action, Context: c.large}); got != policy.Deny {
				t.Errorf("%s: Evaluate returns %d", name, got)
			}
		}
	}
}

func TestLargestOrdinaryPoliciesFitTheBudget(t *testing.T) {
	user := &policy.Identity{Account: accountA, Name: "ann"}
	for p := range 21 {
		var resources []string
		for i := range 110 {
			resources = append(resources, fmt.Sprintf(`"arn:aws:sns:*:%s:*-team-%d-%d-*"`, accountA, p, i))
		}
		d, err := policy.ParseIdentity(`{"Statement":{"Effect":"Allow","Action":"sns:*","Resource":[` + strings.Join(resources, ",") + `]}}`)
		if err != nil {
			t.Fatal(err)
		}
		user.Policies = append(user.Policies, policy.Named{Document: d})
	}
	arn := "arn:aws:sns:us-east-1:" + accountA + ":" + strings.Repeat("x", 240) + "-team-20-109-a"
	if v := policy.Decide(policy.Query{Caller: user, Action: "sns:Publish", Resource: &policy.Resource{ARN: arn, Account: accountA}}); !v.Allowed() {
		t.Errorf("got %+v", v)
	}
}

func TestCostlyDeliveriesAreDeniedUnlessThePolicyIsLegacy(t *testing.T) {
	pattern := `"*` + strings.Repeat("${aws:SourceAccount}", 10) + `b"`
	d := parse(t, condition(`"StringNotLike":{"aws:SourceArn":[`+strings.Repeat(pattern+",", 30)+pattern+`]}`))
	long := strings.Repeat("1", 1000)
	if allowed, _ := d.AllowsSend(queue, long, accountA, 0, 5); allowed {
		t.Error("the delivery is allowed")
	}
	if allowed, _ := d.Legacy().AllowsSend(queue, long, accountA, 0, 5); !allowed {
		t.Error("a legacy policy denies the delivery")
	}
}

func TestOversizedQueuePolicyIsNotParsed(t *testing.T) {
	for _, text := range []string{statement(`"Action":[` + strings.Repeat(`"*",`, 20_000) + `"*"]`), statement() + strings.Repeat(" ", 3<<20)} {
		var err error
		if n := allocated(func() { _, err = policy.QueueAttribute(text, accountA) }); n > sqs.MaxPolicySize || err == nil {
			t.Errorf("%d bytes of policy: allocates %d bytes and returns %v", len(text), n, err)
		}
	}
}
