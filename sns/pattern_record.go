package sns

import (
	"strings"

	"holdfast.internal/internal/pure/jsonscan"
)

// recordBody is the JSON member of a Lambda event record that holds the message body.
const recordBody = "body"

// MatchRecord applies the filters of a Lambda event source mapping to the JSON object of one record. It reports whether
// any pattern matches, or patterns is empty. It is safe for concurrent use.
//
// If the string in the member "body" is a JSON object or array, patterns match its contents. Any other body is plain
// text. A pattern written for one format does not match a body in the other (Lambda developer guide, "Using event
// filtering with an Amazon SQS event source").
//
// A message that is filtered out is deleted, so a record also counts as a match if it is nested too deeply to be
// parsed, or if a pattern would take more than about four million steps.
func MatchRecord(patterns []*EventPattern, record string) bool {
	if len(patterns) == 0 {
		return true
	}
	embedded, isJSON := embedBody(record)
	event, ok := parseBody(embedded)
	if !ok {
		return true
	}
	for _, p := range patterns {
		var otherFormat keySet
		for i, key := range p.keys {
			if key[0] == recordBody && (len(key) > 1) != isJSON {
				otherFormat |= 1 << i
			}
		}
		if matched, decided, _ := p.match(event, otherFormat); matched || !decided {
			return true
		}
	}
	return false
}

// embedBody replaces the record's "body" string with the JSON object or array that the string contains, if any.
func embedBody(record string) (embedded string, isJSON bool) {
	s := jsonscan.New(record)
	for isBody := false; ; {
		t, err := s.Next()
		if err != nil || t.Kind == jsonscan.EndOfText {
			return record, false
		}
		if isBody && t.Kind == jsonscan.String {
			// Some .NET writers begin with a byte order mark, which RFC 8259 lets a parser ignore.
			if body := strings.TrimPrefix(jsonscan.Unquote(record[t.From:t.To]), "\ufeff"); isObjectOrArray(body) {
				return record[:t.From-1] + body + record[t.End():], true
			}
			return record, false
		}
		isBody = t.Kind == jsonscan.Name && s.Depth() == 1 && record[t.From:t.To] == recordBody
	}
}

// isObjectOrArray reports whether a text is one JSON object or array. It stops checking, and reports
// true, at a depth where parsing the record will fail.
func isObjectOrArray(text string) bool {
	s := jsonscan.New(text)
	t, err := s.Next()
	if err != nil || t.Kind != jsonscan.ObjectStart && t.Kind != jsonscan.ArrayStart {
		return false
	}
	for err == nil && t.Kind != jsonscan.EndOfText && s.Depth() < jsonscan.MaxDepth {
		t, err = s.Next()
	}
	return err == nil
}
