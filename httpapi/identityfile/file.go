package identityfile

import (
	"cmp"
	"encoding/json"

	"holdfast.internal/iam"
)

// File declares the desired identities. Anything that it omits is left unchanged, unless Options.Prune is set.
type File struct {
	Accounts []Account `json:"accounts"`
}

// Account is a tenant with all that it owns.
type Account struct {
	ID       string   `json:"id"`
	Name     string   `json:"name,omitempty"`
	Quotas   *Quotas  `json:"quotas,omitempty"`
	Policies Policies `json:"policies,omitempty"`
	Users    []User   `json:"users,omitempty"`
}

// Quotas is the JSON form of iam.Quotas and iam.StorageQuotas.
type Quotas struct {
	Queues int `json:"max_queues"`
	Topics int `json:"max_topics"`
	Rate   int `json:"max_rate"`

	// A nil storage quota is left unchanged, so that an older file or client does not remove it.
	Messages      *int `json:"max_messages,omitempty"`
	QueueMessages *int `json:"max_queue_messages,omitempty"`
}

// QuotasOf returns the quotas of an account.
func QuotasOf(a *iam.Account) Quotas {
	return Quotas{
		Queues: a.Quotas.Queues, Topics: a.Quotas.Topics, Rate: a.Quotas.Rate,
		Messages: nilIfZero(a.Storage.Messages), QueueMessages: nilIfZero(a.Storage.QueueMessages),
	}
}

func nilIfZero(n int) *int {
	if n == 0 {
		return nil
	}
	return &n
}

func (q Quotas) general() iam.Quotas {
	return iam.Quotas{Queues: q.Queues, Topics: q.Topics, Rate: q.Rate}
}

func (q Quotas) storage(old iam.StorageQuotas) iam.StorageQuotas {
	return iam.StorageQuotas{Messages: *cmp.Or(q.Messages, &old.Messages), QueueMessages: *cmp.Or(q.QueueMessages, &old.QueueMessages)}
}

// Policies maps policy names to policy documents.
type Policies map[string]json.RawMessage

// User is an IAM user, which represents a person or an application.
type User struct {
	Name   string            `json:"name"`
	Path   string            `json:"path,omitempty"`
	Tags   map[string]string `json:"tags,omitempty"`
	Attach []string          `json:"attach,omitempty"`
	Inline Policies          `json:"inline,omitempty"`
	Keys   []Key             `json:"keys,omitempty"`
}

// Key is an access key. The secret may be omitted if the key already exists.
type Key struct {
	ID string `json:"id"`
	// Active is usually omitted, so that applying the file does not re-enable a key that was disabled.
	Active     *bool  `json:"active,omitempty"`
	Secret     string `json:"secret,omitempty"`
	SecretFile string `json:"secret_file,omitempty"` // relative to the directory of the identity file
	SecretEnv  string `json:"secret_env,omitempty"`
}
