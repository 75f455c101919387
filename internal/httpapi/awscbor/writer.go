package awscbor

import (
	"bytes"
	"encoding/hex"
	"strconv"
	"strings"
	"time"

	"github.com/fxamacker/cbor/v2"

	"holdfast.internal/httpapi/wire"
	"holdfast.internal/internal/httpapi/awsscalar"
)

// The bytes that begin and end arrays and maps of indefinite length.
const (
	beginArray = majorArray<<5 | 31
	beginMap   = majorMap<<5 | 31
	end        = 0xff
)

// encoding writes every double in 64 bits, as AWS does.
var encoding = must(cbor.EncOptions{NaNConvert: cbor.NaNConvertNone, InfConvert: cbor.InfConvertNone, NilContainers: cbor.NilContainerAsEmpty}.UserBufferEncMode())

// Writer builds one response. Its methods are those of awsapi.Output, and use the JSON names of lists and maps.
type Writer struct{ buf bytes.Buffer }

// Begin starts a response, to be appended to buf.
func (w *Writer) Begin(buf []byte) { w.buf = *bytes.NewBuffer(append(buf, beginMap)) }

// End finishes the response and returns the buffer, which the Writer no longer references.
func (w *Writer) End() []byte {
	buf := append(w.buf.Bytes(), end)
	w.buf = bytes.Buffer{}
	return buf
}

func (w *Writer) put(values ...any) {
	for _, v := range values {
		if text, ok := v.(string); ok {
			v = strings.ToValidUTF8(text, "\uFFFD")
		}
		if err := encoding.MarshalToBuffer(v, &w.buf); err != nil {
			panic(err) // all types in this file can be encoded
		}
	}
}

func (w *Writer) open(name string, begin byte) {
	w.put(name)
	w.buf.WriteByte(begin)
}

func timestamp(t time.Time) cbor.Tag {
	return cbor.Tag{Number: tagEpochTime, Content: awsscalar.EpochSeconds(t)}
}

// Text writes a string.
func (w *Writer) Text(name, value string) { w.put(name, value) }

// Bytes writes a string.
func (w *Writer) Bytes(name string, text []byte) { w.put(name, string(text)) }

// Int writes an integer.
func (w *Writer) Int(name string, value int64) { w.put(name, value) }

// Bool writes a boolean.
func (w *Writer) Bool(name string, value bool) { w.put(name, value) }

// Float writes a double.
func (w *Writer) Float(name string, value float64) { w.put(name, value) }

// Time writes a timestamp.
func (w *Writer) Time(name string, value time.Time) { w.put(name, timestamp(value)) }

// Blob writes a byte string.
func (w *Writer) Blob(name string, value []byte) { w.put(name, value) }

// Hex writes a digest as a string.
func (w *Writer) Hex(name string, digest [16]byte) { w.put(name, hex.EncodeToString(digest[:])) }

// UUID writes an ID as a string.
func (w *Writer) UUID(name string, id [16]byte) { w.Bytes(name, wire.AppendUUID(nil, id)) }

// OpenMember begins a member that is a structure.
func (w *Writer) OpenMember(name string) { w.open(name, beginMap) }

// CloseMember ends the structure begun by OpenMember.
func (w *Writer) CloseMember(string) { w.buf.WriteByte(end) }

// OpenList begins a list.
func (w *Writer) OpenList(l wire.List) { w.open(l.JSON, beginArray) }

// Item adds a string to the open list.
func (w *Writer) Item(_ wire.List, text string) { w.put(text) }

// FloatItem adds a double to the open list.
func (w *Writer) FloatItem(_ wire.List, value float64) { w.put(value) }

// TimeItem adds a timestamp to the open list.
func (w *Writer) TimeItem(_ wire.List, value time.Time) { w.put(timestamp(value)) }

// OpenStruct adds a structure to the open list.
func (w *Writer) OpenStruct(wire.List) { w.buf.WriteByte(beginMap) }

// CloseStruct ends the structure begun by OpenStruct.
func (w *Writer) CloseStruct(wire.List) { w.buf.WriteByte(end) }

// CloseList ends the open list.
func (w *Writer) CloseList(wire.List) { w.buf.WriteByte(end) }

// OpenMap begins a map.
func (w *Writer) OpenMap(m wire.Map) { w.open(m.JSON, beginMap) }

// Pair adds a string to the open map.
func (w *Writer) Pair(_ wire.Map, key, value string) { w.put(key, value) }

// PairInt adds an integer, as a string, to the open map.
func (w *Writer) PairInt(_ wire.Map, key string, value int64) {
	w.put(key, strconv.FormatInt(value, 10))
}

// OpenEntry adds a structure to the open map.
func (w *Writer) OpenEntry(_ wire.Map, key string) { w.open(key, beginMap) }

// CloseEntry ends the structure begun by OpenEntry.
func (w *Writer) CloseEntry(wire.Map) { w.buf.WriteByte(end) }

// CloseMap ends the open map.
func (w *Writer) CloseMap(wire.Map) { w.buf.WriteByte(end) }
