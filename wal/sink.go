package wal

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math"
	"path/filepath"
	"sync"

	"github.com/cespare/xxhash/v2"

	"holdfast.internal/failpoint"
)

// pieceSize is the number of snapshot bytes written between syncs. A single 32 MiB write raised the p99 of the log's
// fsync from 0.35 ms to 7.5 ms; writing in pieces raised it only to 1.3 ms.
const pieceSize = 1 << 20

var (
	errCancelled = errors.New("snapshot was canceled")

	// errUnsettled means that a snapshot may or may not exist at the next start.
	errUnsettled = errors.New("the snapshot was renamed, but the rename may not be durable")
)

// sink writes one snapshot. Write receives either the local state machine's state or a snapshot stream from another
// node, and must be called from one goroutine. After the first Close or Cancel, further calls of either do nothing.
type sink struct {
	store *Snapshots
	dir   string // snapshot directory, ending in tmpSuffix

	mu       sync.Mutex
	meta     snapshotMeta
	head     []byte // first bytes written, buffered until they show whether this is a transfer stream
	state    *stateWriter
	bodies   bodySet // nil if the snapshot has no segments; any bodies are then in the state
	incoming *incoming
	done     bool
	result   error // result of the first Close or Cancel
}

// bodySet is the part of a snapshot that is stored in segments. Exactly one of commit and abandon is called.
type bodySet interface {
	segments() []*bodySegment // the segments that the snapshot's manifest lists
	substitutes() substitutes
	commit()  // called once the snapshot is durable
	abandon() // called if the snapshot will never be durable
}

func newSink(s *Snapshots, m snapshotMeta) (*sink, error) {
	k := &sink{store: s, dir: filepath.Join(s.dir, m.ID+tmpSuffix), meta: m}
	f := s.options.files
	if err := makeDir(f, s.dir); err != nil { // the directory may have been deleted
		return nil, err
	}
	if err := f.mkdir(k.dir); err != nil {
		return nil, err
	}
	out, err := f.create(filepath.Join(k.dir, stateFile))
	if err != nil {
		return nil, errors.Join(err, f.removeAll(k.dir))
	}
	k.state = &stateWriter{out: out, pace: s.pace, checksum: xxhash.New(), piece: make([]byte, 0, pieceSize)}
	if key := s.options.Key; key != nil {
		k.state.encrypter = newStateEncrypter(key, m.ID, writerFunc(k.state.store))
	}
	return k, nil
}

// ID returns the name of the snapshot.
func (k *sink) ID() string { return k.meta.ID }

// Write adds p to the snapshot.
func (k *sink) Write(p []byte) (int, error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	switch {
	case k.done:
		return 0, ErrClosed
	case k.incoming != nil:
		return k.incoming.Write(p)
	case k.state.begun || k.store.options.Segments == nil:
		return k.state.Write(p)
	}
	k.head = append(k.head, p...)
	if len(k.head) < len(transferMagic) {
		return len(p), nil
	}
	head := k.head
	k.head = nil
	isTransfer, err := checkTransfer(head)
	switch {
	case err != nil:
		k.state.failed = err
	case isTransfer:
		k.incoming = receive(k.store.options.Segments, k.state)
		_, err = k.incoming.Write(head)
	default:
		_, err = k.state.Write(head)
	}
	return len(p), err
}

// attach makes the segments of r part of the snapshot. The sink becomes responsible for committing or abandoning r.
func (k *sink) attach(r *round) error {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.done || k.bodies != nil || k.incoming != nil {
		r.abandon()
		return ErrClosed
	}
	k.bodies = r
	return nil
}

// Close makes the snapshot durable and visible. On failure it removes the snapshot and returns the error, which is
// ErrStaleSnapshot if a newer snapshot exists.
func (k *sink) Close() error {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.done {
		return k.result
	}
	k.done = true
	freed, err := k.publish()
	if err != nil {
		k.result = fmt.Errorf("close snapshot %s: %w", k.meta.ID, err)
	}
	switch {
	case err == nil:
		k.endBodies(true)
	case errors.Is(err, errUnsettled): // keep the segments, because the snapshot may be durable
	default:
		k.result = errors.Join(k.result, k.store.options.files.removeAll(k.dir))
		k.endBodies(false)
	}
	if len(freed) > 0 {
		k.store.options.Segments.release(freed)
	}
	return k.result
}

