package wal

import (
	"cmp"
	"encoding/binary"
	"io"
	"os"
	"path/filepath"
	"sync"
)

// salvaged holds the locations of intact frames in a segment whose index pages are damaged. Frames describe themselves,
// so they can be found by following the lengths in their headers.
type salvaged struct {
	mu     sync.Mutex
	pages  map[int]bool // index pages that were damaged at the last search
	places map[uint64]place
	failed error // read error from the last search; a retry may succeed
}

// segmentWithoutIndex returns a segment whose footer is unreadable. No body has the number 0, so every
// index page counts as damaged, and reads find their frames by salvage.
func segmentWithoutIndex(dir string, facts segmentFacts) (*bodySegment, error) {
	path, pages := filepath.Join(dir, facts.name()), pageCount(facts.Count)
	if sum, intact := footerChecksum(readFooter(path)); intact && sum != facts.Checksum { // another node's file may use the same body numbers
		return nil, corrupt(path, 0, "the file belongs to another data directory; move it away to read the rest")
	}
	return &bodySegment{segmentFacts: facts, path: path, end: facts.Size - segmentFooter - pages*(pageSize+8), pages: make([]uint64, pages)}, nil
}

// readFooter returns the footer bytes of a segment file. Bytes that cannot be read are left zero.
func readFooter(path string) (footer [segmentFooter]byte) {
	f, err := os.Open(path)
	if err != nil {
		return footer
	}
	defer f.Close() //nolint:errcheck // read-only
	if _, err := f.Seek(-segmentFooter, io.SeekEnd); err == nil {
		_, _ = io.ReadFull(f, footer[:]) // a partial footer fails its checksum
	}
	return footer
}

// salvage locates a body whose index page is damaged, by scanning frames. damage is the error from reading that page.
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

// searchFrames scans the frames of every damaged index page into s.salvaged. The caller holds s.salvaged.mu.
func (s *bodySegment) searchFrames() {
	s.salvaged.pages, s.salvaged.failed = map[int]bool{}, nil
	if s.salvaged.places == nil { // earlier results stay valid, since a segment is immutable
		s.salvaged.places = map[uint64]place{}
	}
	offset := segmentHeader // where the frames of the next page begin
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

// followFrames reads up to count frames from offset, records the intact ones in s.salvaged, and returns the offset
// after the last frame read.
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

// note records err if it is a read error that may be transient, and returns err unchanged.
func (v *salvaged) note(err error) error {
	if err != nil && !isPermanent(err) {
		v.failed = err
	}
	return err
}

// retry discards the last search if it had a read error, so that the next lookup searches again. It is called once per
// repair or snapshot rather than per read, because a failing disk is slow.
func (v *salvaged) retry() {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.failed != nil {
		v.pages = nil
	}
}
