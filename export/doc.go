// Package export is the content of a broker as JSON lines: the records, Write, which makes
// them of a state, and Reader, which takes them back as people and their tools have left
// them. Package importer sends them to a broker.
//
// Unlike a snapshot, an export has only what the public API can make again, under the
// names of that API, so it does not depend on the version of the state. docs/migrating.md
// describes the format.
package export