// publish finishes the snapshot and makes it the newest. It returns the previous snapshot's segments, which the caller
// must release.
func (k *sink) publish() (freed []*bodySegment, err error) {
	if err := k.finish(); err != nil {
		return nil, err
	}
	finished := finishedSnapshot{snapshotMeta: k.meta}
	if finished.plain, err = k.meta.plainState(k.store.dir, k.store.options.Key); err != nil {
		return nil, err
	}
	if k.bodies != nil {
		finished.segments = k.bodies.segments()
		finished.substitutes = k.bodies.substitutes()
	}
	return k.store.publish(finished)
}

func (k *sink) endBodies(durable bool) {
	switch {
	case k.bodies == nil:
	case durable:
		k.bodies.commit()
	default:
		k.bodies.abandon()
	}
	k.bodies = nil
}

// finish writes and syncs the snapshot's files in its temporary directory.
func (k *sink) finish() error {
	var err error
	if k.incoming != nil {
		k.bodies, err = k.incoming.end(io.EOF)
	} else if len(k.head) > 0 {
		_, err = k.state.Write(k.head)
	}
	if err := errors.Join(err, k.state.finish()); err != nil {
		return err
	}
	k.meta.Size = k.state.written
	k.meta.Checksum = formatChecksum(k.state.checksum.Sum64())
	if e := k.state.encrypter; e != nil {
		k.meta.Encrypted = e.encryptedMeta(k.meta.Index, k.state.checksum.Sum64())
	}
	k.meta.Format = k.meta.format()
	if k.bodies != nil {
		if err := k.writeManifest(); err != nil {
			return fmt.Errorf("write %s: %w", manifestFile, err)
		}
	}
	if err := k.writeMeta(); err != nil {
		return fmt.Errorf("write %s: %w", metaFile, err)
	}
	return k.store.options.files.syncDir(k.dir)
}

func (k *sink) writeManifest() error {
	data, sum, err := newManifest(k.bodies.segments()).encode()
	if err != nil {
		return err
	}
	k.meta.Manifest = sum
	return k.writeFile(manifestFile, data)
}

func (k *sink) writeMeta() error {
	sum, err := k.meta.checksum()
	if err != nil {
		return err
	}
	k.meta.MetaChecksum = sum
	b, err := k.meta.encode()
	if err != nil {
		return err
	}
	return k.writeFile(metaFile, b)
}

func (k *sink) writeFile(name string, data []byte) error {
	f, err := k.store.options.files.create(filepath.Join(k.dir, name))
	if err != nil {
		return err
	}
	if _, err := f.Write(data); err != nil {
		return errors.Join(err, f.Close())
	}
	return errors.Join(f.Sync(), f.Close())
}

// Cancel aborts the snapshot and removes its files.
func (k *sink) Cancel() error {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.done {
		return nil
	}
	k.done, k.result = true, errCancelled
	if k.incoming != nil {
		k.bodies, _ = k.incoming.end(errCancelled)
	}
	k.endBodies(false)
	err := errors.Join(k.state.out.Close(), k.store.options.files.removeAll(k.dir))
	if err != nil {
		return fmt.Errorf("cancel snapshot %s: %w", k.meta.ID, err)
	}
	return nil
}

// stateWriter writes state.bin, syncing after every pieceSize bytes.
type stateWriter struct {
	out       file
	pace      func(write func() error) error
	encrypter *stateEncrypter // nil if the state is not encrypted
	begun     bool            // Write has received at least one byte
	checksum  *xxhash.Digest  // running checksum of the file's bytes
	piece     []byte          // buffered bytes not yet written
	written   int64
	failed    error
}

type writerFunc func(p []byte) (int, error)

// Write implements io.Writer.
func (f writerFunc) Write(p []byte) (int, error) { return f(p) }

