package identityfile

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"holdfast.internal/cluster/keyring"
	"holdfast.internal/iam"
	"holdfast.internal/policy"
)

// plan is the list of changes that makes a state match a file.
type plan struct {
	Options
	state   *iam.State
	ring    *keyring.Ring
	changes []iam.Change
	lines   []string // description of each element of changes
}

func (p *plan) add(change iam.Change, format string, args ...any) {
	p.changes = append(p.changes, change)
	p.lines = append(p.lines, fmt.Sprintf(format, args...))
}

func (p *plan) account(a Account) error {
	old := p.state.Account(a.ID)
	if old == nil {
		old = &iam.Account{Name: a.Name}
		p.add(iam.CreateAccount{ID: a.ID, Name: a.Name}, "add account %s", a.ID)
	}
	if a.Name != "" && a.Name != old.Name {
		p.add(iam.UpdateAccount{ID: a.ID, Name: &a.Name}, "rename account %s", a.ID)
	}
	if a.Quotas != nil && a.Quotas.general() != old.Quotas {
		p.add(iam.UpdateAccount{ID: a.ID, Quotas: new(a.Quotas.general())}, "set quotas of account %s", a.ID)
	}
	if a.Quotas != nil && a.Quotas.storage(old.Storage) != old.Storage {
		p.add(iam.SetStorageQuotas{ID: a.ID, Quotas: a.Quotas.storage(old.Storage)}, "set storage quotas of account %s", a.ID)
	}
	for _, name := range slices.Sorted(maps.Keys(a.Policies)) {
		var stored *iam.Policy
		if p.state.Reserves(a.ID, name) {
			stored = p.state.Policy(a.ID, name)
		}
		document := compact(a.Policies[name])
		if _, err := policy.ParseNewIdentity(document, stored); err != nil {
			return &RefusedError{fmt.Sprintf("policy %s/%s: %v", a.ID, name, err)}
		}
		switch {
		case stored == nil:
			p.add(iam.CreatePolicy{Account: a.ID, Policy: name, Document: document}, "add policy %s/%s", a.ID, name)
		case compact([]byte(stored.Document)) != document:
			p.add(iam.UpdatePolicy{Account: a.ID, Policy: name, Document: document}, "change policy %s/%s", a.ID, name)
		}
	}
	for _, u := range a.Users {
		if err := p.user(a.ID, u); err != nil {
			return err
		}
		for _, k := range u.Keys {
			if err := p.key(a.ID, u.Name, k); err != nil {
				return err
			}
		}
	}
	return nil
}

func (p *plan) user(account string, u User) error {
	old, who := p.state.User(account, u.Name), account+"/"+u.Name
	if old == nil {
		old = &iam.User{Path: u.Path}
		p.add(iam.CreateUser{Account: account, User: u.Name, Path: u.Path}, "add user %s", who)
	}
	if u.Path != "" && u.Path != old.Path {
		p.add(iam.UpdateUser{Account: account, User: u.Name, NewPath: u.Path}, "set path of user %s", who)
	}
	for _, key := range slices.Sorted(maps.Keys(u.Tags)) {
		if tag := (iam.Tag{Key: key, Value: u.Tags[key]}); !slices.Contains(old.Tags, tag) {
			p.add(iam.TagUser{Account: account, User: u.Name, Set: []iam.Tag{tag}}, "set tag %q of user %s", key, who)
		}
	}
	for _, name := range u.Attach {
		if !hasName(slices.Values(old.Attached), name) {
			p.add(iam.AttachPolicy{Account: account, User: u.Name, Policy: name}, "attach policy %s to user %s", name, who)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(u.Inline)) {
		stored, document := old.InlinePolicy(name), compact(u.Inline[name])
		if _, err := policy.ParseNewIdentity(document, stored); err != nil {
			return &RefusedError{fmt.Sprintf("inline policy %s of user %s: %v", name, who, err)}
		}
		if stored == nil || compact([]byte(stored.Document)) != document {
			p.add(iam.PutUserPolicy{Account: account, User: u.Name, Policy: name, Document: document}, "put inline policy %s of user %s", name, who)
		}
	}
	return nil
}

func (p *plan) key(account, user string, k Key) error {
	what := fmt.Sprintf("key %s of user %s/%s", k.ID, account, user)
	owner, old := p.state.Key(k.ID)
	oldSecret, active := "", true
	switch {
	case k.ID == p.RootKeyID:
		return &RefusedError{what + ": this access key ID belongs to the root key"}
	case old != nil && owner == p.state.User(account, user):
		var err error
		if oldSecret, err = p.ring.Open(old); err != nil {
			return err
		}
		active = old.Active
	case k.Secret == "":
		return &RefusedError{what + " is new, and needs secret_file or secret_env"}
	}
	wanted := *cmp.Or(k.Active, &active)
	if k.Secret != "" && k.Secret != oldSecret {
		sealed, err := p.ring.Seal(p.state, k.ID, k.Secret)
		if err != nil {
			return err
		}
		if oldSecret != "" {
			p.add(iam.DeleteKey{Account: account, User: user, ID: k.ID}, "remove %s, whose secret differs", what)
		}
		p.add(iam.AddKey{Account: account, User: user, ID: k.ID, Secret: sealed}, "add %s", what)
		active = true
	}
	switch change := (iam.SetKeyActive{Account: account, User: user, ID: k.ID, Active: wanted}); {
	case wanted && !active:
		p.add(change, "enable %s", what)
	case active && !wanted:
		p.add(change, "disable %s", what)
	}
	return nil
}

// compact returns a JSON document without insignificant whitespace.
func compact(document []byte) string {
	var text bytes.Buffer
	_ = json.Compact(&text, document) // cannot fail: the document has already been parsed
	return text.String()
}
