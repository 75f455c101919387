package admin

import (
	"cmp"
	"net/http"
	"slices"

	"holdfast.internal/httpapi/identityfile"
	"holdfast.internal/iam"
)

// Account is an element of the response to GET /accounts. A quota of 0 means unlimited.
type Account struct {
	ID    string `json:"id"`
	Name  string `json:"name"`
	Users int    `json:"users"`
	Roles int    `json:"roles"`
	// Stored is the number of messages that count toward the max_messages quota, according to this node's state.
	Stored int `json:"messages"`
	identityfile.Quotas
}

// NewAccount is the body of POST /accounts.
type NewAccount struct {
	ID   string `json:"id"`
	Name string `json:"name,omitempty"`
}

// AccountChange is the body of PATCH /accounts/{account}. Nil fields are left unchanged.
type AccountChange struct {
	Name   *string `json:"name,omitempty"`
	Queues *int    `json:"max_queues,omitempty"`
	Topics *int    `json:"max_topics,omitempty"`
	Rate   *int    `json:"max_rate,omitempty"`

	Messages      *int `json:"max_messages,omitempty"`
	QueueMessages *int `json:"max_queue_messages,omitempty"`
}

func (s *server) getAccounts(r *http.Request, state *iam.State) (any, error) {
	accounts := each(state.Accounts(), func(a *iam.Account) Account {
		return Account{
			ID: a.ID, Name: a.Name, Users: len(state.Users(a.ID)), Roles: len(state.Roles(a.ID)),
			Stored: storedMessages(s.Node, a.ID), Quotas: identityfile.QuotasOf(a),
		}
	})
	if own := s.Node.Settings().Account; state.Account(own) == nil {
		accounts = append(accounts, Account{ID: own, Stored: storedMessages(s.Node, own)})
		slices.SortFunc(accounts, func(a, b Account) int { return cmp.Compare(a.ID, b.ID) })
	}
	return slices.DeleteFunc(accounts, func(a Account) bool { return !callerOf(r).sees(a.ID) }), nil
}

func (s *server) postAccount(r *http.Request, _ *iam.State) (any, error) {
	wanted, err := decodeBody[NewAccount](r)
	if err != nil {
		return nil, err
	}
	note(r, "account", wanted.ID)
	return s.change(r, iam.CreateAccount(wanted))
}

func (s *server) patchAccount(r *http.Request, state *iam.State) (any, error) {
	wanted, err := decodeBody[AccountChange](r)
	if err != nil {
		return nil, err
	}
	id := r.PathValue("account")
	old := cmp.Or(state.Account(id), &iam.Account{})
	quotas := iam.Quotas{
		Queues: *cmp.Or(wanted.Queues, &old.Quotas.Queues),
		Topics: *cmp.Or(wanted.Topics, &old.Quotas.Topics),
		Rate:   *cmp.Or(wanted.Rate, &old.Quotas.Rate),
	}
	storage := iam.StorageQuotas{
		Messages:      *cmp.Or(wanted.Messages, &old.Storage.Messages),
		QueueMessages: *cmp.Or(wanted.QueueMessages, &old.Storage.QueueMessages),
	}
	note(r, "quotas", identityfile.QuotasOf(&iam.Account{Quotas: quotas, Storage: storage}))
	changes := []iam.Change{iam.UpdateAccount{ID: id, Name: wanted.Name, Quotas: &quotas}}
	if storage != old.Storage { // added only if needed, because it requires state version 5
		changes = append(changes, iam.SetStorageQuotas{ID: id, Quotas: storage})
	}
	return s.update(r, iam.Update{IfRevision: state.Revision(), Changes: changes})
}

func (s *server) deleteAccount(r *http.Request, _ *iam.State) (any, error) {
	return s.change(r, iam.DeleteAccount{ID: r.PathValue("account")})
}
