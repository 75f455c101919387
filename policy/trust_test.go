package policy

import (
	"strings"
	"testing"
)

func TestWhoMayAssumeARole(t *testing.T) {
	const own, other = "111111111111", "222222222222"
	allowAll := []Named{{"all", &Document{Statements: []Statement{{Actions: []string{"*"}}}}}}
	session := (&Identity{Account: own, ARN: "arn:aws:iam::" + own + ":role/p/ci", Session: "arn:aws:sts::" + own + ":assumed-role/ci/"}).InSession("run")
	user := func(account string, policies []Named) *Identity {
		return &Identity{Account: account, ARN: "arn:aws:iam::" + account + ":user/ann", Name: "ann", Policies: policies}
	}
	for _, tt := range []struct {
		trusted string
		caller  *Identity
		want    bool
	}{
		{user(own, nil).ARN, user(own, nil), true},
		{own, user(own, nil), false},
		{own, user(own, allowAll), true},
		{own, Root(own), true},
		{other, user(own, allowAll), false},
		{other, Root(own), false},
		{user(other, nil).ARN, user(other, nil), false},
		{user(other, nil).ARN, user(other, allowAll), true},
		{own, user(other, allowAll), false},
		{session.ARN, session, true},
		{session.Session, session, true},
		{session.Session + "2", session, false},
		{own, session, false},
	} {
		trust, err := ParseTrust(`{"Statement":{"Effect":"Allow","Action":"sts:AssumeRole","Principal":{"AWS":"` + tt.trusted + `"}}}`)
		if err != nil {
			t.Fatal(err)
		}
		role := &Resource{ARN: "arn:aws:iam::" + own + ":role/app", Account: own, Policy: trust}
		if got := Decide(Query{Caller: tt.caller, Action: "sts:AssumeRole", Resource: role}); got.Allowed() != tt.want {
			t.Errorf("%s with %d policies, if %s is trusted: got %+v", tt.caller.ARN, len(tt.caller.Policies), tt.trusted, got)
		}
	}
}

func TestAPermissionsPolicyIsNoTrustPolicy(t *testing.T) {
	for statement, want := range map[string]string{
		`"Action":"sts:AssumeRole","Resource":"*"`:                                "Principal",
		`"Action":"sts:AssumeRole","Principal":"*","Resource":"*"`:                "must not have Resource",
		`"Action":"sqs:SendMessage","Principal":"*"`:                              "only actions of sts",
		`"Action":"sts:*","Principal":{"AWS":"arn:aws:iam::111111111111:user/*"}`: "wildcard",
	} {
		if _, err := ParseTrust(`{"Statement":{"Effect":"Allow",` + statement + `}}`); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", statement, err, want)
		}
	}
}
