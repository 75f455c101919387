package wal

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"iter"
	"slices"

	"github.com/cespare/xxhash/v2"
)

// A body stream is a sequence of frames with ascending numbers. Its last frame has the number endOfStream and holds the
// count of the preceding frames.
const (
	frameHeader   = 8 + 4 + 8 // number, length, xxhash64 of both and the body; little-endian
	atFrameLength = 8
	atFrameSum    = 12

	endOfStream = ^uint64(0)

	// maxBody is the largest valid body in bytes; a larger frame is treated as corrupt. A message is at most 1 MiB.
	maxBody = 16 << 20

	streamBuffer = 64 << 10
)

var errBodyNumber = errors.New("body numbers are not in ascending order")

func putFrameHeader(header []byte, number uint64, body []byte) {
	binary.LittleEndian.PutUint64(header, number)
	binary.LittleEndian.PutUint32(header[atFrameLength:], uint32(len(body)))
	binary.LittleEndian.PutUint64(header[atFrameSum:], frameSum(header, body))
}

func frameSum(header, body []byte) uint64 {
	var d xxhash.Digest
	d.Reset()
	_, _ = d.Write(header[:atFrameSum])
	_, _ = d.Write(body)
	return d.Sum64()
}

// streamWriter writes the frames of a body stream.
type streamWriter struct {
	w      *bufio.Writer
	header [frameHeader]byte
	count  uint64
}

func newStreamWriter(w io.Writer) *streamWriter {
	return &streamWriter{w: bufio.NewWriterSize(w, streamBuffer)}
}

func (s *streamWriter) write(number uint64, body []byte) error {
	putFrameHeader(s.header[:], number, body)
	if _, err := s.w.Write(s.header[:]); err != nil {
		return fmt.Errorf("write body %d: %w", number, err)
	}
	return s.writeFrame(number, body)
}

// writeFrame writes and counts an encoded frame, or the remainder of one whose header is already written.
func (s *streamWriter) writeFrame(number uint64, frame []byte) error {
	if _, err := s.w.Write(frame); err != nil {
		return fmt.Errorf("write body %d: %w", number, err)
	}
	s.count++
	return nil
}

func (s *streamWriter) end() error {
	if _, err := s.w.Write(endFrame(s.count)); err != nil {
		return fmt.Errorf("write bodies: %w", err)
	}
	if err := s.w.Flush(); err != nil {
		return fmt.Errorf("write bodies: %w", err)
	}
	return nil
}

// endFrame returns the terminating frame for a stream of count bodies.
func endFrame(count uint64) []byte {
	frame := binary.LittleEndian.AppendUint64(make([]byte, frameHeader), count)
	putFrameHeader(frame, endOfStream, frame[frameHeader:])
	return frame
}

// WriteLive writes the live bodies to w, and frees the other bodies in closed chunks, since a dead body never becomes
// live again. live yields ascending ranges (first, count), all within closed chunks. WriteLive may run concurrently
// with all other methods. If w fails, some dead bodies may have been freed, but live bodies are unaffected.
func (b *Bodies) WriteLive(w io.Writer, live iter.Seq2[uint64, uint64]) error {
	b.writing.Lock()
	defer b.writing.Unlock()
	b.mu.RLock()
	source, saved := slices.Clone(b.closed), b.unsaved
	p := &repacking{bodies: b, generation: b.generation}
	b.mu.RUnlock()

	cursor, stop := newLiveCursor(live)
	defer stop()
	out := newStreamWriter(w)
	for _, c := range source {
		if err := p.write(c, cursor, out); err != nil {
			return err
		}
	}
	p.swap()
	if err := cursor.end(); err != nil {
		return err
	}
	if err := out.end(); err != nil {
		return err
	}
	b.markSaved(p.generation, saved)
	return nil
}

func (b *Bodies) markSaved(generation uint64, bytes int64) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.generation == generation {
		b.unsaved -= bytes
	}
}

// repacking is the state of one WriteLive call. It writes the closed chunks and replaces them, a few megabytes at a
// time, with chunks that hold only the live bodies.
type repacking struct {
	bodies     *Bodies
	generation uint64
	packer     packer
	at         int // index in bodies.closed of the first chunk not yet replaced
	taken      int // number of chunks, starting there, whose live bodies are in packer
}

// write writes the live bodies of c to out and repacks them, unless repacking would free little memory.
func (p *repacking) write(c chunk, live *liveCursor, out *streamWriter) error {
	packed, isPacked := c.(*packedChunk)
	if !isPacked {
		err := eachLive(c, live, func(number uint64, body []byte) error {
			p.packer.add(number, body)
			return out.write(number, body)
		})
		p.take(err)
		return err
	}
	var found []uint64
	var bytes int64
	err := eachLive(packed, live, func(number uint64, body []byte) error {
		found, bytes = append(found, number), bytes+int64(len(body))
		return out.write(number, body)
	})
	switch {
	case err != nil:
		return err
	case len(found) > 0 && isWorthKeeping(packed, len(found), bytes):
		p.swap()
		p.at++
		return nil
	}
	for _, number := range found {
		body, _ := packed.find(number)
		p.packer.add(number, body)
	}
	p.take(nil)
	return nil
}

