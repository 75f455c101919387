package wal

import (
	"cmp"
	"encoding/binary"
	"io"
	"os"
	"path/filepath"
	"sync"

	"github.com/cespare/xxhash/v2"
)

// salvaged are the intact frames of a segment whose index pages are damaged. Frames describe
// themselves, so they can be found by following the lengths in their headers.
type salvaged struct {
	mu     sync.Mutex
	pages  map[int]bool // that were damaged at the last search
	places map[uint64]place
	failed error // of a read in that search, which may succeed later
}

// segmentWithoutIndex returns a segment whose footer is unreadable. No body has the number 0, so every
// index page counts as damaged, and reads find their frames by salvage.
func segmentWithoutIndex(dir string, facts segmentFacts) *bodySegment {
	pages := pageCount(facts.Count)
	return &bodySegment{
		segmentFacts: facts, path: filepath.Join(dir, facts.name()),
		end: facts.Size - segmentFooter - pages*(pageSize+8), pages: make([]uint64, pages),
	}
}

// isAnotherSegment reports whether the file has the intact footer of a different segment, for example
// from another node's backup. Its frames must not be salvaged: they may be other bodies with equal numbers.
func isAnotherSegment(dir string, facts segmentFacts) bool {
	f, err := os.Open(filepath.Join(dir, facts.name()))
	if err != nil {
		return false
	}
	defer f.Close()
	var footer [segmentFooter]byte
	if _, err := f.Seek(-segmentFooter, io.SeekEnd); err != nil {
		return false
	}
	if _, err := io.ReadFull(f, footer[:]); err != nil {
		return false
	}
	sum := xxhash.Sum64(footer[:atFooterSum])
	return binary.LittleEndian.Uint64(footer[atFooterSum:]) == sum && formatChecksum(sum) != facts.Checksum
}

// salvage is locate for a number whose index page is damaged; damage is the error of that page.
func (s *bodySegment) salvage(page int, number uint64, damage error) (place, error) {
	s.salvaged.mu.Lock()
	defer s.salvaged.mu.Unlock()
	if !s.salvaged.pages[page] {
		s.searchFrames()
	}
	if at, found := s.salvaged.places[number]; found {
		return at, nil
	}
	return place{}, cmp.Or(s.salvaged.failed, damage)
}

// searchFrames fills salvaged, whose lock the caller holds.
func (s *bodySegment) searchFrames() {
	s.salvaged.pages, s.salvaged.failed = map[int]bool{}, nil
	if s.salvaged.places == nil { // earlier finds stay valid, since a segment never changes
		s.salvaged.places = map[uint64]place{}
	}
	offset := segmentHeader // of the first frame of the next page
	for i := range s.pages {
		if p, err := s.page(i); err == nil {
			last := p.place(s.pageLength(i) - 1)
			offset = last.offset + int64(last.size)
			continue
		}
		s.salvaged.pages[i] = true
		offset = s.followFrames(offset, s.pageLength(i))
	}
}

// followFrames adds up to count frames to salvaged, and returns the offset behind the last that it read.
func (s *bodySegment) followFrames(offset int64, count int) int64 {
	var frame []byte
	for range count {
		var header [frameHeader]byte
		err := s.salvaged.note(s.readAt(header[:], offset))
		size := frameHeader + int64(binary.LittleEndian.Uint32(header[atFrameLength:]))
		if err != nil || size > maxFrame {
			break
		}
		number, at := binary.LittleEndian.Uint64(header[:]), place{offset, int(size)}
		if frame, err = s.frame(at, frame); s.salvaged.note(err) == nil && verifyFrame(frame, number) == nil {
			s.salvaged.places[number] = at
		}
		offset += size
	}
	return offset
}

// note records the error of a read, and returns it.
func (v *salvaged) note(err error) error {
	if err != nil && !isPermanent(err) {
		v.failed = err
	}
	return err
}

// retry forgets a search in which a read has failed. Each repair and snapshot calls it, rather than
// each read, since a failing disk is slow.
func (v *salvaged) retry() {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.failed != nil {
		v.pages = nil
	}
}
