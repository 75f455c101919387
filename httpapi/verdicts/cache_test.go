package verdicts_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"holdfast.internal/httpapi/verdicts"
	"holdfast.internal/policy"
)

// TestCacheChangesNoResponse uses enough distinct requests that many of them collide in a cache slot.
func TestCacheChangesNoResponse(t *testing.T) {
	d, err := policy.Parse(`{"Statement":[
		{"Effect":"Allow","Principal":"*","Action":"sqs:Send*","Resource":["*1","*2"]},
		{"Effect":"Deny","Principal":"*","Action":"*","Condition":{"StringEquals":{"a:a":"1","a:b":"1"}}}]}`)
	if err != nil {
		t.Fatal(err)
	}
	callers, actions := []*policy.Identity{policy.Root("1"), policy.Root("2")}, []string{"sqs:SendMessage", "sqs:PurgeQueue"}
	resources := make([]policy.Resource, 200)
	for i := range resources {
		resources[i] = policy.Resource{ARN: fmt.Sprint(i), Account: "1", Policy: d}
	}
	var cache verdicts.Cache
	r := rand.New(rand.NewPCG(1, 2))
	for range 20_000 {
		q := policy.Query{
			Caller: callers[r.IntN(2)], Action: actions[r.IntN(2)], Resource: &resources[r.IntN(len(resources))], Entitled: r.IntN(4) == 0,
			Facts: policy.Context{{Key: "a:a", Value: fmt.Sprint(r.IntN(2))}, {Key: "a:b", Value: fmt.Sprint(r.IntN(2))}}[:r.IntN(3)],
		}
		if got, want := cache.Decide(q), policy.Decide(q); got != want {
			t.Fatalf("%+v: got %+v, want %+v", q, got, want)
		}
	}
}
