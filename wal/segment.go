package wal

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"sort"
	"strconv"
	"strings"
	"sync/atomic"

	"github.com/cespare/xxhash/v2"

	"holdfast.internal/internal/lib/encryption"
)

// A body segment is an immutable file of bodies whose numbers lie in one range. It consists of magic bytes, frames as
// in a body stream, index pages, the first number of each page, and a footer.
const (
	segmentMagic  = "HFSEG\x00\x00\x01" // the last byte is the version of the format
	segmentHeader = int64(len(segmentMagic))
	segmentSuffix = ".seg"

	// An index page covers pageBodies bodies; the last page may cover fewer. Its header holds the xxhash64 of the rest
	// of the page, the first body number, and the offset of the first frame. Each entry holds a body's number and the
	// end of its frame, both relative to the header's values.
	pageBodies    = 64
	pageEntry     = 4 + 4
	pageHeader    = 8 + 8 + 8
	pageSize      = pageHeader + pageBodies*pageEntry
	atPageFirst   = 8
	atPageOffset  = 16
	maxPageNumber = 1<<32 - 1

	// The footer holds the first number, the limit, the count, the offset at which the frames end, the xxhash64 of the
	// pages' first numbers, the xxhash64 of the preceding footer fields, and the magic bytes.
	segmentFooter  = 7 * 8
	atFooterSum    = 5 * 8
	atFooterMagic  = 6 * 8
	maxSegmentSize = 1 << 40 // a larger size is treated as corruption
	maxFrame       = frameHeader + maxBody + encryption.Overhead
)

var (
	// errNotStored means that the segment whose range covers a number has no body with that number.
	errNotStored = errors.New("it is not stored")

	// errCannotOpen means that the file could not be opened. That may be temporary, so its bodies are not lost.
	errCannotOpen = errors.New("open segment")

	errFrame = errors.New("the frame belongs to another body")
)

// segmentFacts is a segment's entry in a manifest.
type segmentFacts struct {
	Serial   uint64 `json:"serial"` // part of the file name; never reused
	First    uint64 `json:"first"`  // lowest body number
	Limit    uint64 `json:"limit"`  // highest body number plus one
	Count    uint64 `json:"count"`  // number of bodies
	Size     int64  `json:"size"`   // file size in bytes
	Checksum string `json:"checksum"`
}

func (f segmentFacts) name() string { return segmentFileName(f.First, f.Serial) }

// segmentFileName returns a segment's file name, which begins with the first body number to help operators.
func segmentFileName(first, serial uint64) string {
	return fmt.Sprintf("%020d-%d%s", first, serial, segmentSuffix)
}

// parseSegmentFileName returns the serial in a segment's file name. ok is false for any other name.
func parseSegmentFileName(name string) (serial uint64, ok bool) {
	numbers, ok := strings.CutSuffix(name, segmentSuffix)
	if !ok {
		return 0, false
	}
	first, rest, _ := strings.Cut(numbers, "-")
	if _, err := strconv.ParseUint(first, 10, 64); err != nil {
		return 0, false
	}
	serial, err := strconv.ParseUint(rest, 10, 64)
	return serial, err == nil
}

// bodySegment is a complete segment file. Only the first number of each index page is kept in memory, which is 8 bytes
// per 64 bodies.
type bodySegment struct {
	segmentFacts
	path   string
	end    int64    // offset at which the frames end
	pages  []uint64 // first body number of each index page
	files  *fileCache
	index  *pageCache
	cipher bodyCipher

	refs        int          // reference count, guarded by Segments.mu; at 0 the file is removed
	pins        atomic.Int64 // unread pins; incremented under Segments.mu while the segment is in the list
	unmergeable atomic.Bool  // one of its live bodies cannot be located or read

	segmentDamage
	salvaged salvaged

	file    *openFile // guarded by fileCache.mu
	removed bool      // guarded by fileCache.mu; once set, only existing pins can read the file
}

