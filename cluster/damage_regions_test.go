package cluster

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"testing"
)

// region is a named byte range of a file format. Consecutive regions cover the file without gaps.
type region struct {
	name string
	size int
}

// fileKind is a kind of file in a data directory.
type fileKind struct {
	pattern  string // glob pattern, relative to the data directory
	regions  func(file []byte) []region
	repaired bool // whether a running node repairs damage to this file
}

// fileKinds must list every kind of file in a data directory; damageCells fails on an unlisted file.
var fileKinds = []fileKind{
	{"node.json", jsonRegions, false},
	{"keys.json", jsonRegions, false},
	{"stable.db", stableRegions, false},
	{"committed", func(f []byte) []region {
		return []region{{"mark", 128}, {"note", 128}, {"other slots", len(f) - 256}}
	}, false},
	{"metric-history", wholeFile, false},
	{"wal/FORMAT", wholeFile, false},
	{"wal/0*", logRegions, false},
	{"snapshots/*/meta.json", jsonRegions, true},
	{"snapshots/*/bodies.json", jsonRegions, true},
	{"snapshots/*/state.bin", func(f []byte) []region {
		return []region{{"header", 8}, {"sections", len(f) - 16}, {"end", 8}}
	}, true},
	{"segments/*.seg", segmentRegions, true},
}

func wholeFile(f []byte) []region { return []region{{"content", len(f)}} }

var topLevelField = regexp.MustCompile(`(?m)^(?: {1,2}|\t)"(\w+)":`)

// jsonRegions returns one region for each top-level field of an indented JSON object.
func jsonRegions(f []byte) []region {
	regions, at := []region{{name: "opening"}}, 0
	for _, m := range topLevelField.FindAllSubmatchIndex(f, -1) {
		if f[m[0]+1] == ' ' && !bytes.HasPrefix(f, []byte("{\n  ")) {
			continue // a nested field: this file indents by one space per level
		}
		regions[len(regions)-1].size, at = m[0]-at, m[0]
		regions = append(regions, region{name: string(f[m[2]:m[3]])})
	}
	regions[len(regions)-1].size = len(f) - at
	return regions
}

// stableRegions splits a bbolt file into the used part of each of its first pages, and unnamed filler.
func stableRegions(f []byte) (regions []region) {
	size := os.Getpagesize()
	for i := range min(len(f)/size, 6) {
		regions = append(regions, region{fmt.Sprint("page ", i), 80}, region{size: size - 80})
	}
	return append(regions, region{size: len(f) - len(regions)/2*size})
}

// logRegions splits a log segment into the fields of its first record (see wal/doc.go) and the remainder.
func logRegions(f []byte) []region {
	length, n := binary.Uvarint(f)
	const header = 45
	written := len(bytes.TrimRight(f, "\x00"))
	return []region{
		{"length", n},
		{"checksum", 8},
		{"index", 8},
		{"term", 8},
		{"other header fields", header - 24},
		{"data", int(length) - header - 1},
		{"end mark", 1},
		{"later records", written - n - int(length)},
		{size: len(f) - written},
	}
}

// segmentRegions splits a segment file as wal/doc.go describes, with the first frame and index page in detail.
func segmentRegions(f []byte) []region {
	const frameHeader, page = 20, 24 + 64*8
	footer := f[len(f)-56:]
	pages, end := int(binary.LittleEndian.Uint64(footer[16:])+63)/64, int(binary.LittleEndian.Uint64(footer[24:]))
	body := int(binary.LittleEndian.Uint32(f[16:]))
	return []region{
		{"magic", 8},
		{"frame number", 8},
		{"frame length", 4},
		{"frame checksum", 8},
		{"body", body},
		{"later frames", end - 8 - frameHeader - body},
		{"page checksum", 8},
		{"page header", 16},
		{"page entries", page - 24},
		{"later pages", (pages - 1) * page},
		{"first numbers", pages * 8},
		{"footer fields", 40},
		{"footer checksum", 8},
		{"footer magic", 8},
	}
}

// damageCell is one way to damage one kind of file.
type damageCell struct {
	kind   fileKind
	region string // name of the region to flip a bit in, or "truncated" or "deleted"
}

// damageCells lists every way in which the tests damage the files of a data directory.
func damageCells(t *testing.T, dir string) (cells []damageCell) {
	t.Helper()
	known := map[string]bool{}
	for _, kind := range fileKinds {
		paths, file := kind.read(t, dir)
		for _, path := range paths {
			known[path] = true
		}
		covered := 0
		for _, r := range kind.regions(file) {
			if covered += r.size; r.name != "" && r.size > 0 {
				cells = append(cells, damageCell{kind, r.name})
			}
		}
		if covered != len(file) {
			t.Errorf("%s: the regions cover %d of %d bytes; has the format changed?", kind.pattern, covered, len(file))
		}
		cells = append(cells, damageCell{kind, "truncated"}, damageCell{kind, "deleted"})
	}
	err := filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() && !known[path] {
			t.Errorf("%s is not in fileKinds", path)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return cells
}

// read returns the paths of all files of this kind in dir, and the contents of the first file.
func (k fileKind) read(t *testing.T, dir string) (paths []string, file []byte) {
	t.Helper()
	paths, _ = filepath.Glob(filepath.Join(dir, k.pattern))
	if len(paths) == 0 {
		t.Fatalf("%s has no %s", dir, k.pattern)
	}
	file, err := os.ReadFile(paths[0])
	if err != nil {
		t.Fatal(err)
	}
	return paths, file
}

// apply damages the file in place.
func (c damageCell) apply(t *testing.T, dir string) {
	t.Helper()
	paths, file := c.kind.read(t, dir)
	var err error
	switch c.region {
	case "deleted":
		err = os.Remove(paths[0])
	case "truncated":
		err = os.Truncate(paths[0], int64(len(bytes.TrimRight(file, "\x00"))/2))
	default:
		err = c.flipBit(paths[0], file)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// flipBit flips a bit three quarters of the way into the region. For a JSON field, that bit is in the value.
func (c damageCell) flipBit(path string, file []byte) error {
	at := 0
	for _, r := range c.kind.regions(file) {
		if r.name != c.region {
			at += r.size
			continue
		}
		f, err := os.OpenFile(path, os.O_WRONLY, 0)
		if err != nil {
			return err
		}
		defer f.Close()
		at += r.size * 3 / 4
		_, err = f.WriteAt([]byte{file[at] ^ 1}, int64(at))
		return err
	}
	return fmt.Errorf("%s has no region %q", path, c.region)
}

// cellOf returns the damageCell for a region of the file kind that has the given pattern.
func cellOf(pattern, region string) damageCell {
	for _, kind := range fileKinds {
		if kind.pattern == pattern {
			return damageCell{kind, region}
		}
	}
	panic("no such kind of file: " + pattern)
}
