package store

import "holdfast.internal/raftfsm"

// StartNeeds lists the keys that a node needs in addition to its data directory.
type StartNeeds struct {
	MasterKey string // fingerprint of the key that encrypts the secrets; empty if none does
	// RootKey is set if authentication is enforced and either nobody else can authenticate or an
	// operator has subscriptions to resume.
	RootKey bool
	// Encrypted is set if the directory itself needs a master key. StartNeedsOf cannot derive this from the state.
	Encrypted bool
}

// StartNeedsOf returns the keys that a node needs in order to start with the state v.
func StartNeedsOf(v raftfsm.View) StartNeeds {
	enforced := v.Settings().Access == raftfsm.PoliciesEnforce
	return StartNeeds{
		MasterKey: v.Identities().MasterKey(),
		RootKey:   enforced && (!v.Identities().HasCallers() || len(v.Topics().Paused()) > 0),
	}
}
