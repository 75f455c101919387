package wal

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"testing"
)

// frameOf60 returns the offset of a body's frame in a segment of 60-byte bodies, numbered from 1.
func frameOf60(number int64) int64 {
	return segmentHeader + (number-1)*int64(frameHeader+60+newBodyCipher(testKey).overhead())
}

// damagedNode returns a node with 100 bodies in one segment. Body 10 is corrupt.
func damagedNode(t *testing.T, dir string) *bodyNode {
	t.Helper()
	n, err := openNode(dir, quickFiles{}, segmentLimits{bytes: 1 << 20, bodies: 1000, small: 1, merge: 1 << 20})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { n.Close() })
	n.append(100, 60)
	mustSnapshot(t, n)
	flip(t, n.list[0].path, frameOf60(10)+frameHeader+20)
	if err := n.check(); !errors.Is(err, ErrDamagedBody) {
		t.Fatalf("body 10: got %v, want ErrDamagedBody", err)
	}
	return n
}

// A repaired body is readable immediately, and becomes durable with the next snapshot.
func TestRepair(t *testing.T) {
	dir := t.TempDir()
	n := damagedNode(t, dir)
	if kept, err := n.Repair(10, bodyOf(10, 60)); !kept || err != nil {
		t.Fatalf("repair: got %v, %v, want it kept", kept, err)
	}
	mustCheck(t, n)
	before := n.list[0].name()
	mustSnapshot(t, n)
	if n.list[0].name() == before || n.repaired.bytes != 0 || len(n.repaired.bodies) != 0 {
		t.Errorf("after a snapshot: got %+v in memory and segment %s, want nothing and a new one", n.repaired, n.list[0].name())
	}
	mustCheck(t, n)
	before = n.list[0].name()
	mustSnapshot(t, n)
	if n.list[0].name() != before {
		t.Error("the next snapshot: got the segment written once more")
	}
	n.Close()
	mustCheck(t, mustOpenNode(t, dir))
}

func TestRepairRefusals(t *testing.T) {
	n := damagedNode(t, t.TempDir())
	n.append(1, 60)
	if _, err := n.Repair(10, bodyOf(10, 61)); !errors.Is(err, ErrDamagedBody) {
		t.Errorf("another size: got %v, want ErrDamagedBody", err)
	}
	for _, number := range []uint64{0, 101, 5000} {
		if _, err := n.Repair(number, bodyOf(10, 60)); !errors.Is(err, errNotStored) {
			t.Errorf("body %d: got %v, want errNotStored", number, err)
		}
	}
	n.repaired.bytes = maxRepaired - 59
	if kept, err := n.Repair(10, bodyOf(10, 60)); kept || err != nil {
		t.Errorf("beyond the limit: got %v, %v, want it not kept", kept, err)
	}
}

// A body repaired while a snapshot is being written must stay readable afterward, and be freed once it is no longer
// live.
func TestRepairDuringSnapshot(t *testing.T) {
	n := damagedNode(t, t.TempDir())
	n.kill(every(5, 1, 2, 3, 4)) // so that the segment is merged
	sink, err := n.begin()
	if err != nil {
		t.Fatal(err)
	}
	if kept, err := n.Repair(10, bodyOf(10, 60)); !kept || err != nil {
		t.Fatalf("repair: got %v, %v, want it kept", kept, err)
	}
	if err := sink.Close(); err != nil {
		t.Fatal(err)
	}
	read, _ := n.Pin(10)
	if body, err := read(); err != nil || !bytes.Equal(body, bodyOf(10, 60)) {
		t.Errorf("after the snapshot: got %d bytes, %v, want the repaired body", len(body), err)
	}
	n.kill(func(uint64) bool { return true })
	mustSnapshot(t, n)
	if n.repaired.bytes != 0 || len(n.repaired.bodies) != 0 {
		t.Errorf("after its death: got %+v, want nothing", n.repaired)
	}
}

// A disk read error counts as damage to the affected body only. It must block neither the next snapshot nor a transfer
// to another node, and it must be repairable.
func TestUnreadableBody(t *testing.T) {
	n := damagedNode(t, t.TempDir())
	n.kill(func(number uint64) bool { return number > 10 }) // so that the segment is merged
	unreadable(t, n)
	read, _ := n.Pin(5)
	if body, err := read(); !errors.Is(err, ErrDamagedBody) {
		t.Errorf("got %d bytes, %v, want %v", len(body), err, ErrDamagedBody)
	}
	before := n.list[0].name()
	mustSnapshot(t, n)
	if n.list[0].name() != before {
		t.Error("the segment was written anew, without what could not be read")
	}
	for number := uint64(1); number <= 10; number++ {
		if kept, err := n.Repair(number, bodyOf(number, 60)); !kept || err != nil {
			t.Fatalf("repair: got %v, %v, want it kept", kept, err)
		}
	}
	mustSnapshot(t, n)
	if n.list[0].name() == before {
		t.Error("the repaired segment was not written anew")
	}
	mustCheck(t, n)

	from, to := damagedNode(t, t.TempDir()), mustOpenNode(t, t.TempDir())
	unreadable(t, from)
	transfer(t, from, to)
	read, _ = to.Pin(5)
	if body, err := read(); !errors.Is(err, ErrDamagedBody) {
		t.Errorf("sent to another node: got %d bytes, %v, want %v", len(body), err, ErrDamagedBody)
	}
}

