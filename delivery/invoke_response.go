package delivery

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"regexp"
	"slices"
	"strings"
)

const (
	maxFunctionResponse = 6 << 20 // AWS Lambda's limit

	// minKeptResponse is the base limit on the response bytes kept in memory. A quarter of the event's size is added to
	// it, which is enough for a response that lists all of the event's records as failed.
	minKeptResponse = 32 << 10

	// maxMemberText is the number of bytes kept of each JSON member name, and of each value except batchItemFailures.
	maxMemberText = 128

	byteOrderMark = "\uFEFF"
)

// emulatorTimeout matches the body of the 200 response with which the Lambda emulator reports a timeout.
var emulatorTimeout = regexp.MustCompile(`^Task timed out after \d+\.00 seconds\s*$`)

// nearFailuresKey matches batchItemFailures with any case, separators and plurals.
var nearFailuresKey = regexp.MustCompile(`(?i)^batch[-_. ]*items?[-_. ]*failures?$`)

// readResponse reads a 2xx response to its end, and decides whether it reports success.
func (f *function) readResponse(response *http.Response, eventSize int) InvokeResult {
	body := responseScanner{limit: minKeptResponse + eventSize/4}
	size, err := io.Copy(&body, io.LimitReader(response.Body, maxFunctionResponse+1))
	encoding := response.Header.Get("Content-Encoding")
	var detail string
	switch {
	case err != nil:
		detail = err.Error()
	case size > maxFunctionResponse:
		detail = "the response exceeds the limit of 6 MiB"
	case size > 0 && encoding != "" && !strings.EqualFold(encoding, "identity"): // an encoded body could hide an error
		detail = "the response has the unsupported Content-Encoding " + encoding
	case f.reportsError(response, &body):
		detail = body.errorDetail()
	case size > int64(len(body.head)):
		return InvokeResult{Outcome: Succeeded, Response: body.reduced(), MisspelledKey: body.misspelledKey}
	default:
		return InvokeResult{Outcome: Succeeded, Response: body.head, MisspelledKey: body.misspelledKey}
	}
	return InvokeResult{Outcome: Failed, Detail: statusDetail(response.StatusCode, detail)}
}

// responseScanner keeps the beginning of a function's response and, if it is a JSON object, the top-level members that
// decide the outcome. These members can follow megabytes of other data, and encoding/json would buffer each value
// whole. The scanner only tracks strings and brackets; it does not validate the JSON.
type responseScanner struct {
	limit int // maximum size of head and of batchItemFailures, in bytes
	head  []byte

	errorType, errorMessage, batchItemFailures []byte // JSON values; nil if absent

	nearKey       string // name of the current member, if it is a misspelling of batchItemFailures
	misspelledKey string // a nearKey whose value was a non-empty list

	opened, notObject bool
	repeatedFailures  bool // batchItemFailures occurred more than once; only the last value is kept
	depth             int
	inString, escaped bool
	text              []byte  // the member name or value being read
	member            *[]byte // field that receives the current value; nil to discard the value
}

func (s *responseScanner) Write(p []byte) (int, error) {
	s.head = append(s.head, p[:min(len(p), s.limit-len(s.head))]...)
	for i := 0; i < len(p) && !s.notObject; i++ {
		s.scan(p[i])
	}
	return len(p), nil
}

func (s *responseScanner) scan(c byte) {
	switch {
	case s.inString:
		s.inString, s.escaped = s.escaped || c != '"', !s.escaped && c == '\\'
	case c == ' ' || c == '\t' || c == '\n' || c == '\r':
		return
	case !s.opened && strings.IndexByte(byteOrderMark, c) >= 0:
		return
	case s.depth == 0:
		s.notObject = s.opened || c != '{'
		s.opened, s.depth = true, 1
		return
	case s.depth == 1 && c == ':':
		s.member, s.text = s.memberNamed(s.text), s.text[:0]
		return
	case s.depth == 1 && (c == ',' || c == '}'):
		if s.member != nil {
			*s.member = append((*s.member)[:0], s.text...)
		}
		if s.nearKey != "" && bytes.HasPrefix(s.text, []byte("[")) && string(s.text) != "[]" {
			s.misspelledKey = s.nearKey
		}
		s.member, s.nearKey, s.text = nil, "", s.text[:0]
		if c == '}' {
			s.depth--
		}
		return
	case c == '{' || c == '[':
		s.depth++
	case c == '}' || c == ']':
		s.depth--
	case c == '"':
		s.inString = true
	}
	if len(s.text) < maxMemberText || s.member == &s.batchItemFailures && len(s.text) < s.limit {
		s.text = append(s.text, c)
	}
}

func (s *responseScanner) memberNamed(quoted []byte) *[]byte {
	name := bytes.Trim(quoted, `"`)
	if bytes.ContainsRune(name, '\\') {
		var unescaped string
		_ = json.Unmarshal(quoted, &unescaped) // an invalid name matches none of the cases below
		name = []byte(unescaped)
	}
	switch {
	case string(name) == "errorType":
		return &s.errorType
	case string(name) == "errorMessage":
		return &s.errorMessage
	case bytes.EqualFold(name, []byte("batchItemFailures")): // case-insensitive, like encoding/json
		s.repeatedFailures = s.batchItemFailures != nil
		return &s.batchItemFailures
	case nearFailuresKey.Match(name):
		s.nearKey = string(name)
	}
	return nil
}

// isError reports whether the body is the error object of a Lambda runtime. The emulator gives no other sign that a
// handler threw, so for the emulator either errorType or errorMessage is enough.
func (s *responseScanner) isError(emulator bool) bool {
	isSet := func(value []byte) bool { return value != nil && string(value) != "null" }
	either := isSet(s.errorType) || isSet(s.errorMessage)
	return either && (emulator || s.errorType != nil && s.errorMessage != nil)
}

// reduced returns a short substitute for a body that did not fit in head: only batchItemFailures, if possible.
func (s *responseScanner) reduced() []byte {
	switch {
	case !s.opened || s.notObject || s.depth != 0 || s.repeatedFailures:
		return s.head
	case s.batchItemFailures == nil:
		return []byte("{}")
	}
	return slices.Concat([]byte(`{"batchItemFailures":`), s.batchItemFailures, []byte("}"))
}
