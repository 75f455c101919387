package wal

import (
	"encoding/binary"
	"errors"
	"time"

	"github.com/cespare/xxhash/v2"
	"github.com/hashicorp/raft"
)

const (
	// recordHeader is the size in bytes of the fixed fields that precede a record's extensions and data.
	recordHeader = 8 + 8 + 8 + 1 + 8 + 4 + 4 + 4

	// recordEnd is the last byte of every record. It is nonzero so that trailing zeros always indicate a torn write,
	// whatever the payload.
	recordEnd = 0xED

	// emptyRecord is the size of a record without extensions and data. A record
	// is never shorter, so zero bytes never parse as one.
	emptyRecord = recordHeader + 1
)

// Offsets of the header fields. All integers are little-endian.
const (
	atChecksum   = 0 // xxhash64 of the rest of the record
	atIndex      = 8
	atTerm       = 16
	atType       = 24
	atAppendedAt = 25 // nanoseconds since the Unix epoch, or 0 if unset
	atExtensions = 33 // length of the extensions in bytes
	atData       = 37 // length of the data in bytes; locates the record's end without its length prefix
	atPosition   = 41 // number of earlier records in the same StoreLogs batch
)

var (
	errShortRecord = errors.New("record is shorter than its header")
	errChecksum    = errors.New("checksum mismatch")
	errRecordSize  = errors.New("record length does not match its header")
)

// appendRecord appends the encoding of e to dst. position is the entry's zero-based position in the batch that is
// synced together.
func appendRecord(dst []byte, e *raft.Log, position int) []byte {
	var header [recordHeader]byte
	binary.LittleEndian.PutUint64(header[atIndex:], e.Index)
	binary.LittleEndian.PutUint64(header[atTerm:], e.Term)
	header[atType] = byte(e.Type)
	if !e.AppendedAt.IsZero() {
		binary.LittleEndian.PutUint64(header[atAppendedAt:], uint64(e.AppendedAt.UnixNano()))
	}
	binary.LittleEndian.PutUint32(header[atExtensions:], uint32(len(e.Extensions)))
	binary.LittleEndian.PutUint32(header[atData:], uint32(len(e.Data)))
	binary.LittleEndian.PutUint32(header[atPosition:], uint32(position))
	start := len(dst)
	dst = append(dst, header[:]...)
	dst = append(dst, e.Extensions...)
	dst = append(dst, e.Data...)
	dst = append(dst, recordEnd)
	binary.LittleEndian.PutUint64(dst[start:], xxhash.Sum64(dst[start+atIndex:]))
	return dst
}

// decodeRecord verifies b and decodes it into e. Extensions and Data alias b, or are nil if empty.
func decodeRecord(b []byte, e *raft.Log) error {
	if len(b) < emptyRecord {
		return errShortRecord
	}
	if binary.LittleEndian.Uint64(b[atChecksum:]) != xxhash.Sum64(b[atIndex:]) {
		return errChecksum
	}
	if recordSize(b) != int64(len(b)) {
		return errRecordSize
	}
	extensions, rest := binary.LittleEndian.Uint32(b[atExtensions:]), b[recordHeader:len(b)-1]
	*e = raft.Log{
		Index:      recordIndex(b),
		Term:       binary.LittleEndian.Uint64(b[atTerm:]),
		Type:       raft.LogType(b[atType]),
		Extensions: nonEmpty(rest[:extensions:extensions]),
		Data:       nonEmpty(rest[extensions:len(rest):len(rest)]),
	}
	if at := int64(binary.LittleEndian.Uint64(b[atAppendedAt:])); at != 0 {
		e.AppendedAt = time.Unix(0, at)
	}
	return nil
}

// recordIndex returns the Raft index from the record header at the start of b.
func recordIndex(b []byte) uint64 { return binary.LittleEndian.Uint64(b[atIndex:]) }

// recordSize returns a record's total size in bytes, according to the header at the start of b.
func recordSize(b []byte) int64 {
	return emptyRecord + int64(binary.LittleEndian.Uint32(b[atExtensions:])) + int64(binary.LittleEndian.Uint32(b[atData:]))
}

// batchIndex returns the first index of the batch that a record was stored in. All earlier entries were durable when
// the record was written. b must hold a complete header.
func batchIndex(b []byte) uint64 {
	return recordIndex(b) - uint64(binary.LittleEndian.Uint32(b[atPosition:]))
}

func nonEmpty(b []byte) []byte {
	if len(b) == 0 {
		return nil
	}
	return b
}
