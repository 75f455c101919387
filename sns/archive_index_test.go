package sns

import (
	"math/rand/v2"
	"slices"
	"testing"
	"unsafe"
)

// The archive index must behave like a plain slice, and later changes must not affect a frozen copy.
func TestArchiveIndex(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	x, last := archiveIndex{first: 7}, archived{sequence: 6}
	var list []archived
	for range 100 {
		frozen, before := x.freeze(), list
		for range random.IntN(2 * archivePageSize) {
			last = archived{last.sequence + 1, last.at + Time(random.IntN(3)), last.body + 1 + random.Uint64N(2), random.IntN(1 << 20)}
			x.add(last.at, last.body, last.size)
			list = append(list, last)
		}
		n := min(len(list), random.IntN(2*archivePageSize))
		x.dropBefore(x.first + uint64(n))
		list = list[n:]
		checkArchiveIndex(t, &x, list)
		checkArchiveIndex(t, &frozen, before)
	}
}

func checkArchiveIndex(t *testing.T, x *archiveIndex, want []archived) {
	t.Helper()
	if got := slices.Collect(x.from(0)); !slices.Equal(got, want) || x.count != uint64(len(want)) {
		t.Fatalf("got %d messages, counted as %d, which are not the %d wanted", len(got), x.count, len(want))
	}
	var bodies []uint64
	for first, count := range x.bodies {
		for i := range count {
			bodies = append(bodies, first+i)
		}
	}
	if !slices.EqualFunc(bodies, want, func(body uint64, m archived) bool { return body == m.body }) {
		t.Fatal("the bodies are not those of the messages")
	}
	size := uint64(0)
	for i, m := range want {
		size += uint64(m.size)
		if i%97 == 1 && m.at > want[i-1].at && x.seek(m.at) != m.sequence {
			t.Fatalf("seek(%d): got %d, want %d", m.at, x.seek(m.at), m.sequence)
		}
	}
	if x.bytes != size {
		t.Fatalf("got %d bytes, want %d", x.bytes, size)
	}
}

func TestArchiveIndexIsSmall(t *testing.T) {
	const n = 100_000
	x := archiveIndex{first: 1}
	for i := range n {
		x.add(Time(1_600_000_000_000+10*i), uint64(1+3*i), 1024)
	}
	size := cap(x.pages) * int(unsafe.Sizeof(archivePage{}))
	for _, p := range x.pages {
		size += cap(p.data)
	}
	if t.Logf("%d messages take %d bytes", n, size); size > 6*n {
		t.Error("want at most 6 bytes a message")
	}
}
