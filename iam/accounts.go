package iam

import (
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/binding"
)

// Account is a tenant: it owns users, roles, policies and resources such as queues.
type Account struct {
	ID      string
	Name    string // display name; may be empty
	Created Time
	Quotas  Quotas
	Storage StorageQuotas
}

// Quotas limits what an account may use. Zero means no limit.
type Quotas struct {
	Queues, Topics int
	Rate           int // requests per second
}

func (a *Account) key() rowKey { return rowKey{account: a.ID} }

// RootARN returns the ARN of an account's root principal in the "aws" partition.
func RootARN(account string) string { return arns.Default.Root(account) }

// Account returns the account with the given ID, or nil. The default account exists only after the first change to it.
func (s *State) Account(id string) *Account { return s.accounts.get(rowKey{account: id}) }

// Accounts returns all accounts, sorted by ID.
func (s *State) Accounts() []*Account { return s.accounts }

// needAccount returns an error if the account does not exist, except that it creates the default account on first use.
func (d *draft) needAccount(id string) *Error {
	switch {
	case d.Account(id) != nil:
		return nil
	case id == d.at.DefaultAccount:
		return CreateAccount{ID: id}.apply(d)
	}
	return Missing(ReasonNoSuchAccount, id)
}

// CreateAccount adds an account without quotas.
type CreateAccount struct{ ID, Name string }

func (c CreateAccount) apply(d *draft) *Error {
	switch {
	case !arns.IsAccountID(c.ID):
		return refuse(ValidationError, ReasonBadAccountID, c.ID)
	case d.Account(c.ID) != nil:
		return refuse(EntityAlreadyExists, ReasonAccountExists, c.ID)
	}
	return d.putAccount(&Account{ID: c.ID, Name: c.Name, Created: d.at.Now})
}

// UpdateAccount changes the name and quotas of an account. Nil fields are left unchanged.
type UpdateAccount struct {
	ID     string
	Name   *string
	Quotas *Quotas
}

func (c UpdateAccount) apply(d *draft) *Error {
	if err := d.needAccount(c.ID); err != nil {
		return err
	}
	a := *d.Account(c.ID)
	if c.Name != nil {
		a.Name = *c.Name
	}
	if c.Quotas != nil {
		a.Quotas = *c.Quotas
	}
	return d.putAccount(&a)
}

func (d *draft) putAccount(a *Account) *Error {
	if q := a.Quotas; min(q.Queues, q.Topics, q.Rate, a.Storage.Messages, a.Storage.QueueMessages) < 0 {
		return refuse(ValidationError, ReasonBadQuota)
	}
	d.accounts = d.accounts.put(a)
	return checkLength("accountName", a.Name, 0, maxAccountName)
}

// DeleteAccount removes an account that owns nothing.
type DeleteAccount struct{ ID string }

func (c DeleteAccount) apply(d *draft) *Error {
	switch entry := binding.EntryOf(c.ID, d.at.FunctionSettings...); {
	case c.ID == d.at.DefaultAccount:
		return refuse(DeleteConflict, ReasonDefaultAccount, c.ID)
	case d.Account(c.ID) == nil:
		return Missing(ReasonNoSuchAccount, c.ID)
	case len(d.Users(c.ID)) > 0 || len(d.Roles(c.ID)) > 0 || len(d.Policies(c.ID)) > 0 || len(d.OIDCProviders(c.ID)) > 0:
		return refuse(DeleteConflict, ReasonAccountHasIdentities, c.ID)
	case d.at.HasResources != nil && d.at.HasResources(c.ID):
		return refuse(DeleteConflict, ReasonAccountHasResources, c.ID)
	case entry != "": // a later account with the same ID would inherit it
		return refuse(DeleteConflict, ReasonAccountHasEntries, c.ID, entry)
	}
	d.accounts = d.accounts.remove(rowKey{account: c.ID})
	d.recordDeletion(c.ID)
	return nil
}