// unreadable caches the first segment's index pages, and then makes every read of its file fail.
func unreadable(t *testing.T, n *bodyNode) {
	t.Helper()
	s := n.list[0]
	for i := range s.pages {
		if _, err := s.page(i); err != nil {
			t.Fatal(err)
		}
	}
	failReads(t, s)
}

// failReads makes every read of an open segment fail until restore is called.
func failReads(t *testing.T, s *bodySegment) (restore func()) {
	t.Helper()
	writeOnly, err := os.OpenFile(s.path, os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	file, readable := s.file, s.file.File
	file.File = writeOnly
	t.Cleanup(func() { _, _ = writeOnly.Close(), readable.Close() })
	return func() { file.File = readable }
}

func TestInstalledSnapshotKeepsAnOwnIntactCopy(t *testing.T) {
	from, to := damagedNode(t, t.TempDir()), mustOpenNode(t, t.TempDir())
	if d := from.snapshots.Damage(); d.Files != 1 || d.Blocking {
		t.Errorf("at the sender: got %+v, want one file that can be sent", d)
	}
	to.append(50, 60)
	transfer(t, from, to)
	mustCheck(t, to)
	if d := to.snapshots.Damage(); d.Files != 0 {
		t.Errorf("got %+v, want no damage", d)
	}
}

// nodeWithHiddenSegment returns a node with the even-numbered bodies up to 200 in one segment, whose file is missing
// until unhide is called.
func nodeWithHiddenSegment(t *testing.T) (n *bodyNode, unhide func()) {
	t.Helper()
	n = openWith(t, t.TempDir(), segmentLimits{bytes: 1 << 20, bodies: 1000, small: 1, merge: 1 << 20})
	n.append(200, 60)
	n.kill(every(2, 1))
	mustSnapshot(t, n)
	path, hidden := n.list[0].path, filepath.Join(t.TempDir(), "hidden")
	if err := os.Rename(path, hidden); err != nil {
		t.Fatal(err)
	}
	n.CheckIndexes()
	wantDamage(t, n, 1, true)
	return n, func() {
		if err := os.Rename(hidden, path); err != nil {
			t.Fatal(err)
		}
	}
}

func wantDamage(t *testing.T, n *bodyNode, files int, blocking bool) {
	t.Helper()
	if d := n.snapshots.Damage(); d.Files != files || d.Blocking != blocking {
		t.Fatalf("got %+v, want %d files, blocking %t", d, files, blocking)
	}
}

// copiesBelow returns a fake peer fetch that has intact copies of the 60-byte bodies numbered below limit.
func copiesBelow(limit uint64) func(uint64) ([]byte, error) {
	return func(number uint64) ([]byte, error) {
		if number >= limit {
			return nil, errNotStored
		}
		return bodyOf(number, 60), nil
	}
}

func repairWith(t *testing.T, n *bodyNode, fetch func(uint64) ([]byte, error), wantHelps bool) {
	t.Helper()
	if got := n.PrepareRepair(liveOf(n.machine.Live), fetch); got != wantHelps {
		t.Fatalf("PrepareRepair: got %t, want %t", got, wantHelps)
	}
	mustSnapshot(t, n)
}

// Repair must keep an unreadable file: the read error may be temporary, and the file may hold a body's last copy.
func TestRepairKeepsAnUnreadableFile(t *testing.T) {
	n, unhide := nodeWithHiddenSegment(t)
	repairWith(t, n, copiesBelow(100), true)
	repairWith(t, n, copiesBelow(100), false)
	wantDamage(t, n, 1, true)
	if n.repaired.bytes != 0 {
		t.Errorf("got %d bytes in memory for a segment that cannot be rewritten, want none", n.repaired.bytes)
	}
	unhide()
	mustCheck(t, n)
	repairWith(t, n, copiesBelow(0), true)
	wantDamage(t, n, 0, false)
	mustCheck(t, n)
}

func TestReceiverRepairsPlaceholders(t *testing.T) {
	from, _ := nodeWithHiddenSegment(t)
	repairWith(t, from, copiesBelow(0), true)
	from.kill(between(1, 20))
	mustSnapshot(t, from)
	to := mustOpenNode(t, t.TempDir())
	transfer(t, from, to)
	read, _ := to.Pin(200)
	if body, err := read(); !errors.Is(err, ErrDamagedBody) {
		t.Fatalf("got %d bytes, %v, want %v", len(body), err, ErrDamagedBody)
	}
	repairWith(t, to, copiesBelow(201), true)
	wantDamage(t, to, 0, false)
	mustCheck(t, to)
}

func TestDamagedIndexIsSentWithoutARepair(t *testing.T) {
	from, to := damagedNode(t, t.TempDir()), mustOpenNode(t, t.TempDir())
	damageIndexPage(t, from, 0)
	mustSnapshot(t, from)
	transfer(t, from, to)
	delete(to.machine.Live, 10)
	mustCheck(t, to)
}

func TestSegmentIsRepairedWholeWhenMemoryIsFull(t *testing.T) {
	n, _ := nodeWithHiddenSegment(t)
	n.repaired.bytes = maxRepaired - 200
	repairWith(t, n, copiesBelow(201), true)
	wantDamage(t, n, 0, false)
	mustCheck(t, n)
}

// A corrupt index page must be rewritten even if a body has no intact copy, whichever page lists that body.
func TestIndexIsRewrittenBesideALostBody(t *testing.T) {
	for page := range 2 {
		n := damagedNode(t, t.TempDir())
		damageIndexPage(t, n, page)
		repairWith(t, n, copiesBelow(0), true)
		wantDamage(t, n, 1, false)
		repairWith(t, n, copiesBelow(0), false)
		repairWith(t, n, copiesBelow(11), true)
		mustCheck(t, n)
	}
}

func TestDamageSaysHowMuchARepairWrites(t *testing.T) {
	n := damagedNode(t, t.TempDir())
	if got, want := n.snapshots.Damage().Bytes, n.list[0].Size; got != want {
		t.Errorf("got %d bytes, want %d", got, want)
	}
}

func damageIndexPage(t *testing.T, n *bodyNode, page int) {
	t.Helper()
	s := n.list[0]
	flip(t, s.path, s.end+int64(page)*pageSize+30)
	s.index.slot(s.Serial, page).Store(nil)
	n.CheckIndexes()
	wantDamage(t, n, 1, true)
}

func TestSalvageIsRepeatedAfterAReadError(t *testing.T) {
	n := damagedNode(t, t.TempDir())
	n.kill(between(10, 10))
	damageIndexPage(t, n, 0)
	restore := failReads(t, n.list[0])
	if err := n.check(); err == nil {
		t.Fatal("the bodies are readable")
	}
	restore()
	repairWith(t, n, copiesBelow(0), true)
	wantDamage(t, n, 0, false)
	mustCheck(t, n)
}

func TestNextSnapshotSendsBodiesThatAreReadableAgain(t *testing.T) {
	from, unhide := nodeWithHiddenSegment(t)
	repairWith(t, from, copiesBelow(0), true)
	unhide()
	mustSnapshot(t, from)
	to := mustOpenNode(t, t.TempDir())
	transfer(t, from, to)
	mustCheck(t, to)
}

func TestFailedSalvageKeepsTheFramesThatWereFound(t *testing.T) {
	n := damagedNode(t, t.TempDir())
	damageIndexPage(t, n, 0)
	s := n.list[0]
	want, err := s.locate(5)
	if err != nil {
		t.Fatal(err)
	}
	failReads(t, s)
	s.salvaged.pages = nil // discard the cached search, as salvaged.retry does
	if got, err := s.locate(5); got != want || err != nil {
		t.Errorf("got %+v, %v; want %+v", got, err, want)
	}
}

func TestFailedOpenCostsOnePageOfPlaceholders(t *testing.T) {
	from, unhide := nodeWithHiddenSegment(t)
	s := from.list[0]
	unhide()
	if _, err := s.page(1); err != nil { // caches only the second index page
		t.Fatal(err)
	}
	if err := errors.Join(s.file.Close(), os.Rename(s.path, s.path+".away")); err != nil {
		t.Fatal(err)
	}
	s.file, from.files.opened = nil, nil
	mustSnapshot(t, from)
	if err := os.Rename(s.path+".away", s.path); err != nil {
		t.Fatal(err)
	}
	to := mustOpenNode(t, t.TempDir())
	transfer(t, from, to)
	to.kill(between(1, 2*pageBodies))
	mustCheck(t, to)
}
