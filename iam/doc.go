// Package iam is the replicated state of identities: accounts, their users, access keys, roles and policies, and the
// bearer tokens of the admin port.
//
// Like sqs and sns, it is a pure state machine. Unlike their states, a [State] is immutable: [State.Apply] returns a
// new State that shares the unchanged rows. Identities are read by every request and rarely change, so readers take no
// lock, and an [Update] with many changes is atomic at no extra cost.
//
// The package neither decrypts secrets (cluster/keyring does) nor parses policies (package policy does). Replicas
// therefore agree whichever master keys they hold.
package iam
