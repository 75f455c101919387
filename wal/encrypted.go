package wal

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/cespare/xxhash/v2"
	"github.com/hashicorp/raft"

	"holdfast.internal/internal/lib/encryption"
)

// The purposes from which subkeys are derived. They are part of the stored format.
const (
	purposeLog    = "log"
	purposeBodies = "bodies"
	purposeMeta   = "snapshot meta"
	purposeState  = "state " // followed by the snapshot ID
)

var errNoKey = errors.New("it is encrypted, but no key was given")

// checkKey returns ErrFormat if path is encrypted and key is nil, or if path is not encrypted and key is set.
func checkKey(path string, encrypted bool, key *encryption.Key) error {
	switch {
	case encrypted && key == nil:
		return fmt.Errorf("%s: %w: %w", path, ErrFormat, errNoKey)
	case !encrypted && key != nil:
		return fmt.Errorf("%s: %w: it is not encrypted, but a key was given", path, ErrFormat)
	}
	return nil
}

// entryCipher encrypts the Data and Extensions of log entries. A nil entryCipher leaves
// them as they are. It is not safe for concurrent use.
type entryCipher struct {
	items     *encryption.Items
	encrypted raft.Log // the result of encrypt, whose buffers are reused
}

// Field IDs that are bound into the encryption context of an entry's Data and Extensions.
const (
	fieldData = iota
	fieldExtensions
)

func newEntryCipher(key *encryption.Key) *entryCipher {
	if key == nil {
		return nil
	}
	return &entryCipher{items: key.Items(purposeLog)}
}

// encrypt returns e in its stored form. The result is valid until the next call.
func (c *entryCipher) encrypt(e *raft.Log) *raft.Log {
	if c == nil {
		return e
	}
	buffer := c.encrypted.Data[:0]
	if cap(buffer) > maxEncodeKept {
		buffer = nil
	}
	c.encrypted = *e
	c.encrypted.Data = c.items.Encrypt(buffer, e.Data, e.Index, e.Term, uint64(e.Type), fieldData)
	if len(e.Extensions) > 0 {
		c.encrypted.Extensions = c.items.Encrypt(nil, e.Extensions, e.Index, e.Term, uint64(e.Type), fieldExtensions)
	}
	return &c.encrypted
}

// decrypt reverses encrypt in place, for an entry whose checksum has been verified.
func (c *entryCipher) decrypt(e *raft.Log) (err error) {
	if c == nil {
		return nil
	}
	if e.Data, err = c.decryptField(e, e.Data, fieldData); err == nil && len(e.Extensions) > 0 {
		e.Extensions, err = c.decryptField(e, e.Extensions, fieldExtensions)
	}
	if err != nil {
		return fmt.Errorf("%w: %w; %s", ErrCorrupt, err, advice)
	}
	return nil
}

func (c *entryCipher) decryptField(e *raft.Log, item []byte, field uint64) ([]byte, error) {
	plain, err := c.items.Decrypt(item[:0], item, e.Index, e.Term, uint64(e.Type), field)
	return nonEmpty(slices.Clip(plain)), err
}

// bodyCipher converts between bodies and the frames of a segment. The zero value is for
// plain segments. It is safe for concurrent use.
type bodyCipher struct{ items *encryption.Items }

func newBodyCipher(key *encryption.Key) bodyCipher {
	if key == nil {
		return bodyCipher{}
	}
	return bodyCipher{key.Items(purposeBodies)}
}

// overhead returns how many bytes encryption adds to a frame. Frames in streams are never encrypted.
func (c bodyCipher) overhead() int {
	if c.items == nil {
		return 0
	}
	return encryption.Overhead
}

// frame encodes a body as a segment frame, reusing buffer if it is large enough.
func (c bodyCipher) frame(buffer []byte, number uint64, body []byte) []byte {
	frame := slices.Grow(buffer[:0], frameHeader+len(body)+c.overhead())[:frameHeader]
	if c.items == nil {
		frame = append(frame, body...)
	} else {
		frame = c.items.Encrypt(frame, body, number)
	}
	putFrameHeader(frame, number, frame[frameHeader:])
	return frame
}

