package servicerole

import (
	"fmt"
	"strings"
	"testing"

	"holdfast.internal/iam"
)

const (
	account  = "111111111111"
	group    = "arn:aws:scheduler:us-east-1:" + account + ":schedule-group/default"
	schedule = "arn:aws:scheduler:us-east-1:" + account + ":schedule/default/s"
)

func statement(effect, operator, key, value string) string {
	return fmt.Sprintf(`{"Effect":%q,"Action":"sts:AssumeRole","Principal":{"Service":"scheduler.amazonaws.com"},"Condition":{%q:{%q:%q}}}`,
		effect, operator, key, value)
}

var allow = statement("Allow", "StringEquals", "aws:SourceAccount", account)

func createRole(name, statements string) iam.Change {
	return iam.CreateRole{Account: account, Role: name, Trust: `{"Statement":[` + statements + `]}`, Tags: []iam.Tag{{Key: "env", Value: "prod"}}}
}

func applied(t *testing.T, s *iam.State, changes ...iam.Change) *iam.State {
	t.Helper()
	s, _, err := s.Apply(iam.Moment{Version: 6, DefaultAccount: account}, iam.Update{Changes: changes})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func assumes(c *Cache, s *iam.State, role string) bool {
	return c.Assume(Assumption{RoleARN: "arn:aws:iam::" + account + ":role/" + role, SourceARN: schedule, Identities: s}).Denial == ""
}

func TestTrustPolicyMayNameTheScheduleOrItsGroup(t *testing.T) {
	const key = "aws:SourceArn"
	cases := map[string]bool{allow + "," + statement("Deny", "StringEquals", "iam:ResourceTag/env", "prod"): false}
	for _, set := range []string{"", "ForAnyValue:", "ForAllValues:"} {
		for arn, matches := range map[string]bool{group: true, schedule: true, group + "2": false} {
			cases[statement("Allow", set+"ArnEquals", key, arn)] = matches
			cases[statement("Allow", set+"ArnNotEquals", key, arn)] = !matches
			cases[allow+","+statement("Deny", set+"ArnEquals", key, arn)] = !matches
			cases[allow+","+statement("Deny", set+"ArnNotEquals", key, arn)] = matches
		}
	}
	for statements, want := range cases {
		if got := assumes(new(Cache), applied(t, iam.New(), createRole("r", statements)), "r"); got != want {
			t.Errorf("%s: got %t", statements, got)
		}
	}
}

func TestLargeRolesDoNotFlushTheCache(t *testing.T) {
	const small = 100
	var c Cache
	s := iam.New()
	for i := range small {
		s = applied(t, s, createRole(fmt.Sprint("small", i), allow))
		assumes(&c, s, fmt.Sprint("small", i))
	}
	c.size = maxCacheSize - 450_000 // room for three large roles, without the time that filling the cache would take
	document := `{"Statement":{"Effect":"Allow","Action":"*","Resource":"arn:` + strings.Repeat(" ", 130_000) + `"}}`
	s = applied(t, s, iam.CreatePolicy{Account: account, Policy: "p", Document: document})
	for i := range 4 {
		name := fmt.Sprint("large", i)
		s = applied(t, s, createRole(name, allow), iam.AttachRolePolicy{Account: account, Role: name, Policy: "p"})
		assumes(&c, s, name)
	}
	s = applied(t, s, iam.RevokeSessions{Account: account, Role: "large3"}) // a new revision replaces the old one
	assumes(&c, s, "large3")
	if len(c.roles) != small+3 || c.size > maxCacheSize {
		t.Errorf("got %d roles of %d bytes, want all but one large role", len(c.roles), c.size)
	}
}
