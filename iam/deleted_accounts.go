package iam

import "holdfast.internal/pure/fields"

// deletionsVersion is the first state version that records account deletions.
const deletionsVersion = 6

// deletion records when an account ID was last deleted.
type deletion struct {
	account string
	at      Time
}

func (d deletion) key() rowKey { return rowKey{account: d.account} }

// DeletedAccounts returns the time of the last deletion of each account ID, even if the ID has since been reused.
// Anything a node recorded about the ID outside the replicated state up to that time belongs to the old account.
func (s *State) DeletedAccounts() map[string]Time {
	times := make(map[string]Time, len(s.deletions))
	for _, d := range s.deletions {
		times[d.account] = d.at
	}
	return times
}

// recordDeletion records an account's deletion. Times strictly increase per ID, so a time identifies one deletion.
func (d *draft) recordDeletion(account string) {
	if d.at.Version >= deletionsVersion {
		previous := d.deletions.get(rowKey{account: account})
		d.deletions = d.deletions.put(deletion{account, max(d.at.Now, previous.at+1)})
	}
}

func deletionFields(f *fields.Walk, d deletion) deletion {
	return deletion{f.Text(d.account), fields.Time(f, d.at)}
}
