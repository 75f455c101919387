package raftfsm

import (
	"errors"
	"reflect"
	"testing"

	"holdfast.internal/iam"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// filledUpdate returns an update with one change of each kind, with every field set.
func filledUpdate() iam.Update {
	return iam.Update{IfRevision: 300, Changes: []iam.Change{
		filled[iam.CreateAccount](), filled[iam.UpdateAccount](), filled[iam.DeleteAccount](),
		filled[iam.CreateUser](), filled[iam.UpdateUser](), filled[iam.TagUser](), filled[iam.DeleteUser](),
		filled[iam.AddKey](), filled[iam.SetKeyActive](), filled[iam.DeleteKey](), filled[iam.NoteKeyUse](), filled[iam.Reseal](),
		filled[iam.CreatePolicy](), filled[iam.UpdatePolicy](), filled[iam.TagPolicy](), filled[iam.DeletePolicy](),
		filled[iam.AttachPolicy](), filled[iam.DetachPolicy](), filled[iam.PutUserPolicy](), filled[iam.DeleteUserPolicy](),
		filled[iam.AddToken](), filled[iam.DeleteToken](), filled[iam.RequireUser](), filled[iam.RequirePolicy](),
		filled[iam.SetStorageQuotas](),
		filled[iam.CreateRole](), filled[iam.UpdateRole](), filled[iam.TagRole](), filled[iam.DeleteRole](), filled[iam.RequireRole](),
		filled[iam.AttachRolePolicy](), filled[iam.DetachRolePolicy](), filled[iam.PutRolePolicy](), filled[iam.DeleteRolePolicy](),
		filled[iam.AddSessionKey](), filled[iam.RevokeSessions](),
	}}
}

const shopAccount = "333333333333"

func updateOf(changes ...iam.Change) iam.Update { return iam.Update{Changes: changes} }

// identityLog first applies each kind of change so that it is rejected, then sets every field of the IAM state.
func identityLog(m *testMachine) {
	for _, c := range filledUpdate().Changes {
		m.do(updateOf(c))
	}
	tags := []iam.Tag{{Key: "team", Value: "pay"}}
	m.must(updateOf(
		iam.CreateAccount{ID: shopAccount, Name: "shop"},
		iam.UpdateAccount{ID: shopAccount, Quotas: &iam.Quotas{Queues: 1, Topics: 2, Rate: 3}},
		iam.CreateUser{Account: shopAccount, User: "app", Path: "/prod/", Tags: tags},
		iam.AddKey{Account: shopAccount, User: "app", ID: "AKIASHOP", Secret: iam.Secret{MasterKey: "first", Data: "sealed"}},
		iam.NoteKeyUse{ID: "AKIASHOP", At: 3_600_000, Service: "sqs"},
		iam.CreatePolicy{Account: shopAccount, Policy: "read", Description: "reads", Document: "{}", Tags: tags},
		iam.AttachPolicy{Account: shopAccount, User: "app", Policy: "read"},
		iam.PutUserPolicy{Account: shopAccount, User: "app", Policy: "own", Document: "{ }"},
		iam.AddToken{ID: "scrape", Hash: [32]byte{1}, Scope: iam.ScopeMetrics, Expires: 5},
		iam.CreateRole{Account: shopAccount, Role: "job", Path: "/prod/", Description: "runs", MaxSessionSeconds: 7_200, Trust: "{}", Tags: tags},
		iam.AttachRolePolicy{Account: shopAccount, Role: "job", Policy: "read"},
		iam.PutRolePolicy{Account: shopAccount, Role: "job", Policy: "own", Document: "{ }"},
	))
	id := m.Identities().Role(shopAccount, "job").ID
	m.must(updateOf(iam.AddSessionKey{Account: shopAccount, Role: "job", RoleID: id, Secret: iam.Secret{MasterKey: "first", Data: "sealed"}}))
}

func cloneOf(t *testing.T, m *testMachine) *Machine {
	t.Helper()
	clone, err := m.Clone(func() ReadBody { return nil }) // Clone goes through a serialized snapshot
	if err != nil {
		t.Fatal(err)
	}
	return clone
}

func TestIdentitiesOutliveForceNewAndSnapshot(t *testing.T) {
	m := newTestMachine(t)
	identityLog(m)
	m.must(SetSetting{Name: "access", Value: "enforce"})
	want := m.Identities()
	m.must(ForceNew{ClusterID: "another"})
	clone := cloneOf(t, m)
	if got := clone.Identities(); !got.HasSecrets() || !reflect.DeepEqual(got, want) || clone.Settings().Access != PoliciesEnforce {
		t.Errorf("got %+v with access %s, want %+v enforced", got, clone.Settings().Access, want)
	}
}

func TestIdentitiesRepeatedInASession(t *testing.T) {
	m := newTestMachine(t)
	m.must(OpenSession{Session: 7})
	create := updateOf(iam.CreateUser{Account: m.Settings().Account, User: "app"})
	for i, refused := range []bool{false, true} {
		origin := Origin{Session: 7, Number: uint64(i + 1)}
		first, again := m.as(origin, create), m.as(origin, create)
		passed, _, err := DecodeOutcome(AppendOutcome(nil, StateVersion, &again))
		if err != nil || (first.Err != nil) != refused || !reflect.DeepEqual(passed, first) {
			t.Errorf("operation %d: got %+v, then %+v, %v; want the same, refused: %v", origin.Number, first, passed, err, refused)
		}
	}
	if got, want := cloneOf(t, m).FullDigest(), m.FullDigest(); got != want {
		t.Errorf("with both outcomes kept: got digest %v, want %v", got, want)
	}
}

func TestIdentitiesKeepAnAccountWithResources(t *testing.T) {
	m := newTestMachine(t)
	queue, topic := sqs.QueueKey{Account: shopAccount, Name: "q"}, sns.TopicKey{Account: shopAccount, Name: "t"}
	for _, life := range [][2]Command{
		{sqs.CreateQueue{Queue: queue}, sqs.DeleteQueue{Queue: queue}},
		{sns.CreateTopic{Topic: topic}, sns.DeleteTopic{Topic: topic}},
	} {
		m.must(updateOf(iam.CreateAccount{ID: shopAccount}))
		m.must(life[0])
		o := m.do(updateOf(iam.DeleteAccount{ID: shopAccount}))
		if e, ok := errors.AsType[*iam.Error](o.Err); !ok || e.Reason != iam.ReasonAccountHasResources {
			t.Fatalf("after %T: got %v, want %s", life[0], o.Err, iam.ReasonAccountHasResources)
		}
		m.must(life[1])
		m.must(updateOf(iam.DeleteAccount{ID: shopAccount}))
	}
}

func TestIdentitiesKeepAnAccountThatAFunctionSettingNames(t *testing.T) {
	m := newTestMachine(t)
	for _, c := range []struct{ setting, name, value string }{
		{"lambda", "*", "http://a.test/{name}"}, {"lambda-timeout", "f", "5s"}, {"lambda-concurrency", "f:live", "2"},
	} {
		entry, others := shopAccount+"/"+c.name, "999999999999/f="+c.value+","+shopAccount+"="+c.value
		m.must(updateOf(iam.CreateAccount{ID: shopAccount}))
		m.must(SetSetting{Name: c.setting, Value: others + "," + entry + "=" + c.value})
		o := m.do(updateOf(iam.DeleteAccount{ID: shopAccount}))
		if e, ok := errors.AsType[*iam.Error](o.Err); !ok || e.Reason != iam.ReasonAccountHasEntries || e.Args[1] != entry {
			t.Fatalf("%s: got %v, want a rejection that names %s", c.setting, o.Err, entry)
		}
		m.must(SetSetting{Name: c.setting, Value: others})
		m.must(updateOf(iam.DeleteAccount{ID: shopAccount}))
	}
}

func TestIdentitiesNeedVersion3(t *testing.T) {
	m := replay(t, "testdata/logs/v2.log")
	if err := m.InForce(iam.Update{}); !errors.Is(err, ErrNotInForce) {
		t.Errorf("an update: got %v, want %v", err, ErrNotInForce)
	}
	if s := m.Settings(); s.Set("access", "enforce") == nil || s.Access != PoliciesOpen {
		t.Errorf("got access %q, want it to stay open", s.Access)
	}
}

func TestRewritingARolesPolicyIsGrowthOnlyIfItIsLarger(t *testing.T) {
	m := newTestMachine(t)
	identityLog(m)
	for document, want := range map[string]bool{"{}": false, "{    }": true} {
		for _, c := range []iam.Change{
			iam.UpdateRole{Account: shopAccount, Role: "job", Trust: &document},
			iam.PutRolePolicy{Account: shopAccount, Role: "job", Policy: "own", Document: document},
		} {
			if got := m.Describe(updateOf(c)); got.Grows != want || (got.Defines != "") != want {
				t.Errorf("%T with %q: got %+v", c, document, got)
			}
		}
	}
}

func TestUpdateOfARoleGrowsByTheSumOfItsChanges(t *testing.T) {
	m := newTestMachine(t)
	put := func(name string) iam.Change {
		return iam.PutRolePolicy{Account: shopAccount, Role: "job", Policy: name, Document: "{}"}
	}
	m.must(updateOf(iam.CreateAccount{ID: shopAccount}, iam.CreateRole{Account: shopAccount, Role: "job", Trust: "{}"}, put("old")))
	if m.Grows(updateOf(put("new"), iam.DeleteRolePolicy{Account: shopAccount, Role: "job", Policy: "old"})) {
		t.Error("renaming a policy grows")
	}
	if !m.Grows(updateOf(put("new"))) || !m.Grows(updateOf(put("old"), iam.CreateUser{Account: shopAccount, User: "u"})) {
		t.Error("a new policy or user does not grow")
	}
}
