package wal

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/hashicorp/raft"
)

// benchSegments is the length of the log in BenchmarkEngines, in segments.
const benchSegments = 4

// directEngine is a write-only prototype of a log engine that keeps no segment in memory. It writes the same bytes as
// tidwall/wal, with the same syncs.
type directEngine struct {
	*tidwall // provides the segment table, zero-fill and sync
	file     *os.File
	frames   []byte
	recycles bool // reuse the oldest file as the next segment, which avoids the zero-fill
}

func openDirect(recycles bool) func(string, []segment, uint64, int, files) (engine, error) {
	return func(dir string, segments []segment, last uint64, segmentSize int, f files) (engine, error) {
		e, err := openTidwall(dir, segments, last, segmentSize, f)
		if err != nil {
			return nil, err
		}
		d := &directEngine{tidwall: e.(*tidwall), recycles: recycles}
		return d, d.openTail()
	}
}

func (d *directEngine) openTail() (err error) {
	path := filepath.Join(d.dir, d.tail().name)
	if d.recycles && len(d.segments) > benchSegments {
		if err := os.Rename(filepath.Join(d.dir, d.segments[0].name), path); err != nil {
			return err
		}
		d.segments = d.segments[1:]
	}
	d.file, err = os.OpenFile(path, os.O_CREATE|os.O_WRONLY, filePermissions)
	return err
}

func (d *directEngine) stage(index uint64, record []byte) {
	d.frames = append(binary.AppendUvarint(d.frames, uint64(len(record))), record...)
	d.last = index
}

func (d *directEngine) flush() error {
	if d.ahead != nil {
		if err := d.ahead.makeWay(d.tail().size + int64(len(d.frames))); err != nil {
			return err
		}
	}
	n, err := d.file.Write(d.frames)
	d.frames = d.frames[:0]
	if d.grow(int64(n)); err != nil || d.tail().size < int64(d.segmentSize) {
		return err
	}
	d.roll()
	return errors.Join(d.file.Sync(), d.file.Close(), d.openTail())
}

func (d *directEngine) close() error { return errors.Join(d.file.Close(), d.tidwall.close()) }

// BenchmarkEngines measures what another engine could gain over tidwall/wal. The entry sizes model one client, many
// clients, and many clients sending batches.
func BenchmarkEngines(b *testing.B) {
	for _, size := range []int{1 << 10, 32 << 10, 256 << 10} {
		b.Run(fmt.Sprint(size, "/tidwall"), func(b *testing.B) { benchmarkEngine(b, size, LogOptions{}) })
		b.Run(fmt.Sprint(size, "/direct"), func(b *testing.B) { benchmarkEngine(b, size, LogOptions{engine: openDirect(false)}) })
		b.Run(fmt.Sprint(size, "/recycling"), func(b *testing.B) { benchmarkEngine(b, size, LogOptions{engine: openDirect(true)}) })
	}
}

func benchmarkEngine(b *testing.B, size int, o LogOptions) {
	o.RetainBytes = benchSegments * DefaultSegmentSize
	l, err := OpenLog(filepath.Join(b.TempDir(), "wal"), o)
	if err != nil {
		b.Fatal(err)
	}
	defer l.Close()
	var index uint64
	store := func(data []byte) {
		index++
		if err := l.StoreLog(&raft.Log{Index: index, Term: 1, Data: data}); err != nil {
			b.Fatal(err)
		}
	}
	for range benchSegments {
		store(make([]byte, DefaultSegmentSize))
	}
	data := bytes.Repeat([]byte("x"), size)
	b.ReportAllocs()
	began := processorTime(b)
	for b.Loop() {
		if store(data); index%uint64(o.RetainBytes/size) == 0 {
			if err := l.DeleteRange(1, index-1); err != nil {
				b.Fatal(err)
			}
		}
	}
	b.ReportMetric(float64(processorTime(b)-began)/float64(b.N), "cpu-ns/op")
}

func processorTime(b *testing.B) time.Duration {
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		b.Fatal(err)
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
