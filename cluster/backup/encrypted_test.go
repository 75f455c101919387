package backup_test

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/cespare/xxhash/v2"

	"holdfast.internal/cluster/backup"
	"holdfast.internal/cluster/keyring"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/wal"
)

// Master keys. The encrypted backups in testdata use zeroKey.
const (
	zeroKey  = "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA="
	otherKey = "AQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQE="
)

func masterKeys(t *testing.T, lines ...string) *keyring.Ring {
	t.Helper()
	ring, err := keyring.Parse(strings.Join(lines, "\n"))
	testenv.Must(t, err)
	return ring
}

func unlocked(t *testing.T, data []byte) *backup.Reader {
	t.Helper()
	r := open(t, data)
	testenv.Must(t, r.Unlock(masterKeys(t, zeroKey)))
	return r
}

func recordedSnapshot(t *testing.T) (backup.Header, []byte) {
	t.Helper()
	r := open(t, recorded(t))
	snapshot, err := io.ReadAll(r)
	testenv.Must(t, err)
	return r.Header, snapshot
}

// encrypt returns an encrypted backup of snapshot, as made by a node that cannot repair damaged bodies.
func encrypt(t *testing.T, h backup.Header, snapshot []byte, keys ...string) []byte {
	t.Helper()
	stream := backup.NewEncryptedStream(h, masterKeys(t, keys...), io.NopCloser(bytes.NewReader(snapshot)),
		func(uint64) ([]byte, error) { return nil, wal.ErrDamagedBody })
	defer stream.Close()
	data, err := io.ReadAll(stream)
	testenv.Must(t, err)
	return data
}

func encrypted(t *testing.T) []byte {
	t.Helper()
	h, snapshot := recordedSnapshot(t)
	return encrypt(t, h, snapshot, zeroKey)
}

func TestEncryptedBackupOpensWithAnyOfItsKeys(t *testing.T) {
	h, snapshot := recordedSnapshot(t)
	data := encrypt(t, h, snapshot, otherKey, zeroKey)
	for _, key := range []string{zeroKey, otherKey} {
		r := open(t, data)
		testenv.Must(t, r.Unlock(masterKeys(t, key)))
		if got, err := io.ReadAll(r); err != nil || !bytes.Equal(got, snapshot) {
			t.Errorf("got %d bytes, %v; want the snapshot of %d bytes", len(got), err, len(snapshot))
		}
	}
	if _, err := backup.Verify(open(t, data)); !errors.Is(err, keyring.ErrKeyMissing) {
		t.Errorf("no key: got %v, want %v", err, keyring.ErrKeyMissing)
	}
	if err := open(t, encrypted(t)).Unlock(masterKeys(t, otherKey)); !errors.Is(err, keyring.ErrKeyMissing) {
		t.Errorf("wrong key: got %v, want %v", err, keyring.ErrKeyMissing)
	}
}

func TestEncryptedBackupIsSavedWithoutAKey(t *testing.T) {
	h, snapshot := recordedSnapshot(t)
	snapshot[bytes.Index(snapshot, []byte("waiting"))]++
	data, path := encrypt(t, h, snapshot, zeroKey), filepath.Join(t.TempDir(), "b")
	if damaged, err := save(t, path, data, 0); err != nil || damaged != 1 {
		t.Errorf("got %d damaged, %v; want 1", damaged, err)
	}
	saved, err := os.ReadFile(path)
	testenv.Must(t, err)
	if got, err := verify(t, saved); err != nil || got.Lost != 1 {
		t.Errorf("verify: got %+v, %v; want 1 lost", got, err)
	}
	data[len(data)/2]++
	if _, err := save(t, path, data, 0); !errors.Is(err, wal.ErrCorrupt) {
		t.Errorf("changed in transit: got %v, want %v", err, wal.ErrCorrupt)
	}
}

func TestEncryptedBackupRejectsChangesUnderACorrectChecksum(t *testing.T) {
	for name, change := range map[string]func([]byte) []byte{
		"header":   func(b []byte) []byte { return bytes.Replace(b, []byte(`"term":`), []byte(`"term":1`), 1) },
		"snapshot": func(b []byte) []byte { b[len(b)-100]++; return b },
		"size": func(b []byte) []byte {
			return bytes.Replace(b, []byte(`"keys":`), fmt.Appendf(nil, `"bytes":%d,"keys":`, math.MaxInt64), 1)
		},
	} {
		data := encrypted(t)
		data = change(data[:len(data)-8])
		if _, err := verify(t, binary.BigEndian.AppendUint64(data, xxhash.Sum64(data))); !errors.Is(err, wal.ErrCorrupt) {
			t.Errorf("%s: got %v, want %v", name, err, wal.ErrCorrupt)
		}
	}
}

type closeRecorder struct {
	io.Reader
	closed bool
}

func (c *closeRecorder) Close() error {
	c.closed = true
	return nil
}

func TestAbandonedEncryptedStreamClosesTheSnapshot(t *testing.T) {
	h, snapshot := recordedSnapshot(t)
	source := &closeRecorder{Reader: bytes.NewReader(snapshot)}
	testenv.Must(t, backup.NewEncryptedStream(h, masterKeys(t, zeroKey), source, nil).Close())
	if !source.closed {
		t.Error("the snapshot is still open")
	}
}
