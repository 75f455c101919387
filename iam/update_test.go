package iam

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"

	"holdfast.internal/internal/pure/rolespec"
	"holdfast.internal/pure/fields"
)

const (
	own    = "111111111111"
	other  = "222222222222"
	absent = "333333333333"
)

var (
	moment = Moment{Now: 1_000, Version: rolespec.Version, DefaultAccount: own}
	sealed = Secret{MasterKey: "old", Data: "hidden"}
)

func applied(t *testing.T, s *State, changes ...Change) *State {
	t.Helper()
	next, _, err := s.Apply(moment, Update{Changes: changes})
	if err != nil {
		t.Fatalf("%+v: %v", changes, err)
	}
	return next
}

// example returns a state in which user ann has an access key, bob has an inline policy, and cy has an attached policy.
func example(t *testing.T) *State {
	t.Helper()
	return applied(t, New(),
		CreateUser{Account: own, User: "ann"}, AddKey{own, "ann", "KEY1", sealed},
		CreateUser{Account: own, User: "bob"}, PutUserPolicy{own, "bob", "inline", "{}"},
		CreateUser{Account: own, User: "cy"}, CreatePolicy{Account: own, Policy: "read", Document: "{}"}, AttachPolicy{own, "cy", "READ"},
		CreateAccount{ID: other}, CreateUser{Account: other, User: "ann"}, AddKey{other, "ann", "KEY2", sealed},
		AddToken{ID: "scrape", Scope: ScopeMetrics})
}

func encoded(s *State) []byte {
	var f fields.Walk
	StateFields(&f, s)
	return f.Data
}

func decoded(data []byte) (*State, error) {
	f := fields.Walk{Data: data, Reading: true}
	s := StateFields(&f, New())
	return s, f.End()
}

func TestRefusals(t *testing.T) {
	s := example(t)
	for _, c := range []struct {
		change Change
		want   Reason
	}{
		{CreateAccount{ID: "12345678901x"}, ReasonBadAccountID},
		{CreateAccount{ID: other}, ReasonAccountExists},
		{UpdateAccount{ID: own, Quotas: &Quotas{Rate: -1}}, ReasonBadQuota},
		{DeleteAccount{own}, ReasonDefaultAccount},
		{DeleteAccount{other}, ReasonAccountHasIdentities},
		{DeleteAccount{absent}, ReasonNoSuchAccount},
		{CreateUser{Account: absent, User: "x"}, ReasonNoSuchAccount},
		{CreateUser{Account: own, User: "ANN"}, ReasonUserExists},
		{CreateUser{Account: own, User: "a/b"}, ReasonBadName},
		{CreateUser{Account: own, User: "x", Path: "/a"}, ReasonBadPath},
		{UpdateUser{Account: own, User: "ann", NewName: "Bob"}, ReasonUserExists},
		{TagUser{own, "ann", []Tag{{"a", ""}, {"A", ""}}, nil}, ReasonRepeatedTag},
		{TagUser{own, "ann", []Tag{{"", "v"}}, nil}, ReasonBadLength},
		{DeleteUser{own, "ann", false}, ReasonUserHasKeys},
		{DeleteUser{own, "bob", false}, ReasonUserHasInline},
		{DeleteUser{own, "cy", false}, ReasonUserHasAttached},
		{DeleteUser{other, "bob", true}, ReasonNoSuchUser},
		{AddKey{own, "bob", "KEY2", sealed}, ReasonKeyExists},
		{AddKey{own, "bob", other, sealed}, ReasonBadKeyID},
		{AddKey{own, "bob", "a/b", sealed}, ReasonBadKeyID},
		{AddKey{own, "bob", "KEY3", Secret{Data: "plain"}}, ReasonOtherMasterKey},
		{SetKeyActive{own, "bob", "KEY1", false}, ReasonNoSuchKey},
		{DeleteKey{own, "ann", "KEY2"}, ReasonNoSuchKey},
		{Reseal{[]KeySecret{{"KEY1", Secret{"new", "x"}}}}, ReasonOtherMasterKey},
		{CreatePolicy{Account: own, Policy: "administratorAccess", Document: "{}"}, ReasonPolicyExists},
		{UpdatePolicy{own, "AmazonSQSFullAccess", "{}"}, ReasonPolicyBuiltIn},
		{UpdatePolicy{own, "read", strings.Repeat("x", 6_145)}, ReasonQuota},
		{DeletePolicy{own, "Read"}, ReasonPolicyAttached},
		{AttachPolicy{other, "ann", "read"}, ReasonNoSuchPolicy},
		{DetachPolicy{own, "ann", "read"}, ReasonNotAttached},
		{PutUserPolicy{own, "bob", "second", strings.Repeat("x", 2_047)}, ReasonInlineTooLarge},
		{DeleteUserPolicy{own, "ann", "inline"}, ReasonNoSuchUserPolicy},
		{AddToken{ID: "x", Scope: "all"}, ReasonBadScope},
		{AddToken{ID: "scrape", Hash: [32]byte{1}, Scope: ScopeAdmin}, ReasonTokenExists},
		{DeleteToken{"x"}, ReasonNoSuchToken},
		{RequireUser{own, "ann", "arn:aws:iam::" + own + ":user/dev/ann", nil}, ReasonOtherRevision},
		{RequirePolicy{own, "read", "arn:aws:iam::" + own + ":policy/read", []Tag{{"a", "b"}}}, ReasonOtherRevision},
	} {
		next, _, err := s.Apply(moment, Update{Changes: []Change{CreateUser{Account: own, User: "first"}, c.change}})
		if err == nil || err.Reason != c.want || next.User(own, "first") != nil {
			t.Errorf("%T%.40v: got %v, want %s and nothing changed", c.change, c.change, err, c.want)
		}
	}
	if _, _, err := s.Apply(moment, Update{IfRevision: s.Revision() - 1}); err == nil || err.Reason != ReasonOtherRevision {
		t.Errorf("an older revision: got %v", err)
	}
}