// pageCount returns the number of index pages needed for count bodies.
func pageCount(count uint64) int64 { return int64((count + pageBodies - 1) / pageBodies) }

// data returns the total size of the frames in bytes.
func (s *bodySegment) data() int64 { return s.end - segmentHeader }

// openSegment reads a segment's footer and the first number of each index page. It returns ErrCorrupt if the file does
// not match facts.
func openSegment(dir string, facts segmentFacts) (_ *bodySegment, err error) {
	s := &bodySegment{segmentFacts: facts, path: filepath.Join(dir, facts.name())}
	f, err := os.Open(s.path)
	if errors.Is(err, os.ErrNotExist) {
		return nil, corrupt(s.path, 0, "the file is missing")
	}
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	info, err := f.Stat()
	if err != nil {
		return nil, err
	}
	if info.Size() != facts.Size {
		return nil, corrupt(s.path, min(info.Size(), facts.Size), "it has %d bytes, %d were written", info.Size(), facts.Size)
	}
	return s, s.load(f)
}

// load reads the footer and the first numbers of the pages from r.
func (s *bodySegment) load(r io.ReaderAt) error {
	if s.Size < segmentHeader+segmentFooter || s.Size > maxSegmentSize {
		return corrupt(s.path, 0, "%d bytes is not a valid segment size", s.Size)
	}
	at := s.Size - segmentFooter
	var footer [segmentFooter]byte
	if _, err := r.ReadAt(footer[:], at); err != nil {
		return err
	}
	switch sum, intact := footerChecksum(footer); {
	case string(footer[atFooterMagic:]) != segmentMagic:
		return corrupt(s.path, at+atFooterMagic, "the segment footer is missing")
	case !intact || sum != s.Checksum:
		return corrupt(s.path, at, "footer: %v", errChecksum)
	}
	var fields [5]uint64
	for i := range fields {
		fields[i] = binary.LittleEndian.Uint64(footer[i*8:])
	}
	s.end = int64(fields[3])
	pages := pageCount(s.Count)
	if fields[0] != s.First || fields[1] != s.Limit || fields[2] != s.Count ||
		s.end < segmentHeader || s.end+pages*(pageSize+8)+segmentFooter != s.Size {
		return corrupt(s.path, at, "footer: it describes another segment")
	}
	return s.loadPages(r, at-pages*8, fields[4])
}

// footerChecksum returns the checksum that identifies a segment, and whether the footer matches it.
func footerChecksum(footer [segmentFooter]byte) (checksum string, intact bool) {
	sum := xxhash.Sum64(footer[:atFooterSum])
	return formatChecksum(sum), binary.LittleEndian.Uint64(footer[atFooterSum:]) == sum
}

func (s *bodySegment) loadPages(r io.ReaderAt, at int64, sum uint64) error {
	numbers := make([]byte, pageCount(s.Count)*8)
	if _, err := r.ReadAt(numbers, at); err != nil {
		return err
	}
	if xxhash.Sum64(numbers) != sum {
		return corrupt(s.path, at, "index: %v", errChecksum)
	}
	s.pages = make([]uint64, len(numbers)/8)
	for i := range s.pages {
		s.pages[i] = binary.LittleEndian.Uint64(numbers[i*8:])
	}
	if !slices.IsSorted(s.pages) {
		return corrupt(s.path, at, "index: %v", errBodyNumber)
	}
	return nil
}

// place is the location of a frame in a segment file.
type place struct {
	offset int64
	size   int // frame size in bytes, including its header
}

