package wal

import (
	"errors"
	"path/filepath"
	"testing"

	"github.com/hashicorp/raft"
)

// dirSyncRefused is a file system that cannot sync a directory.
type dirSyncRefused struct{ osFiles }

func (dirSyncRefused) syncDir(string) error { return errors.ErrUnsupported }

func TestNoSyncLogWritesWithoutSyncing(t *testing.T) {
	dir := filepath.Join(t.TempDir(), LogDir)
	log, err := OpenLog(dir, LogOptions{NoSync: true, SegmentSize: 256, files: dirSyncRefused{}})
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	const entries = 10 // enough to span several segments
	for i := range uint64(entries) {
		if err := log.StoreLog(&raft.Log{Index: i + 1, Term: 1, Data: make([]byte, 100)}); err != nil {
			t.Fatal(err)
		}
	}
	found := 0
	if err := Scan(dir, 1, entries, func(*raft.Log) error { found++; return nil }); err != nil || found != entries {
		t.Errorf("got %d entries, %v, want %d", found, err, entries)
	}
}
