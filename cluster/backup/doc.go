// Package backup writes, verifies and restores backup files, and creates them on a schedule.
//
// A backup is a header, a snapshot in the form that members send to each other, and a checksum; docs/formats.md has the
// format. Everything is streamed. Only Verify and Restore, which do not run in a node, hold the state in memory, and
// message bodies are never held.
//
// The backup of an encrypted node is encrypted with its own data key, which is stored in the header, wrapped with each
// master key. Saving such a backup needs no key; reading it does.
//
// A file gets its final name only when it is complete, verified and synced, so a Schedule needs no persistent state
// other than the files in its directory.
package backup
