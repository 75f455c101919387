package backup

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"holdfast.internal/cluster/keyring"
	"holdfast.internal/internal/lib/encryption"
	"holdfast.internal/wal"
)

// trailerSize is the size in bytes of the count of damaged bodies that follows an encrypted snapshot. The count is
// stored because a client without the key cannot compute it.
const trailerSize = 8

// Encrypted reports whether reading the snapshot requires a master key.
func (h Header) Encrypted() bool { return h.Format == encryptedFormat }

// streamPurpose binds an encrypted snapshot to its header, which is not encrypted.
func streamPurpose(head []byte) string { return string(head) }

// NewEncryptedStream is NewStream for a backup that is encrypted with a new data key. Any one
// of the master keys decrypts it.
func NewEncryptedStream(h Header, masterKeys *keyring.Ring, snapshot io.ReadCloser, repair func(number uint64) ([]byte, error)) io.ReadCloser {
	key := encryption.NewKey()
	h.Format = encryptedFormat
	plain := repairedSnapshot(snapshot, repair)
	return produce(plain, func(w io.Writer) error {
		return write(w, storedHeader{h, masterKeys.Wrap(key)}, func(w io.Writer, head []byte) error {
			encrypted := key.NewWriter(w, streamPurpose(head))
			damaged, err := wal.VerifySnapshot(io.TeeReader(plain, encrypted), nil)
			if err != nil {
				return err
			}
			if err := encrypted.Close(); err != nil {
				return err
			}
			return binary.Write(w, binary.BigEndian, damaged)
		})
	})
}

// repairedSnapshot returns the output of wal.CopySnapshot as a stream.
func repairedSnapshot(snapshot io.ReadCloser, repair func(number uint64) ([]byte, error)) io.ReadCloser {
	return produce(snapshot, func(w io.Writer) error { return wal.CopySnapshot(w, &pacedReader{r: snapshot}, repair) })
}

// Unlock supplies the master keys for Read, Verify and Restore. A backup that is not encrypted
// needs none, and neither does File.Save.
func (r *Reader) Unlock(masterKeys *keyring.Ring) error {
	r.masterKeys = masterKeys
	return r.prepare()
}

// prepare sets r.snapshot to a reader of the plaintext snapshot, unless it is already set.
func (r *Reader) prepare() error {
	switch {
	case r.snapshot != nil:
	case r.Header.Encrypted():
		key, err := r.masterKeys.Unwrap(r.keys...)
		if err != nil {
			return err
		}
		r.snapshot = key.NewReader(storedReader{r}, streamPurpose(r.head))
	default:
		r.snapshot = storedReader{r}
	}
	return nil
}

// Read reads the snapshot, decrypted if necessary.
func (r *Reader) Read(p []byte) (int, error) {
	if err := r.prepare(); err != nil {
		return 0, err
	}
	n, err := r.snapshot.Read(p)
	if errors.Is(err, encryption.ErrInvalid) {
		err = fmt.Errorf("%w: %w", wal.ErrCorrupt, err)
	}
	return n, err
}

// check copies the stored snapshot to w, verifies it, and returns the number of damaged bodies. For an encrypted
// snapshot, it can verify only the backup's checksum, and takes the number from the trailer.
func (r *Reader) check(w io.Writer) (damaged uint64, err error) {
	if !r.Header.Encrypted() {
		return wal.VerifySnapshot(io.TeeReader(storedReader{r}, w), nil)
	}
	if _, err := io.Copy(w, storedReader{r}); err != nil {
		return 0, err
	}
	return binary.BigEndian.Uint64(r.tail), nil
}
