package backup

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/cespare/xxhash/v2"

	"holdfast.internal/cluster/keyring"
	"holdfast.internal/internal/lib/encryption"
	"holdfast.internal/raftfsm"
	"holdfast.internal/wal"
)

const (
	magic     = "holdfast backup\n"
	maxHeader = 64 << 10

	plainFormat     = 1
	encryptedFormat = 2
)

// Errors for an invalid backup file, in addition to wal.ErrCorrupt and wal.ErrFormat.
var (
	ErrNotBackup = errors.New("not a Holdfast backup")
	ErrCutOff    = errors.New("the backup is truncated")
)

// Header is the second line of a backup file, in JSON. Fields may be added without changing Format.
type Header struct {
	Format       int       `json:"format"`
	ClusterID    string    `json:"cluster_id"`
	Node         string    `json:"node"`
	Version      string    `json:"version"` // Holdfast release that made the backup
	StateVersion uint32    `json:"state_version"`
	Time         time.Time `json:"time"`  // the backup has every write acknowledged before this time
	Index        uint64    `json:"index"` // index of the last log entry in the snapshot
	Term         uint64    `json:"term"`
	Bytes        int64     `json:"bytes"` // size of the snapshot before encryption
}

// storedHeader is the header line as it is stored: Header plus the wrapped data keys of an encrypted backup.
type storedHeader struct {
	Header
	Keys []keyring.WrappedKey `json:"keys,omitempty"`
}

// NewStream returns a backup of snapshot, and passes repair to wal.CopySnapshot. Closing the backup closes snapshot.
func NewStream(h Header, snapshot io.ReadCloser, repair func(number uint64) ([]byte, error)) io.ReadCloser {
	h.Format = plainFormat
	return produce(snapshot, func(w io.Writer) error {
		return write(w, storedHeader{Header: h}, func(w io.Writer, _ []byte) error {
			return wal.CopySnapshot(w, &pacedReader{r: snapshot}, repair)
		})
	})
}

// produce runs write in a goroutine and returns a reader of its output. It closes source when write returns.
func produce(source io.Closer, write func(io.Writer) error) io.ReadCloser {
	r, w := io.Pipe()
	s := &stream{PipeReader: r, ended: make(chan struct{})}
	go func() {
		defer close(s.ended)
		err := write(w)
		_ = w.CloseWithError(errors.Join(err, source.Close())) // never fails
	}()
	return s
}

// stream is a pipe reader whose Close waits for the writing goroutine to exit.
type stream struct {
	*io.PipeReader
	ended chan struct{}
}

func (s *stream) Close() error {
	err := s.PipeReader.Close()
	<-s.ended
	return err
}

// write writes a backup to w: the magic line, the header, the output of contents, and the checksum.
func write(w io.Writer, h storedHeader, contents func(w io.Writer, head []byte) error) error {
	head := bytes.NewBufferString(magic)
	if err := json.NewEncoder(head).Encode(h); err != nil {
		return err
	}
	sum := xxhash.New()
	summed := io.MultiWriter(w, sum)
	if _, err := summed.Write(head.Bytes()); err != nil {
		return err
	}
	if err := contents(summed, head.Bytes()); err != nil {
		return err
	}
	_, err := w.Write(sum.Sum(nil))
	return err
}

// Reader reads the snapshot in a backup. Read returns io.EOF only if the checksum matches.
type Reader struct {
	Header Header
	// Progress, if not nil, is called with how many of Header.Bytes have been read. An error from it aborts the read.
	Progress func(done int64) error
	// Services decodes the state for Verify and Restore. If it is nil, SQS, SNS and IAM are used.
	Services *raftfsm.Registry
	// Inspect, which may be nil, is called by Verify with the decoded state.
	Inspect func(raftfsm.View)

	r    *bufio.Reader
	head []byte // raw bytes of the magic and header lines
	tail []byte // raw bytes after the snapshot; set once the snapshot has been read
	sum  *xxhash.Digest
	size int64 // stored size of the snapshot, including any encryption overhead
	done int64
	err  error

	keys       []keyring.WrappedKey
	masterKeys *keyring.Ring
	snapshot   io.Reader // plaintext snapshot; set by prepare
}

// NewReader reads the header of a backup.
func NewReader(source io.Reader) (*Reader, error) {
	r := &Reader{r: bufio.NewReaderSize(source, maxHeader), sum: xxhash.New()}
	if err := readMagic(r.r); err != nil {
		return nil, err
	}
	line, err := r.r.ReadSlice('\n')
	if err != nil && !errors.Is(err, bufio.ErrBufferFull) { // an overlong line fails below as invalid JSON
		return nil, cutOff(err)
	}
	var stored storedHeader
	if err := json.Unmarshal(line, &stored); err != nil {
		return nil, fmt.Errorf("%w: header: %w", wal.ErrCorrupt, err)
	}
	r.Header, r.keys, r.size = stored.Header, stored.Keys, stored.Bytes
	if err := wal.CheckFormat("the backup", r.Header.Format, plainFormat, encryptedFormat); err != nil {
		return nil, err
	}
	if r.Header.Encrypted() {
		r.size = encryption.StreamSize(r.Header.Bytes)
	}
	if r.Header.Bytes <= 0 || r.size <= 0 { // r.size can be negative after an overflow
		return nil, fmt.Errorf("%w: header: invalid snapshot size of %d bytes", wal.ErrCorrupt, r.Header.Bytes)
	}
	r.head = append([]byte(magic), line...)
	_, _ = r.sum.Write(r.head) // never fails
	return r, nil
}

func readMagic(r io.Reader) error {
	got, err := io.ReadAll(io.LimitReader(r, int64(len(magic))))
	if err == nil && string(got) != magic {
		return ErrNotBackup
	}
	return cutOff(err)
}

// storedReader reads the snapshot's stored bytes without decrypting them.
type storedReader struct{ *Reader }

func (r storedReader) Read(p []byte) (int, error) {
	left := r.size - r.done
	if left == 0 && r.err == nil {
		r.err = r.end()
	}
	if r.err != nil {
		return 0, r.err
	}
	n, err := r.r.Read(p[:min(int64(len(p)), left)])
	_, _ = r.sum.Write(p[:n]) // never fails
	r.done += int64(n)
	if r.err = cutOff(err); r.err == nil && r.Progress != nil {
		r.err = r.Progress(min(r.done, r.Header.Bytes))
	}
	return n, r.err
}

// end reads the trailer, if any, and the checksum after the snapshot. It returns io.EOF if the checksum matches.
func (r *Reader) end() (err error) {
	trailer := 0
	if r.Header.Encrypted() {
		trailer = trailerSize
	}
	size := trailer + r.sum.Size()
	switch r.tail, err = io.ReadAll(io.LimitReader(r.r, int64(size)+1)); {
	case err != nil:
		return cutOff(err)
	case len(r.tail) < size:
		return ErrCutOff
	}
	_, _ = r.sum.Write(r.tail[:trailer]) // never fails
	if !bytes.Equal(r.tail[trailer:], r.sum.Sum(nil)) {
		return fmt.Errorf("%w: the backup does not end with its checksum", wal.ErrCorrupt)
	}
	return io.EOF
}

func cutOff(err error) error {
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return ErrCutOff
	}
	return err
}