// isWorthKeeping reports whether c is large enough and at most a quarter dead. count and bytes measure its live bodies.
func isWorthKeeping(c *packedChunk, count int, bytes int64) bool {
	if count == len(c.offsets) && bytes >= packBytes/2 {
		return true
	}
	return bytes >= packBytes/2 && bytes*4 >= c.size()*3 && count*4 >= len(c.offsets)*3
}

// eachLive calls visit for the live bodies of c.
func eachLive(c chunk, live *liveCursor, visit func(number uint64, body []byte) error) error {
	first, limit := c.span()
	for {
		number, more := live.peek()
		if !more || number >= limit {
			return nil
		}
		if number < first {
			return fmt.Errorf("write body %d: it is not stored", number)
		}
		body, found := c.find(number)
		if !found {
			return fmt.Errorf("write body %d: it is not stored", number)
		}
		if err := visit(number, body); err != nil {
			return err
		}
		live.advance()
	}
}

// take records that one more chunk has been copied into the packer, and swaps chunks once the packer holds enough. If
// err is set, the copy is incomplete, so nothing is swapped.
func (p *repacking) take(err error) {
	if err != nil {
		return
	}
	p.taken++
	if p.packer.size() >= packBytes/2 {
		p.swap()
	}
}

// swap replaces the source chunks with the packed chunks that were made from them.
func (p *repacking) swap() {
	made := p.packer.take()
	b := p.bodies
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.generation == p.generation && p.taken > 0 {
		b.closed = slices.Concat(b.closed[:p.at], made, b.closed[p.at+p.taken:])
	}
	p.at += len(made)
	p.taken = 0
}

// OpenGeneration reads a stream that WriteLive wrote. It makes small reads and none past the stream's end, so r should
// be buffered. Nothing changes until commit replaces all bodies with those read. next is the next number to be
// appended, and must exceed every number in the stream. An invalid stream is ErrCorrupt.
func (b *Bodies) OpenGeneration(r io.Reader, next uint64) (commit func(), err error) {
	chunks, err := readBodies(r, next)
	if err != nil {
		return nil, fmt.Errorf("read bodies: %w", err)
	}
	return func() {
		b.mu.Lock()
		defer b.mu.Unlock()
		b.closed, b.unsaved = chunks, 0
		b.open = &openChunk{first: next, fixed: true}
		b.generation++
	}, nil
}

func readBodies(r io.Reader, next uint64) ([]chunk, error) {
	var p packer
	err := readStream(r, next, p.reserve, bodyTaker{intact: func(uint64, []byte) error { return nil }})
	return p.take(), err
}

// bodyTaker holds the callbacks of readStream. intact receives each valid body, and damaged each frame with a wrong
// checksum. If damaged is nil, such a frame is an error.
type bodyTaker struct {
	intact  func(number uint64, body []byte) error
	damaged func(number uint64, frame []byte) error
}

// readStream reads a body stream whose numbers are below next, and reads nothing past its end. reserve supplies the
// buffer for each body.
func readStream(r io.Reader, next uint64, reserve func(number uint64, size int) []byte, take bodyTaker) error {
	var header [frameHeader]byte
	var lowest, count uint64
	for {
		if err := readFull(r, header[:]); err != nil {
			return err
		}
		number := binary.LittleEndian.Uint64(header[:])
		if number == endOfStream {
			return readEnd(r, header[:], count)
		}
		if number < lowest || number >= next {
			return fmt.Errorf("%w: body %d: %w", ErrCorrupt, number, errBodyNumber)
		}
		size := binary.LittleEndian.Uint32(header[atFrameLength:])
		if size > maxBody {
			return fmt.Errorf("%w: body %d has %d bytes", ErrCorrupt, number, size)
		}
		body := reserve(number, int(size))
		err := readBody(r, header[:], body)
		switch {
		case err == nil:
			err = take.intact(number, body)
		case errors.Is(err, errChecksum) && take.damaged != nil:
			err = take.damaged(number, append(slices.Clone(header[:]), body...))
		default:
			err = fmt.Errorf("body %d: %w", number, err)
		}
		if err != nil {
			return err
		}
		lowest = number + 1
		count++
	}
}

// readEnd reads the payload of the terminating frame and checks it against count.
func readEnd(r io.Reader, header []byte, count uint64) error {
	var body [8]byte
	if size := binary.LittleEndian.Uint32(header[atFrameLength:]); size != uint32(len(body)) {
		return fmt.Errorf("%w: count has %d bytes", ErrCorrupt, size)
	}
	if err := readBody(r, header, body[:]); err != nil {
		return fmt.Errorf("count: %w", err)
	}
	if n := binary.LittleEndian.Uint64(body[:]); n != count {
		return fmt.Errorf("%w: %d bodies were written, but %d were found", ErrCorrupt, n, count)
	}
	return nil
}

func readBody(r io.Reader, header, body []byte) error {
	if err := readFull(r, body); err != nil {
		return err
	}
	if binary.LittleEndian.Uint64(header[atFrameSum:]) != frameSum(header, body) {
		return fmt.Errorf("%w: %w", ErrCorrupt, errChecksum)
	}
	return nil
}

// readFull fills p, and returns ErrCorrupt if the stream ends early.
func readFull(r io.Reader, p []byte) error {
	_, err := io.ReadFull(r, p)
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return fmt.Errorf("%w: the stream is truncated", ErrCorrupt)
	}
	return err
}
