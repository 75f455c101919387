package store_test

import (
	"bytes"
	"encoding/base64"
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/cluster/keyring"
	"holdfast.internal/cluster/store"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/fault"
	"holdfast.internal/raftfsm"
	"holdfast.internal/wal"
)

const keysFile = "keys.json"

// ringOf returns a key ring with one master key for each letter.
func ringOf(t *testing.T, letters string) *keyring.Ring {
	t.Helper()
	var text strings.Builder
	for _, letter := range []byte(letters) {
		text.WriteString(base64.StdEncoding.EncodeToString(bytes.Repeat([]byte{letter}, 32)) + "\n")
	}
	ring, err := keyring.Parse(text.String())
	testenv.Must(t, err)
	return ring
}

func openWithKeys(t *testing.T, dir, letters string, encrypt bool) (*store.Stores, error) {
	t.Helper()
	s, _, err := store.Open(store.Config{
		DataDir: dir, NodeName: "n1", Elapsed: func() time.Duration { return 0 }, Logger: slog.New(slog.DiscardHandler),
		MasterKeys: ringOf(t, letters), Encrypt: encrypt,
	})
	return s, err
}

// createEncrypted stores one entry under the given master keys.
func createEncrypted(t *testing.T, dir, letters string) {
	t.Helper()
	s, err := openWithKeys(t, dir, letters, true)
	testenv.Must(t, err)
	appendCommand(t, s, 1, raftfsm.Tick{})
	testenv.Must(t, errors.Join(s.Stable.SetUint64(store.KeyCurrentTerm, 1), s.Close()))
}

// expectOpeners checks which of the master keys a, b and c decrypt the log on their own.
func expectOpeners(t *testing.T, dir, want string) {
	t.Helper()
	got := ""
	for _, letter := range []string{"a", "b", "c"} {
		key, err := store.Directory{Path: dir, MasterKeys: ringOf(t, letter)}.DataKey()
		if errors.Is(err, keyring.ErrKeyMissing) {
			continue
		}
		testenv.Must(t, err)
		testenv.Must(t, wal.ScanWithKey(filepath.Join(dir, wal.LogDir), key, 1, 1, func(*raft.Log) error {
			got += letter
			return nil
		}))
	}
	if got != want {
		t.Errorf("the master keys %q open the directory, want %q", got, want)
	}
}

// rotate rotates the master keys of dir, as a node does at startup.
func rotate(t *testing.T, dir, letters string) error {
	t.Helper()
	s, err := openWithKeys(t, dir, letters, false)
	if err != nil {
		return err
	}
	_, err = s.RemoveOldMasterKeys()
	return errors.Join(err, s.Close())
}

func TestOnlyEncryptedDirectoriesHaveFormat3(t *testing.T) {
	for encrypt, want := range map[bool]int{false: 2, true: 3} {
		dir := t.TempDir()
		for _, flag := range []bool{encrypt, false} {
			s, err := openWithKeys(t, dir, "a", flag)
			testenv.Must(t, err)
			testenv.Must(t, s.Upgrade())
			if got := s.Identity().Format; got != want || s.Encrypted != encrypt {
				t.Errorf("created with %v, opened with %v: got format %d, encrypted %v", encrypt, flag, got, s.Encrypted)
			}
			testenv.Must(t, s.Close())
		}
	}
}

func TestEphemeralNodeEncrypts(t *testing.T) {
	dir := t.TempDir()
	c := store.Config{DataDir: dir, NodeName: "n1", Elapsed: func() time.Duration { return 0 }, Logger: slog.New(slog.DiscardHandler), Encrypt: true}
	if _, _, err := store.OpenEphemeral(c); !errors.Is(err, keyring.ErrNoMasterKey) { // without a master key, its backups could never be decrypted
		t.Fatalf("got %v, want %v", err, keyring.ErrNoMasterKey)
	}
	c.MasterKeys = ringOf(t, "a")
	s, _, err := store.OpenEphemeral(c)
	testenv.Must(t, err)
	appendCommand(t, s, 1, raftfsm.Tick{})
	testenv.Must(t, s.Close())
	if err := wal.Scan(filepath.Join(dir, wal.LogDir), 1, 1, func(*raft.Log) error { return nil }); !errors.Is(err, wal.ErrFormat) || !s.Encrypted {
		t.Errorf("got %v, encrypted %v; want a log that needs a key", err, s.Encrypted)
	}
}

func TestRotationKeepsTheDataKey(t *testing.T) {
	dir := t.TempDir()
	createEncrypted(t, dir, "a")
	for _, step := range []struct{ file, want string }{{"aa", "a"}, {"ba", "ab"}, {"cb", "bc"}, {"c", "c"}} {
		testenv.Must(t, rotate(t, dir, step.file))
		expectOpeners(t, dir, step.want)
	}
	// A start without changes must not write, since the disk may be full.
	testenv.Must(t, os.Mkdir(filepath.Join(dir, keysFile+".tmp"), 0o700))
	testenv.Must(t, rotate(t, dir, "c"))
}

func TestStartReplacesACorruptCopyOfTheDataKey(t *testing.T) {
	dir := t.TempDir()
	createEncrypted(t, dir, "ba")
	path := filepath.Join(dir, keysFile)
	data, err := os.ReadFile(path)
	testenv.Must(t, err)
	testenv.Must(t, os.WriteFile(path, bytes.Replace(data, []byte(`"data": "`), []byte(`"data": "AAAA`), 1), 0o600))
	expectOpeners(t, dir, "a")
	testenv.Must(t, rotate(t, dir, "ba"))
	expectOpeners(t, dir, "ab")
}

