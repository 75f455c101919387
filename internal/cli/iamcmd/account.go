package iamcmd

import (
	"cmp"
	"net/http"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/cli/cmdutil"
)

// AccountCommand is the command holdfast account.
type AccountCommand struct {
	List   accountList   `cmd:"" help:"List accounts with their quotas."`
	Add    accountAdd    `cmd:"" help:"Add an account."`
	Set    accountSet    `cmd:"" help:"Change the name or the quotas of an account."`
	Remove accountRemove `cmd:"" help:"Remove an account that has no users, roles, policies, queues or other resources."`
}

type accountList struct{ identityClient }

func (c *accountList) Run(out *cmdutil.Console) error {
	accounts, err := c.accounts(out)
	if err != nil {
		return err
	}
	lines := []string{row("id", "name", "users", "max queues", "max topics", "max rate", "messages", "max messages", "max queue messages", "roles")}
	for _, a := range accounts {
		lines = append(lines, row(a.ID, a.Name, a.Users, quotaCell(a.Queues), quotaCell(a.Topics), quotaCell(a.Rate),
			a.Stored, quotaCell(*cmp.Or(a.Messages, new(0))), quotaCell(*cmp.Or(a.QueueMessages, new(0))), a.Roles))
	}
	return c.print(out, accounts, lines...)
}

func (c *identityClient) accounts(out *cmdutil.Console) (accounts []admin.Account, err error) {
	err = c.call(out, adminRequest{method: http.MethodGet, path: route{"accounts"}}, &accounts)
	return accounts, err
}

func quotaCell(quota int) any {
	if quota == 0 {
		return ""
	}
	return quota
}

// oneAccount is embedded in the commands that add, change or remove an account.
type oneAccount struct {
	identityClient
	ID string `arg:"" help:"12-digit account ID."`
}

type accountAdd struct {
	oneAccount
	Name string `placeholder:"TEXT" help:"Display name of the account."`
}

func (c *accountAdd) Run(out *cmdutil.Console) error {
	wanted := admin.NewAccount{ID: c.ID, Name: c.Name}
	return c.change(out, adminRequest{method: http.MethodPost, path: route{"accounts"}, body: wanted}, "added account "+c.ID)
}

type accountSet struct {
	oneAccount
	Name      *string `placeholder:"TEXT" help:"Display name of the account."`
	MaxQueues *int    `placeholder:"N" help:"Maximum number of queues; 0 means no limit."`
	MaxTopics *int    `placeholder:"N" help:"Maximum number of topics; 0 means no limit."`
	MaxRate   *int    `placeholder:"N" help:"Maximum requests per second on each node; 0 means no limit."`

	MaxMessages      *int `placeholder:"N" help:"Maximum number of stored messages in the account; 0 means no limit."`
	MaxQueueMessages *int `placeholder:"N" help:"Maximum number of stored messages in each queue; 0 means no limit."`
}

func (c *accountSet) Run(out *cmdutil.Console) error {
	wanted := admin.AccountChange{
		Name: c.Name, Queues: c.MaxQueues, Topics: c.MaxTopics, Rate: c.MaxRate, Messages: c.MaxMessages, QueueMessages: c.MaxQueueMessages,
	}
	if wanted == (admin.AccountChange{}) {
		return cmdutil.UsageError("nothing to set: specify --name, --max-queues, --max-topics, --max-rate, --max-messages or --max-queue-messages")
	}
	return c.change(out, adminRequest{method: http.MethodPatch, path: route{"accounts", c.ID}, body: wanted}, "changed account "+c.ID)
}

type accountRemove struct{ oneAccount }

func (c *accountRemove) Run(out *cmdutil.Console) error {
	return c.change(out, adminRequest{method: http.MethodDelete, path: route{"accounts", c.ID}}, "removed account "+c.ID)
}
