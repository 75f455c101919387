package wal

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"iter"
	"os"
	"path/filepath"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/cryptotest"

	"github.com/cespare/xxhash/v2"
	"github.com/hashicorp/raft"

	"holdfast.internal/internal/lib/encryption"
)

// testKey is the encryption key with which this package's tests open their stores. It is nil unless useKey sets it.
// Because it is global, no test may run in parallel.
var testKey *encryption.Key

func useKey(t *testing.T, key *encryption.Key) {
	before := testKey
	testKey = key
	t.Cleanup(func() { testKey = before })
}

func fixedKey(b byte) *encryption.Key {
	key, err := encryption.ParseKey(bytes.Repeat([]byte{b}, 32))
	if err != nil {
		panic(err)
	}
	return key
}

// encrypted returns a variant of test that runs on encrypted stores, with seeded nonces.
func encrypted(test func(*testing.T)) func(*testing.T) {
	return func(t *testing.T) {
		cryptotest.SetGlobalRandom(t, 1)
		useKey(t, fixedKey(1))
		test(t)
	}
}

// TestEncrypted repeats the durability and corruption tests on encrypted stores.
func TestEncrypted(t *testing.T) {
	for _, test := range []func(*testing.T){
		// Round trips.
		TestLogKeepsEntriesOverReopen, TestRandomOperations, TestScan, TestSnapshotsOverReopen,
		TestSegmentAsWrittenAndAsReopened, TestSegmentsAgainstMap, TestSegmentsConcurrently,
		TestStreamBecomesSegments, TestStopEndsASnapshot, TestVerifyDecodesTheState,
		// Power cuts.
		TestPowerCutInANewLog, TestPowerCutDuringReset, TestInterruptedReset, TestResetInPlaceInterrupted,
		TestInterruptedResetInLowerLayer, TestInterruptedTruncationOfTheBack, TestTruncationSurvivesAnyOrderOfNames,
		TestPowerCutDuringSnapshot, TestPowerCutAfterEveryCall, TestPowerCutDuringInstall,
		TestDigestsAfterPowerCuts, TestOneFailedCall,
		// Torn tails.
		TestTornTailAtEveryByte, TestTailThatReadsAsZerosFromAnyByte, TestZeroTail, TestTornFirstRecord,
		TestSectorThatNeverReachedTheDisk, TestTornRecordBeforeZeros, TestTornBatch,
		TestAnySectorsOfTheLastBatch, TestEachChoiceOfSectors,
		// Bit flips.
		TestBitFlipInTheMiddleIsRefused, TestBitFlipInTheLastRecordIsRefused, TestBitFlipBeforeZerosIsRefused,
		TestDamageBeforeZerosIsRefused, TestDamageAcrossSegmentsIsRefused, TestRotUnderARunningLog,
		TestFlippedBitInASegment, TestDamagedNewestSnapshotIsNotPassedOver, TestEveryBitOfMetaCounts,
		TestDamagedBodyIsMergedAsItIs, TestDamagedBodyTravelsAsItIs, TestDamagedTransferIsRefused,
		TestTransferOfAnotherVersionIsRefused, TestRepair, TestRepairRefusals, TestUnreadableBody,
	} {
		_, name, _ := strings.Cut(runtime.FuncForPC(reflect.ValueOf(test).Pointer()).Name(), "/wal.Test")
		t.Run(name, encrypted(test))
	}
}

// recordingFiles is a file system that records every byte written, including to temporary files.
type recordingFiles struct {
	quickFiles
	written map[string]*bytes.Buffer // by path
}

func (f recordingFiles) create(path string) (file, error) {
	inner, err := f.quickFiles.create(path)
	if f.written[path] == nil {
		f.written[path] = &bytes.Buffer{}
	}
	return recordingFile{inner, f.written[path]}, err
}

type recordingFile struct {
	file
	written *bytes.Buffer
}

func (f recordingFile) Write(p []byte) (int, error) {
	f.written.Write(p)
	return f.file.Write(p)
}