// locate returns the location of a body's frame, or errNotStored.
func (s *bodySegment) locate(number uint64) (place, error) {
	i := sort.Search(len(s.pages), func(i int) bool { return s.pages[i] > number }) - 1
	if i < 0 {
		return place{}, errNotStored
	}
	p, err := s.page(i)
	if errors.Is(err, ErrCorrupt) && !errors.Is(err, errCannotOpen) {
		return s.salvage(i, number, err)
	}
	if err != nil {
		return place{}, err
	}
	delta := number - s.pages[i]
	n := s.pageLength(i)
	j := sort.Search(n, func(j int) bool { return uint64(p.delta(j)) >= delta })
	if j == n || uint64(p.delta(j)) != delta {
		return place{}, errNotStored
	}
	return p.place(j), nil
}

// pageLength returns the number of bodies in index page i.
func (s *bodySegment) pageLength(i int) int {
	return int(min(s.Count-uint64(i)*pageBodies, pageBodies))
}

// page returns an index page, from the cache or from disk.
func (s *bodySegment) page(i int) (*page, error) {
	if p := s.index.get(s.Serial, i); p != nil {
		return p, nil
	}
	p := &page{serial: s.Serial, number: i}
	at := s.end + int64(i)*pageSize
	if err := s.readAt(p.bytes[:], at); err != nil {
		return nil, err
	}
	if err := p.verify(s.pages[i], s.pageLength(i), s.end, s.cipher.overhead()); err != nil {
		return nil, s.noteDamage(corrupt(s.path, at, "index page: %v", err))
	}
	s.index.put(p)
	return p, nil
}

// readAt fills b from the segment file. A read error is reported as ErrCorrupt.
func (s *bodySegment) readAt(b []byte, at int64) error {
	f, err := s.files.acquire(s)
	if err != nil {
		return s.noteDamage(fmt.Errorf("%w: %w", errCannotOpen, err))
	}
	defer s.files.release(f)
	if _, err := f.ReadAt(b, at); err != nil {
		return s.noteDamage(fmt.Errorf("%w: %w", corrupt(s.path, at, "it cannot be read"), err))
	}
	return nil
}

// body reads and verifies the body with that number. It returns ErrDamagedBody if the body is corrupt.
func (s *bodySegment) body(number uint64) ([]byte, error) {
	p, err := s.locate(number)
	if err == nil {
		var frame []byte
		if frame, err = s.frame(p, nil); err == nil {
			var body []byte
			if body, err = s.cipher.body(number, frame); err == nil {
				return body, nil
			}
			return nil, s.noteDamage(damagedBody(s.path, number, p.offset, err))
		}
	}
	if errors.Is(err, ErrCorrupt) && !errors.Is(err, errCannotOpen) {
		err = fmt.Errorf("%w: %w", ErrDamagedBody, err)
	}
	return nil, fmt.Errorf("read body %d: %w", number, err)
}

// pin returns a function that reads the body with that number. The file stays readable, even if it is unlinked, until
// the function's first call returns.
func (s *bodySegment) pin(number uint64) func() ([]byte, error) {
	s.pins.Add(1)
	var read atomic.Bool
	return func() ([]byte, error) {
		body, err := s.body(number)
		if read.CompareAndSwap(false, true) && s.pins.Add(-1) == 0 {
			s.files.unpinned(s)
		}
		return body, err
	}
}

// frame reads a frame without verifying it, reusing buffer if possible. The result has the frame's length even on
// ErrCorrupt.
func (s *bodySegment) frame(p place, buffer []byte) ([]byte, error) {
	buffer = slices.Grow(buffer[:0], p.size)[:p.size]
	return buffer, s.readAt(buffer, p.offset)
}

// verifyFrame checks that frame is intact and has the given body number.
func verifyFrame(frame []byte, number uint64) error {
	header, body := frame[:frameHeader], frame[frameHeader:]
	switch {
	case binary.LittleEndian.Uint64(header) != number,
		binary.LittleEndian.Uint32(header[atFrameLength:]) != uint32(len(body)):
		return errFrame
	case binary.LittleEndian.Uint64(header[atFrameSum:]) != frameSum(header, body):
		return errChecksum
	}
	return nil
}

