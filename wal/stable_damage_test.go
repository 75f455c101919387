package wal

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
	"go.etcd.io/bbolt"

	"holdfast.internal/internal/testutil/testenv"
)

// putWithBolt writes pairs of key and raw value directly with raft-boltdb, as earlier releases did.
func putWithBolt(path string, pairs ...[]byte) error {
	db, err := raftboltdb.New(raftboltdb.Options{Path: path, NoSync: true})
	if err != nil {
		return err
	}
	for pair := range slices.Chunk(pairs, 2) {
		err = errors.Join(err, db.Set(pair[0], pair[1]))
	}
	return errors.Join(err, db.Close())
}

// stableImage is the file content of an intact stable store, with the values it holds.
type stableImage struct {
	name   string
	file   []byte
	values stableValues
}

// stableImages returns images of a stable store after each of its first writes, as written by this release and by
// earlier ones. The last image has values that need bbolt branch and overflow pages.
func stableImages(t *testing.T) (images []stableImage) {
	t.Helper()
	number := func(n uint64) []byte { return binary.BigEndian.AppendUint64(nil, n) }
	path := filepath.Join(t.TempDir(), StableFile)
	s := openStable(t, path)
	values, pairs := stableValues{}, [][]byte{}
	for _, w := range []struct{ key, value []byte }{
		{keyFormat, number(stableFormat)},
		{keyTerm, number(1)},
		{keyVote, append(number(1), "node-a"...)},
		{keyTerm, number(2)},
		{keyTerm, number(3)},
		{keyVote, append(number(3), "node-b"...)},
	} {
		name, earlier := fmt.Sprintf("%s=%x", w.key, w.value), filepath.Join(t.TempDir(), StableFile)
		values[string(w.key)], pairs = w.value, append(pairs, w.key, withChecksum(string(w.key), w.value))
		if err := errors.Join(s.Set(w.key, w.value), putWithBolt(earlier, pairs...)); err != nil {
			t.Fatal(err)
		}
		images = append(images, stableImage{name, read(t, path), maps.Clone(values)},
			stableImage{name + " of an earlier release", read(t, earlier), maps.Clone(values)})
	}
	for i, size := range []int{1, 1, 1, 1, 4} {
		key := fmt.Sprint("large", i)
		values[key] = make([]byte, size*os.Getpagesize()/3)
		if err := s.Set([]byte(key), values[key]); err != nil {
			t.Fatal(err)
		}
	}
	vote(t, s, 2, "node-c") // unlike raft, vote before setting the term, so that the term is the newest write
	values[string(keyTerm)], values[string(keyVote)] = number(4), append(number(2), "node-c"...)
	if err := s.SetUint64(keyTerm, 4); err != nil {
		t.Fatal(err)
	}
	return append(images, stableImage{"large values", read(t, path), values})
}

