package wal

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
)

// openWith opens a node with the given segment limits.
func openWith(t testing.TB, dir string, limits segmentLimits) *bodyNode {
	t.Helper()
	n, err := openNode(dir, quickFiles{}, limits)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { n.Close() })
	return n
}

// bodies60 is a body size that gives 80-byte frames, 50 of which fill a 4,000-byte segment.
const bodies60 = 60

func counts(n *bodyNode) string {
	var all []uint64
	for _, s := range n.list {
		all = append(all, s.Count)
	}
	return fmt.Sprint(all)
}

// TestWhatIsMerged starts with five full segments of 50 bodies (1 to 50, …, 201 to 250). A 4,000-byte segment counts
// as small below 1,000 bytes, that is, with at most 12 bodies.
func TestWhatIsMerged(t *testing.T) {
	for _, tt := range []struct {
		name   string
		dead   [][2]uint64
		add    int
		merge  int64
		small  int64
		space  int64 // for LimitMerges
		want   string
		damage string // what to corrupt in the second segment: "index", or "index and frames"
	}{
		{name: "nothing dead", want: "[50 50 50 50 50]"},
		{name: "half dead", dead: [][2]uint64{{1, 25}, {101, 125}}, want: "[50 50 50 50 50]"},
		{name: "all dead", dead: [][2]uint64{{1, 50}, {101, 150}}, want: "[50 50 50]"},
		{name: "everything dead", dead: [][2]uint64{{1, 250}}, want: "[]"},
		{name: "one sparse", dead: [][2]uint64{{51, 90}}, want: "[50 10 50 50 50]"},
		{name: "sparse neighbours", dead: [][2]uint64{{51, 90}, {101, 140}}, want: "[50 20 50 50]"},
		{name: "neighbours once what is between is dead", dead: [][2]uint64{{51, 90}, {101, 150}, {151, 190}}, want: "[50 20 50]"},
		{name: "sparse, but no neighbours", dead: [][2]uint64{{1, 40}, {101, 140}, {201, 240}}, want: "[10 50 10 50 10]"},
		{name: "more than may be merged", dead: [][2]uint64{{1, 40}, {51, 90}, {101, 140}, {151, 190}}, merge: 1700, want: "[20 50 50 50]"},
		{name: "more than the disk has space for", dead: [][2]uint64{{51, 90}, {101, 140}}, space: 100, want: "[50 50 50 50 50]"},
		{name: "sparse behind a small one that is kept", dead: [][2]uint64{{1, 30}, {101, 140}}, small: 2000, space: 2000, want: "[50 50 10 50 50]"},
		{name: "new bodies", add: 20, want: "[50 50 50 50 50 20]"},
		{name: "new bodies behind a small one", dead: [][2]uint64{{201, 240}}, add: 20, want: "[50 50 50 50 30]"},
		{name: "damaged index", dead: [][2]uint64{{51, 90}, {101, 140}}, damage: "index", want: "[50 20 50 50]"},
		{name: "unreadable body", dead: [][2]uint64{{51, 90}, {101, 140}}, damage: "index and frames", want: "[50 50 50 50 50]"},
		{name: "unreadable body before new bodies", dead: [][2]uint64{{51, 90}, {201, 240}}, add: 5, damage: "index and frames", want: "[50 50 50 50 15]"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			limits := segmentLimits{bytes: 4000, bodies: 1000, small: 1000, merge: 1 << 20}
			if tt.merge > 0 {
				limits.merge = tt.merge
			}
			limits.small = max(limits.small, tt.small)
			dir := t.TempDir()
			n := openWith(t, dir, limits)
			if tt.space > 0 {
				n.LimitMerges(tt.space)
			}
			n.append(250, bodies60)
			mustSnapshot(t, n)
			if tt.damage != "" {
				flip(t, n.list[1].path, n.list[1].end+30)
			}
			lost := tt.damage == "index and frames"
			if lost {
				flip(t, n.list[1].path, segmentHeader+atFrameLength+3)
			}
			for _, dead := range tt.dead {
				n.kill(between(dead[0], dead[1]))
			}
			n.append(tt.add, bodies60)
			for range 2 {
				mustSnapshot(t, n)
				if got := counts(n); got != tt.want {
					t.Errorf("got segments of %s bodies, want %s", got, tt.want)
				}
				if lost {
					n.kill(between(51, 100)) // exclude the unreadable second segment from the check
				}
				if err := errors.Join(n.check(), n.checkFiles()); err != nil {
					t.Error(err)
				}
				if lost || tt.merge > 0 {
					return
				}
			}
			mustCheck(t, openWith(t, dir, limits))
		})
	}
}

