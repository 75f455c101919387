package history

import (
	"fmt"
	"hash/crc32"
	"strconv"
	"strings"
)

// Name uniquely identifies the send that produced a message body.
type Name struct {
	Run     string // ID of the run; letters and digits only
	Process int    // number of the sending client
	Counter int    // incremented with each send of that client
}

// filler pads message bodies. It consists of characters that codecs tend to mishandle.
const filler = "abc\r\n\t\"\\&quot;<é漢😀>%41+/{}[]=;'~ "

// Forbidden is a character that SQS rejects in a message body.
const Forbidden = "\x00"

// Body returns a message body of the form run.process.counter.filler.crc32 that encodes n. It is at least size bytes
// long and at most a few bytes longer.
func Body(n Name, size int) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s.%d.%d.", n.Run, n.Process, n.Counter)
	const tail = len(".00000000")
	for b.Len()+tail < size {
		missing := size - b.Len() - tail
		if missing >= len(filler) {
			b.WriteString(filler)
			continue
		}
		b.WriteString(strings.Repeat("x", missing))
	}
	return fmt.Sprintf("%s.%08x", b.String(), crc32.ChecksumIEEE([]byte(b.String())))
}

// ParseBody returns the Name encoded in body, or an error if body differs from what Body produced.
func ParseBody(body string) (Name, error) {
	end := strings.LastIndexByte(body, '.')
	if end < 0 {
		return Name{}, fmt.Errorf("parse body of %d bytes: no checksum", len(body))
	}
	sum, err := strconv.ParseUint(body[end+1:], 16, 32)
	if err != nil {
		return Name{}, fmt.Errorf("parse body of %d bytes: %w", len(body), err)
	}
	if got := crc32.ChecksumIEEE([]byte(body[:end])); uint64(got) != sum {
		return Name{}, fmt.Errorf("parse body of %d bytes: checksum %08x, but its content has %08x", len(body), sum, got)
	}
	parts := strings.SplitN(body, ".", 4)
	if len(parts) < 4 {
		return Name{}, fmt.Errorf("parse body of %d bytes: %d parts", len(body), len(parts))
	}
	n := Name{Run: parts[0]}
	if n.Process, err = strconv.Atoi(parts[1]); err != nil {
		return Name{}, fmt.Errorf("parse body's process: %w", err)
	}
	if n.Counter, err = strconv.Atoi(parts[2]); err != nil {
		return Name{}, fmt.Errorf("parse body's counter: %w", err)
	}
	return n, nil
}
