package wal

import (
	"bufio"
	"encoding/binary"
	"fmt"
	"io"
	"iter"
	"slices"

	"github.com/cespare/xxhash/v2"
)

// CopySnapshot copies a stream from Snapshots.Open to w, buffering one body at a time. It replaces each damaged body
// with the result of repair. If repair fails, the body is copied as it is.
func CopySnapshot(w io.Writer, stream io.Reader, repair func(number uint64) ([]byte, error)) error {
	r := bufio.NewReaderSize(stream, streamBuffer)
	if err := passState(io.TeeReader(r, w), func(io.Reader) error { return nil }); err != nil {
		return err
	}
	out := newStreamWriter(w)
	err := passBodies(r, bodyTaker{intact: out.write, damaged: func(number uint64, frame []byte) error {
		if body, err := repair(number); err == nil && len(body) == len(frame)-frameHeader {
			return out.write(number, body)
		}
		return out.writeFrame(number, frame)
	}})
	if err != nil {
		return err
	}
	return out.end()
}

// VerifySnapshot reads a whole stream from Snapshots.Open, and counts the bodies that the state needs but that are
// damaged or missing. decode is a DecodeState. If it is nil, every damaged body counts, whether needed or not.
func VerifySnapshot(stream io.Reader, decode func(io.Reader) (iter.Seq2[uint64, uint64], error)) (lost uint64, err error) {
	r := bufio.NewReaderSize(stream, streamBuffer)
	live := func(func(first, count uint64) bool) {}
	if err := passState(r, func(state io.Reader) (err error) {
		if decode != nil {
			live, err = decode(state)
		}
		return err
	}); err != nil {
		return 0, err
	}
	needed, stop := newLiveCursor(live)
	defer stop()
	loseBelow := func(limit uint64) {
		for _, count, ok := needed.below(limit); ok; _, count, ok = needed.below(limit) {
			lost += count
		}
	}
	if err := passBodies(r, bodyTaker{
		intact: func(number uint64, _ []byte) error {
			loseBelow(number)
			needed.below(number + 1)
			return nil
		},
		damaged: func(uint64, []byte) error {
			if decode == nil {
				lost++
			}
			return nil
		},
	}); err != nil {
		return 0, err
	}
	loseBelow(endOfStream)
	return lost, needed.end()
}

// passState reads and verifies the header and state of a transfer stream. visit may read any part of the state.
func passState(r io.Reader, visit func(state io.Reader) error) error {
	var header [transferHeader]byte
	if err := readFull(r, header[:]); err != nil {
		return err
	}
	switch is, err := checkTransfer(header[:]); {
	case err != nil:
		return err
	case !is:
		return fmt.Errorf("%w: not a snapshot stream", ErrCorrupt)
	}
	sum := xxhash.New()
	state := io.LimitReader(io.TeeReader(r, sum), int64(binary.LittleEndian.Uint64(header[len(transferMagic):])))
	refused := visit(state) // returned last, because a checksum error would explain this error
	if _, err := io.Copy(io.Discard, state); err != nil {
		return err
	}
	if sum.Sum64() != binary.LittleEndian.Uint64(header[len(transferMagic)+8:]) {
		return fmt.Errorf("%w: state: %w", ErrCorrupt, errChecksum)
	}
	return refused
}

// passBodies reads the bodies that end a transfer stream. Each body is valid only during its callback.
func passBodies(r io.Reader, take bodyTaker) error {
	var body []byte
	if err := readStream(r, endOfStream, func(_ uint64, size int) []byte {
		body = slices.Grow(body[:0], size)[:size]
		return body
	}, take); err != nil {
		return err
	}
	n, err := io.Copy(io.Discard, r)
	if n > 0 {
		return fmt.Errorf("%w: %d unexpected bytes after the bodies", ErrCorrupt, n)
	}
	return err
}
