package export

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// maxRecord limits the size of a record. It is well above the largest message with every character escaped.
const maxRecord = 32 << 20

// ErrTruncated is returned for an export that stops before its End record.
var ErrTruncated = errors.New(`the export is truncated: its last line, of type "end", is missing`)

// Reader reads an export. It accepts byte order marks, UTF-16, CRLF, blank lines, and records that span several lines,
// as jq prints them.
type Reader struct {
	lines        *bufio.Scanner
	read         int // number of lines read so far
	line         int // line number at which the latest record begins
	begun, ended bool
}

// NewReader returns a Reader that reads an export from r.
func NewReader(r io.Reader) *Reader {
	lines := bufio.NewScanner(transform.NewReader(r, unicode.BOMOverride(transform.Nop)))
	lines.Buffer(make([]byte, bufferSize), maxRecord)
	return &Reader{lines: lines}
}

// Line returns the 1-based line number at which the record last returned by Next begins.
func (r *Reader) Line() int { return r.line }

// Next returns the next record: a *Header first, an *End last, and then io.EOF. Errors about the content include the
// line number.
func (r *Reader) Next() (Record, error) {
	text := r.nextText()
	switch err := r.lines.Err(); {
	case errors.Is(err, bufio.ErrTooLong):
		return nil, fmt.Errorf("line %d: longer than %d MiB", r.read+1, maxRecord>>20)
	case err != nil:
		return nil, err
	case text == nil && r.ended:
		return nil, io.EOF
	case text == nil && !r.begun:
		return nil, errors.New("the export is empty")
	case text == nil:
		return nil, fmt.Errorf("line %d: %w", r.read, ErrTruncated)
	}
	record, err := decode(text)
	if err == nil {
		err = r.checkPlace(record)
	} else if errors.Is(err, errUnfinished) && r.begun && !r.ended && r.nextLine() == nil && r.lines.Err() == nil {
		err = ErrTruncated
	}
	if err != nil {
		return nil, fmt.Errorf("line %d: %w", r.line, err)
	}
	return record, nil
}

// nextLine returns the next non-blank line with its indentation, or nil at the end of the input.
func (r *Reader) nextLine() []byte {
	for r.lines.Scan() {
		r.read++
		if line := bytes.TrimRight(r.lines.Bytes(), " \t\r"); len(line) > 0 {
			return line
		}
	}
	return nil
}

// nextText returns the text of the next record: one line, or all lines from a lone "{" to an unindented "}".
func (r *Reader) nextText() []byte {
	line := r.nextLine()
	r.line = r.read
	if string(line) != "{" {
		return line
	}
	text := []byte("{")
	for line != nil && string(line) != "}" && len(text) < maxRecord {
		if line = r.nextLine(); line != nil {
			text = append(append(text, '\n'), line...)
		}
	}
	return text
}

func (r *Reader) checkPlace(record Record) error {
	_, header := record.(*Header)
	switch {
	case header && r.begun:
		return errors.New("a second export begins here; put each export in a separate file")
	case r.ended:
		return errors.New(`the line of type "end" must be the last`)
	case !header && !r.begun:
		return errors.New(`the first line must be of type "export"; when you filter an export, keep its first and last lines`)
	}
	r.begun = true
	_, r.ended = record.(*End)
	return nil
}
