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

	"holdfast.internal/wal"
)

const (
	magic     = "holdfast backup\n"
	format    = 1
	maxHeader = 64 << 10
)

// The ways in which a file can be wrong, besides wal.ErrCorrupt and wal.ErrFormat.
var (
	ErrNotBackup = errors.New("not a Holdfast backup")
	ErrCutOff    = errors.New("the backup is truncated")
)

// Header is the second line of a backup. Fields may be added within a format.
type Header struct {
	Format       int       `json:"format"`
	ClusterID    string    `json:"cluster_id"`
	Node         string    `json:"node"`
	Version      string    `json:"version"` // of the program
	StateVersion uint32    `json:"state_version"`
	Time         time.Time `json:"time"`  // all that was acknowledged before is in the backup
	Index        uint64    `json:"index"` // of the last entry
	Term         uint64    `json:"term"`
	Bytes        int64     `json:"bytes"` // of the snapshot
}

// NewStream returns a backup of a snapshot; mend is that of wal.CopySnapshot. Closing it
// closes the snapshot.
func NewStream(h Header, snapshot io.ReadCloser, mend func(number uint64) ([]byte, error)) io.ReadCloser {
	r, w := io.Pipe()
	s := &stream{PipeReader: r, ended: make(chan struct{})}
	go func() {
		defer close(s.ended)
		err := write(w, h, &pacedReader{r: snapshot}, mend)
		_ = w.CloseWithError(errors.Join(err, snapshot.Close())) // never fails
	}()
	return s
}

type stream struct {
	*io.PipeReader
	ended chan struct{}
}

func (s *stream) Close() error {
	err := s.PipeReader.Close()
	<-s.ended
	return err
}

func write(w io.Writer, h Header, snapshot io.Reader, mend func(number uint64) ([]byte, error)) error {
	sum := xxhash.New()
	summed := io.MultiWriter(w, sum)
	if _, err := io.WriteString(summed, magic); err != nil {
		return err
	}
	h.Format = format
	if err := json.NewEncoder(summed).Encode(h); err != nil {
		return err
	}
	if err := wal.CopySnapshot(summed, snapshot, mend); err != nil {
		return err
	}
	_, err := w.Write(sum.Sum(nil))
	return err
}

// Reader reads the snapshot in a backup. It ends with io.EOF only if the checksum is right.
type Reader struct {
	Header Header
	// Progress, which may be nil, hears how many of Header.Bytes are read. Its error ends
	// the reading.
	Progress func(done int64) error

	r    *bufio.Reader
	head []byte // magic and header, as they came
	sum  *xxhash.Digest
	done int64
	err  error
}

// NewReader reads the header of a backup.
func NewReader(source io.Reader) (*Reader, error) {
	r := &Reader{r: bufio.NewReaderSize(source, maxHeader), sum: xxhash.New()}
	if err := readMagic(r.r); err != nil {
		return nil, err
	}
	line, err := r.r.ReadSlice('\n')
	if err != nil && !errors.Is(err, bufio.ErrBufferFull) { // such a line is no JSON
		return nil, cutOff(err)
	}
	if err := json.Unmarshal(line, &r.Header); err != nil {
		return nil, fmt.Errorf("%w: header: %w", wal.ErrCorrupt, err)
	}
	if err := wal.CheckFormat("the backup", r.Header.Format, 1, format); err != nil {
		return nil, err
	}
	if r.Header.Bytes <= 0 {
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

func (r *Reader) Read(p []byte) (int, error) {
	left := r.Header.Bytes - r.done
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
		r.err = r.Progress(r.done)
	}
	return n, r.err
}

// end reads what follows the snapshot.
func (r *Reader) end() error {
	want := r.sum.Sum(nil)
	got, err := io.ReadAll(io.LimitReader(r.r, int64(len(want))+1))
	switch {
	case err != nil:
		return cutOff(err)
	case len(got) < len(want):
		return ErrCutOff
	case !bytes.Equal(got, want):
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
