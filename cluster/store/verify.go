package store

import (
	"cmp"
	"errors"
	"io"
	"iter"

	"holdfast.internal/cluster/keyring"
	"holdfast.internal/internal/lib/encryption"
	"holdfast.internal/raftfsm"
	"holdfast.internal/wal"
)

// Verify reads a node's whole data directory without modifying it. It runs the same checks as startup, except those
// against the command line (node name and members). Damage is listed in the report. An error means that the directory
// is unreadable, has another release's format, is not a data directory (wal.ErrNoData), or has an UnfinishedFile.
func Verify(dir string) (wal.Report, error) { return Directory{Path: dir}.Verify() }

// Verify is like the package-level Verify, but also supports encrypted directories. Without any master keys, it
// verifies only the checksums of encrypted data. Wrong keys are an error.
func (d Directory) Verify() (wal.Report, error) {
	key, err := d.DataKey()
	var problems []string
	switch {
	case errors.Is(err, wal.ErrCorrupt):
		problems = append(problems, err.Error())
	case errors.Is(err, keyring.ErrKeyMissing) && d.MasterKeys == nil:
	case err != nil:
		return wal.Report{}, err
	}
	report, err := verify(d.Path, key, d.Services.NewShadow(), wal.Covered{})
	report.Problems = append(report.Problems, problems...)
	return report, err
}

// verify implements Verify, and leaves the state of the newest snapshot in machine.
func verify(dir string, key *encryption.Key, machine *raftfsm.Machine, covered wal.Covered) (wal.Report, error) {
	if err := checkFinished(dir, ""); err != nil {
		return wal.Report{}, openError(dir, err)
	}
	id, _, unidentified := loadIdentity(dir)
	committed, unread := readCommitted(dir, nil) // read this before the log, which a running node may extend
	report, err := wal.Verify(dir, wal.VerifyOptions{Decode: decodeInto(machine), Joining: id.Joining, Key: key, Covered: covered})
	if err := cmp.Or(err, unread); err != nil {
		return report, err
	}
	if err := checkStableThere(dir); err != nil {
		report.Problems = append(report.Problems, err.Error())
	}
	if committed.damaged {
		report.Notes = append(report.Notes, committed.path+": "+damagedNotes)
	}
	last := report.Log.Last
	if last == 0 && len(report.Snapshots) > 0 {
		last = report.Snapshots[0].Index
	}
	if err := wal.CheckCommitted(last, committed.Mark().Index); err != nil && report.OK() {
		report.Problems = append(report.Problems, withAdvice(err, dir).Error())
	}
	switch err := unidentified; {
	case err == nil:
	case errors.Is(err, ErrIdentity) && !errors.Is(err, wal.ErrFormat):
		report.Problems = append(report.Problems, openError(dir, err).Error())
	default:
		return report, openError(dir, err)
	}
	return report, nil
}

// decodeInto returns a function that restores a snapshot's state into machine, as a starting node does.
func decodeInto(machine *raftfsm.Machine) wal.DecodeState {
	return func(state io.Reader) (live iter.Seq2[uint64, uint64], err error) {
		if err := machine.Restore(io.NopCloser(state)); err != nil {
			return nil, err
		}
		return machine.LiveBodies(), nil
	}
}
