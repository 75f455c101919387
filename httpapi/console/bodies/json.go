package bodies

import (
	"bytes"
	"encoding/json"
	"unicode/utf8"
)

const (
	indentation = "  "
	maxStrings  = 100    // maximum number of strings offered for decoding
	maxTried    = 10_000 // maximum number of strings examined
)

// String is a JSON string value that itself contains JSON or base64.
type String struct {
	Key   string // nearest preceding object key; empty if there is none
	Value []byte
	end   int // offset of the string's end in the indented text
}

// asJSON trims whitespace and a byte order mark from data, and reports whether the rest is a JSON object or array.
func asJSON(data []byte) ([]byte, bool) {
	data = bytes.Trim(bytes.TrimPrefix(data, []byte("\uFEFF")), " \t\r\n")
	return data, len(data) > 0 && (data[0] == '{' || data[0] == '[') && utf8.Valid(data) && json.Valid(data)
}

// indent indents a JSON document, or returns false if the result could exceed MaxResult. It computes the size first,
// because a megabyte of deeply nested JSON would need gigabytes of spaces.
func indent(document []byte) ([]byte, bool) {
	size, depth := len(document), 0
	for i := 0; i < len(document) && size <= MaxResult; i++ {
		switch document[i] {
		case '"':
			i = stringEnd(document, i) - 1
		case ':':
			size++
		case '{', '[':
			depth++
			size += 1 + depth*len(indentation)
		case '}', ']':
			depth--
			size += 1 + depth*len(indentation)
		case ',':
			size += 1 + depth*len(indentation)
		}
	}
	var text bytes.Buffer
	ok := size <= MaxResult && json.Indent(&text, document, "", indentation) == nil
	return text.Bytes(), ok
}

// stringEnd returns the offset just past the string that begins at start. text must be valid JSON.
func stringEnd(text []byte, start int) int {
	i := start + 1
	for ; text[i] != '"'; i++ {
		if text[i] == '\\' {
			i++
		}
	}
	return i + 1
}

// findStrings returns the decodable string values in indented JSON.
func findStrings(text []byte) (found []String) {
	key, end := "", 0
	for range maxTried {
		gap := bytes.IndexByte(text[end:], '"')
		if gap < 0 || len(found) == maxStrings {
			break
		}
		start := end + gap
		end = stringEnd(text, start)
		var value string
		_ = json.Unmarshal(text[start:end], &value) // cannot fail: text is valid JSON
		if text[end] == ':' {
			key = value
		} else if data := []byte(value); isEncoded(data) {
			found = append(found, String{Key: Preview(key), Value: data, end: end})
		}
	}
	return found
}

func isEncoded(value []byte) bool {
	if document, ok := asJSON(value); ok {
		return len(document) > len("{}")
	}
	_, ok := decodeBase64(value)
	return ok
}
