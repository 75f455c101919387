package awsjson

import (
	"cmp"
	"strconv"

	"holdfast.internal/httpapi/wire"
)

// QueryContentType is the media type with which a Query protocol request asks for, and receives, a JSON response.
const QueryContentType = "application/json"

// QueryWriter builds the JSON response to a Query protocol request, in the format that predates the AWS JSON protocol:
// it has the same wrapper elements as the XML, and SQS maps are written as lists. It implements wire.Output.
type QueryWriter struct{ Writer }

// oldLists are the lists that have different names in the legacy JSON format and are written as null when empty.
var oldLists = []struct{ action, name, old string }{
	{"ReceiveMessage", "Messages", "messages"},
	{"ListQueues", "QueueUrls", "queueUrls"},
}

// Begin starts the response to an action. result indicates whether the action has output.
func (w *QueryWriter) Begin(buf []byte, action string, result bool) {
	w.Writer.Begin(buf)
	w.openObject(action + "Response")
	if result {
		w.openObject(action + "Result")
	}
}

// End finishes the response and returns the buffer. action and result must match the call to Begin.
func (w *QueryWriter) End(action, requestID string, result bool) []byte {
	for _, l := range oldLists {
		if l.action == action && !w.comma {
			w.name(l.old)
			w.buf = append(w.buf, "null"...)
		}
	}
	if result {
		w.close('}')
	}
	w.openObject("ResponseMetadata")
	w.Text("RequestId", requestID)
	w.close('}')
	w.close('}')
	return w.Writer.End()
}

// AppendQueryFault appends an error response in the JSON format of the Query protocol.
func AppendQueryFault(buf []byte, code, message, party, requestID string) []byte {
	var w Writer
	w.Begin(buf)
	w.openObject("Error")
	w.Text("Code", code)
	w.Text("Message", message)
	w.Text("Type", party)
	w.close('}')
	w.Text("RequestId", requestID)
	return w.End()
}

func (w *Writer) openObject(name string) {
	w.name(name)
	w.open('{')
}

// OpenList implements wire.Output.
func (w *QueryWriter) OpenList(l wire.List) {
	name := cmp.Or(l.JSON, l.Query)
	for _, l := range oldLists {
		if l.name == name {
			name = l.old
		}
	}
	w.Writer.OpenList(wire.List{JSON: name})
}

// OpenMap implements wire.Output. A map that is flattened in XML is written as a list of its entries.
func (w *QueryWriter) OpenMap(m wire.Map) {
	if m.Entry != "" {
		w.openObject(m.Query)
		return
	}
	w.OpenList(wire.List{JSON: m.JSON})
}

// Pair implements wire.Output.
func (w *QueryWriter) Pair(m wire.Map, key, value string) {
	w.beforeValue(m, key)
	w.buf = AppendString(w.buf, value)
	w.afterValue(m)
}

// PairInt implements wire.Output.
func (w *QueryWriter) PairInt(m wire.Map, key string, value int64) {
	w.Pair(m, key, strconv.FormatInt(value, 10))
}

// OpenEntry implements wire.Output.
func (w *QueryWriter) OpenEntry(m wire.Map, key string) {
	w.beforeValue(m, key)
	w.open('{')
}

// CloseEntry implements wire.Output.
func (w *QueryWriter) CloseEntry(m wire.Map) {
	w.close('}')
	w.afterValue(m)
}

// CloseMap implements wire.Output.
func (w *QueryWriter) CloseMap(m wire.Map) {
	if m.Entry != "" {
		w.close('}')
		return
	}
	w.close(']')
}

func (w *QueryWriter) beforeValue(m wire.Map, key string) {
	if m.Entry != "" {
		w.key(key)
		return
	}
	w.OpenStruct(wire.List{})
	w.Text(m.Key, key)
	w.name(m.Value)
}

func (w *QueryWriter) afterValue(m wire.Map) {
	if m.Entry == "" {
		w.close('}')
	}
}