// checkStableOnDisk checks that Verify and OpenStable agree on a damaged file. Either both find the term and vote and
// the store keeps working, or both report the damage and leave the file unchanged.
func checkStableOnDisk(t *testing.T, dir, what string, file []byte, want facts) (survived bool) {
	t.Helper()
	path := filepath.Join(dir, StableFile)
	write(t, path, file)
	var r Report
	if err := r.verifyStable(path); err != nil {
		t.Fatalf("%s: verify: %v", what, err)
	}
	s, err := OpenStable(path)
	if err != nil {
		if !errors.Is(err, ErrCorrupt) || r.OK() || !bytes.Equal(read(t, path), file) {
			t.Fatalf("%s: got %v and problems %q; want ErrCorrupt, a problem and an unchanged file", what, err, r.Problems)
		}
		return false
	}
	verified := facts{r.Stable.Term, r.Stable.VoteTerm, r.Stable.VotedFor}
	if got := s.values.Load().facts(); got != want || verified != want || !r.OK() {
		t.Fatalf("%s: got %+v, verified %+v with problems %q; want %+v", what, got, verified, r.Problems, want)
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	if c, err := decodeStable(path, read(t, path)); err != nil || c.values.facts() != want {
		t.Fatalf("%s: after a start, got %+v, %v; want %+v", what, c.values.facts(), err, want)
	}
	return true
}

// usedOffsets returns every offset in a file that is not inside a long run of zeros.
func usedOffsets(file []byte) (offsets []int) {
	const margin = 16
	for at := range file {
		if len(bytes.Trim(file[max(0, at-margin):min(len(file), at+margin)], "\x00")) > 0 {
			offsets = append(offsets, at)
		}
	}
	return offsets
}

func TestStableSurvivesOrReportsEveryBitFlip(t *testing.T) {
	random, dir := rand.New(rand.NewPCG(1, 1)), t.TempDir()
	onDisk := testenv.Size(t, 1000, 100, 1) // test only one in onDisk flips on disk, because each costs several syncs
	for _, image := range stableImages(t) {
		reported := 0
		for _, at := range usedOffsets(image.file) {
			for bit := range 8 {
				image.file[at] ^= 1 << bit
				c, err := decodeStable(StableFile, image.file)
				if errors.Is(err, ErrCorrupt) {
					reported++
				} else if err != nil || c.values.facts() != image.values.facts() {
					t.Fatalf("%s, bit %d of byte %d: got %+v, %v; want %+v or ErrCorrupt", image.name, bit, at, c.values.facts(), err, image.values.facts())
				}
				if random.IntN(onDisk) == 0 {
					checkStableOnDisk(t, dir, fmt.Sprintf("%s, bit %d of byte %d", image.name, bit, at), image.file, image.values.facts())
				}
				image.file[at] ^= 1 << bit
			}
		}
		c, err := decodeStable(StableFile, image.file)
		if err != nil || c.recovered || !maps.EqualFunc(c.values, image.values, bytes.Equal) || reported == 0 {
			t.Errorf("%s: got %v, recovered %v, %d flips reported; want the intact values, and some reports", image.name, err, c.recovered, reported)
		}
	}
}

func TestStableSurvivesADamagedMetaPage(t *testing.T) {
	dir, pageSize := t.TempDir(), os.Getpagesize()
	for _, image := range stableImages(t) {
		for name, damage := range map[string]func(page []byte){
			"a flipped bit": func(page []byte) { page[72] ^= 1 },
			"zeros":         func(page []byte) { clear(page) },
		} {
			for id := range 2 {
				file, what := bytes.Clone(image.file), fmt.Sprintf("%s, %s in meta page %d", image.name, name, id)
				damage(file[id*pageSize:][:pageSize])
				write(t, filepath.Join(dir, StableFile), file)
				var r Report
				if err := r.verifyStable(filepath.Join(dir, StableFile)); err != nil || !strings.Contains(fmt.Sprint(r.Notes), "meta pages is damaged") {
					t.Errorf("%s: got %v and notes %q, want a note", what, err, r.Notes)
				}
				if !checkStableOnDisk(t, dir, what, file, image.values.facts()) {
					t.Fatalf("%s: the store does not open", what)
				}
				if _, intact := newestBoltMeta(read(t, filepath.Join(dir, StableFile))); intact != 2 {
					t.Errorf("%s: a start did not repair it", what)
				}
			}
		}
	}
}

// A crash can leave a write's data pages complete, but only part of its meta page.
func TestStableStartsAfterATornMetaPage(t *testing.T) {
	images, pageSize := stableImages(t), os.Getpagesize()
	for i := 2; i < len(images)-1; i++ {
		before, after := images[i-2], images[i]
		meta, _ := newestBoltMeta(after.file)
		start := int(meta.txid%2) * pageSize
		for cut := start; cut <= start+boltHeaderSize+boltMetaSize; cut++ {
			for _, unwritten := range [][2]int{{start, cut}, {cut, start + pageSize}} {
				file := bytes.Clone(after.file)
				copy(file[unwritten[0]:unwritten[1]], before.file[unwritten[0]:])
				c, err := decodeStable(StableFile, file)
				if got := c.values.facts(); err != nil || got != before.values.facts() && got != after.values.facts() {
					t.Fatalf("%s, without bytes %v: got %+v, %v", after.name, unwritten, got, err)
				}
			}
		}
	}
}

// crashesBetween returns the files that a crash during one transaction can leave: any subset of its data pages, or all
// of them plus the start or the end of its meta page.
func crashesBetween(before, after []byte) (files [][]byte) {
	pageSize := os.Getpagesize()
	data := boltFirstDataPage * pageSize
	files = [][]byte{slices.Concat(before, make([]byte, len(after)-len(before)))}
	for at := data; at < len(after); at += pageSize {
		if page := after[at:][:pageSize]; !bytes.Equal(page, files[0][at:][:pageSize]) {
			for _, file := range files {
				files = append(files, slices.Concat(file[:at], page, file[at+pageSize:]))
			}
		}
	}
	for id := range boltFirstDataPage {
		for cut := id * pageSize; cut <= id*pageSize+boltHeaderSize+boltMetaSize; cut += 8 {
			files = append(files, slices.Concat(after[:cut], before[cut:data], after[data:]), slices.Concat(before[:cut], after[cut:]))
		}
	}
	return files
}

func TestStableSurvivesACrashDuringItsRepair(t *testing.T) {
	dir, pageSize := t.TempDir(), os.Getpagesize()
	path := filepath.Join(dir, StableFile)
	steps := []func() error{ // the writes that OpenStable commits, in order
		func() error {
			f, err := lockStableFile(path, true, 0)
			if err != nil {
				return err
			}
			return errors.Join(f.rollForward(), f.Close())
		},
		func() error { // opening with bbolt rebuilds the freelist
			db, err := bbolt.Open(path, 0, &bbolt.Options{NoSync: true})
			if err != nil {
				return err
			}
			return db.Close()
		},
		func() error { return putWithBolt(path) },
	}
	for _, image := range stableImages(t) {
		for id := range boltFirstDataPage {
			before, want := bytes.Clone(image.file), image.values.facts()
			clear(before[id*pageSize:][:pageSize])
			for i, step := range steps {
				what := fmt.Sprintf("%s, meta page %d, step %d", image.name, id, i)
				write(t, path, before)
				if err := step(); err != nil {
					t.Fatalf("%s: %v", what, err)
				}
				after := read(t, path)
				for n, file := range crashesBetween(before, after) {
					if c, err := decodeStable(path, file); err != nil || c.values.facts() != want {
						t.Fatalf("%s, crash %d: got %+v, %v; want %+v", what, n, c.values.facts(), err, want)
					}
				}
				if !checkStableOnDisk(t, dir, what, after, want) {
					t.Fatalf("%s: the store does not open", what)
				}
				before = after
			}
		}
	}
}

func TestStableSurvivesOrReportsTruncation(t *testing.T) {
	images, dir := stableImages(t), t.TempDir()
	for _, image := range images[len(images)-3:] {
		for size := 1; size < len(image.file); size += len(image.file) / 16 {
			checkStableOnDisk(t, dir, fmt.Sprintf("%s, %d bytes", image.name, size), image.file[:size], image.values.facts())
			checkStableOnDisk(t, dir, fmt.Sprintf("%s, %d bytes", image.name, size-1), image.file[:max(1, size-1)], image.values.facts())
		}
	}
}

func TestStableRepairsDamageWhileOpen(t *testing.T) {
	for name, damage := range map[string]func([]byte) []byte{
		"zeros":     func(b []byte) []byte { return make([]byte, len(b)) },
		"meta 0":    func(b []byte) []byte { b[72] ^= 1; return b },
		"meta 1":    func(b []byte) []byte { b[os.Getpagesize()+72] ^= 1; return b },
		"truncated": func([]byte) []byte { return nil },
		"a key":     func(b []byte) []byte { return bytes.ReplaceAll(b, keyVote, []byte("vota")) },
	} {
		path := filepath.Join(t.TempDir(), StableFile)
		s := openStable(t, path)
		if err := s.SetUint64(keyTerm, 3); err != nil {
			t.Fatal(err)
		}
		vote(t, s, 3, "node-a")
		write(t, path, damage(read(t, path)))
		checkVote(t, s, 3, "node-a")
		if err := errors.Join(s.SetUint64(keyTerm, 4), s.Close()); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if got, want := openStable(t, path).values.Load().facts(), (facts{4, 3, "node-a"}); got != want {
			t.Errorf("%s: got %+v, want %+v", name, got, want)
		}
	}
}
