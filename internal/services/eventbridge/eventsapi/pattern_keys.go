package eventsapi

import (
	"strings"
	"unicode/utf8"

	"holdfast.internal/internal/pure/jsonscan"
)

// patternKeys is the text of an event pattern. It supplies the condition keys events:source and
// events:detail-type, with which a policy restricts the events that a caller's rules can match.
type patternKeys string

// Values implements policy.Facts. It returns nil for most invalid patterns. PutRule rejects all of them.
func (p patternKeys) Values(key string) []string {
	if key != "events:source" && key != "events:detail-type" || utf8.RuneCountInString(string(p)) > maxPattern {
		return nil
	}
	if _, err := jsonscan.Check(string(p)); err != nil {
		return nil
	}
	return valuesOf(string(p), strings.TrimPrefix(key, "events:"))
}

// valuesOf returns the strings that a pattern lists for a member. An operator such as prefix is
// returned as JSON, and an alternative of $or adds the value "$or". No list of allowed values has
// those, so a policy with such a list denies a pattern that may match more.
//
// It reads every member, because a rule also uses those whose name is repeated later.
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