// body verifies a stored frame and returns its body, which it decrypts in place.
func (c bodyCipher) body(number uint64, frame []byte) (body []byte, err error) {
	if err := verifyFrame(frame, number); err != nil {
		return nil, err
	}
	body = frame[frameHeader:]
	if c.items != nil {
		body, err = c.items.Decrypt(body[:0], body, number)
	}
	return slices.Clip(body), err
}

// toStream converts a segment frame, in place, to the plaintext frame of a body stream.
func (c bodyCipher) toStream(number uint64, frame []byte) []byte {
	if c.items == nil {
		return frame
	}
	body, err := c.body(number, frame)
	frame = frame[:len(frame)-c.overhead()]
	if err != nil {
		return zeroFrame(number, frame)
	}
	putFrameHeader(frame, number, body)
	return frame
}

// damagedFrame returns what to store for a frame that arrived damaged. Most of such a frame
// is still plaintext, so an encrypted segment gets zeros, at the size that Repair expects.
func (c bodyCipher) damagedFrame(number uint64, frame []byte) []byte {
	if c.items == nil {
		return frame
	}
	return zeroFrame(number, make([]byte, len(frame)+c.overhead()))
}

// zeroFrame overwrites frame with a body of zeros and a wrong checksum.
func zeroFrame(number uint64, frame []byte) []byte {
	clear(frame)
	putFrameHeader(frame, number, frame[frameHeader:])
	frame[atFrameSum] ^= 0xff
	return frame
}

// plainState describes the state of a snapshot as the state machine wrote it.
type plainState struct {
	size int64
	sum  uint64 // xxhash64
}

// stateEncrypter encrypts a state on its way to state.bin.
type stateEncrypter struct {
	key    *encryption.Key
	stream *encryption.Writer
	size   int64
	sum    *xxhash.Digest
}

func newStateEncrypter(key *encryption.Key, id string, stored io.Writer) *stateEncrypter {
	return &stateEncrypter{key: key, stream: key.NewWriter(stored, purposeState+id), sum: xxhash.New()}
}

// Write implements io.Writer.
func (e *stateEncrypter) Write(p []byte) (int, error) {
	n, err := e.stream.Write(p)
	_, _ = e.sum.Write(p[:n])
	e.size += int64(n)
	return n, err
}

// encryptedMeta returns the value of snapshotMeta.Encrypted. The value is bound to the checksum of state.bin, so
// verifying that checksum is enough to detect a changed file.
func (e *stateEncrypter) encryptedMeta(index, storedSum uint64) []byte {
	plain := binary.LittleEndian.AppendUint64(nil, uint64(e.size))
	plain = binary.LittleEndian.AppendUint64(plain, e.sum.Sum64())
	return e.key.Items(purposeMeta).Encrypt(nil, plain, index, storedSum)
}

// plainState checks key against the snapshot in dir, and returns the size and checksum of its plaintext state.
func (m snapshotMeta) plainState(dir string, key *encryption.Key) (plainState, error) {
	path := filepath.Join(dir, m.ID, metaFile)
	if err := checkKey(path, m.isEncrypted(), key); err != nil {
		return plainState{}, err
	}
	storedSum, err := strconv.ParseUint(m.Checksum, 16, 64)
	if err != nil {
		return plainState{}, corrupt(path, 0, "%v", err)
	}
	if key == nil {
		return plainState{m.Size, storedSum}, nil
	}
	plain, err := key.Items(purposeMeta).Decrypt(nil, m.Encrypted, m.Index, storedSum)
	if err != nil {
		return plainState{}, corrupt(path, 0, "%v", err)
	}
	return plainState{int64(binary.LittleEndian.Uint64(plain)), binary.LittleEndian.Uint64(plain[8:])}, nil
}

// decryptState wraps a snapshot's state.bin in a decrypting reader, unless key is nil.
func decryptState(stored io.ReadCloser, id string, key *encryption.Key) io.ReadCloser {
	if key == nil {
		return stored
	}
	return stateDecrypter{stored, key.NewReader(stored, purposeState+id), id}
}

type stateDecrypter struct {
	io.Closer
	stream io.Reader
	id     string
}

// Read implements io.Reader.
func (d stateDecrypter) Read(p []byte) (int, error) {
	n, err := d.stream.Read(p)
	if errors.Is(err, encryption.ErrInvalid) {
		err = fmt.Errorf("%w: %s of snapshot %s: %w", ErrCorrupt, stateFile, d.id, err)
	}
	return n, err
}
