package admin

import (
	"cmp"
	"net/http"
	"slices"

	"holdfast.internal/httpapi/identityfile"
	"holdfast.internal/iam"
)

// Account is an element of GET /accounts. A quota of 0 is none.
type Account struct {
	ID    string `json:"id"`
	Name  string `json:"name"`
	Users int    `json:"users"`
	identityfile.Quotas
}

// NewAccount is the body of POST /accounts.
type NewAccount struct {
	ID   string `json:"id"`
	Name string `json:"name,omitempty"`
}

// AccountChange is the body of PATCH /accounts/{account}. What is nil stays.
type AccountChange struct {
	Name   *string `json:"name,omitempty"`
	Queues *int    `json:"max_queues,omitempty"`
	Topics *int    `json:"max_topics,omitempty"`
	Rate   *int    `json:"max_rate,omitempty"`
}

func (s *server) getAccounts(r *http.Request, state *iam.State) (any, error) {
	accounts := each(state.Accounts(), func(a *iam.Account) Account {
		return Account{ID: a.ID, Name: a.Name, Users: len(state.Users(a.ID)), Quotas: identityfile.Quotas(a.Quotas)}
	})
	if own := s.Node.Settings().Account; state.Account(own) == nil {
		accounts = append(accounts, Account{ID: own})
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
	old := cmp.Or(state.Account(id), &iam.Account{}).Quotas
	quotas := iam.Quotas{
		Queues: *cmp.Or(wanted.Queues, &old.Queues), Topics: *cmp.Or(wanted.Topics, &old.Topics), Rate: *cmp.Or(wanted.Rate, &old.Rate),
	}
	note(r, "quotas", identityfile.Quotas(quotas))
	change := iam.UpdateAccount{ID: id, Name: wanted.Name, Quotas: &quotas}
	return s.update(r, iam.Update{IfRevision: state.Revision(), Changes: []iam.Change{change}})
}

func (s *server) deleteAccount(r *http.Request, _ *iam.State) (any, error) {
	return s.change(r, iam.DeleteAccount{ID: r.PathValue("account")})
}
