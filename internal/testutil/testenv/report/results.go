package main

import (
	"encoding/json"
	"errors"
	"io"
	"regexp"
	"strings"

	"holdfast.internal/internal/testutil/testenv"
)

// testID identifies a test or subtest, or the whole package if Test is empty.
type testID struct{ Package, Test string }

// event is a line of go test -json.
type event struct {
	testID
	Action, Output, Key string
}

// result is a test's combined outcome across all runs.
type result struct {
	passed, failed bool
	skips          []string // reason for each skip
	more           bool     // the test asked to be run again by make test-all
	runs           int
	running        bool
	lastLog        string // last logged line, which is the reason if the test calls t.Skip
}

type results map[testID]*result

// logLine matches the first line of a message from t.Log.
var logLine = regexp.MustCompile(`^\s+\S+\.go:\d+: (.*)`)

// read adds the output of one go test -json run. A test without an outcome, as after a timeout, counts as failed.
func (rs results) read(input io.Reader) error {
	for decoder := json.NewDecoder(input); ; {
		var e event
		if err := decoder.Decode(&e); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return err
		}
		if e.Package != "" { // skip compiler output, which has no Package; a package failure follows it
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
