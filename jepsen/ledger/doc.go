// Package ledger keeps the cumulative record of the fault harness: a file with one JSON line for each run and for each
// bug that a run found. Table summarizes it.
//
// A ledger is meant to be committed, so it takes only numbers and names from a report. It omits the report's free text,
// which contains machine-specific paths and addresses.
package ledger
