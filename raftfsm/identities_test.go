package raftfsm

import "holdfast.internal/iam"

// filledUpdate has one change of each kind, with a value in every field.
func filledUpdate() iam.Update {
	return iam.Update{IfRevision: 300, Changes: []iam.Change{
		filled[iam.CreateAccount](), filled[iam.UpdateAccount](), filled[iam.DeleteAccount](),
		filled[iam.CreateUser](), filled[iam.UpdateUser](), filled[iam.TagUser](), filled[iam.DeleteUser](),
		filled[iam.AddKey](), filled[iam.SetKeyActive](), filled[iam.DeleteKey](), filled[iam.NoteKeyUse](), filled[iam.Reseal](),
		filled[iam.CreatePolicy](), filled[iam.UpdatePolicy](), filled[iam.TagPolicy](), filled[iam.DeletePolicy](),
		filled[iam.AttachPolicy](), filled[iam.DetachPolicy](), filled[iam.PutUserPolicy](), filled[iam.DeleteUserPolicy](),
		filled[iam.AddToken](), filled[iam.DeleteToken](),
	}}
}

const shopAccount = "333333333333"

func updateOf(changes ...iam.Change) iam.Update { return iam.Update{Changes: changes} }

// identityLog has each change refused, and leaves a value in every field of the identities.
func identityLog(m *testMachine) {
	for _, c := range filledUpdate().Changes {
		m.do(updateOf(c))
	}
	tags := []iam.Tag{{Key: "team", Value: "pay"}}
	m.must(updateOf(
		iam.CreateAccount{ID: shopAccount, Name: "shop"},
		iam.UpdateAccount{ID: shopAccount, Quotas: &iam.Quotas{Queues: 1, Topics: 2, Bytes: 3, Rate: 4}},
		iam.CreateUser{Account: shopAccount, User: "app", Path: "/prod/", Tags: tags},
		iam.AddKey{Account: shopAccount, User: "app", ID: "AKIASHOP", Secret: iam.Secret{MasterKey: "first", Data: "sealed"}},
		iam.NoteKeyUse{ID: "AKIASHOP", At: 3_600_000, Service: "sqs"},
		iam.CreatePolicy{Account: shopAccount, Policy: "read", Description: "reads", Document: "{}", Tags: tags},
		iam.AttachPolicy{Account: shopAccount, User: "app", Policy: "read"},
		iam.PutUserPolicy{Account: shopAccount, User: "app", Policy: "own", Document: "{ }"},
		iam.AddToken{ID: "scrape", Hash: [32]byte{1}, Scope: iam.ScopeMetrics, Expires: 5},
	))
}
