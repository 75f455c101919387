package cloudwatch

import (
	"strconv"

	"holdfast.internal/internal/services/eventbridge/eventformat"
)

// jsonWriter writes compact JSON that, unlike the output of encoding/json, is the same in every Go version. Each method
// writes a member of an object or, if its name is empty, a value.
type jsonWriter struct{ text []byte }

func (w *jsonWriter) literal(name, json string) {
	if n := len(w.text); n > 0 && w.text[n-1] != '{' && w.text[n-1] != '[' {
		w.text = append(w.text, ',')
	}
	if name != "" {
		w.text = append(eventformat.AppendString(w.text, name), ':')
	}
	w.text = append(w.text, json...)
}

func (w *jsonWriter) object(name string, members func()) {
	w.literal(name, "{")
	members()
	w.text = append(w.text, '}')
}

func (w *jsonWriter) array(name string, items func()) {
	w.literal(name, "[")
	items()
	w.text = append(w.text, ']')
}

func (w *jsonWriter) string(name, value string) {
	w.literal(name, "")
	w.text = eventformat.AppendString(w.text, value)
}

func (w *jsonWriter) strings(name string, values []string) {
	w.array(name, func() {
		for _, value := range values {
			w.string("", value)
		}
	})
}

// optional writes a string unless it is empty.
func (w *jsonWriter) optional(name, value string) {
	if value != "" {
		w.string(name, value)
	}
}

// count writes a number unless it is 0.
func (w *jsonWriter) count(name string, n int) {
	if n != 0 {
		w.literal(name, strconv.Itoa(n))
	}
}
