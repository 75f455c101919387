package iam

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"holdfast.internal/internal/pure/rolespec"
)

// checkRoles checks the index of session keys, and that a role's permissions change only with its revision.
func checkRoles(t *testing.T, s *State, u Update, seen map[string]string) {
	t.Helper()
	signers := map[string]*Role{}
	for _, r := range s.roles {
		if r.SessionKey != nil {
			signers[r.SessionKey.ID] = r
		}
		stamp, now := fmt.Sprint(r.ID, r.Revision), fmt.Sprint(r.Trust, r.Tags, r.SessionKey != nil)
		for _, p := range s.PoliciesOfRole(r) {
			now += p.Name + p.Document
		}
		if was, ok := seen[stamp]; ok && was != now {
			t.Fatalf("%#v: %q became %q in one revision of the role", u, was, now)
		}
		seen[stamp] = now
	}
	if !maps.Equal(s.signers, signers) {
		t.Fatalf("%#v: got signers %v, want %v", u, s.signers, signers)
	}
}

func TestRejectedChangesOfRoles(t *testing.T) {
	s := applied(t, example(t), CreateRole{Account: own, Role: "app", Trust: "{}"}, PutRolePolicy{own, "app", "inline", "{}"},
		CreateRole{Account: own, Role: "job", Trust: "{}"}, AttachRolePolicy{own, "job", "read"}, DetachPolicy{own, "cy", "read"},
		AttachRolePolicy{own, "job", "AWSDenyAll"}, DeleteUser{other, "ann", true}, CreateRole{Account: other, Role: "app", Trust: "{}"})
	for _, c := range []struct {
		change Change
		want   Reason
	}{
		{CreateRole{Account: own, Role: "APP", Trust: "{}"}, ReasonRoleExists},
		{CreateRole{Account: own, Role: "x", Trust: strings.Repeat("x", 4_097)}, ReasonQuota},
		{CreateRole{Account: own, Role: "x", Trust: "{}" + strings.Repeat(" ", 16<<10)}, ReasonQuota},
		{PutRolePolicy{own, "app", "second", "{}" + strings.Repeat(" ", 64<<10-3)}, ReasonQuota},
		{UpdateRole{Account: own, Role: "app", MaxSessionSeconds: new(43_201)}, ReasonBadMaxSession},
		{PutRolePolicy{own, "app", "second", strings.Repeat("x", 10_239)}, ReasonRoleInlineTooLarge},
		{DeleteRole{own, "app"}, ReasonUserHasInline},
		{DeleteRole{own, "job"}, ReasonUserHasAttached},
		{RequireRole{own, "app", s.Role(own, "app").ID, nil, s.Revision() - 1}, ReasonOtherRevision},
		{DeletePolicy{own, "read"}, ReasonPolicyAttached},
		{DeleteAccount{other}, ReasonAccountHasIdentities},
		{CreatePolicy{Account: own, Policy: "AWSDenyAll", Document: "{}"}, ReasonPolicyExists},
		{AddSessionKey{own, "app", s.Role(own, "job").ID, sealed}, ReasonNoSuchRole},
		{AddSessionKey{own, "app", s.Role(own, "app").ID, Secret{Data: "plain"}}, ReasonOtherMasterKey},
	} {
		if _, _, err := s.Apply(moment, Update{Changes: []Change{c.change}}); err == nil || err.Reason != c.want {
			t.Errorf("%T%.40v: got %v, want %s", c.change, c.change, err, c.want)
		}
	}
}

func TestNewerBuiltInPoliciesDoNotChangeOlderAccounts(t *testing.T) {
	before := moment
	before.Version = rolespec.Version - 1
	if _, _, err := example(t).Apply(before, Update{Changes: []Change{AttachPolicy{own, "ann", "AWSDenyAll"}}}); err == nil || err.Reason != ReasonNoSuchPolicy {
		t.Errorf("got %v for a policy that the state version lacks", err)
	}
	s := applied(t, example(t), CreatePolicy{Account: own, Policy: "AWSDenyAll", Document: "{}"}, AttachPolicy{own, "ann", "AWSDenyAll"})
	if got := s.PoliciesOf(s.User(own, "ann"))[0]; got.Account != own || s.Attachments(own, s.Policy(other, "AWSDenyAll")) != 0 {
		t.Errorf("got %+v, want the account's own policy", got)
	}
}

func TestTheFirstSessionKeyStaysUntilItIsRevoked(t *testing.T) {
	s := applied(t, New(), CreateRole{Account: own, Role: "app", Path: "/a/", Trust: "{}"})
	id := s.RoleByARN("arn:aws-cn:iam::" + own + ":role/a/APP").ID
	s = applied(t, s, AddSessionKey{own, "app", id, sealed}, AddSessionKey{own, "app", id, Secret{"old", "second"}})
	if keys := slices.Collect(s.Keys()); len(keys) != 1 || keys[0].Secret != sealed || s.MasterKey() != "old" {
		t.Errorf("got %d keys under %q, want only the first", len(keys), s.MasterKey())
	}
	if s = applied(t, s, RevokeSessions{own, "app"}); s.Signer(rolespec.SessionKeyID(id)) != nil || s.HasSecrets() {
		t.Error("the session key remains")
	}
	if s.RoleByARN("arn:aws:iam::"+own+":role/app") != nil {
		t.Error("an ARN with another path names the role")
	}
}

func TestEnlargingARoleIsThrottledButLockingItOutIsNot(t *testing.T) {
	const deny = `{"Statement":{"Effect":"Deny","Action":"*","Resource":"*"}}`
	for _, c := range []struct {
		change Change
		want   string
	}{
		{PutRolePolicy{own, "app", "p", deny}, own},
		{UpdateRole{Account: own, Role: "app", Trust: new(deny)}, own},
		{UpdateRole{Account: own, Role: "app", Description: new("d")}, own},
		{TagRole{own, "app", []Tag{{"a", "b"}}, nil}, own},
		{TagUser{own, "ann", []Tag{{"a", "b"}}, nil}, own},
		{TagRole{own, "app", nil, []string{"a"}}, ""},
		{AttachRolePolicy{own, "app", "AWSDenyAll"}, ""},
		{RevokeSessions{own, "app"}, ""},
		{AddSessionKey{Account: own, Role: "app"}, ""},
	} {
		u := Update{Changes: []Change{DeleteRolePolicy{own, "app", "p"}, DetachRolePolicy{own, "app", "m"}, c.change}}
		if u.Defines() != c.want || u.Grows() != (c.want != "") {
			t.Errorf("%T: got %q and %t, want %q", c.change, u.Defines(), u.Grows(), c.want)
		}
	}
}

func TestProviderCountsAsACallerOnlyWithARoleInItsAccount(t *testing.T) {
	s := applied(t, New(), CreateAccount{ID: other}, CreateOIDCProvider{Account: own, Provider: "issuer.test"}, CreateRole{Account: other, Role: "app", Trust: "{}"})
	if s.HasCallers() || !applied(t, s, CreateRole{Account: own, Role: "app", Trust: "{}"}).HasCallers() {
		t.Errorf("got %t before the account has a role, and want true only afterwards", s.HasCallers())
	}
}