// Every write path must leave plaintext on disk in an unencrypted store, and none in an encrypted store.
func TestPlaintextOnDisk(t *testing.T) {
	const marker = "card 4111-1111"
	body := func(number uint64) string { return string(bodyOf(number, 9)) }
	// A step can call its last argument to discard the writes recorded so far.
	withNode := func(step func(*testing.T, *bodyNode, func())) func(*testing.T, string, recordingFiles) {
		return func(t *testing.T, dir string, f recordingFiles) {
			n, err := openNode(dir, f, smallLimits)
			if err != nil {
				t.Fatal(err)
			}
			defer n.Close()
			step(t, n, func() { clear(f.written) })
		}
	}
	withLog := func(e raft.Log, truncate bool) func(*testing.T, string, recordingFiles) {
		return func(t *testing.T, dir string, f recordingFiles) {
			l := openLog(t, filepath.Join(dir, LogDir), LogOptions{files: f})
			e.Index = 1
			store(t, l, []*raft.Log{&e, entry(2, 1, 10)})
			if !truncate { // the engine bypasses recordingFiles, so read its file directly
				f.written["log"] = bytes.NewBuffer(read(t, segmentPaths(t, l.dir)[0]))
			} else if err := l.DeleteRange(2, 2); err != nil {
				t.Fatal(err)
			}
		}
	}
	for _, tt := range []struct {
		name, secret string
		run          func(t *testing.T, dir string, f recordingFiles)
	}{
		{"entry data", marker, withLog(raft.Log{Data: []byte(marker)}, false)},
		{"entry extensions", marker, withLog(raft.Log{Extensions: []byte(marker)}, false)},
		{"truncated log", marker, withLog(raft.Log{Data: []byte(marker)}, true)},
		{"state", `"Live"`, withNode(func(t *testing.T, n *bodyNode, _ func()) { mustSnapshot(t, n) })},
		{"checksum of the state", formatChecksum(xxhash.Sum64(stateOf(5, 100))), withNode(func(t *testing.T, n *bodyNode, _ func()) {
			mustTake(t, n.snapshots, 5, 1, 100)
		})},
		{"state of a canceled snapshot", body(7), withNode(func(t *testing.T, n *bodyNode, _ func()) {
			sink := createSink(t, n.snapshots, 5, 1)
			_, err := sink.Write(bodyOf(7, 2*pieceSize))
			if err := errors.Join(err, sink.Cancel()); err != nil {
				t.Fatal(err)
			}
		})},
		{"body", body(10), withNode(func(t *testing.T, n *bodyNode, _ func()) {
			n.append(20, 60)
			mustSnapshot(t, n)
		})},
		{"merged body", body(10), withNode(func(t *testing.T, n *bodyNode, forget func()) {
			n.append(20, 60)
			mustSnapshot(t, n)
			forget()
			n.kill(every(10, 1, 2, 3, 4, 5, 6, 7, 8, 9))
			mustSnapshot(t, n)
		})},
		{"repaired body", marker, withNode(func(t *testing.T, n *bodyNode, _ func()) {
			n.append(20, len(marker))
			mustSnapshot(t, n)
			if kept, err := n.Repair(10, []byte(marker)); !kept || err != nil {
				t.Fatalf("repair: got %v, %v", kept, err)
			}
			mustSnapshot(t, n)
		})},
		{"received state", `"Live"`, withNode(receiveDamaged)},
		{"received body", body(11), withNode(receiveDamaged)},
		{"received damaged body", body(10), withNode(receiveDamaged)},
	} {
		check := func(t *testing.T) {
			f := recordingFiles{written: map[string]*bytes.Buffer{}}
			tt.run(t, t.TempDir(), f)
			var found []string
			for path, written := range f.written {
				if strings.Contains(written.String(), tt.secret) {
					found = append(found, path)
				}
			}
			if (len(found) > 0) != (testKey == nil) {
				t.Errorf("got plaintext in %q", found)
			}
		}
		t.Run(tt.name+", plain", check)
		t.Run(tt.name+", encrypted", encrypted(check))
	}
}

// receiveDamaged sends n a snapshot from an unencrypted node whose body 10 is corrupt.
func receiveDamaged(t *testing.T, n *bodyNode, _ func()) {
	t.Run("plain sender", func(t *testing.T) {
		useKey(t, nil)
		transfer(t, damagedNode(t, t.TempDir()), n)
	})
}

// A snapshot stream is the same whether or not the sender encrypts its data at rest.
func TestTransferBetweenPlainAndEncryptedNodes(t *testing.T) {
	var streams [][]byte
	var from *bodyNode
	for _, key := range []*encryption.Key{nil, fixedKey(1), fixedKey(2), nil} {
		useKey(t, key)
		to := mustOpenNode(t, t.TempDir())
		if from == nil {
			to.append(200, 70)
			to.append(2, 0)
			mustSnapshot(t, to)
		} else {
			transfer(t, from, to)
		}
		mustCheck(t, to)
		_, r, err := to.snapshots.Open(to.snapshots.newest.ID)
		if err != nil {
			t.Fatal(err)
		}
		stream, err := io.ReadAll(r)
		if err := errors.Join(err, r.Close()); err != nil {
			t.Fatal(err)
		}
		if from, streams = to, append(streams, stream); !bytes.Equal(stream, streams[0]) {
			t.Fatalf("the stream of node %d differs from that of the first", len(streams))
		}
	}
}