func TestQuotas(t *testing.T) {
	for limit, add := range map[int]func(name string) []Change{
		2: func(n string) []Change { return []Change{AddKey{own, "ann", n, sealed}} },
		20: func(n string) []Change {
			return []Change{CreatePolicy{Account: own, Policy: n, Document: "{}"}, AttachPolicy{own, "ann", n}}
		},
		50:    func(n string) []Change { return []Change{TagUser{own, "ann", []Tag{{Key: n}}, nil}} },
		1_500: func(n string) []Change { return []Change{CreatePolicy{Account: own, Policy: n, Document: "{}"}} },
		5_000: func(n string) []Change { return []Change{CreateUser{Account: other, User: n}} },
	} {
		changes := []Change{CreateUser{Account: own, User: "ann"}, CreateAccount{ID: other}}
		for i := range limit {
			changes = append(changes, add(fmt.Sprint("name", i))...)
		}
		if _, _, err := applied(t, New(), changes...).Apply(moment, Update{Changes: add("more")}); err == nil || err.Code != LimitExceeded {
			t.Errorf("one more than %d: got %v", limit, err)
		}
	}
	applied(t, example(t), UpdatePolicy{own, "read", strings.Repeat("ü \n", 6_144)})
}

func TestKeyUseOnlyMovesForward(t *testing.T) {
	before := example(t)
	s := applied(t, before, NoteKeyUse{"KEY1", 20, "sqs"}, NoteKeyUse{"KEY1", 10, "sns"}, NoteKeyUse{"gone", 30, "sns"})
	if u, k := s.Key("KEY1"); k.LastUsed != 20 || k.LastService != "sqs" || s.Revision() != before.Revision() || u.Revision != before.Revision() {
		t.Errorf("got %+v in revision %d, want the use at 20 in revision %d", u, s.Revision(), before.Revision())
	}
}

func TestUserMadeAgainHasAnotherID(t *testing.T) {
	before := example(t)
	after := applied(t, before, DeleteUser{own, "ann", true}, CreateUser{Account: own, User: "ann"})
	if id := after.User(own, "ann").ID; id == before.User(own, "ann").ID || len(id) != 21 {
		t.Errorf("got %s, want 21 other characters", id)
	}
}

func TestSecretIsNotPrinted(t *testing.T) {
	if text := fmt.Sprintf("%v %+[1]v %#[1]v", Update{Changes: []Change{AddKey{Secret: sealed}}}); strings.Contains(text, sealed.Data) {
		t.Errorf("got %s", text)
	}
}

