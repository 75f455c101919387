package identityfile

import (
	"fmt"
	"iter"
	"maps"
	"slices"

	"holdfast.internal/iam"
)

// prune removes everything that the file does not name. Removals come first in a plan, which frees quota for the
// additions and lets a key move to another user. A file cannot name roles, so they stay with their policies and accounts.
func (p *plan) prune(f *File, defaultAccount string) {
	for _, old := range p.state.Accounts() {
		a, named := find(f.Accounts, func(a Account) bool { return a.ID == old.ID })
		for _, stored := range p.state.Users(old.ID) {
			if u, ok := find(a.Users, func(u User) bool { return iam.CompareNames(u.Name, stored.Name) == 0 }); ok {
				p.pruneUser(stored, u)
			} else {
				p.add(iam.DeleteUser{Account: old.ID, User: stored.Name, Force: true}, "remove user %s/%s", old.ID, stored.Name)
			}
		}
		roleOf := map[string]string{} // a role to which each policy is attached
		for _, r := range p.state.Roles(old.ID) {
			for _, name := range r.Attached {
				roleOf[name] = r.Name
			}
		}
		for _, stored := range p.state.Policies(old.ID) {
			switch role, attached := roleOf[stored.Name]; {
			case hasName(maps.Keys(a.Policies), stored.Name):
			case attached:
				p.kept = append(p.kept, fmt.Sprintf("policy %s/%s is kept, because it is attached to role %s", old.ID, stored.Name, role))
			default:
				p.add(iam.DeletePolicy{Account: old.ID, Policy: stored.Name}, "remove policy %s/%s", old.ID, stored.Name)
			}
		}
		switch {
		case named || old.ID == defaultAccount:
		case len(p.state.Roles(old.ID)) > 0:
			p.kept = append(p.kept, fmt.Sprintf("account %s is kept, because it has roles", old.ID))
		case len(p.state.OIDCProviders(old.ID)) > 0:
			p.kept = append(p.kept, fmt.Sprintf("account %s is kept, because it has OIDC providers", old.ID))
		default:
			p.add(iam.DeleteAccount{ID: old.ID}, "remove account %s", old.ID)
		}
	}
}

func (p *plan) pruneUser(old *iam.User, u User) {
	account, who := old.Account, old.Account+"/"+old.Name
	for _, stored := range old.Keys {
		if !slices.ContainsFunc(u.Keys, func(k Key) bool { return k.ID == stored.ID }) {
			p.add(iam.DeleteKey{Account: account, User: u.Name, ID: stored.ID}, "remove key %s of user %s", stored.ID, who)
		}
	}
	for _, name := range old.Attached {
		if !hasName(slices.Values(u.Attach), name) {
			p.add(iam.DetachPolicy{Account: account, User: u.Name, Policy: name}, "detach policy %s from user %s", name, who)
		}
	}
	for _, stored := range old.Inline {
		if !hasName(maps.Keys(u.Inline), stored.Name) {
			p.add(iam.DeleteUserPolicy{Account: account, User: u.Name, Policy: stored.Name}, "remove inline policy %s of user %s", stored.Name, who)
		}
	}
	for _, tag := range old.Tags {
		if !hasName(maps.Keys(u.Tags), tag.Key) {
			p.add(iam.TagUser{Account: account, User: u.Name, Remove: []string{tag.Key}}, "remove tag %q of user %s", tag.Key, who)
		}
	}
}

func find[T any](list []T, matches func(T) bool) (found T, ok bool) {
	if i := slices.IndexFunc(list, matches); i >= 0 {
		return list[i], true
	}
	return found, false
}

func hasName(names iter.Seq[string], wanted string) bool {
	for name := range names {
		if iam.CompareNames(name, wanted) == 0 {
			return true
		}
	}
	return false
}