// storedEntries returns the entries in the log's first segment file, without decrypting them.
func storedEntries(t *testing.T, dir string) (stored []*raft.Log) {
	t.Helper()
	scanRecords(read(t, segmentPaths(t, dir)[0]), 1, func(e *raft.Log) error {
		stored = append(stored, new(*e))
		return nil
	})
	return stored
}

func TestRewrittenEntryHasAnotherNonce(t *testing.T) {
	useKey(t, fixedKey(1))
	l := openLog(t, filepath.Join(t.TempDir(), LogDir), LogOptions{})
	store(t, l, entries(1, 2, 1, 50))
	before := storedEntries(t, l.dir)[1].Data
	if err := l.DeleteRange(2, 2); err != nil {
		t.Fatal(err)
	}
	store(t, l, entries(2, 2, 1, 50))
	if after := storedEntries(t, l.dir)[1].Data; bytes.Equal(before[:12], after[:12]) {
		t.Errorf("the nonce %x was used twice", after[:12])
	}
}

// Each case tampers with the last entry, where the damage must not be mistaken for a torn tail.
func TestChangedEntryWithCorrectChecksumIsRejected(t *testing.T) {
	for name, change := range map[string]func(previous, last *raft.Log){
		"data of another entry":       func(previous, last *raft.Log) { last.Data = previous.Data },
		"extensions of another entry": func(previous, last *raft.Log) { last.Extensions = previous.Extensions },
		"fields swapped":              func(_, last *raft.Log) { last.Data, last.Extensions = last.Extensions, last.Data },
		"term":                        func(_, last *raft.Log) { last.Term++ },
		"type":                        func(_, last *raft.Log) { last.Type = raft.LogNoop },
		"no data":                     func(_, last *raft.Log) { last.Data = nil },
		"zeros":                       func(_, last *raft.Log) { clear(last.Data) },
	} {
		t.Run(name, encrypted(func(t *testing.T) {
			data := t.TempDir()
			dir := filepath.Join(data, LogDir)
			batch := entries(1, 2, 1, 2000)
			for _, e := range batch {
				e.Extensions = []byte("extensions")
			}
			// With these options, GetLog reads the first file from disk.
			l := openLog(t, dir, LogOptions{SegmentSize: 4000, RingBytes: 1})
			store(t, l, batch)
			l.Close()
			l = openLog(t, dir, LogOptions{SegmentSize: 4000, RingBytes: 1})
			stored, paths := storedEntries(t, dir), segmentPaths(t, dir)
			change(stored[0], stored[1])
			var file []byte
			for i, e := range stored {
				record := appendRecord(nil, e, i)
				file = append(binary.AppendUvarint(file, uint64(len(record))), record...)
			}
			write(t, paths[0], file)
			if err := os.Remove(paths[1]); err != nil {
				t.Fatal(err)
			}

			checkEntry(t, l, batch[0])
			before := snapshotFiles(t, dir)
			_, openErr := OpenLog(dir, LogOptions{Key: testKey})
			for _, err := range []error{l.GetLog(2, &raft.Log{}), openErr, ScanWithKey(dir, testKey, 1, 0, ignore)} {
				if !errors.Is(err, ErrCorrupt) || !errors.Is(err, encryption.ErrInvalid) {
					t.Errorf("got %v, want ErrCorrupt for a failed decryption", err)
				}
			}
			if r := verify(t, data); r.OK() || !strings.Contains(r.Problems[0], "entry 2") {
				t.Errorf("got problems %q, want one about entry 2", r.Problems)
			}
			if !slices.Equal(before, snapshotFiles(t, dir)) {
				t.Error("the log was changed")
			}
		}))
	}
}