// verify reads the whole segment, and calls found with each body's number and frame size. Corrupt bodies are reported
// to damaged. Any other damage, or an error from found, is returned.
func (s *bodySegment) verify(found func(number uint64, size int) error, damaged func(number uint64, err error)) error {
	var buffer []byte
	var header [segmentHeader]byte
	if err := s.readAt(header[:], 0); err != nil {
		return err
	}
	if !bytes.Equal(header[:], []byte(segmentMagic)) {
		return corrupt(s.path, 0, "the segment header is missing")
	}
	for i, first := range s.pages {
		p, err := s.page(i)
		if err != nil {
			return err
		}
		for j := range s.pageLength(i) {
			number, at := first+uint64(p.delta(j)), p.place(j)
			if err := found(number, at.size); err != nil {
				return err
			}
			if buffer, err = s.frame(at, buffer); err != nil {
				return err
			}
			if _, err := s.cipher.body(number, buffer); err != nil {
				damaged(number, damagedBody(s.path, number, at.offset, err))
			}
		}
	}
	return nil
}

// page is one index page of a segment.
type page struct {
	serial uint64 // Serial of the segment that the page belongs to
	number int
	bytes  [pageSize]byte
}

func (p *page) delta(i int) uint32 {
	return binary.LittleEndian.Uint32(p.bytes[pageHeader+i*pageEntry:])
}

func (p *page) frameEnd(i int) uint32 {
	return binary.LittleEndian.Uint32(p.bytes[pageHeader+i*pageEntry+4:])
}

func (p *page) place(i int) place {
	var start uint32
	if i > 0 {
		start = p.frameEnd(i - 1)
	}
	base := int64(binary.LittleEndian.Uint64(p.bytes[atPageOffset:]))
	return place{offset: base + int64(start), size: int(p.frameEnd(i) - start)}
}

// seal fills in the page's header and checksum, after its entries have been written.
func (p *page) seal(first uint64, offset int64) {
	binary.LittleEndian.PutUint64(p.bytes[atPageFirst:], first)
	binary.LittleEndian.PutUint64(p.bytes[atPageOffset:], uint64(offset))
	binary.LittleEndian.PutUint64(p.bytes[:], xxhash.Sum64(p.bytes[8:]))
}

// verify checks a page that should index count bodies starting at first. end is the offset at which the segment's
// frames end, and overhead is the encryption overhead per frame.
func (p *page) verify(first uint64, count int, end int64, overhead int) error {
	if binary.LittleEndian.Uint64(p.bytes[:]) != xxhash.Sum64(p.bytes[8:]) {
		return errChecksum
	}
	if binary.LittleEndian.Uint64(p.bytes[atPageFirst:]) != first || p.delta(0) != 0 {
		return errBodyNumber
	}
	for i := range count {
		at := p.place(i)
		if at.size < frameHeader+overhead || at.size > maxFrame || at.offset < segmentHeader || at.offset+int64(at.size) > end {
			return fmt.Errorf("body %d has the invalid offset %d", i, at.offset)
		}
		if i > 0 && p.delta(i) <= p.delta(i-1) {
			return errBodyNumber
		}
	}
	return nil
}

// pageCache caches recently read index pages, because receives from a queue read the bodies of one page in sequence. It
// holds about half a MiB.
type pageCache struct{ slots [1024]atomic.Pointer[page] }

func (c *pageCache) slot(serial uint64, number int) *atomic.Pointer[page] {
	mixed := (serial*0x9e3779b97f4a7c15 + uint64(number)) * 0x9e3779b97f4a7c15
	return &c.slots[mixed>>54]
}

func (c *pageCache) get(serial uint64, number int) *page {
	if p := c.slot(serial, number).Load(); p != nil && p.serial == serial && p.number == number {
		return p
	}
	return nil
}

func (c *pageCache) put(p *page) { c.slot(p.serial, p.number).Store(p) }
