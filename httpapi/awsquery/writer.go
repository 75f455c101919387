package awsquery

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"encoding/hex"
	"strconv"
	"strings"
	"unicode/utf8"

	"holdfast.internal/httpapi/wire"
)

// ContentType is the media type of responses.
const ContentType = "text/xml"

// header opens every document.
const header = `<?xml version="1.0"?>`

// Writer builds one response. It is a wire.Output.
type Writer struct {
	buf   []byte
	start int // offset in buf at which the result's content begins
}

// Begin starts the response to an action, appending to buf. namespace is the service's XML namespace, and result
// indicates whether the action has output.
func (w *Writer) Begin(buf []byte, action, namespace string, result bool) {
	w.buf = append(buf, header...)
	w.buf = append(append(append(w.buf, '<'), action...), `Response xmlns="`...)
	w.buf = append(append(w.buf, namespace...), `">`...)
	if result {
		w.buf = append(append(append(w.buf, '<'), action...), `Result>`...)
	}
	w.start = len(w.buf)
}

// End finishes the response and returns the buffer, which the Writer no longer references. action and result must match
// the call to Begin.
func (w *Writer) End(action, requestID string, result bool) []byte {
	switch {
	case result && len(w.buf) == w.start:
		w.buf = append(w.buf[:w.start-1], `/>`...)
	case result:
		w.buf = append(append(append(w.buf, `</`...), action...), `Result>`...)
	}
	w.buf = append(w.buf, `<ResponseMetadata><RequestId>`...)
	w.buf = append(append(w.buf, requestID...), `</RequestId></ResponseMetadata></`...)
	buf := append(append(w.buf, action...), `Response>`...)
	w.buf = nil
	return buf
}

// Fault is an error response.
type Fault struct {
	Code      string
	Message   string
	Sender    bool // true if the client caused the error
	RequestID string
	Detail    bool // include an empty Detail element, as SQS does
}

// Party returns the AWS name for the side that caused an error.
func Party(sender bool) string {
	if sender {
		return "Sender"
	}
	return "Receiver"
}

// AppendFault appends an error document. namespace is the service's XML namespace.
func AppendFault(buf []byte, namespace string, f Fault) []byte {
	buf = append(append(append(buf, header...), `<ErrorResponse xmlns="`...), namespace...)
	buf = append(append(append(buf, `"><Error><Type>`...), Party(f.Sender)...), `</Type><Code>`...)
	buf = append(AppendText(buf, f.Code), `</Code>`...)
	if f.Message != "" {
		buf = append(AppendText(append(buf, `<Message>`...), f.Message), `</Message>`...)
	}
	if f.Detail {
		buf = append(buf, `<Detail/>`...)
	}
	buf = append(buf, `</Error><RequestId>`...)
	return append(append(buf, f.RequestID...), `</RequestId></ErrorResponse>`...)
}

func (w *Writer) open(name string) {
	w.buf = append(append(append(w.buf, '<'), name...), '>')
}

func (w *Writer) close(name string) {
	w.buf = append(append(append(w.buf, '<', '/'), name...), '>')
}

// Text implements wire.Output.
func (w *Writer) Text(name, value string) {
	w.open(name)
	w.buf = AppendText(w.buf, value)
	w.close(name)
}

// Bytes implements wire.Output.
func (w *Writer) Bytes(name string, text []byte) {
	w.open(name)
	w.buf = appendBytes(w.buf, text)
	w.close(name)
}

// Int implements wire.Output.
func (w *Writer) Int(name string, value int64) {
	w.open(name)
	w.buf = strconv.AppendInt(w.buf, value, 10)
	w.close(name)
}

// Bool implements wire.Output.
func (w *Writer) Bool(name string, value bool) {
	w.open(name)
	w.buf = strconv.AppendBool(w.buf, value)
	w.close(name)
}

// Blob implements wire.Output.
func (w *Writer) Blob(name string, value []byte) {
	w.open(name)
	w.buf = base64.StdEncoding.AppendEncode(w.buf, value)
	w.close(name)
}

// Hex implements wire.Output.
func (w *Writer) Hex(name string, digest [16]byte) {
	w.open(name)
	w.buf = hex.AppendEncode(w.buf, digest[:])
	w.close(name)
}

// UUID implements wire.Output.
func (w *Writer) UUID(name string, id [16]byte) {
	w.open(name)
	w.buf = wire.AppendUUID(w.buf, id)
	w.close(name)
}

// element returns the XML tag of one list or map element: inner, or name if the collection is flattened.
func element(name, inner string) string {
	if inner != "" {
		return inner
	}
	return name
}

// openAround opens the tag that encloses a list or map. A flattened collection has no such tag.
func (w *Writer) openAround(name, inner string) {
	if inner != "" {
		w.open(name)
	}
}

func (w *Writer) closeAround(name, inner string) {
	if inner != "" {
		w.close(name)
	}
}

// OpenMember implements wire.Output.
func (w *Writer) OpenMember(name string) { w.open(name) }

// CloseMember implements wire.Output.
func (w *Writer) CloseMember(name string) { w.close(name) }

