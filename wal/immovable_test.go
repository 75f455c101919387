package wal

import (
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

// lowerLayer is a file system on which no directory can be renamed.
type lowerLayer struct{ files }

func (l lowerLayer) rename(from, to string) error {
	if info, err := os.Stat(from); err == nil && info.IsDir() {
		return &os.LinkError{Op: "rename", Old: from, New: to, Err: syscall.EXDEV}
	}
	return l.files.rename(from, to)
}

// An in-place reset that is interrupted at any point must leave the log either complete or empty.
func TestResetInPlaceInterrupted(t *testing.T) {
	for _, powerFails := range []bool{false, true} {
		for calls, done := 0, false; !done; calls++ {
			dir := filepath.Join(t.TempDir(), "wal")
			l := openLog(t, dir, LogOptions{SegmentSize: 1024})
			store(t, l, entries(1, 20, 1, 100))
			l.Close()

			f := newFaultyFiles(calls)
			err := replaceDir(lowerLayer{f}, dir, segment{name: segmentName(50), first: 50}, logFormatFor(testKey))
			if done = err == nil; !done && !errors.Is(err, errPower) {
				t.Fatal(err)
			}
			if powerFails {
				if err := f.cut(); err != nil {
					t.Fatal(err)
				}
			}

			l = openLog(t, dir, LogOptions{files: lowerLayer{osFiles{}}})
			if last, _ := l.LastIndex(); done || last == 0 {
				checkBounds(t, l, 0, 0)
			} else {
				checkBounds(t, l, 1, 20)
			}
			store(t, l, entries(50, 52, 2, 10))
			checkBounds(t, l, 50, 52)
			l.Close()
		}
	}
}

func TestInterruptedResetInLowerLayer(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "wal")
	err := buildEmpty(osFiles{}, dir+newSuffix, segment{name: segmentName(50), first: 50}, logFormatFor(testKey))
	if err := errors.Join(err, os.Mkdir(dir+oldSuffix, 0o700)); err != nil {
		t.Fatal(err)
	}
	l := openLog(t, dir, LogOptions{files: lowerLayer{osFiles{}}})
	store(t, l, entries(50, 52, 2, 10))
	l.Close()
	checkBounds(t, openLog(t, dir, LogOptions{}), 50, 52)
}