// Write appends p to the state, encrypting it if there is a key.
func (w *stateWriter) Write(p []byte) (n int, err error) {
	defer failpoint.Pass(failpoint.SnapshotWrite)
	w.begun = w.begun || len(p) > 0
	if w.encrypter != nil && w.failed == nil {
		return w.encrypter.Write(p)
	}
	return w.store(p)
}

// store appends p to the file without encrypting it.
func (w *stateWriter) store(p []byte) (n int, err error) {
	for len(p) > 0 && w.failed == nil {
		m := min(len(p), pieceSize-len(w.piece))
		w.piece = append(w.piece, p[:m]...)
		p, n = p[m:], n+m
		if len(w.piece) == pieceSize {
			w.failed = w.writePiece()
		}
	}
	return n, w.failed
}

func (w *stateWriter) writePiece() error {
	err := w.pace(func() error {
		if _, err := w.out.Write(w.piece); err != nil {
			return err
		}
		return w.out.Sync()
	})
	if err != nil {
		return fmt.Errorf("write snapshot: %w", err)
	}
	_, _ = w.checksum.Write(w.piece)
	w.written += int64(len(w.piece))
	w.piece = w.piece[:0]
	return nil
}

// finish flushes the buffered bytes and closes the file.
func (w *stateWriter) finish() error {
	if w.failed == nil && w.encrypter != nil {
		w.failed = w.encrypter.stream.Close()
	}
	if w.failed == nil && len(w.piece) > 0 {
		w.failed = w.writePiece()
	}
	return errors.Join(w.failed, w.out.Close())
}

// incoming splits a snapshot stream from another node into a state file and segments. A goroutine reads the stream from
// a pipe.
type incoming struct {
	*io.PipeWriter
	store  *Segments
	made   []*bodySegment
	failed error
	ended  chan struct{}
}

func receive(store *Segments, state *stateWriter) *incoming {
	r, w := io.Pipe()
	i := &incoming{PipeWriter: w, store: store, ended: make(chan struct{})}
	go func() {
		defer close(i.ended)
		i.failed = i.read(r, state)
		_ = r.CloseWithError(i.failed) // always returns nil
	}()
	return i
}

func (i *incoming) read(r io.Reader, state *stateWriter) error {
	var header [transferHeader]byte
	if err := readFull(r, header[:]); err != nil {
		return err
	}
	size := binary.LittleEndian.Uint64(header[len(transferMagic):])
	if size > math.MaxInt64 {
		return fmt.Errorf("%w: invalid state size of %d bytes", ErrCorrupt, size)
	}
	sum := xxhash.New()
	switch _, err := io.CopyN(state, io.TeeReader(r, sum), int64(size)); {
	case errors.Is(err, io.EOF):
		return fmt.Errorf("%w: the stream is truncated", ErrCorrupt)
	case err != nil:
		return fmt.Errorf("receive state: %w", err)
	case sum.Sum64() != binary.LittleEndian.Uint64(header[len(transferMagic)+8:]):
		return fmt.Errorf("%w: state: %w", ErrCorrupt, errChecksum)
	}
	var err error
	if i.made, err = i.store.readBodies(r, endOfStream, (*segmentRoll).addDamaged); err != nil {
		return fmt.Errorf("receive bodies: %w", err)
	}
	if n, err := io.Copy(io.Discard, r); err != nil || n > 0 {
		i.abandon()
		return errors.Join(err, fmt.Errorf("%w: %d unexpected bytes after the bodies", ErrCorrupt, n))
	}
	return nil
}

// end closes the pipe with cause, which is io.EOF for a complete stream, and waits for the reading goroutine's result.
func (i *incoming) end(cause error) (bodySet, error) {
	_ = i.CloseWithError(cause) // always returns nil
	<-i.ended
	if i.failed != nil {
		return nil, i.failed
	}
	return i, nil
}

func (i *incoming) segments() []*bodySegment { return i.made }

func (i *incoming) substitutes() substitutes { return nil }

// commit drops the receiver's references. The snapshot, which Raft restores next, holds its own.
func (i *incoming) commit() { i.store.release(i.made) }

func (i *incoming) abandon() { i.store.release(i.made) }
