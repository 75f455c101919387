package wal

import (
	"encoding/binary"
	"errors"
	"fmt"
	"path/filepath"

	"github.com/cespare/xxhash/v2"
)

// segmentWriter writes one segment file, syncing after every pieceSize bytes. After an error, only drop may be called.
type segmentWriter struct {
	store  *Segments
	facts  segmentFacts
	path   string
	out    file
	piece  []byte // buffered bytes not yet written
	frame  []byte // buffer for encrypting a body
	offset int64  // file offset at which the last frame ends
	page   page   // index page being filled
	filled int    // number of entries in page
	first  uint64 // first body number in page
	base   int64  // file offset of the first frame in page
	index  []byte // completed index pages, encoded
	firsts []byte // first body number of each page, encoded
	damage error  // error for the first damaged frame that was added
}

// newSegmentWriter creates a segment whose lowest body number is first. It reuses piece as its write buffer.
func newSegmentWriter(store *Segments, first uint64, piece []byte) (*segmentWriter, error) {
	w := &segmentWriter{store: store, facts: segmentFacts{Serial: store.nextSerial(), First: first, Limit: first}}
	w.path = filepath.Join(store.dir, w.facts.name())
	if err := makeDir(store.options.files, store.dir); err != nil { // the directory may have been deleted
		return nil, err
	}
	out, err := store.options.files.create(w.path)
	if err != nil {
		return nil, err
	}
	w.out = out
	w.piece = append(piece[:0], segmentMagic...)
	w.offset = segmentHeader
	return w, nil
}

// fits reports whether the body with that number may be added: the segment must be below its size limits, and the
// number within the range that the index can encode.
func (w *segmentWriter) fits(number uint64) bool {
	l := &w.store.options.limits
	return w.offset < l.bytes && w.facts.Count < l.bodies && number-w.facts.First <= maxPageNumber
}

// add appends a body. Numbers must be ascending.
func (w *segmentWriter) add(number uint64, body []byte) error {
	if cipher := w.store.cipher; cipher.items != nil { // only encryption needs a copy of the body
		w.frame = cipher.frame(w.frame, number, body)
		if err := w.enter(number, len(w.frame)); err != nil {
			return err
		}
		return w.write(w.frame)
	}
	var header [frameHeader]byte
	putFrameHeader(header[:], number, body)
	if err := w.enter(number, frameHeader+len(body)); err != nil {
		return err
	}
	return errors.Join(w.write(header[:]), w.write(body))
}

// addFrame appends an encoded frame. A damaged frame is copied unchanged, so that the damage stays detectable.
func (w *segmentWriter) addFrame(number uint64, frame []byte) error {
	if err := verifyFrame(frame, number); err != nil && w.damage == nil {
		w.damage = damagedBody(w.path, number, w.offset, err)
	}
	if err := w.enter(number, len(frame)); err != nil {
		return err
	}
	return w.write(frame)
}

// enter adds an index entry for the next frame.
func (w *segmentWriter) enter(number uint64, size int) error {
	if number < w.facts.Limit {
		return fmt.Errorf("write body %d: %w", number, errBodyNumber)
	}
	if w.filled == 0 {
		w.first, w.base = number, w.offset
		w.firsts = binary.LittleEndian.AppendUint64(w.firsts, number)
	}
	w.offset += int64(size)
	entry := w.page.bytes[pageHeader+w.filled*pageEntry:]
	binary.LittleEndian.PutUint32(entry, uint32(number-w.first))
	binary.LittleEndian.PutUint32(entry[4:], uint32(w.offset-w.base))
	w.facts.Count++
	w.facts.Limit = number + 1
	if w.filled++; w.filled == pageBodies {
		w.endPage()
	}
	return nil
}

func (w *segmentWriter) endPage() {
	if w.filled == 0 {
		return
	}
	w.page.seal(w.first, w.base)
	w.index = append(w.index, w.page.bytes[:]...)
	w.page, w.filled = page{}, 0
}

// write buffers p, and writes and syncs the buffer whenever it reaches pieceSize.
func (w *segmentWriter) write(p []byte) error {
	for len(p) > 0 {
		n := min(len(p), pieceSize-len(w.piece))
		w.piece = append(w.piece, p[:n]...)
		p = p[n:]
		if len(w.piece) == pieceSize {
			if err := w.writePiece(); err != nil {
				return err
			}
		}
	}
	return nil
}

