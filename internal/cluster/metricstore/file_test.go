package metricstore

import (
	"bytes"
	"log/slog"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"holdfast.internal/internal/lib/encryption"
)

type disk struct {
	File
	t       *testing.T
	schemas []*Schema
	log     bytes.Buffer
}

func newDisk(t *testing.T, schemas ...*Schema) *disk {
	d := &disk{t: t, schemas: schemas}
	d.File = File{Path: filepath.Join(t.TempDir(), "history"), Owner: "n1", LastIndex: math.MaxUint64, Logger: slog.New(slog.NewTextHandler(&d.log, nil))}
	return d
}

func (d *disk) open() *Store {
	d.log.Reset()
	return Open(d.File, d.schemas...)
}

func (d *disk) contents() []byte {
	data, err := os.ReadFile(d.Path)
	if err != nil {
		d.t.Fatal(err)
	}
	return data
}

func (d *disk) write(data []byte) {
	if err := os.WriteFile(d.Path, data, 0o600); err != nil {
		d.t.Fatal(err)
	}
}

func (d *disk) expectLog(text string, times int) {
	d.t.Helper()
	if log := d.log.String(); strings.Count(log, text) != times || strings.Count(log, "\n") != times {
		d.t.Fatalf("got the log %q, want %d lines with %q", log, times, text)
	}
}

// saveMinute records the value i+1 in minute i for the queue and the custom metric, and saves the store.
func saveMinute(s *Store, i int) {
	m := start + Minute(i)
	s.Put(uint64(i+1), m, []Datum{{customNamed("secret-metric"), "", m, one(float64(i + 1))}})
	add(s, m, reading("secret-queue", uint64(i+1)))
	s.Save()
}

func expectSaved(t *testing.T, s *Store, want string) {
	t.Helper()
	expect(t, s, queueMetric("Depth", "secret-queue"), want)
	expect(t, s, customNamed("secret-metric"), want)
}

// threeMinutes saves three minutes of data, and returns the file size after each minute.
func (d *disk) threeMinutes() (sizes []int) {
	s := d.open()
	for i := range 3 {
		saveMinute(s, i)
		sizes = append(sizes, len(d.contents()))
	}
	return sizes
}

func TestDamageLosesOnlyWhatFollowsIt(t *testing.T) {
	for name, key := range map[string]*encryption.Key{"plain": nil, "encrypted": encryption.NewKey()} {
		t.Run(name, func(t *testing.T) {
			d := newDisk(t, testSchema(10))
			d.Key = key
			sizes, intact := d.threeMinutes(), d.contents()
			for offset := range intact {
				flipped := slices.Clone(intact)
				flipped[offset] ^= 1 << (offset % 8)
				minutes, _ := slices.BinarySearch(sizes, offset+1)
				for _, data := range [][]byte{flipped, intact[:offset], append(intact[:offset:offset], make([]byte, 100)...)} {
					if bytes.HasPrefix(data, intact[:offset+1]) {
						continue // zeroing changed nothing, because the byte was already zero
					}
					d.write(data)
					expectSaved(t, d.open(), []string{"? ? ?", "1 ? ?", "1 2 ?"}[minutes])
					if !slices.Contains(sizes, len(data)) || len(data) > offset {
						d.expectLog("discarded", 1)
					}
				}
			}
		})
	}
}

func TestSavingContinuesAfterATornTail(t *testing.T) {
	d := newDisk(t, testSchema(10))
	sizes := d.threeMinutes()
	d.write(d.contents()[:sizes[2]-1])
	s := d.open()
	saveMinute(s, 3)
	saveMinute(s, 4)
	expectSaved(t, d.open(), "1 2 ? 4 5")
	d.expectLog("discarded", 0)
}

func TestFileOfAnotherLogOrKeyIsDiscarded(t *testing.T) {
	for name, change := range map[string]func(*File){
		"other owner": func(f *File) { f.Owner = "n2" },
		"shorter log": func(f *File) { f.LastIndex = 2 },
		"other key":   func(f *File) { f.Key = encryption.NewKey() },
		"no key":      func(f *File) { f.Key = nil },
	} {
		t.Run(name, func(t *testing.T) {
			d := newDisk(t, testSchema(10))
			d.Key, d.LastIndex = encryption.NewKey(), 3
			d.threeMinutes()
			expectSaved(t, d.open(), "1 2 3")
			change(&d.File)
			s := d.open()
			d.expectLog("metric history discarded", 1)
			if _, err := os.Stat(d.Path); err == nil {
				t.Error("the file is still there")
			}
			saveMinute(s, 0) // this log index is accepted again, since the history was discarded
			expectSaved(t, s, "1 ? ?")
		})
	}
}

