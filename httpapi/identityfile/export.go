package identityfile

import (
	"encoding/json"

	"holdfast.internal/iam"
)

// Export returns a file that describes state, without secrets. Applying that file to the same state changes nothing.
func Export(state *iam.State) *File {
	f := &File{Accounts: []Account{}}
	for _, a := range state.Accounts() {
		account := Account{ID: a.ID, Name: a.Name, Policies: exportPolicies(state.Policies(a.ID))}
		if quotas := QuotasOf(a); quotas != (Quotas{}) {
			account.Quotas = &quotas
		}
		for _, u := range state.Users(a.ID) {
			account.Users = append(account.Users, exportUser(u))
		}
		f.Accounts = append(f.Accounts, account)
	}
	return f
}

func exportUser(u *iam.User) User {
	user := User{Name: u.Name, Tags: map[string]string{}, Attach: u.Attached, Inline: exportPolicies(u.Inline)}
	if u.Path != "/" {
		user.Path = u.Path
	}
	for _, t := range u.Tags {
		user.Tags[t.Key] = t.Value
	}
	for _, k := range u.Keys {
		key := Key{ID: k.ID}
		if !k.Active {
			key.Active = new(false)
		}
		user.Keys = append(user.Keys, key)
	}
	return user
}

func exportPolicies(list []*iam.Policy) Policies {
	policies := Policies{}
	for _, p := range list {
		policies[p.Name] = json.RawMessage(p.Document)
	}
	return policies
}
