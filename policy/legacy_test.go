package policy_test

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/policy"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

func delivery(tags ...sqs.Tag) policy.Delivery {
	return policy.Delivery{
		Region: "us-east-1", Topic: sns.TopicKey{Account: accountA, Name: "t"}, Queue: sqs.QueueKey{Account: accountA, Name: "q"},
		QueueTags: tags, Now: 1780315200_000, Version: 5,
	}
}

func TestDeliveriesCarryTheKeysOfAServicePrincipal(t *testing.T) {
	for _, text := range []string{
		`"StringEquals":{"aws:SourceAccount":"${aws:ResourceAccount}"}`,
		`"StringEquals":{"AWS:resourcetag/ENV":"prod"}`,
		`"StringEquals":{"aws:RequestedRegion":"us-east-1"}`,
		`"ForAnyValue:StringEquals":{"aws:PrincipalServiceNamesList":"sns.amazonaws.com"}`,
		`"Bool":{"aws:ViaAWSService":"false"}`,
	} {
		d, v := parse(t, condition(text)), delivery(sqs.Tag{Key: "env", Value: "prod"})
		current, _ := d.AllowsDelivery(v)
		legacy, _ := d.Legacy().AllowsDelivery(v)
		v.Version = 4
		if before, _ := d.AllowsDelivery(v); !current || legacy || before {
			t.Errorf("%s: current %t, legacy %t, in state version 4 %t", text, current, legacy, before)
		}
	}
}

func TestCachedDecisionsFollowTagsAndSemantics(t *testing.T) {
	cache := policy.NewCache()
	tagged, local := condition(`"StringEquals":{"aws:ResourceTag/env":"prod"}`), condition(`"StringEquals":{"aws:RequestedRegion":"us-east-1"}`)
	for i, c := range []struct {
		text, env    string
		legacy, want bool
	}{{tagged, "prod", false, true}, {tagged, "test", false, false}, {local, "", true, false}, {local, "", false, true}} {
		if got, _ := cache.Allows(c.text, c.legacy, delivery(sqs.Tag{Key: "env", Value: c.env})); got != c.want {
			t.Errorf("decision %d: got %t", i, got)
		}
	}
}

var listQueues = policy.Request{Action: "sqs:ListQueues", Resource: "arn:aws:sqs:r:" + accountA + ":"}

func TestOrdinaryPoliciesHaveNoChanges(t *testing.T) {
	use := policy.Use{Deliveries: true}
	for _, text := range []string{
		condition(`"ArnEquals":{"aws:SourceArn":"` + topic + `"},"DateLessThan":{"aws:CurrentTime":"2030-01-01"}`),
		statement(`"Effect":"Deny"`, `"Action":"sqs:ReceiveMessage"`, `"Condition":{"StringEquals":{"aws:ResourceTag/env":"prod"}}`),
		statement(`"Effect":"Deny"`, `"Condition":{"IpAddress":{"aws:SourceIp":"127.0.0.0/33"}}`),
	} {
		if got := parse(t, text).Changes(use); got != nil {
			t.Errorf("%s: %v", text, got)
		}
	}
	d, err := policy.ParseIdentity(`{"Version":"2012-10-17","Statement":[
		{"Effect":"Allow","Action":"sqs:*","Resource":["arn:aws:sqs:*:*:${aws:username}*","arn:aws:sqs:*:*:${aws:PrincipalTag/team}-*"]},
		{"Effect":"Deny","Action":"*","Resource":"*","Condition":{"StringNotEquals":{"aws:ResourceTag/team":"${aws:PrincipalTag/team}"}}}]}`)
	if got := d.Changes(policy.Use{AccountActions: []policy.Request{listQueues}}); err != nil || got != nil {
		t.Errorf("got %v, %v", got, err)
	}
}