func flip(t testing.TB, path string, at int64) {
	t.Helper()
	if err := patch(path, func(b []byte) []byte { b[at] ^= 8; return b }); err != nil {
		t.Fatal(err)
	}
}

// A merge copies a corrupt body unchanged: it stays detectably corrupt, and no other body is affected.
func TestDamagedBodyIsMergedAsItIs(t *testing.T) {
	n := mustOpenNode(t, t.TempDir())
	n.append(100, bodies60)
	mustSnapshot(t, n)
	flip(t, n.list[0].path, frameOf60(10)+frameHeader+20) // corrupt body 10
	n.kill(every(5, 1, 2, 3, 4))
	before := n.list[0].name()
	mustSnapshot(t, n)
	if n.list[0].name() == before {
		t.Fatal("nothing was merged")
	}
	read, found := n.Pin(10)
	if !found {
		t.Fatal("body 10 is gone")
	}
	if body, err := read(); !errors.Is(err, ErrDamagedBody) {
		t.Errorf("got %d bytes, error %v; want ErrDamagedBody", len(body), err)
	}
	delete(n.machine.Live, 10)
	mustCheck(t, n)
}

// TestFilesOfADay takes many snapshots while half of the bodies are deleted. The number of files must stay small, and
// their total size close to the live bytes.
func TestFilesOfADay(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	limits := segmentLimits{bytes: 64 << 10, bodies: 1 << 20, small: 8 << 10, merge: 64 << 10}
	n := openWith(t, t.TempDir(), limits)
	for range testenv.Size(t, 50, 200, 200) {
		first := n.machine.Next
		n.append(100+random.IntN(300), bodies60)
		n.kill(func(number uint64) bool { return number >= first && number%2 == 0 || random.IntN(300) == 0 })
		mustSnapshot(t, n)
	}
	mustCheck(t, n)
	live := int64(len(n.machine.Live)) * 80
	if s := n.Stats(); s.Segments > int(live/limits.small)+5 || s.Bytes > 2*live {
		t.Errorf("%+v for %d bytes of live bodies", s, live)
	}
}

// With tiny bodies, the body count limit ends a segment before the byte limit does.
func TestSegmentOfManyBodies(t *testing.T) {
	n := mustOpenNode(t, t.TempDir())
	n.append(120, 0)
	mustSnapshot(t, n)
	if got := counts(n); got != "[50 50 20]" {
		t.Errorf("got segments of %s bodies, want [50 50 20]", got)
	}
	mustCheck(t, n)
}

// Body numbers that are too far apart do not fit in one segment index.
func TestSegmentOfFarNumbers(t *testing.T) {
	store, err := OpenSegments(filepath.Join(t.TempDir(), SegmentDir), SegmentOptions{})
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close()
	out := &segmentRoll{store: store}
	numbers := []uint64{1, 1 + maxPageNumber, 2 + maxPageNumber, 1 << 60}
	for _, number := range numbers {
		if err := out.add(number, bodyOf(number, 9)); err != nil {
			t.Fatal(err)
		}
	}
	made, err := out.end()
	if err != nil || len(made) != 3 {
		t.Fatalf("%d segments, error %v; want 3", len(made), err)
	}
	for i, s := range []*bodySegment{made[0], made[0], made[1], made[2]} {
		if _, err := s.body(numbers[i]); err != nil {
			t.Error(err)
		}
	}
	out.drop()
	if left, _ := os.ReadDir(store.dir); len(left) > 0 {
		t.Errorf("%d files are left", len(left))
	}
}
