package main

import (
	"encoding/json"
	"errors"
	"io"
	"regexp"
	"strings"

	"holdfast.internal/internal/testutil/testenv"
)

// testID names a test or subtest. Without a test it names the package.
type testID struct{ Package, Test string }

// event is a line of go test -json.
type event struct {
	testID
	Action, Output, Key string
}

// result is what became of a test in all runs together.
type result struct {
	passed, failed bool
	skips          []string // the reason of each
	more           bool     // it asked make test-all to run it again
	runs           int
	running        bool
	lastLog        string // t.Skip logs its reason last
}

type results map[testID]*result

// logLine matches the first line of a message from t.Log.
var logLine = regexp.MustCompile(`^\s+\S+\.go:\d+: (.*)`)

// read adds one run of go test -json. A test without an outcome, as after a timeout, has failed.
func (rs results) read(input io.Reader) error {
	for decoder := json.NewDecoder(input); ; {
		var e event
		if err := decoder.Decode(&e); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return err
		}
		if e.Package != "" { // the compiler's output has none, and is followed by the package's failure
			rs.add(e)
		}
	}
	for _, r := range rs {
		r.failed, r.running = r.failed || r.running, false
	}
	return nil
}

func (rs results) add(e event) {
	r := rs[e.testID]
	if r == nil {
		r = &result{}
		rs[e.testID] = r
	}
	switch e.Action {
	case "start", "run":
		r.runs, r.running, r.lastLog = r.runs+1, true, ""
	case "output":
		if match := logLine.FindStringSubmatch(e.Output); match != nil {
			r.lastLog = strings.TrimSpace(match[1])
		}
	case "attr":
		r.more = r.more || e.Key == testenv.MoreInAll
	case "pass":
		r.running, r.passed = false, true
	case "fail":
		r.running, r.failed = false, true
	case "skip":
		r.running, r.skips = false, append(r.skips, r.lastLog)
	}
}
