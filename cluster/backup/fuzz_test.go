package backup_test

import (
	"bytes"
	"encoding/binary"
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/cespare/xxhash/v2"

	"holdfast.internal/cluster/backup"
	"holdfast.internal/internal/testutil/testenv"
)

// A backup that passes verification must keep its contents when re-encrypted, and a modified encrypted backup must fail
// verification. The test appends the checksum itself, so that mutated inputs pass the checksum check.
func FuzzVerifyBackup(f *testing.F) {
	const checksumSize, trailerSize = 8, 8
	authentic := map[string]bool{}
	paths, _ := filepath.Glob("testdata/*.backup")
	for _, path := range paths {
		data, err := os.ReadFile(path)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(data[:len(data)-checksumSize])
		authentic[string(data[:len(data)-checksumSize-trailerSize])] = true
	}
	f.Fuzz(func(t *testing.T, unsummed []byte) {
		data := binary.BigEndian.AppendUint64(bytes.Clone(unsummed), xxhash.Sum64(unsummed))
		var contents backup.Contents
		var err error
		if n := testenv.AllocatedBytes(func() { contents, err = verify(t, data) }); n > 16<<20+1024*uint64(len(data)) {
			t.Errorf("%d bytes allocated for %d", n, len(data))
		}
		if err != nil {
			return
		}
		r := open(t, data)
		if r.Header.Encrypted() && !authentic[string(unsummed[:len(unsummed)-trailerSize])] {
			t.Error("a modified encrypted backup was accepted")
		}
		testenv.Must(t, r.Unlock(masterKeys(t, zeroKey)))
		snapshot, err := io.ReadAll(r)
		testenv.Must(t, err)
		if again, err := verify(t, encrypt(t, r.Header, snapshot, zeroKey)); err != nil || again != contents {
			t.Errorf("got %+v, %v; want %+v", again, err, contents)
		}
	})
}
