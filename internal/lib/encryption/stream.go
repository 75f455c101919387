package encryption

import (
	"errors"
	"io"
)

// chunkSize is the size of the plaintext in each chunk of a stream but the last.
const chunkSize = 64 << 10

var errClosed = errors.New("the encrypted stream is closed")

// StreamSize returns the encrypted size of a stream with plain bytes of plaintext.
func StreamSize(plain int64) int64 { return plain + (plain/chunkSize+1)*Overhead }

// Writer encrypts a stream.
type Writer struct {
	dst    io.Writer
	chunks *Items
	next   uint64
	buffer []byte
	err    error
}

// NewWriter returns a Writer that encrypts to dst. The purpose must differ from that of every
// other stream and of all [Items] of this key. The stream is incomplete until it is closed.
func (k *Key) NewWriter(dst io.Writer, purpose string) *Writer {
	return &Writer{dst: dst, chunks: k.Items(purpose), buffer: make([]byte, 0, chunkSize+Overhead)}
}

// Write implements [io.Writer]. After an error, every call returns that error.
func (w *Writer) Write(p []byte) (int, error) {
	written := 0
	for w.err == nil && written < len(p) {
		n := min(len(p)-written, chunkSize-len(w.buffer))
		w.buffer = append(w.buffer, p[written:written+n]...)
		written += n
		if len(w.buffer) == chunkSize {
			w.writeChunk()
		}
	}
	return written, w.err
}

// Close writes the last chunk. It does not close the destination.
func (w *Writer) Close() error {
	if w.err == nil {
		w.writeChunk()
	}
	err := w.err
	if err == nil {
		w.err = errClosed
	}
	return err
}

func (w *Writer) writeChunk() {
	_, w.err = w.dst.Write(w.chunks.Encrypt(w.buffer[:0], w.buffer, w.next))
	w.buffer = w.buffer[:0]
	w.next++
}

// Reader decrypts a stream. It returns only bytes that it has authenticated, and [io.EOF] only
// at the end of a complete stream.
type Reader struct {
	src    io.Reader
	chunks *Items
	next   uint64
	buffer []byte
	unread []byte
	err    error // returned once unread is drained
}

// NewReader returns a Reader that decrypts src, which must end where the stream ends.
func (k *Key) NewReader(src io.Reader, purpose string) *Reader {
	return &Reader{src: src, chunks: k.Items(purpose), buffer: make([]byte, chunkSize+Overhead)}
}

// Read implements [io.Reader]. Its error is [io.EOF], [ErrInvalid] or an error of the source.
func (r *Reader) Read(p []byte) (int, error) {
	if len(r.unread) == 0 && r.err == nil {
		r.unread, r.err = r.readChunk()
	}
	if len(r.unread) == 0 {
		return 0, r.err
	}
	n := copy(p, r.unread)
	r.unread = r.unread[n:]
	return n, nil
}

// readChunk reads and decrypts the next chunk. It returns io.EOF together with the last chunk.
func (r *Reader) readChunk() ([]byte, error) {
	n, err := io.ReadFull(r.src, r.buffer)
	if err != nil && !errors.Is(err, io.EOF) && !errors.Is(err, io.ErrUnexpectedEOF) {
		return nil, err
	}
	plain, err := r.chunks.Decrypt(r.buffer[:0], r.buffer[:n], r.next)
	r.next++
	if err == nil && len(plain) < chunkSize {
		err = io.EOF
	}
	return plain, err
}
