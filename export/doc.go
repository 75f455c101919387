// Package export represents the contents of a broker as JSON lines. It defines the record types, Write, which produces
// records from the replicated state, and Reader, which parses them even after people or tools have edited the file.
// Package importer sends the records to a broker.
//
// Unlike a snapshot, an export contains only what the public API can recreate, under that API's names, so it does not
// depend on the state version. docs/formats.md describes the format.
package export
