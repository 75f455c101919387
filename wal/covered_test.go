package wal

import (
	"errors"
	"os"
	"slices"
	"testing"

	"github.com/hashicorp/raft"
)

// Wherever the log is damaged, and wherever the snapshot ends, the entries after the snapshot are all kept or the log
// is rejected.
func TestDamageIsSkippedOnlyIfCovered(t *testing.T) {
	const last, size, perFile = 9, 20, 3
	frame := int(frameSize(emptyRecord + size))
	for name, damage := range map[string]func(record []byte){
		"payload": func(b []byte) { b[frame-5] ^= 1 },
		"length":  func(b []byte) { b[0] ^= 8 },
		"zeros":   func(b []byte) { clear(b[:frame]) },
	} {
		for damaged := 1; damaged < last; damaged++ {
			for snapshot := uint64(2); snapshot <= last; snapshot++ {
				dir := t.TempDir()
				o := LogOptions{SegmentSize: perFile * frame, NoSync: true, Committed: last}
				running := openLog(t, dir, LogOptions{SegmentSize: o.SegmentSize, NoSync: true})
				store(t, running, entries(1, last, 1, size))
				path := segmentPaths(t, dir)[(damaged-1)/perFile]
				data := read(t, path)
				damage(data[(damaged-1)%perFile*frame:])
				write(t, path, data)
				o.Covered = newCovered(snapshot, 1, 0)
				stopped, openErr := OpenLog(copyLog(t, dir), o)
				if err := running.Scrub(func(int) error { return nil }); err != nil || !running.AddDamage(Damage{}).Log {
					t.Fatalf("%s of entry %d: the scrub found nothing: %v", name, damaged, err)
				}
				covered, segmentEnd := uint64(damaged) <= snapshot, uint64((damaged+perFile-1)/perFile*perFile)
				repairable, repairErr := segmentEnd <= snapshot, running.Repair(snapshot)
				if (openErr == nil) != covered || (repairErr == nil) != repairable || running.AddDamage(Damage{}).Log == repairable {
					t.Fatalf("%s of entry %d, snapshot at %d: open: %v, repair: %v", name, damaged, snapshot, openErr, repairErr)
				}
				if first, _ := running.FirstIndex(); first > last {
					t.Fatalf("%s of entry %d, snapshot at %d: the log begins at %d", name, damaged, snapshot, first)
				}
				store(t, running, entries(last+1, last+1, 1, size))
				if !covered {
					continue
				}
				for _, e := range entries(snapshot+1, last, 1, size) {
					checkEntry(t, stopped, e)
				}
				if !repairable {
					continue
				}
				if err := errors.Join(stopped.Close(), running.Close()); err != nil {
					t.Fatal(err)
				}
				restarted := openLog(t, dir, LogOptions{NoSync: true})
				for _, e := range entries(segmentEnd+1, last+1, 1, size) { // intact segments stay, even if they are covered
					checkEntry(t, restarted, e)
				}
			}
		}
	}
}

func TestDamagedActiveSegmentIsRepairedWhileEntriesArrive(t *testing.T) {
	dir := t.TempDir()
	l := openLog(t, dir, LogOptions{})
	store(t, l, entries(1, 5, 1, 20))
	path := segmentPaths(t, dir)[0]
	data := read(t, path)
	data[frameSize(emptyRecord+20)-5] ^= 1
	write(t, path, data)
	if err := l.Scrub(func(int) error { return nil }); err != nil || l.Repair(4) == nil {
		t.Fatalf("got %v, or a repair without a snapshot of entry 5", err)
	}
	store(t, l, entries(6, 7, 1, 20))
	if err := errors.Join(l.Repair(6), l.Close()); err != nil {
		t.Fatal(err)
	}
	restarted := openLog(t, dir, LogOptions{Committed: 7})
	checkBounds(t, restarted, 6, 7)
}

func TestLogWithoutTheSnapshotsLastEntryMustBeKnownToContinueIt(t *testing.T) {
	dir := writeLog(t, 4, 20, 2*int(frameSize(emptyRecord+20)))
	if err := os.Truncate(segmentPaths(t, dir)[0], 10); err != nil {
		t.Fatal(err)
	}
	for applied, want := range map[uint64][]uint64{2: nil, 3: {3, 4}} {
		var got []uint64
		err := ScanFromSnapshot(dir, nil, raft.SnapshotMeta{Index: 2, Term: 99}, applied, func(e *raft.Log) error {
			got = append(got, e.Index)
			return nil
		})
		if !slices.Equal(got, want) || errors.Is(err, ErrCorrupt) != (want == nil) {
			t.Errorf("applied %d: got %v, %v; want %v", applied, got, err, want)
		}
	}
}
