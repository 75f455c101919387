// Package store opens a node's data directory, which holds the node's identity and format version, the wal stores that
// Raft runs on, and the record of committed indexes.
//
// An encrypted directory has a random data key, which keys.json holds wrapped with each of the node's master keys.
// Package wal encrypts with the data key, so rotating a master key rewrites only that file.
//
// While no node is running, ForceNew and Restore turn a directory into a new single-node cluster. OpenEphemeral serves
// a node whose data is discarded when it exits.
package store