func TestLostDataKeyIsNeverReplaced(t *testing.T) {
	for _, contents := range []string{"missing", "", "{}", `{"keys":[{"master_key":`} {
		dir := t.TempDir()
		createEncrypted(t, dir, "a")
		path := filepath.Join(dir, keysFile)
		testenv.Must(t, os.WriteFile(path, []byte(contents), 0o600))
		if contents == "missing" {
			testenv.Must(t, os.Remove(path))
		}
		if _, err := openWithKeys(t, dir, "a", true); !errors.Is(err, wal.ErrCorrupt) {
			t.Errorf("%q: got %v, want %v", contents, err, wal.ErrCorrupt)
		}
		if report, err := store.Verify(dir); err != nil || len(report.Problems) != 1 || !strings.Contains(report.Problems[0], keysFile) {
			t.Errorf("%q: got %q, %v; want a problem with %s", contents, report.Problems, err, keysFile)
		}
	}
}

func TestDataKeyOutlivesTheIdentity(t *testing.T) {
	dir := t.TempDir()
	createEncrypted(t, dir, "a")
	testenv.Must(t, os.Remove(filepath.Join(dir, store.IdentityFile)))
	if _, err := openWithKeys(t, dir, "a", true); !errors.Is(err, store.ErrIdentity) {
		t.Errorf("got %v, want %v", err, store.ErrIdentity)
	}
	expectOpeners(t, dir, "a")
}

func TestCreationKeepsAnUnrelatedKeysFile(t *testing.T) {
	for _, contents := range []string{"a master key\n", `{"keys":[{"id":"AKIA"}]}`, `{"accounts":[]}`} {
		dir := t.TempDir()
		path := filepath.Join(dir, keysFile)
		testenv.Must(t, os.WriteFile(path, []byte(contents), 0o600))
		if s, err := openWithKeys(t, dir, "a", true); err == nil {
			t.Errorf("%q: the directory was encrypted, want an error", contents)
			testenv.Must(t, s.Close())
		}
		s, err := openWithKeys(t, dir, "a", false)
		testenv.Must(t, err)
		testenv.Must(t, s.Close())
		if got, err := os.ReadFile(path); string(got) != contents {
			t.Errorf("got %q, %v; want %q", got, err, contents)
		}
	}
}

// crasher simulates crashes during writes to directories under root.
type crasher struct {
	root     string
	cutPower func()
}

// crashAt runs write until it is about to replace the named file, or to completion if name is empty. It then cuts the
// power, and leaves a torn temporary file.
func (c crasher) crashAt(t *testing.T, dir, name string, write func() error) {
	t.Helper()
	if name == "" {
		testenv.Must(t, write())
		c.cutPower()
		return
	}
	temporary := filepath.Join(dir, name+".tmp")
	testenv.Must(t, os.MkdirAll(temporary, 0o700))
	if err := write(); err == nil || !strings.Contains(err.Error(), temporary) {
		t.Fatalf("got %v, want a failure at %s", err, temporary)
	}
	c.cutPower()
	testenv.Must(t, errors.Join(os.RemoveAll(temporary), os.WriteFile(temporary, []byte(`{"keys":[{"ma`), 0o600)))
}

func (c crasher) newDir(t *testing.T) string {
	t.Helper()
	dir, err := os.MkdirTemp(c.root, "") //nolint:usetesting // it must be on the disk that loses power
	testenv.Must(t, err)
	return filepath.Join(dir, "data")
}

func (c crasher) testCreation(t *testing.T) {
	steps := []string{keysFile, store.IdentityFile, store.CommittedFile, ""}
	for i, name := range steps {
		for _, encrypt := range []bool{true, false} { // whether the next start asks for encryption
			dir := c.newDir(t)
			c.crashAt(t, dir, name, func() error {
				s, err := openWithKeys(t, dir, "a", true)
				if err != nil {
					return err
				}
				return s.Close()
			})
			s, err := openWithKeys(t, dir, "a", encrypt)
			testenv.Must(t, err)
			testenv.Must(t, s.Close())
			_, err = os.Stat(filepath.Join(dir, keysFile))
			want := encrypt || i > slices.Index(steps, store.IdentityFile)
			if s.Encrypted != want || errors.Is(err, fs.ErrNotExist) == want {
				t.Fatalf("crash at %q, then encrypt %v: got encrypted %v, %s: %v", name, encrypt, s.Encrypted, keysFile, err)
			}
			if want {
				createEncrypted(t, dir, "a")
				c.cutPower()
				expectOpeners(t, dir, "a")
			}
		}
	}
}

func (c crasher) testRotation(t *testing.T) {
	dir := c.newDir(t)
	createEncrypted(t, dir, "a")
	for _, step := range []struct{ file, crashAt, want string }{
		{"ba", keysFile, "a"},
		{"ba", "", "ab"},
		{"b", keysFile, "ab"},
		{"b", "", "b"},
	} {
		c.crashAt(t, dir, step.crashAt, func() error { return rotate(t, dir, step.file) })
		expectOpeners(t, dir, step.want)
	}
}

func TestDataKeySurvivesCrashes(t *testing.T) {
	c := crasher{t.TempDir(), func() {}}
	t.Run("creation", c.testCreation)
	t.Run("rotation", c.testRotation)
}

func TestDataKeySurvivesPowerCuts(t *testing.T) {
	testenv.RequireAll(t) // a loop device needs root
	disk, err := fault.NewDisk(t.TempDir(), 256<<20)
	if errors.Is(err, fault.ErrUnavailable) {
		t.Skip(err)
	}
	testenv.Must(t, err)
	t.Cleanup(func() { testenv.Must(t, disk.Close()) })
	c := crasher{disk.Path(), func() { testenv.Must(t, errors.Join(disk.Break(), disk.Remount())) }}
	c.testCreation(t)
	c.testRotation(t)
}
