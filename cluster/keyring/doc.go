// Package keyring encrypts (seals) the secrets of access keys with master keys, which are held by the nodes and are not
// part of the replicated state.
//
// Verifying a signature requires the secret itself, so storing a hash is not enough. A node encrypts a secret before
// proposing it (AES-256-GCM, bound to the access key ID), and decrypts it after reading it from the state.
//
// A new secret is encrypted with the same master key as the existing secrets, not with the newest key. Nodes can
// therefore be given a new master key one at a time, and only [Ring.Reseal] puts it to use.
//
// The master keys also wrap the data keys of encrypted data directories and backups ([Ring.Wrap]).
package keyring
