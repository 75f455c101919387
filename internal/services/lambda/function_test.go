package lambda_test

import (
	"fmt"
	"reflect"
	"testing"
	"time"

	"holdfast.internal/iam"
	"holdfast.internal/internal/pure/usage"
	"holdfast.internal/internal/raftfsm/function"
	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/policy"
	"holdfast.internal/raftfsm"
)

var fullFunction = function.Function{
	Key: function.Key{Account: own, Name: "full"}, RoleARN: "role", Timeout: time.Minute, ReservedConcurrency: new(0), DeadLetterARN: "queue",
	EventInvoke: &function.EventInvoke{MaxRetries: new(1), MaxAgeSeconds: new(60), OnFailure: "topic", LastModified: 7},
	Policy:      "policy", Tags: []policy.Tag{{Key: "a", Value: "1"}}, Attributes: `{"Runtime":"go"}`,
}

func named(account, name string) function.Function {
	return function.Function{Key: function.Key{Account: account, Name: name}}
}

func (m *machine) put(f function.Function, want string) (stored function.Function) {
	m.T.Helper()
	stored, _ = m.Expect(lambda.PutFunction{Function: f, Grows: true}, want).Result.(function.Function)
	return stored
}

func (m *machine) functions() (all function.List) {
	m.View(func(v raftfsm.View) { all = function.All(v) })
	return all
}

func revisions(m *machine) {
	first := m.put(named(own, "f"), "")
	m.put(named(own, "f"), lambda.FunctionExists)
	m.put(named(own, "F"), lambda.FunctionExists)
	m.Expect(lambda.DeleteFunction{Key: named(own, "F").Key}, lambda.NotFound)
	second := m.put(first, "")
	m.put(first, lambda.Stale)
	m.Must(lambda.DeleteFunction{Key: first.Key})
	m.put(second, lambda.Stale)
	third := m.put(named(own, "f"), "")
	m.put(first, lambda.Stale)
	third.Tags = make([]policy.Tag, lambda.MaxTags+1)
	m.put(third, lambda.TooManyTags)
	m.Must(lambda.DeleteFunction{Key: first.Key})
}

func TestFunctionChangesOnlyFromItsLatestRevision(t *testing.T) { revisions(newMachine(t, 6)) }

func functionAccounts(m *machine) {
	m.Must(iam.Update{Changes: []iam.Change{iam.CreateAccount{ID: other}}})
	f := m.put(named(other, "f"), "")
	deleteAccount := iam.Update{Changes: []iam.Change{iam.DeleteAccount{ID: other}}}
	m.Expect(deleteAccount, string(iam.DeleteConflict))
	m.Expect(raftfsm.SetSetting{Name: "region", Value: "eu-west-1"}, "functions")
	m.Must(lambda.DeleteFunction{Key: f.Key})
	m.Must(deleteAccount)
}

func TestFunctionsPinTheirAccountAndRegion(t *testing.T) { functionAccounts(newMachine(t, 6)) }

func TestFunctionLimitLeavesEachAccountAShare(t *testing.T) {
	m := newMachine(t, 6)
	for account, n := range map[string]int{own: lambda.MaxFunctions, other: lambda.MaxFunctions / 20} {
		for i := range n {
			m.put(named(account, fmt.Sprint(i)), "")
		}
	}
	m.put(named(own, "more"), lambda.TooManyFunctions)
	m.put(named(other, "more"), lambda.TooManyFunctions)
	m.put(*m.functions()[0], "")
}

func TestFunctionMemoryIsChargedAndFreed(t *testing.T) {
	m := newMachine(t, 6)
	charged := func() (amount usage.Amount) {
		m.View(func(v raftfsm.View) { amount = v.State(lambda.Name).Usage().Total().Sum() })
		return amount
	}
	f := m.put(fullFunction, "")
	before := m.functions()
	f.Policy = "a longer policy"
	m.put(f, "")
	if want := (usage.Amount{Count: 1, Memory: f.Memory()}); charged() != want || before[0].Policy != fullFunction.Policy {
		t.Errorf("got %+v and the earlier policy %q, want %+v and an unchanged list", charged(), before[0].Policy, want)
	}
	if m.Must(lambda.DeleteFunction{Key: f.Key}); charged() != (usage.Amount{}) {
		t.Errorf("got %+v after the deletion", charged())
	}
}

func TestSnapshotRestoresFunctionsAndTheirRevisions(t *testing.T) {
	m := newMachine(t, 6)
	want := fullFunction
	want.Revision = m.put(fullFunction, "").Revision
	m.Must(lambda.DeleteFunction{Key: m.put(named(own, "deleted"), "").Key})
	restored, err := lambda.Service.Restore(m.SectionAt(6), 6)
	testenv.Must(t, err)
	if got := restored.(function.Owner).Functions(); len(got) != 1 || !reflect.DeepEqual(*got[0], want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
	m.View(func(v raftfsm.View) {
		if !reflect.DeepEqual(restored, v.State(lambda.Name)) {
			t.Errorf("got %+v, want %+v", restored, v.State(lambda.Name))
		}
	})
}

func everyCommandOfVersion6(t *testing.T) [][]byte {
	m := newMachine(t, 4) // the first entry contains all settings, whose version 4 encoding no longer changes
	m.Must(raftfsm.SetVersion{Version: 5})
	m.Must(raftfsm.SetVersion{Version: 6})
	revisions(m)
	functionAccounts(m)
	m.put(fullFunction, "")
	writer := policy.Identity{Account: own, ARN: "arn", ID: "id", Name: "name", Tags: fullFunction.Tags, Session: "session"}
	m.Must(lambda.CreateMappingAs{CreateMapping: full, Writer: writer})
	m.complete(full.Key)
	m.Must(lambda.UpdateMappingAs{UpdateMapping: lambda.UpdateMapping{Key: full.Key, Revision: m.get(full.Key).Revision}, Writer: writer})
	return m.Log
}