// OpenList implements wire.Output.
func (w *Writer) OpenList(l wire.List) { w.openAround(l.Query, l.Member) }

// Item implements wire.Output.
func (w *Writer) Item(l wire.List, text string) { w.Text(element(l.Query, l.Member), text) }

// OpenStruct implements wire.Output.
func (w *Writer) OpenStruct(l wire.List) { w.open(element(l.Query, l.Member)) }

// CloseStruct implements wire.Output.
func (w *Writer) CloseStruct(l wire.List) { w.close(element(l.Query, l.Member)) }

// CloseList implements wire.Output.
func (w *Writer) CloseList(l wire.List) { w.closeAround(l.Query, l.Member) }

// OpenMap implements wire.Output.
func (w *Writer) OpenMap(m wire.Map) { w.openAround(m.Query, m.Entry) }

// Pair implements wire.Output.
func (w *Writer) Pair(m wire.Map, key, value string) {
	name := element(m.Query, m.Entry)
	w.open(name)
	w.Text(m.Key, key)
	w.Text(m.Value, value)
	w.close(name)
}

// PairInt implements wire.Output.
func (w *Writer) PairInt(m wire.Map, key string, value int64) {
	name := element(m.Query, m.Entry)
	w.open(name)
	w.Text(m.Key, key)
	w.Int(m.Value, value)
	w.close(name)
}

// OpenEntry implements wire.Output.
func (w *Writer) OpenEntry(m wire.Map, key string) {
	w.open(element(m.Query, m.Entry))
	w.Text(m.Key, key)
	w.open(m.Value)
}

// CloseEntry implements wire.Output.
func (w *Writer) CloseEntry(m wire.Map) {
	w.close(m.Value)
	w.close(element(m.Query, m.Entry))
}

// CloseMap implements wire.Output.
func (w *Writer) CloseMap(m wire.Map) { w.closeAround(m.Query, m.Entry) }

// AppendText appends s as the content of an XML element. A carriage return is escaped, because a parser would turn it
// into a line feed and the body's MD5 would no longer match (AWS recording test_message_with_carriage_return).
// Characters that XML forbids even when escaped are replaced with U+FFFD.
func AppendText(dst []byte, s string) []byte {
	if !utf8.ValidString(s) {
		s = strings.ToValidUTF8(s, "\uFFFD")
	}
	from := 0
	for i := 0; i < len(s); i++ {
		if !special[s[i]] {
			continue
		}
		escape, size := escapeOf(s[i:])
		dst = append(append(dst, s[from:i]...), escape...)
		i += size - 1
		from = i + 1
	}
	return append(dst, s[from:]...)
}

// appendBytes is like AppendText, but scans eight bytes at a time, which suits long text.
func appendBytes(dst, s []byte) []byte {
	if !utf8.Valid(s) {
		s = bytes.ToValidUTF8(s, []byte("\uFFFD"))
	}
	for {
		n := plainLength(s)
		dst = append(dst, s[:n]...)
		if n == len(s) {
			return dst
		}
		escape, size := escapeOf(s[n:])
		dst = append(dst, escape...)
		s = s[n+size:]
	}
}

// plainLength returns the length of the prefix of s that contains no byte marked in the special table.
func plainLength(s []byte) int {
	n := 0
	for n < len(s) {
		if len(s)-n >= 8 && plainWord(binary.LittleEndian.Uint64(s[n:])) {
			n += 8
			continue
		}
		for end := min(n+8, len(s)); n < end; n++ {
			if special[s[n]] {
				return n
			}
		}
	}
	return n
}

// plainWord reports whether none of the eight bytes in w needs escaping. It may give false negatives.
func plainWord(w uint64) bool {
	const ones, tops = 0x0101010101010101, 0x8080808080808080
	angle := (w | ones*2) ^ ones*'>' // < and > differ in one bit
	quote := (w | ones*4) ^ ones*'&' // " and & also differ in one bit
	last := w ^ ones*0xEF
	return ((angle-ones)&^angle|(quote-ones)&^quote|(last-ones)&^last|(w-ones*' ')&^w)&tops == 0
}

// special marks the bytes that may need escaping and must be passed to escapeOf.
var special = func() (table [256]bool) {
	for c := range byte(' ') {
		table[c] = c != '\t' && c != '\n'
	}
	for _, c := range []byte(`&<>"`) {
		table[c] = true
	}
	table[0xEF] = true // first byte of U+FFFE and U+FFFF, which XML forbids
	return table
}()

// escapeOf returns the XML text to write for the special character at the start of s, and that character's length in
// bytes.
func escapeOf[T string | []byte](s T) (string, int) {
	switch c := s[0]; {
	case c == '&':
		return "&amp;", 1
	case c == '<':
		return "&lt;", 1
	case c == '>':
		return "&gt;", 1
	case c == '"':
		return "&quot;", 1
	case c == '\r':
		return "&#xD;", 1
	case c < ' ' || s[1] == 0xBF && s[2] >= 0xBE:
		if c < ' ' {
			return "\uFFFD", 1
		}
		return "\uFFFD", 3
	}
	return string(s[:3]), 3
}