// nodeDir creates a data directory with a log and the snapshot of a bodyNode with 20 bodies.
func nodeDir(t *testing.T) (string, *bodyNode) {
	t.Helper()
	dir := t.TempDir()
	n := mustOpenNode(t, dir)
	n.append(20, 60)
	mustSnapshot(t, n)
	stable := openStable(t, filepath.Join(dir, StableFile))
	l := openLog(t, filepath.Join(dir, LogDir), LogOptions{})
	store(t, l, entries(1, 5, 1, 100))
	if err := errors.Join(stable.SetUint64(keyTerm, 1), stable.Close(), l.Close()); err != nil {
		t.Fatal(err)
	}
	return dir, n
}

func TestMovedBodyWithCorrectChecksumIsDamaged(t *testing.T) {
	useKey(t, fixedKey(1))
	dir, n := nodeDir(t)
	file := read(t, n.list[0].path)
	frame := file[frameOf60(10):frameOf60(11)]
	copy(frame, file[frameOf60(9):frameOf60(10)])
	putFrameHeader(frame, 10, frame[frameHeader:])
	write(t, n.list[0].path, file)

	if r := verify(t, dir); r.Segments.Damaged != 1 || !strings.Contains(r.Problems[0], "body 10") {
		t.Errorf("got problems %q, want one about body 10", r.Problems)
	}
	if err := n.WriteLive(io.Discard, liveOf(n.machine.Live)); !errors.Is(err, ErrDamagedBody) {
		t.Errorf("stream: got %v, want ErrDamagedBody", err)
	}
	checkDamaged := func(n *bodyNode) {
		t.Helper()
		read, _ := n.Pin(10)
		if body, err := read(); !errors.Is(err, ErrDamagedBody) {
			t.Errorf("got %d bytes, %v, want ErrDamagedBody", len(body), err)
		}
	}
	checkDamaged(n)
	useKey(t, nil)
	to := mustOpenNode(t, t.TempDir())
	transfer(t, n, to)
	checkDamaged(to)
}

func TestChangedStateWithCorrectChecksumsIsRejected(t *testing.T) {
	const size = 200 << 10
	const chunk = 64<<10 + encryption.Overhead
	for name, change := range map[string]func(state, other []byte) []byte{
		"chunk missing":      func(b, _ []byte) []byte { return slices.Delete(b, chunk, 2*chunk) },
		"last chunk missing": func(b, _ []byte) []byte { return b[:3*chunk] },
		"chunks swapped":     func(b, _ []byte) []byte { return slices.Concat(b[chunk:2*chunk], b[:chunk], b[2*chunk:]) },
		"another snapshot":   func(_, other []byte) []byte { return other },
	} {
		t.Run(name, encrypted(func(t *testing.T) {
			data := t.TempDir()
			dir := filepath.Join(data, SnapshotDir)
			s := openSnapshots(t, dir)
			other := read(t, s.statePath(mustTake(t, s, 20, 1, size)))
			id := mustTake(t, s, 20, 1, size)
			state := change(read(t, s.statePath(id)), other)
			write(t, s.statePath(id), state)
			k := &sink{store: s, dir: filepath.Join(dir, id), meta: s.newest.snapshotMeta}
			k.meta.Size, k.meta.Checksum = int64(len(state)), formatChecksum(xxhash.Sum64(state))
			if err := errors.Join(os.Remove(filepath.Join(k.dir, metaFile)), k.writeMeta()); err != nil {
				t.Fatal(err)
			}

			if _, err := OpenSnapshots(dir, SnapshotOptions{Key: testKey}); !errors.Is(err, ErrCorrupt) || !strings.Contains(err.Error(), "decryption failed") {
				t.Errorf("open: got %v, want ErrCorrupt for a failed decryption", err)
			}
			if r := verify(t, data); r.OK() || !strings.Contains(r.Problems[0], "decryption failed") {
				t.Errorf("got problems %q, want a failed decryption", r.Problems)
			}
			// The checksum is not cryptographic, so the reader must not rely on it.
			if _, err := io.ReadAll(decryptState(io.NopCloser(bytes.NewReader(state)), id, testKey)); !errors.Is(err, ErrCorrupt) {
				t.Errorf("read: got %v, want ErrCorrupt", err)
			}
		}))
	}
}

