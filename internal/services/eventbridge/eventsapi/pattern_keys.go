package eventsapi

import (
	"strings"
	"unicode/utf8"

	"holdfast.internal/internal/pure/jsonscan"
)

// patternKeys is the text of an event pattern. It supplies the condition keys events:source and
// events:detail-type, with which a policy restricts the events that a caller's rules can match.
type patternKeys string

// Values implements policy.Facts. It does not detect every invalid pattern, which is safe because PutRule rejects them.
func (p patternKeys) Values(key string) []string {
	if key != "events:source" && key != "events:detail-type" || utf8.RuneCountInString(string(p)) > maxPattern {
		return nil
	}
	if _, err := jsonscan.Check(string(p)); err != nil {
		return nil
	}
	return valuesOf(string(p), strings.TrimPrefix(key, "events:"))
}

// valuesOf returns the strings that a pattern lists for a member. An operator such as prefix is returned as JSON, and a
// $or alternative adds the value "$or". No allowlist contains such values, so a policy with an allowlist denies a
// pattern that could match more than the allowed values.
//
// It reads every occurrence of a repeated member name, because rule matching also uses the earlier occurrences.
func valuesOf(pattern, member string) (values []string) {
	s := jsonscan.New(pattern)
	if t, _ := s.Next(); t.Kind != jsonscan.ObjectStart {
		return nil
	}
	for t, _ := s.Next(); t.Kind == jsonscan.Name; t, _ = s.Next() {
		name := jsonscan.Unquote(pattern[t.From:t.To])
		for _, item := range itemsOf(s.Value()) {
			switch {
			case name == member && item[0] == '"':
				values = append(values, jsonscan.Unquote(item[1:len(item)-1]))
			case name == member:
				values = append(values, string(jsonscan.AppendCompact(nil, item)))
			case name == "$or":
				if inner := valuesOf(item, member); len(inner) > 0 {
					values = append(append(values, inner...), "$or")
				}
			}
		}
	}
	return values
}

// itemsOf returns the items of a JSON array, or nil for another value.
func itemsOf(value string) (items []string) {
	s := jsonscan.New(value)
	if t, _ := s.Next(); t.Kind != jsonscan.ArrayStart {
		return nil
	}
	for item := s.Value(); item != ""; item = s.Value() {
		items = append(items, item)
	}
	return items
}
