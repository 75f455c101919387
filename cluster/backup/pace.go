package backup

import (
	"io"
	"os"
	"time"
)

// A backup may share a disk with the Raft log, whose fsync waits behind all queued I/O. Backups are therefore read and
// written in small pieces, each followed by a sleep of twice the time that the piece took.
const (
	pieceSize = 256 << 10
	maxRest   = 20 * time.Millisecond
)

// paced calls work, and then sleeps for twice as long as the call took, up to maxRest.
//
//nolint:forbidigo // measures real disk time, which a fake clock cannot
func paced(work func() (int, error)) (int, error) {
	began := time.Now()
	n, err := work()
	time.Sleep(min(2*time.Since(began), maxRest))
	return n, err
}

// pacedReader reads from r in pieces of pieceSize, and sleeps after each piece.
type pacedReader struct {
	r      io.Reader
	piece  [pieceSize]byte
	unread []byte
	err    error
}

func (r *pacedReader) Read(p []byte) (int, error) {
	if len(r.unread) == 0 && r.err == nil {
		var n int
		n, r.err = paced(func() (int, error) { return io.ReadFull(r.r, r.piece[:]) })
		if r.unread = r.piece[:n]; r.err == io.ErrUnexpectedEOF { //nolint:errorlint // ReadFull returns it unwrapped for the last piece
			r.err = io.EOF
		}
	}
	if len(r.unread) == 0 {
		return 0, r.err
	}
	n := copy(p, r.unread)
	r.unread = r.unread[n:]
	return n, nil
}

// pacedFile syncs every write and evicts it from the page cache, so that a backup does not displace cached messages.
type pacedFile struct{ f *os.File }

func (w pacedFile) Write(p []byte) (int, error) {
	return paced(func() (int, error) {
		n, err := w.f.Write(p)
		if err == nil {
			err = w.f.Sync()
		}
		dropPages(w.f)
		return n, err
	})
}