func (w *segmentWriter) writePiece() error {
	err := w.store.pace(func() error {
		if _, err := w.out.Write(w.piece); err != nil {
			return err
		}
		return w.out.Sync()
	})
	w.piece = w.piece[:0]
	return err
}

// finish writes the index and footer, and syncs and closes the file. The caller must sync the directory.
func (w *segmentWriter) finish() (*bodySegment, error) {
	w.endPage()
	footer := binary.LittleEndian.AppendUint64(nil, w.facts.First)
	for _, n := range []uint64{w.facts.Limit, w.facts.Count, uint64(w.offset), xxhash.Sum64(w.firsts)} {
		footer = binary.LittleEndian.AppendUint64(footer, n)
	}
	sum := xxhash.Sum64(footer)
	footer = binary.LittleEndian.AppendUint64(footer, sum)
	footer = append(footer, segmentMagic...)
	w.facts.Checksum = formatChecksum(sum)
	w.facts.Size = w.offset + int64(len(w.index)+len(w.firsts)+len(footer))
	for _, part := range [][]byte{w.index, w.firsts, footer} {
		if err := w.write(part); err != nil {
			return nil, err
		}
	}
	if len(w.piece) > 0 {
		if err := w.writePiece(); err != nil {
			return nil, err
		}
	}
	err := w.out.Close()
	w.out = nil
	if err != nil {
		return nil, err
	}
	return w.segment(), nil
}

// segment builds the bodySegment from the writer's state, without rereading the file.
func (w *segmentWriter) segment() *bodySegment {
	s := &bodySegment{segmentFacts: w.facts, path: w.path, end: w.offset}
	s.pages = make([]uint64, len(w.firsts)/8)
	for i := range s.pages {
		s.pages[i] = binary.LittleEndian.Uint64(w.firsts[i*8:])
	}
	_ = s.noteDamage(w.damage)
	return s
}

// drop closes and deletes the unfinished file.
func (w *segmentWriter) drop() error {
	var err error
	if w.out != nil {
		err = w.out.Close()
		w.out = nil
	}
	return errors.Join(err, w.store.options.files.removeAll(w.path))
}

// segmentRoll writes bodies to a series of segments, starting a new one whenever the current one is full.
type segmentRoll struct {
	store *Segments
	open  *segmentWriter
	made  []*bodySegment // finished segments, with one reference each
}

// next returns the writer for the body with that number, starting a new segment if necessary.
func (r *segmentRoll) next(number uint64) (*segmentWriter, error) {
	var piece []byte
	if r.open != nil {
		if r.open.fits(number) {
			return r.open, nil
		}
		piece = r.open.piece
		if err := r.seal(); err != nil {
			return nil, err
		}
	}
	if piece == nil {
		piece = make([]byte, 0, pieceSize)
	}
	var err error
	r.open, err = newSegmentWriter(r.store, number, piece)
	return r.open, err
}

func (r *segmentRoll) add(number uint64, body []byte) error {
	w, err := r.next(number)
	if err != nil {
		return err
	}
	return w.add(number, body)
}

func (r *segmentRoll) addFrame(number uint64, frame []byte) error {
	w, err := r.next(number)
	if err != nil {
		return err
	}
	return w.addFrame(number, frame)
}

// addDamaged handles a received frame with a wrong checksum. It stores this node's own copy of the body if that is
// readable, since the snapshot will replace what may be the last intact copy. Otherwise it stores the damaged frame.
func (r *segmentRoll) addDamaged(number uint64, frame []byte) error {
	if read, found := r.store.Pin(number); found {
		if body, err := read(); err == nil {
			return r.add(number, body)
		}
	}
	return r.addFrame(number, r.store.cipher.damagedFrame(number, frame))
}

func (r *segmentRoll) seal() error {
	made, err := r.open.finish()
	if err != nil {
		return err
	}
	r.open = nil
	r.made = append(r.made, r.store.register(made))
	return nil
}

// end finishes the current segment and returns all segments written.
func (r *segmentRoll) end() ([]*bodySegment, error) {
	if r.open != nil {
		if err := r.seal(); err != nil {
			return nil, err
		}
	}
	return r.made, nil
}

// drop deletes every segment that r has written.
func (r *segmentRoll) drop() {
	if r.open != nil {
		if err := r.open.drop(); err != nil {
			r.store.options.Logger.Warn("cannot remove unfinished segment", "err", err)
		}
		r.open = nil
	}
	r.store.release(r.made)
	r.made = nil
}
