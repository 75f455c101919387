package jepsen

import (
	"fmt"
	"io"

	"holdfast.internal/jepsen/history"
)

// Check rechecks the run recorded in dir, even if its harness was killed. It does not modify the directory.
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
	if len(operations) < r.Recorded { // a history without its final drain would show false message losses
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

// ReplayConfig returns the configuration that repeats the run in dir, with the same fault plan, against target. The
// directory is untrusted, so the binaries and endpoints recorded there are never used.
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
