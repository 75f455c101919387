package jepsen

import (
	"fmt"
	"io"

	"holdfast.internal/jepsen/history"
)

// Check judges the run in a folder again, also one whose harness was killed. It changes
// nothing.
func Check(dir string) (*Result, error) {
	f := directory(dir)
	r, err := f.readRecord()
	if err != nil {
		return nil, err
	}
	var operations []history.Operation
	err = f.read(historyFile, func(file io.Reader) (err error) {
		operations, err = history.Read(file)
		return err
	})
	if err != nil {
		return nil, err
	}
	if len(operations) < r.Recorded { // without its drain, it would show losses that never were
		return nil, fmt.Errorf("%s is truncated: it has %d of %d operations", f.path(historyFile), len(operations), r.Recorded)
	}
	if r.Duration == 0 {
		r.Doubts = append(r.Doubts, "the run did not finish")
		return r.judge(operations), nil
	}
	if r.Checks.Samples, err = f.readSamples(); err != nil {
		return nil, err
	}
	if r.Checks.Logs, err = f.readLogs(); err != nil {
		return nil, err
	}
	return r.judge(operations), nil
}

// ReplayConfig returns what repeats the run in a folder, with its plan, on a target. The
// folder may come from anybody, so no program is run and no address called on its word.
func ReplayConfig(dir string, target Target) (Config, error) {
	r, err := directory(dir).readRecord()
	if err != nil {
		return Config{}, err
	}
	c := r.Config
	switch was := c.Target; {
	case len(was.Endpoints) > 0 && len(target.Endpoints) == 0:
		return c, fmt.Errorf("%w: the original run used the endpoint %q; pass --endpoint to choose the endpoint for the replay", ErrUsage, was.Endpoints)
	case was.Binary != "" && target.Binary == "":
		return c, fmt.Errorf("%w: the original run tested %q; pass --binary to choose the binary for the replay", ErrUsage, was.Binary)
	case was.UpgradeFrom != "" && target.UpgradeFrom == "":
		return c, fmt.Errorf("%w: the original run upgraded from %q; pass that binary with --upgrade-from", ErrUsage, was.UpgradeFrom)
	}
	c.Target = target
	if !c.NoFaults {
		err = directory(dir).readJSON(planFile, &c.Plan)
	}
	return c, err
}