// The directory contains leftovers from a crash, which only a start with the right key may remove.
func TestKeyMismatchChangesNothing(t *testing.T) {
	for _, tt := range []struct {
		name           string
		written, given *encryption.Key
		want           error
		text           string
	}{
		{"no key", fixedKey(1), nil, ErrFormat, "it is encrypted, but no key was given"},
		{"plain data", nil, fixedKey(1), ErrFormat, "it is not encrypted, but a key was given"},
		{"another key", fixedKey(1), fixedKey(2), ErrCorrupt, "belongs to another key"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			useKey(t, tt.written)
			dir, n := nodeDir(t)
			log := filepath.Join(dir, LogDir)
			write(t, filepath.Join(n.dir, segmentFileName(7, 99)), []byte("orphan"))
			if err := patch(segmentPaths(t, log)[0], func(b []byte) []byte { return b[:len(b)-1] }); err != nil {
				t.Fatal(err)
			}
			before := snapshotFiles(t, dir)

			useKey(t, tt.given)
			_, logErr := OpenLog(log, LogOptions{Key: tt.given})
			_, nodeErr := openNode(dir, osFiles{}, smallLimits)
			_, _, readErr := OpenReadOnlyWithKey(dir, tt.given)
			errs := []error{logErr, nodeErr, readErr, ScanWithKey(log, tt.given, 1, 0, ignore)}
			switch r, err := Verify(dir, VerifyOptions{Key: tt.given}); {
			case tt.written == nil:
				errs = append(errs, err)
			case err != nil || r.OK() != (tt.given == nil):
				t.Errorf("verify: got problems %q, error %v", r.Problems, err)
			}
			for i, err := range errs {
				if !errors.Is(err, tt.want) || !strings.Contains(err.Error(), tt.text) {
					t.Errorf("call %d: got %v, want %v with %q", i, err, tt.want, tt.text)
				}
			}
			if !slices.Equal(before, snapshotFiles(t, dir)) {
				t.Error("the directory was changed")
			}
		})
	}
}

// Finishing the reset without the key could create a plain log in an encrypted directory.
func TestInterruptedResetNeedsTheKey(t *testing.T) {
	useKey(t, fixedKey(1))
	dir := writeLog(t, 9, 100, 0)
	err := buildEmpty(osFiles{}, dir+newSuffix, segment{name: segmentName(50), first: 50}, encryptedLogFormat)
	if err := errors.Join(err, os.Rename(dir, dir+oldSuffix)); err != nil {
		t.Fatal(err)
	}
	if _, err := OpenLog(dir, LogOptions{files: lowerLayer{osFiles{}}}); !errors.Is(err, ErrFormat) || exists(dir) {
		t.Errorf("got %v, want ErrFormat and no new log", err)
	}
}

func TestSnapshotsAndSegmentsShareOneKey(t *testing.T) {
	n := mustOpenNode(t, t.TempDir())
	if _, err := OpenSnapshots(n.snapshots.dir, SnapshotOptions{Segments: n.Segments, Key: fixedKey(1)}); err == nil {
		t.Error("encrypted snapshots were opened with plain segments")
	}
}

func TestVerifyWithoutKeyChecksChecksums(t *testing.T) {
	useKey(t, fixedKey(1))
	dir, n := nodeDir(t)
	o := VerifyOptions{Decode: func(io.Reader) (iter.Seq2[uint64, uint64], error) { return nil, errors.New("decoded ciphertext") }}
	r, err := Verify(dir, o)
	if err != nil || !r.OK() || !r.ChecksumsOnly || len(r.Notes) != 1 || r.Log.Entries != 5 || r.Segments.Bodies != 20 {
		t.Fatalf("got %+v, error %v; want an intact directory and one note", r, err)
	}
	if r := verify(t, dir); !r.OK() || r.ChecksumsOnly || len(r.Notes) != 0 {
		t.Errorf("with the key: got %+v", r)
	}
	for _, path := range []string{segmentPaths(t, filepath.Join(dir, LogDir))[0], n.snapshots.statePath("1-1-1"), n.list[0].path} {
		flip(t, path, 70)
		if r, err := Verify(dir, o); err != nil || len(r.Problems) != 1 || !strings.Contains(r.Problems[0], path) {
			t.Errorf("got problems %q, error %v; want one about %s", r.Problems, err, path)
		}
		flip(t, path, 70)
	}
}

func TestOpenReadOnlyWithKey(t *testing.T) {
	useKey(t, fixedKey(1))
	dir, _ := nodeDir(t)
	snapshots, segments, err := OpenReadOnlyWithKey(dir, testKey)
	if err != nil {
		t.Fatal(err)
	}
	defer segments.Close()
	n := &bodyNode{Segments: segments, snapshots: snapshots}
	if err := errors.Join(n.restore(), n.check()); err != nil || len(n.machine.Live) != 20 {
		t.Errorf("got %d bodies, error %v; want 20", len(n.machine.Live), err)
	}
}
