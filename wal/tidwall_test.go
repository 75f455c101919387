package wal

import (
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/hashicorp/raft"
)

// unorderedFiles simulates a file system without a journal: any subset of the name changes since a directory's last
// sync may survive a power cut. It compares directory listings, so it also sees the changes that tidwall makes
// directly.
type unorderedFiles struct {
	osFiles
	t       *testing.T
	durable map[string]string // synced file contents by name; nil disables power cuts
	check   func(dir string)  // called with each directory state that a power cut can leave
}

func (f *unorderedFiles) list(dir string) map[string]string {
	contents := map[string]string{}
	paths, _ := filepath.Glob(filepath.Join(dir, "*"))
	for _, path := range paths {
		contents[filepath.Base(path)] = string(read(f.t, path))
	}
	return contents
}

func (f *unorderedFiles) syncDir(dir string) error {
	if f.durable == nil {
		return nil
	}
	now := f.list(dir)
	// Identify each change by the file content that it affects, so that a rename stays atomic.
	var changes []string
	for _, pair := range [][2]map[string]string{{f.durable, now}, {now, f.durable}} {
		for name, content := range pair[0] {
			if other, ok := pair[1][name]; (!ok || other != content) && !slices.Contains(changes, content) {
				changes = append(changes, content)
			}
		}
	}
	for subset := range 1 << len(changes) {
		survives := func(content string) bool {
			i := slices.Index(changes, content)
			return i >= 0 && subset>>i&1 == 1
		}
		left := maps.Clone(f.durable)
		maps.DeleteFunc(left, func(_, content string) bool { return survives(content) })
		for name, content := range now {
			if survives(content) {
				left[name] = content
			}
		}
		after := f.t.TempDir()
		for name, content := range left {
			write(f.t, filepath.Join(after, name), []byte(content))
		}
		f.check(after)
	}
	f.durable = now
	return nil
}

func TestTruncationSurvivesAnyOrderOfNames(t *testing.T) {
	for _, tt := range []struct {
		name                  string
		from, to, first, last uint64 // the range to delete, and the range that remains
	}{
		{"back, within a segment", 12, 30, 1, 11},
		{"back, between segments", 17, 30, 1, 16},
		{"front", 1, 29, 30, 30},
	} {
		t.Run(tt.name, func(t *testing.T) {
			dir := writeLog(t, 30, 200, 1900) // eight entries per segment
			cuts := 0
			f := &unorderedFiles{t: t, check: func(after string) {
				cuts++
				l, err := OpenLog(after, LogOptions{Key: testKey, SegmentSize: 1900, NoSync: true})
				if err != nil {
					t.Error(err) // t.Fatal is unsafe here: the log under test holds its locks
					return
				}
				defer l.Close()
				for i := tt.first; i <= tt.last; i++ {
					checkEntry(t, l, entry(i, 1, 200))
				}
			}}
			l := openLog(t, dir, LogOptions{SegmentSize: 1900, RetainBytes: 1, files: f})
			f.durable = f.list(dir)
			if err := l.DeleteRange(tt.from, tt.to); err != nil {
				t.Fatal(err)
			}
			if cuts < 2 || !maps.Equal(f.durable, f.list(dir)) {
				t.Errorf("after %d power cuts, the deletion is not durable", cuts)
			}
		})
	}
}

func TestSegmentThatChangesUnderARunningLogIsCorrupt(t *testing.T) {
	for name, damage := range map[string]func([]byte) []byte{
		"emptied":           func([]byte) []byte { return nil },
		"cut after a frame": func(b []byte) []byte { _, size, _ := nextFrame(b); return b[:size] },
		"cut within one":    func(b []byte) []byte { return b[:100] },
	} {
		for call, use := range map[string]func(*Log) error{
			"read":      func(l *Log) error { return l.GetLog(12, &raft.Log{}) },
			"truncated": func(l *Log) error { return l.DeleteRange(13, 20) },
		} {
			t.Run(name+", "+call, func(t *testing.T) {
				dir := writeLog(t, 20, 200, 1900)
				var fatal error
				l := openLog(t, dir, LogOptions{SegmentSize: 1900, Fatal: func(err error) { fatal = err }})
				path := segmentPaths(t, dir)[1]
				write(t, path, damage(read(t, path)))
				if err := use(l); !errors.Is(err, ErrCorrupt) || !errors.Is(fatal, ErrCorrupt) {
					t.Errorf("got %v and Fatal(%v), want ErrCorrupt twice", err, fatal)
				}
			})
		}
	}
}

// pausedReset is a file system that pauses a log reset while the log's directory is moved away.
type pausedReset struct {
	slowFiles
	moved, resume chan struct{}
}

func (f pausedReset) rename(from, to string) error {
	err := f.slowFiles.rename(from, to)
	if filepath.Ext(to) == oldSuffix {
		close(f.moved)
		<-f.resume
	}
	return err
}

func TestRemovalAtTheFrontMayOverlapAReset(t *testing.T) {
	var l *Log
	stored := make(chan error, 1)
	f := pausedReset{moved: make(chan struct{}), resume: make(chan struct{})}
	begun := false
	f.removing = func() {
		if !begun {
			begun = true
			go func() { stored <- l.StoreLogs(entries(100, 100, 2, 10)) }()
			<-f.moved
		}
	}
	l = openLog(t, writeLog(t, 20, 200, 1900), LogOptions{SegmentSize: 1900, RetainBytes: 1, files: f})
	e := l.engine
	forgotten, _ := e.forget(16, 16, 0)
	err := e.remove(forgotten)
	close(f.resume)
	if err := errors.Join(err, <-stored); err != nil {
		t.Fatal(err)
	}
	checkBounds(t, l, 100, 100)
	if _, err := os.Stat(l.dir + oldSuffix); err == nil {
		t.Error("the old log is still there")
	}
}
