package iam

import (
	"fmt"
	"strings"
	"testing"
)

func TestRejectedChangesOfOIDCProviders(t *testing.T) {
	var many []string
	changes := []Change{CreateAccount{ID: other}, CreateOIDCProvider{Account: other, Provider: "a.test/x/"}}
	for i := range 100 {
		many = append(many, fmt.Sprintf("%040d", i))
		changes = append(changes, CreateOIDCProvider{Account: own, Provider: fmt.Sprint("p", i), ClientIDs: many})
	}
	s := applied(t, New(), changes...)
	for _, c := range []struct {
		change Change
		want   Reason
	}{
		{CreateOIDCProvider{Account: other, Provider: "a.test/X"}, ReasonOIDCProviderExists},
		{CreateOIDCProvider{Account: own, Provider: "a.test/x/"}, ReasonQuota},
		{CreateOIDCProvider{Account: absent, Provider: "a.test"}, ReasonNoSuchAccount},
		{CreateOIDCProvider{Account: other, Provider: strings.Repeat("x", 248)}, ReasonBadLength},
		{UpdateOIDCProvider{Account: own, Provider: "p99", AddClientID: "more"}, ReasonQuota},
		{UpdateOIDCProvider{Account: own, Provider: "p0", AddClientID: strings.Repeat("x", 256)}, ReasonBadLength},
		{UpdateOIDCProvider{Account: own, Provider: "p0", Thumbprints: new(many[:6])}, ReasonQuota},
		{UpdateOIDCProvider{Account: own, Provider: "p0", Thumbprints: &[]string{"short"}}, ReasonBadLength},
		{UpdateOIDCProvider{Account: own, Provider: "p0", Keys: &[]OIDCKey{{JWK: strings.Repeat("x", 128<<10)}}}, ReasonQuota},
		{DeleteOIDCProvider{own, "a.test/x/"}, ReasonNoSuchOIDCProvider},
		{DeleteOIDCProvider{other, "a.test/X/"}, ReasonNoSuchOIDCProvider},
		{RequireOIDCProvider{other, "a.test/x/", []Tag{{"a", "b"}}}, ReasonOtherRevision},
		{DeleteAccount{other}, ReasonAccountHasIdentities},
	} {
		if _, _, err := s.Apply(moment, Update{Changes: []Change{c.change}}); err == nil || err.Reason != c.want {
			t.Errorf("%T%.40v: got %v, want %s", c.change, c.change, err, c.want)
		}
	}
	applied(t, s, UpdateOIDCProvider{Account: own, Provider: "p99", AddClientID: many[0]}, DeleteOIDCProvider{other, "a.test/x"}, DeleteAccount{other})
}

func TestOIDCProviderCountsWithItsKeys(t *testing.T) {
	s := applied(t, New(), CreateOIDCProvider{Account: own, Provider: "a.test"},
		UpdateOIDCProvider{Account: own, Provider: "a.test", Keys: &[]OIDCKey{{JWK: strings.Repeat("x", 9_000)}}})
	ledger := s.Usage()
	if got := ledger.Of(own, kindProviders); got.Count != 1 || got.Memory < 9_000 {
		t.Errorf("got %+v, want one provider with the size of its keys", got)
	}
}
