package wal

import (
	"errors"
	"fmt"
	"os"
)

const (
	// aheadChunk is the number of zero bytes written at a time. One file system journal commit then serves that many
	// bytes of records.
	aheadChunk = 1 << 20

	// aheadLow is the low-water mark: more zeros are written when fewer than this many bytes of them remain.
	aheadLow = 512 << 10
)

// zeros is the shared, read-only source buffer for zero-filling.
var zeros [64 << 10]byte

// ahead zero-fills the active log segment ahead of its records, and syncs the segment. Overwriting zeros changes
// neither the file's length nor its block allocation, so the sync writes only data. Syncing a file that has grown also
// commits the file system's journal, which makes nodes that share a disk wait for each other.
//
// ahead opens its own descriptor, because tidwall keeps a private one and writes at its own offset. Zeros never extend
// past limit, where tidwall starts the next segment, so a complete segment has none. It is not safe for concurrent use.
type ahead struct {
	file  *os.File
	limit int64
	end   int64         // file length, unless records have grown past it
	next  int64         // offset at which the running zero-fill begins
	done  chan struct{} // closed when the running zero-fill ends; nil if none is running
	err   error         // sync error of the zero-fill; valid once done is closed
	full  bool          // zeros could not be written, so the file grows with its records
}

func openAhead(path string, limit int64) (*ahead, error) {
	f, err := os.OpenFile(path, os.O_WRONLY, filePermissions)
	if err != nil {
		return nil, fmt.Errorf("open segment to sync it: %w", err)
	}
	info, err := f.Stat()
	if err != nil {
		return nil, errors.Join(fmt.Errorf("read size of segment: %w", err), f.Close())
	}
	return &ahead{file: f, limit: limit, end: info.Size()}, nil
}

// makeWay blocks until records can be written up to offset size without a running zero-fill overwriting them.
func (a *ahead) makeWay(size int64) error {
	if a.done == nil || size <= a.next {
		return nil
	}
	return a.wait()
}

// wait waits for the running zero-fill, if any, and returns its error.
func (a *ahead) wait() error {
	if a.done == nil {
		return nil
	}
	<-a.done
	a.done = nil
	return a.err
}

// sync makes the file durable, and starts another zero-fill if few zeros remain. size is the offset at which the
// records end.
func (a *ahead) sync(size int64) error {
	if err := syncData(a.file); err != nil {
		return err
	}
	select {
	case <-a.done:
		if err := a.wait(); err != nil {
			return err
		}
	default:
	}
	if a.done == nil && !a.full && a.end-size < aheadLow {
		a.extend(max(a.end, size))
	}
	return nil
}

// extend starts writing one chunk of zeros at offset from, in the background.
func (a *ahead) extend(from int64) {
	to := min(from+aheadChunk, a.limit)
	if from >= to {
		return
	}
	a.next, a.end = from, to
	done := make(chan struct{})
	a.done = done
	go func() {
		defer close(done)
		a.full, a.err = writeZeros(a.file.Name(), from, to)
	}()
}

// writeZeros writes and syncs zeros in the range [from, to). full reports a lack of disk space or descriptors, which is
// not an error because writing records may still succeed. It opens a new descriptor because the kernel reports a disk
// error once per descriptor, and ahead.sync must not miss that error.
func writeZeros(path string, from, to int64) (full bool, err error) {
	f, err := os.OpenFile(path, os.O_WRONLY, filePermissions)
	if err != nil {
		return true, nil //nolint:nilerr // nothing was written, and preallocation is optional
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	for from < to {
		n, err := f.WriteAt(zeros[:min(int64(len(zeros)), to-from)], from)
		if err != nil {
			return true, nil //nolint:nilerr // an error other than a full disk recurs at the next append
		}
		from += int64(n)
	}
	if err := syncData(f); err != nil {
		return false, fmt.Errorf("sync zeros: %w", err)
	}
	return false, nil
}

// leave waits for any zero-fill and closes the file of a complete segment.
func (a *ahead) leave() error {
	if err := a.wait(); err != nil {
		return err
	}
	return a.file.Close()
}

// close truncates the file to size, which removes the trailing zeros, and closes it.
func (a *ahead) close(size int64) error {
	err := a.wait()
	if err == nil {
		err = a.file.Truncate(size)
	}
	return errors.Join(err, a.file.Close())
}
