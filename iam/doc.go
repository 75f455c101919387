// Package iam is the replicated state of identities: accounts, their users with access
// keys, their policies, and the tokens of the admin port.
//
// It is pure, as sqs and sns are. Unlike theirs, a [State] never changes: [State.Apply]
// returns another one that shares what stayed. Identities are read by every request and
// changed seldom, so readers take no lock, and an [Update] of many changes is atomic at no
// extra cost.
//
// The package neither opens secrets (cluster/keyring does) nor parses policies (policy
// does). So replicas agree whatever master keys they hold, and the policy language can grow
// without a new state version.
package iam
