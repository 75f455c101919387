package metricstore

import (
	"encoding/binary"
	"errors"
	"hash/crc32"
	"io"

	"holdfast.internal/internal/lib/encryption"
)

// A record consists of a 4-byte length, a 4-byte CRC-32C and the contents. If there is a key, the contents are
// encrypted with the record's number as the item number.
const recordHeaderSize = 8

var (
	castagnoli       = crc32.MakeTable(crc32.Castagnoli)
	errInvalidRecord = errors.New("a record is incomplete or has a wrong checksum")
)

// records is a position in a sequence of records.
type records struct {
	cipher *encryption.Items // nil: not encrypted
	count  uint64
	bytes  int64
}

func (r *records) write(w io.Writer, contents []byte) error {
	record := make([]byte, recordHeaderSize, recordHeaderSize+len(contents)+encryption.Overhead)
	if r.cipher != nil {
		record = r.cipher.Encrypt(record, contents, r.count)
	} else {
		record = append(record, contents...)
	}
	binary.BigEndian.PutUint32(record, uint32(len(record)-recordHeaderSize))
	binary.BigEndian.PutUint32(record[4:], crc32.Checksum(record[recordHeaderSize:], castagnoli))
	r.count, r.bytes = r.count+1, r.bytes+int64(len(record))
	_, err := w.Write(record)
	return err
}

// read returns the next record of a file of the given size, or io.EOF after the last.
func (r *records) read(from io.Reader, size int64) ([]byte, error) {
	if r.bytes == size {
		return nil, io.EOF
	}
	var header [recordHeaderSize]byte
	if _, err := io.ReadFull(from, header[:]); err != nil {
		return nil, errInvalidRecord
	}
	// A power failure can leave zeros, which would pass as an empty record.
	length := int64(binary.BigEndian.Uint32(header[:]))
	if r.bytes += recordHeaderSize + length; length == 0 || r.bytes > size {
		return nil, errInvalidRecord
	}
	contents := make([]byte, length)
	if _, err := io.ReadFull(from, contents); err != nil || crc32.Checksum(contents, castagnoli) != binary.BigEndian.Uint32(header[4:]) {
		return nil, errInvalidRecord
	}
	r.count++
	if r.cipher == nil {
		return contents, nil
	}
	return r.cipher.Decrypt(contents[:0], contents, r.count-1)
}
