// Package ledger keeps the account of the fault harness: a file with one line of JSON for
// each run, and for each bug that a run found. Table sums it up.
//
// A ledger is made to be committed. It takes figures and names from a report, and none of
// its prose, where paths and addresses of a machine stand.
package ledger
