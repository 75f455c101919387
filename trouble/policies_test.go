package trouble_test

import (
	"strings"
	"testing"

	"holdfast.internal/iam"
	"holdfast.internal/trouble"
)

func TestPolicyFindings(t *testing.T) {
	resourcePolicy := func(effect, condition string) string {
		return `{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Principal":"*","Action":"*"},` +
			`{"Effect":"` + effect + `","Principal":"*","Action":"*","Condition":{` + condition + `}}]}`
	}
	const (
		tagged  = `"StringEquals":{"aws:ResourceTag/env":"prod"}`
		offset  = `"DateGreaterThan":{"aws:CurrentTime":"2020-01-01T00:00:00+0000"}`
		invalid = `"IpAddress":{"aws:SourceIp":"127.0.0.0/33"}`
	)
	ofQueue := func(text string, legacy bool) func(*world) {
		return func(w *world) { w.q.Policy, w.q.LegacyPolicy = text, legacy }
	}
	ofTopic := func(text string) func(*world) {
		return func(w *world) { w.topic.Policy, w.topic.LegacyPolicy = text, true }
	}
	identities := func(version uint32, changes ...iam.Change) func(*world) {
		return func(w *world) {
			var refusal *iam.Error
			if w.Identities, _, refusal = iam.New().Apply(iam.Moment{DefaultAccount: own, Version: version}, iam.Update{Changes: changes}); refusal != nil {
				t.Fatal(refusal)
			}
		}
	}
	denyAll := iam.CreatePolicy{Account: own, Policy: "p", Document: `{"Statement":{"Effect":"Deny","Action":"sqs:*","Resource":"arn:aws:sqs:*"}}`}
	elsewhere := iam.CreatePolicy{Account: own, Policy: "p", Document: `{"Statement":{"Effect":"Deny","Action":"sqs:*","Resource":"arn:aws:sqs:us-east-1:*:q"}}`}
	denyOn := func(resource string) string {
		return strings.Replace(resourcePolicy("Deny", ""), `"Condition":{}`, `"Resource":"`+resource+`"`, 1)
	}
	mistyped := iam.PutUserPolicy{Account: own, User: "u", Policy: "p", Document: `{"Statement":{"Effect":"Deny","Action":"sqs:SendMesage","Resource":"*"}}`}
	role := func(condition string) iam.CreateRole {
		const trust = `{"Statement":{"Effect":"Allow","Action":"sts:AssumeRole","Principal":{"Service":"events.amazonaws.com"}`
		return iam.CreateRole{Account: own, Role: "r", Trust: trust + condition + "}}"}
	}
	for _, c := range []struct {
		change     func(*world)
		want, says string
	}{
		{ofQueue(resourcePolicy("Deny", tagged), true), "critical legacy-policy-may-deny q", `statement 2: the key "aws:ResourceTag/env"`},
		{ofQueue(resourcePolicy("Deny", tagged), false), "", ""},
		{ofQueue(resourcePolicy("Allow", tagged), true), "advice legacy-policy q", "may allow more"},
		{ofQueue(resourcePolicy("Deny", offset), true), "critical legacy-policy-may-deny q", "+0000"},
		{ofQueue(resourcePolicy("Deny", offset), false), "critical topic-kept-out q", "A Deny statement"},
		{ofQueue(resourcePolicy("Deny", invalid), false), "warning policy-cannot-match q", "127.0.0.0/33"},
		{ofQueue(resourcePolicy("Allow", `"ArnEquals":{"aws:SourceArn":"orders"}`), false), "warning policy-cannot-match q", `"orders"`},
		{ofTopic(resourcePolicy("Deny", tagged)), "", ""}, // this condition key has always been set for clients
		{ofTopic(resourcePolicy("Deny", offset)), "critical legacy-policy-may-deny t", "+0000"},
		{identities(4, denyAll), "critical legacy-policy-may-deny p", "sqs:ListQueues is evaluated against arn:aws:sqs:eu-west-1:" + own + ":"},
		{identities(5, denyAll), "", ""},
		{identities(5, elsewhere), "warning policy-cannot-match p", "region eu-west-1"},
		{ofQueue(denyOn("arn:aws:sqs:::q"), false), "warning policy-cannot-match q", "arn:aws:sqs:eu-west-1:" + own + ":q"},
		{ofTopic(denyOn("arn:aws:sns:::t")), "warning policy-cannot-match t", "arn:aws:sns:eu-west-1:" + own + ":t"},
		{identities(5, iam.CreateUser{Account: own, User: "u"}, mistyped), "warning policy-cannot-match u/p", "sqs:SendMesage"},
		{identities(6, role("")), "", ""},
		{identities(6, role(`,"Condition":{"Null":{"aws:SourceAcount":"false"}}`)), "warning policy-cannot-match role/r", "aws:SourceAcount"},
		{
			identities(6, role(""), iam.PutRolePolicy{Account: own, Role: "r", Policy: "p", Document: mistyped.Document}),
			"warning policy-cannot-match role/r/p", "sqs:SendMesage",
		},
	} {
		w := newWorld()
		w.StateVersion = 5
		c.change(w)
		first := trouble.Examine(w.Facts, nil)
		for _, report := range []*trouble.Report{first, trouble.Examine(w.Facts, first)} {
			var got, texts []string
			for _, f := range report.Select(everything()).Findings {
				got, texts = append(got, string(f.Severity), f.Kind, f.Subject.Name), append(texts, f.Text)
			}
			if strings.Join(got, " ") != c.want || !strings.Contains(strings.Join(texts, " "), c.says) {
				t.Errorf("got %q %q, want %q with %q", got, texts, c.want, c.says)
			}
		}
	}
}
