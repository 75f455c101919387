// Package report tells what a run of the fault harness has shown: as text, as JSON, and as
// one HTML page.
//
// The page is drawn here, as SVG, and has no script and no link to another file: it reads
// the same in a browser, in print and in a CI system that forbids scripts. Its size does
// not depend on the length of the run. What the server under test said is hostile text,
// to a terminal as to a browser.
package report
