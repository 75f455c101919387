package iam

import "holdfast.internal/pure/fields"

// deletionsVersion is the state version from which the deletion of an account is remembered.
const deletionsVersion = 6

// deletion is the latest deletion of an account with an ID.
type deletion struct {
	account string
	at      Time
}

func (d deletion) key() rowKey { return rowKey{account: d.account} }

// DeletedAccounts returns when an account with each ID was last deleted, even if a new one has that ID now.
// What a node has recorded about the ID up to then, outside the replicated state, is not the new account's.
func (s *State) DeletedAccounts() map[string]Time {
	times := make(map[string]Time, len(s.deletions))
	for _, d := range s.deletions {
		times[d.account] = d.at
	}
	return times
}

// recordDeletion gives each deletion of an ID a later time, so that the time identifies it.
func (d *draft) recordDeletion(account string) {
	if d.at.Version >= deletionsVersion {
		previous := d.deletions.get(rowKey{account: account})
		d.deletions = d.deletions.put(deletion{account, max(d.at.Now, previous.at+1)})
	}
}

func deletionFields(f *fields.Walk, d deletion) deletion {
	return deletion{f.Text(d.account), fields.Time(f, d.at)}
}
