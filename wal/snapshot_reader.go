package wal

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"sync"
)

// A snapshot with segments is sent to another node as one transfer stream: the magic bytes, the state's size and its
// xxhash64 (8 bytes each), the state, and a body stream of all its segments.
const (
	transferMagic  = transferName + "\x01" // the last byte is the version
	transferName   = "HFSNAP\x00"
	transferHeader = int64(len(transferMagic)) + 8 + 8
)

var errNoSegments = errors.New("the snapshot store was opened without the segments")

// checkTransfer reports whether head is the start of a transfer stream. An unknown version is ErrFormat, so that the
// stream is not mistaken for a plain state.
func checkTransfer(head []byte) (bool, error) {
	if string(head[:len(transferName)]) != transferName {
		return false, nil
	}
	version := int(transferMagic[len(transferName)])
	return true, CheckFormat("snapshot stream", int(head[len(transferName)]), version, version)
}

// transferSize returns the exact size of the snapshot's transfer stream in bytes.
func (f finishedSnapshot) transferSize() int64 {
	size := transferHeader + f.plain.size + int64(len(endFrame(0)))
	for _, s := range f.segments {
		size += f.readerOf(s).size()
	}
	return size
}

func (f finishedSnapshot) readerOf(s *bodySegment) *segmentReader {
	return &segmentReader{segment: s, substitute: f.substitutes[s]}
}

// snapshotReader is an open snapshot. Read produces the transfer stream for another node. The snapshot's files are kept
// until Close.
type snapshotReader struct {
	store    *Segments // nil if opened without Segments; only StateReader works then
	segments []*bodySegment
	state    io.ReadCloser
	size     int64 // size of the state in bytes
	stream   io.Reader
	closing  sync.Once
	closed   error
}

func newSnapshotReader(store *Segments, f finishedSnapshot, state io.ReadCloser) *snapshotReader {
	plain := f.plain
	r := &snapshotReader{store: store, segments: f.segments, state: state, size: plain.size}
	if store == nil {
		r.stream = failingReader{errNoSegments}
		return r
	}
	header := binary.LittleEndian.AppendUint64([]byte(transferMagic), uint64(plain.size))
	header = binary.LittleEndian.AppendUint64(header, plain.sum)
	parts := []io.Reader{bytes.NewReader(header), io.LimitReader(state, plain.size)}
	var count uint64
	for _, s := range f.segments {
		part := f.readerOf(s)
		parts = append(parts, part)
		count += uint64(part.count())
	}
	r.stream = io.MultiReader(append(parts, bytes.NewReader(endFrame(count)))...)
	return r
}

// Read reads from the transfer stream.
func (r *snapshotReader) Read(p []byte) (int, error) { return r.stream.Read(p) }

// Close closes the state file and releases the segments.
func (r *snapshotReader) Close() error {
	r.closing.Do(func() {
		r.closed = r.state.Close()
		if r.store != nil {
			r.store.release(r.segments)
		}
	})
	return r.closed
}

// StateReader returns a reader of the state alone, for a node that restores its own snapshot. Segments.OpenGeneration
// accepts it in place of a body stream. It shares its read position with r, and closing either closes both.
func (r *snapshotReader) StateReader() io.ReadCloser {
	return &stateReader{Reader: io.LimitReader(r.state, r.size), snapshot: r}
}

type stateReader struct {
	io.Reader
	snapshot *snapshotReader
}

func (r *stateReader) Close() error { return r.snapshot.Close() }

type failingReader struct{ err error }

func (r failingReader) Read([]byte) (int, error) { return 0, r.err }

// StateOf skips the transfer header, if any, of a snapshot sent by another node, and returns a reader positioned at the
// state.
func StateOf(stream io.Reader) (io.Reader, error) {
	head := make([]byte, transferHeader)
	if _, err := io.ReadFull(stream, head); err != nil {
		return nil, fmt.Errorf("read snapshot header: %w", err)
	}
	if transfer, err := checkTransfer(head); transfer {
		return stream, err
	}
	return io.MultiReader(bytes.NewReader(head), stream), nil
}