func TestEncryptedFileHasNoNames(t *testing.T) {
	for _, key := range []*encryption.Key{nil, encryption.NewKey()} {
		d := newDisk(t, testSchema(10))
		d.Key = key
		d.threeMinutes()
		if got := bytes.Contains(d.contents(), []byte("secret-")); got != (key == nil) {
			t.Errorf("encrypted %v: got readable names %v", key != nil, got)
		}
	}
}

func TestChangedSchemaLosesOnlyItsOwnHistory(t *testing.T) {
	d := newDisk(t, testSchema(10))
	d.threeMinutes()
	d.schemas = []*Schema{testSchema(10), {Name: "new", Keep: 1, Columns: []Column{{Namespace: "N", Name: "M"}}}}
	expectSaved(t, d.open(), "1 2 3")
	d.schemas[0].Columns = d.schemas[0].Columns[:chartOnly]
	s := d.open()
	expect(t, s, queueMetric("Depth", "secret-queue"), "? ? ?")
	expect(t, s, customNamed("secret-metric"), "1 2 3")
}

func TestFailingDiskIsLoggedOnceAndLosesNothing(t *testing.T) {
	d := newDisk(t, testSchema(10))
	s, dir := d.open(), filepath.Dir(d.Path)
	saveMinute(s, 0)
	if err := os.RemoveAll(dir); err != nil {
		t.Fatal(err)
	}
	saveMinute(s, 1)
	saveMinute(s, 2)
	d.expectLog("cannot save", 1)
	if err := os.Mkdir(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	saveMinute(s, 3)
	expectSaved(t, d.open(), "1 2 3 4")
}

func TestNothingIsWrittenWhileTheDiskIsLow(t *testing.T) {
	d, low := newDisk(t, testSchema(10)), false
	d.DiskIsLow = func() bool { return low }
	s := d.open()
	saveMinute(s, 0)
	low = true
	saveMinute(s, 1)
	expectSaved(t, d.open(), "1 ? ?")
	low = false
	saveMinute(s, 2)
	expectSaved(t, d.open(), "1 2 3")
}

func TestFileStopsGrowing(t *testing.T) {
	d := newDisk(t, testSchema(10))
	s, largest := d.open(), 0
	readings := make([]Reading, 100)
	for i := range readings {
		readings[i] = reading(strings.Repeat("q", 300)+strconv.Itoa(i), 1)
	}
	for m := start; m < start+150; m++ { // 5 MB of updates
		add(s, m, readings...)
		s.Save()
		largest = max(largest, len(d.contents()))
	}
	if largest < minAppendedBytes || largest > minAppendedBytes+100_000 {
		t.Errorf("got a file of up to %d bytes", largest)
	}
}

func TestEvictedCustomMetricIsUnknownAlsoAfterARestart(t *testing.T) {
	d := newDisk(t)
	s := d.open()
	put := func(index uint64, m Minute, names ...string) {
		var data []Datum
		for _, name := range names {
			data = append(data, Datum{customNamed(name), "", m, one(1)})
		}
		s.Put(index, m, data)
		s.Add(Sample{Minute: m})
		s.Save()
	}
	var others []string
	for i := range MaxCustomSeries {
		others = append(others, strconv.Itoa(i))
	}
	put(1, start, "oldest")
	put(2, start+1, others[1:]...)
	put(3, start+2, others[0])
	for _, s := range []*Store{s, d.open()} {
		expect(t, s, customNamed("oldest"), "? - -")
		expect(t, s, customNamed(others[1]), "- 1 -")
		expect(t, s, customNamed(others[0]), "? - 1")
	}
}

func TestConcurrentUse(t *testing.T) {
	d := newDisk(t, testSchema(10))
	s := d.open()
	var users sync.WaitGroup
	for _, use := range []func(i int){
		func(i int) { add(s, start+Minute(i), reading("q", 1)); s.Save() },
		func(i int) { s.Put(uint64(i+1), start, []Datum{{customNamed("m"), "", start, one(1)}}) },
		func(int) { s.Pin([]Metric{queueMetric("Depth", "q")}); s.List(Filter{Account: account}, "", 10) },
		func(int) { s.Read(queueMetric("Depth", "q"), start, 5, 4); s.Read(customNamed("m"), start, 5, 4) },
		func(int) { s.Chart(d.schemas[0], "depth").PastTotal(0, account) },
	} {
		users.Go(func() {
			for i := range 50 {
				use(i)
			}
		})
	}
	users.Wait()
	s.Save()
	expect(t, d.open(), customNamed("m"), "50 -")
}
