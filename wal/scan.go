package wal

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/hashicorp/raft"
)

// sectorSize is the number of bytes that a disk writes atomically.
const sectorSize = 512

var (
	errFrameLength  = errors.New("length of record is damaged")
	errFrameCut     = errors.New("record extends beyond the end of the file")
	errRecordOrder  = errors.New("record has an unexpected index")
	errLaterRecord  = errors.New("intact records follow a damaged one")
	errNotTorn      = errors.New("record is complete, so a crash cannot explain the damage")
	errLengthBefore = errors.New("record is intact, but its length is damaged")
)

// nextFrame returns the first length-prefixed record in data, and its size including the prefix.
func nextFrame(data []byte) (record []byte, size int, err error) {
	length, n := binary.Uvarint(data)
	switch {
	case n == 0:
		return nil, 0, errFrameCut
	case n < 0:
		return nil, 0, errFrameLength
	case length > uint64(len(data)-n):
		return nil, 0, errFrameCut
	}
	return data[n : n+int(length)], n + int(length), nil
}

// scanRecords calls visit for each record at the start of data, expecting consecutive indexes from first. The entry
// aliases data. It returns the offset at which the intact records end, and the next index. The error is nil if all of
// data was consumed; otherwise it comes from visit or describes the damage at end.
func scanRecords(data []byte, first uint64, visit func(*raft.Log) error) (end int, next uint64, err error) {
	var e raft.Log
	for next = first; end < len(data); next++ {
		record, size, err := nextFrame(data[end:])
		if err != nil {
			return end, next, err
		}
		if err := decodeRecord(record, &e); err != nil {
			return end, next, err
		}
		if e.Index != next {
			return end, next, errRecordOrder
		}
		if err := visit(&e); err != nil {
			return end, next, err
		}
		end += size
	}
	return end, next, nil
}

// checkTorn returns nil if a crash while appending the record with this index explains data[end:], so that truncating
// there loses nothing acknowledged. A crash leaves part of a write; sectors that never reached the disk read as zeros,
// as does everything after the write. Later records of the same batch may be intact although this one is not.
func checkTorn(data []byte, end int, index uint64) error {
	rest := data[end:]
	if recordFollows(rest, index) {
		return errLaterRecord
	}
	if n := lengthBefore(rest, index); n > 0 && !isLengthLost(data, end, n) {
		return errLengthBefore
	}
	_, size, err := nextFrame(rest)
	switch {
	case errors.Is(err, errFrameLength): // zeros would have terminated the varint, so this is not a torn write
		return errNotTorn
	case err != nil:
		size = len(rest)
	}
	if err := checkHeader(data, end, index); err != nil {
		return fmt.Errorf("%w: %w", errNotTorn, err)
	}
	if hasZeroSector(data[:end+size], end) {
		return nil
	}
	if !errors.Is(err, errFrameCut) {
		return errNotTorn
	}
	return checkCutRecord(rest, index)
}

// lengthBefore looks for an intact record with this index just after the length prefix in rest. It returns the size of
// the prefix, or 0 if there is no such record.
func lengthBefore(rest []byte, index uint64) int {
	for n := 1; n <= binary.MaxVarintLen64 && n < len(rest); n++ {
		if beginsRecord(rest[n:], index) {
			return n
		}
	}
	return 0
}

// isLengthLost reports whether the n-byte length prefix at offset end begins in a sector that never reached the disk,
// while the record after it lies in later sectors.
func isLengthLost(data []byte, end, n int) bool {
	boundary := sectorEnd(end)
	return boundary <= end+n && isZero(data[end:boundary])
}

// checkHeader returns an error if the header at offset end contradicts the expected index or the length prefix. It
// checks only if all of the header's sectors, and some data after it, reached the disk.
func checkHeader(data []byte, end int, index uint64) error {
	length, n := binary.Uvarint(data[end:])
	after := end + n + recordHeader
	if n <= 0 || after >= len(data) || isZero(data[after:]) {
		return nil
	}
	for at := end; at < after; at = sectorEnd(at) {
		if isZero(data[at:min(sectorEnd(at), len(data))]) {
			return nil
		}
	}
	header := data[end+n : after]
	if recordIndex(header) != index {
		return errRecordOrder
	}
	if uint64(recordSize(header)) != length {
		return errRecordSize
	}
	return nil
}

// checkCutRecord returns an error if a record that the end of the file cuts off has an unexpected index.
func checkCutRecord(rest []byte, index uint64) error {
	_, n := binary.Uvarint(rest)
	if record := rest[n:]; len(record) >= atTerm && recordIndex(record) != index {
		return fmt.Errorf("%w: %w", errNotTorn, errRecordOrder)
	}
	return nil
}

// recordFollows reports whether rest contains, at any offset, an intact record from a later batch. Such a record proves
// that the entry at index was already durable.
func recordFollows(rest []byte, index uint64) bool {
	most := uint64(len(rest)/emptyRecord) + 1 // upper bound on the number of records in rest
	for at := range rest {
		record, _, err := nextFrame(rest[at:])
		if err != nil || len(record) < emptyRecord {
			continue
		}
		if distance := recordIndex(record) - index; distance == 0 || distance > most {
			continue
		}
		if batchIndex(record) > index && isRecord(record, recordIndex(record)) {
			return true
		}
	}
	return false
}

// isRecord reports whether b is exactly one intact record with that index.
func isRecord(b []byte, index uint64) bool {
	var e raft.Log
	return len(b) >= emptyRecord && recordIndex(b) == index && decodeRecord(b, &e) == nil
}

// beginsRecord reports whether b begins with an intact record of that index.
func beginsRecord(b []byte, index uint64) bool {
	return len(b) >= emptyRecord && recordSize(b) <= int64(len(b)) && isRecord(b[:recordSize(b)], index)
}

// hasZeroSector reports whether data[end:] ends in a zero byte or contains an all-zero sector.
func hasZeroSector(data []byte, end int) bool {
	if len(data) > end && data[len(data)-1] == 0 {
		return true
	}
	for at := end; at < len(data); at = sectorEnd(at) {
		if isZero(data[at:min(sectorEnd(at), len(data))]) {
			return true
		}
	}
	return false
}

// sectorEnd returns the first sector boundary after offset at.
func sectorEnd(at int) int { return (at/sectorSize + 1) * sectorSize }

func isZero(b []byte) bool { return len(bytes.TrimLeft(b, "\x00")) == 0 }