func randomChange(r *rand.Rand, s *State) Change {
	pick := func(of ...string) string { return of[r.IntN(len(of))] }
	account, user, key := pick(own, own, other), pick("ann", "Ann", "bob"), pick("KEY1", "KEY2", "KEY3")
	policy, text := pick("read", "Write", "AdministratorAccess", "AWSDenyAll"), pick("a", "b", "B")
	secret, tags := Secret{pick("old", "new"), text}, []Tag{{text, user}}
	roleID := cmp.Or(s.Role(account, user), &Role{}).ID
	changes := []Change{
		CreateAccount{account, text},
		UpdateAccount{account, &text, &Quotas{Rate: r.IntN(9)}},
		DeleteAccount{account},
		SetStorageQuotas{account, StorageQuotas{r.IntN(9), r.IntN(9)}},
		CreateUser{account, user, "", tags},
		UpdateUser{account, user, pick("", "ann", "bob"), "/" + text + "/"},
		TagUser{account, user, tags, []string{"a"}},
		DeleteUser{account, user, r.IntN(4) == 0},
		AddKey{account, user, key, secret},
		SetKeyActive{account, user, key, r.IntN(2) == 0},
		DeleteKey{account, user, key},
		NoteKeyUse{key, Time(r.IntN(99)), text},
		Reseal{[]KeySecret{{key, secret}}},
		CreatePolicy{account, policy, "", "", text, tags},
		UpdatePolicy{account, policy, text},
		TagPolicy{account, policy, tags, nil},
		DeletePolicy{account, policy},
		AttachPolicy{account, user, policy},
		DetachPolicy{account, user, policy},
		PutUserPolicy{account, user, policy, text},
		DeleteUserPolicy{account, user, policy},
		AddToken{text, [32]byte{text[0]}, ScopeRead, 0},
		DeleteToken{text},
		RequireUser{account, user, "arn:aws:iam::" + account + ":user/" + user, tags},
		RequirePolicy{account, policy, "arn:aws:iam::aws:policy/" + policy, nil},
		CreateRole{account, user, "", text, 0, text, tags},
		UpdateRole{account, user, nil, &text, nil},
		TagRole{account, user, tags, []string{"a"}},
		DeleteRole{account, user},
		AttachRolePolicy{account, user, policy},
		DetachRolePolicy{account, user, policy},
		PutRolePolicy{account, user, policy, text},
		DeleteRolePolicy{account, user, policy},
		RequireRole{account, user, roleID, tags, uint64(r.IntN(2)) * s.Revision()},
		AddSessionKey{account, user, roleID, secret},
		RevokeSessions{account, user},
		CreateOIDCProvider{account, user, []string{text, key}, nil, tags},
		UpdateOIDCProvider{account, user, text, key, tags, []string{"a"}, &[]string{strings.Repeat(text, 40)}, &[]OIDCKey{{key, text, user}}},
		DeleteOIDCProvider{account, user},
		RequireOIDCProvider{account, user, tags},
		Reseal{[]KeySecret{{rolespec.SessionKeyID(roleID), secret}}},
	}
	return changes[r.IntN(len(changes))]
}

// grounds returns a string with everything that an authorization decision about u can depend on.
func grounds(s *State, u *User) string {
	text := fmt.Sprint(u.ARN(), u.Tags)
	for _, k := range u.Keys {
		text += fmt.Sprint(k.ID, k.Active)
	}
	for _, p := range s.PoliciesOf(u) {
		text += p.Name + p.Document
	}
	return text
}

// TestRandomUpdates applies random updates and checks the invariants that readers and replicas rely on.
func TestRandomUpdates(t *testing.T) {
	r, s := rand.New(rand.NewPCG(1, 0)), New()
	taken, seen := map[reflect.Type]bool{}, map[string]string{}
	for i := range 20_000 {
		if i%400 == 0 { // start over regularly, so that empty accounts are also covered
			s, seen = New(), map[string]string{}
		}
		u := Update{Changes: []Change{randomChange(r, s), randomChange(r, s)}[r.IntN(2):]}
		before, ownersBefore := encoded(s), maps.Clone(s.owners)
		next, result, refusal := s.Apply(moment, u)
		if !bytes.Equal(encoded(s), before) || !maps.Equal(s.owners, ownersBefore) {
			t.Fatalf("%#v has changed the state before it", u)
		}
		replica, err := decoded(before)
		if err != nil {
			t.Fatal(err)
		}
		replica, same, sameRefusal := replica.Apply(moment, u)
		if !bytes.Equal(encoded(replica), encoded(next)) || same != result || !reflect.DeepEqual(sameRefusal, refusal) {
			t.Fatalf("%#v: a replica from a snapshot differs", u)
		}
		if s = next; refusal == nil {
			taken[reflect.TypeOf(u.Changes[0])] = true
		}
		owners := map[string]*User{}
		for _, user := range s.users {
			for _, k := range user.Keys {
				owners[k.ID] = user
			}
			stamp, now := fmt.Sprint(user.ID, user.Revision), grounds(s, user)
			if was, ok := seen[stamp]; ok && was != now {
				t.Fatalf("%#v: %q became %q in one revision of the user", u, was, now)
			}
			seen[stamp] = now
		}
		checkRoles(t, s, u, seen)
		if !maps.Equal(s.owners, owners) {
			t.Fatalf("%#v: got owners %v, want %v", u, s.owners, owners)
		}
	}
	if len(taken) != len(changeKinds) {
		t.Errorf("only these were ever taken: %v", taken)
	}
}

func TestDamagedSnapshot(t *testing.T) {
	data := encoded(example(t))
	for n := range data {
		if _, err := decoded(data[:n]); err == nil {
			t.Errorf("the first %d bytes were taken", n)
		}
	}
	for old, damaged := range map[string]string{"KEY1": "KEY2", "read": "rest", "old": "new", "ann": "zoe", other: absent} {
		if _, err := decoded(bytes.Replace(data, []byte(old), []byte(damaged), 1)); err == nil {
			t.Errorf("%s in place of %s was taken", damaged, old)
		}
	}
}
