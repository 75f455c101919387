package rolesession

import (
	"errors"
	"testing"

	"holdfast.internal/cluster/keyring"
	"holdfast.internal/iam"
	"holdfast.internal/internal/pure/arns"
)

// fixture has the role "app", whose session key is "key".
type fixture struct {
	t     *testing.T
	cache Cache
	state *iam.State
	now   iam.Time
}

func (f *fixture) Keyring() *keyring.Ring { return nil }
func (f *fixture) Now() iam.Time          { return f.now }

func newFixture(t *testing.T) *fixture {
	f := &fixture{t: t, state: iam.New()}
	f.change(iam.CreateRole{Account: account, Role: "app", Trust: "{}"})
	f.addKey("key")
	return f
}

func (f *fixture) change(c iam.Change) {
	f.t.Helper()
	var err *iam.Error
	if f.state, _, err = f.state.Apply(iam.Moment{Version: 6, DefaultAccount: account}, iam.Update{Changes: []iam.Change{c}}); err != nil {
		f.t.Fatal(err)
	}
}

func (f *fixture) addKey(secret string) {
	f.change(iam.AddSessionKey{Account: account, Role: "app", RoleID: f.state.Role(account, "app").ID, Secret: iam.Secret{Data: secret}})
}

func (f *fixture) issue(key string) Credentials {
	c, _ := Issue(Token{Account: account, RoleID: f.state.Role(account, "app").ID, Name: "ci", Issued: f.now, Expires: f.now + 100}, key)
	return c
}

func (f *fixture) expect(c Credentials, want error) *Session {
	f.t.Helper()
	s, err := f.cache.Find(f, f.state, arns.Default, []byte(c.KeyID), []byte(c.Token))
	if !errors.Is(err, want) || err == nil && s.Credentials != c {
		f.t.Fatalf("%s: got %v, want %v", c, err, want)
	}
	return s
}

func TestForgedAndAlteredTokensStayOutOfTheCache(t *testing.T) {
	f := newFixture(t)
	good := f.issue("key")
	first := f.expect(good, nil)
	f.expect(f.issue("another key"), ErrInvalid)
	for i := range good.Token {
		altered := []byte(good.Token)
		if altered[i] = 'A'; good.Token[i] == 'A' {
			altered[i] = 'B'
		}
		f.expect(Credentials{KeyID: good.KeyID, Token: string(altered)}, ErrInvalid)
	}
	if f.expect(good, nil) != first || len(f.cache.sessions) != 1 || len(f.cache.roles) != 1 {
		t.Errorf("got %d sessions and %d roles, want the first session alone", len(f.cache.sessions), len(f.cache.roles))
	}
}

func TestCachedSessionFollowsItsRole(t *testing.T) {
	f := newFixture(t)
	c := f.issue("key")
	f.expect(c, nil)
	f.change(iam.AttachRolePolicy{Account: account, Role: "app", Policy: "AWSDenyAll"})
	if s := f.expect(c, nil); len(s.Identity.Policies) != 1 {
		t.Errorf("got the policies %v", s.Identity.Policies)
	}
	f.now = 100
	f.expect(c, ErrExpired)
	f.now = 99
	f.expect(c, nil)
	f.change(iam.RevokeSessions{Account: account, Role: "app"})
	f.expect(c, ErrInvalid)
	if len(f.cache.sessions)+len(f.cache.roles) > 0 {
		t.Error("the cache keeps the revoked key")
	}
	f.addKey("next key")
	f.expect(c, ErrInvalid)
}

func TestFullCacheStillAcceptsSessions(t *testing.T) {
	f := newFixture(t)
	for range maxCached + 10 {
		f.expect(f.issue("key"), nil)
	}
	if got := len(f.cache.sessions); got != maxCached {
		t.Errorf("got %d sessions, want %d", got, maxCached)
	}
}
