// Package identityfile keeps accounts, users, keys and policies in a JSON file, for those
// who have everything in git (docs/identities.md).
//
// [Read] runs where the file and its secrets are. [Apply] runs on a node: it compares the
// file with the state, and proposes the difference as one command, so a file holds whole
// or not at all. [Export] goes the other way, without secrets.
package identityfile