// randomStatement returns a statement built from the features on which legacy and current semantics disagree.
func (d dice) randomStatement(principal string) string {
	var conditions []string
	for _, operator := range slices.Compact(d.some(0, 2, "StringEquals|StringNotEquals|StringLikeIfExists|ForAllValues:StringEquals|"+
		"ForAnyValue:StringNotLike|Null|Bool|DateGreaterThan|DateNotEquals|ArnLike|ArnNotLike")) {
		key := d.one("aws:SourceAccount|aws:ResourceAccount|aws:ResourceTag/env|aws:ViaAWSService|aws:CurrentTime|aws:SourceArn|aws:username")
		values := d.some(1, 2, accountA+"|prod|true|false| true|false |2026-06-01T12:00:00+0000|2020-01-01|arn:aws:sns:*|"+
			"${aws:ResourceAccount}|${aws:ResourceTag/env, '"+accountA+"'}|${aws:PrincipalTag/team}|${aws:username}|${")
		conditions = append(conditions, `"`+operator+`":{"`+key+`":["`+strings.Join(values, `","`)+`"]}`)
	}
	resources := d.some(1, 2, "*|*|arn:*|arn:*:q|arn:aws:sqs:*:${aws:ResourceAccount}:*|arn:aws:sqs:*:*:${aws:PrincipalTag/team}|"+
		"arn:aws:sqs:*:*:${aws:PrincipalTag/empty}*|arn:aws:sqs:*:*:${aws:SourceArn, ''}")
	return `{` + principal + `"Effect":"` + d.one("Allow|Deny") + `","Action":"sqs:*","` + d.one("Resource|Resource|NotResource") +
		`":["` + strings.Join(resources, `","`) + `"],"Condition":{` + strings.Join(conditions, ",") + `}}`
}

// Upgrade findings rely on this: if legacy and current semantics decide differently, Changes reports a change, and a
// new denial always has a change with MayDeny set.
func TestChangesCoverEveryDifference(t *testing.T) {
	d, denied, allowed := dice{rand.New(rand.NewPCG(3, 4))}, 0, 0
	check := func(text string, document *policy.Document, use policy.Use, allows func(*policy.Document) bool) {
		before, after, changes := allows(document.Legacy()), allows(document), document.Changes(use)
		switch {
		case before && !after && !slices.ContainsFunc(changes, func(c policy.Change) bool { return c.MayDeny }), before != after && changes == nil:
			t.Fatalf("%s\nallows: %t, then %t; changes: %v", text, before, after, changes)
		case before && !after:
			denied++
		case after && !before:
			allowed++
		}
	}
	for range testenv.Size(t, 4000, 4000, 400_000) {
		of := func(principal string) string {
			open := d.one(`|{` + principal + `"Effect":"Allow","Action":"*","Resource":"*"},`)
			return `{"Version":"2012-10-17","Statement":[` + open + d.randomStatement(principal) + `]}`
		}
		text, tags := of(`"Principal":"*",`), []sqs.Tag{{Key: d.one("env|other"), Value: "prod"}}
		check(text, parse(t, text), policy.Use{Deliveries: true}, func(p *policy.Document) bool {
			allowed, _ := p.AllowsDelivery(delivery(tags...))
			return allowed
		})

		text = of("")
		identity, err := policy.ParseIdentity(text)
		if err != nil {
			t.Fatal(err)
		}
		q := policy.Query{Action: "sqs:SendMessage", Resource: &policy.Resource{ARN: listQueues.Resource + "q", Account: accountA, Tags: policy.Tags(tags)}}
		if q.Facts = (policy.Context{{Key: "aws:CurrentTime", Value: "2026-06-01T12:00:00Z"}}); d.oneIn(2) {
			q.Action, q.Resource = listQueues.Action, &policy.Resource{ARN: listQueues.Resource, LegacyARN: "*", Account: accountA}
		}
		check(text, identity, policy.Use{AccountActions: []policy.Request{listQueues}}, func(p *policy.Document) bool {
			q.Caller = &policy.Identity{Account: accountA, Name: "ann", Tags: []policy.Tag{{Key: "empty"}}, Policies: []policy.Named{{Document: p}}}
			return policy.Decide(q).Allowed()
		})
	}
	if denied < 50 || allowed < 50 {
		t.Errorf("only %d new denials and %d new permissions", denied, allowed)
	}
}
