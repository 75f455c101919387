package wal

import (
	"cmp"
	"encoding/binary"
	"io"
	"os"
	"path/filepath"
	"sync"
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
func segmentWithoutIndex(dir string, facts segmentFacts) (*bodySegment, error) {
	path, pages := filepath.Join(dir, facts.name()), pageCount(facts.Count)
	if sum, intact := footerChecksum(readFooter(path)); intact && sum != facts.Checksum { // it may have other bodies with equal numbers
		return nil, corrupt(path, 0, "the file belongs to another data directory; move it away to read the rest")
	}
	return &bodySegment{segmentFacts: facts, path: path, end: facts.Size - segmentFooter - pages*(pageSize+8), pages: make([]uint64, pages)}, nil
}

// readFooter returns the last bytes of a file, as far as they can be read.
func readFooter(path string) (footer [segmentFooter]byte) {
	f, err := os.Open(path)
	if err != nil {
		return footer
	}
	defer f.Close() //nolint:errcheck // only read
	if _, err := f.Seek(-segmentFooter, io.SeekEnd); err == nil {
		_, _ = io.ReadFull(f, footer[:]) // a partial footer fails its checksum
	}
	return footer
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
