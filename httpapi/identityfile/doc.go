// Package identityfile manages accounts, users, keys and policies declaratively through a YAML or JSON file, for
// operators who keep their configuration in Git (docs/identities.md).
//
// [Read] runs on the machine that has the file and its secrets. [Apply] runs on a node: it compares the file with the
// state and proposes the difference as a single command, so a file is applied atomically. [Export] produces a file from
// the state, without secrets.
package identityfile
