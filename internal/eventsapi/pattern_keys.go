package eventsapi

import (
	"encoding/json"
	"strings"
	"unicode/utf8"
)

// patternKeys is a decoded event pattern. It supplies the condition keys events:source and
// events:detail-type, with which a policy restricts the events that a caller's rules can match.
type patternKeys map[string]any

// patternKeysOf returns nil for most invalid patterns. PutRule rejects all of them.
func patternKeysOf(pattern string) (p patternKeys) {
	if utf8.RuneCountInString(pattern) <= maxPattern {
		_ = json.Unmarshal([]byte(pattern), &p)
	}
	return p
}

// Values implements policy.Facts.
func (p patternKeys) Values(key string) []string {
	if key != "events:source" && key != "events:detail-type" {
		return nil
	}
	return p.valuesOf(strings.TrimPrefix(key, "events:"))
}

// valuesOf returns the strings that the pattern lists for a member. An operator such as prefix is
// returned as JSON, and an alternative of $or adds the value "$or". No list of allowed values has
// those, so a policy with such a list denies a pattern that may match more.
func (p patternKeys) valuesOf(member string) (values []string) {
	listed, _ := p[member].([]any)
	for _, item := range listed {
		text, isString := item.(string)
		if !isString {
			encoded, _ := json.Marshal(item) // it was decoded from JSON
			text = string(encoded)
		}
		values = append(values, text)
	}
	alternatives, _ := p["$or"].([]any)
	for _, item := range alternatives {
		alternative, _ := item.(map[string]any)
		if inner := patternKeys(alternative).valuesOf(member); len(inner) > 0 {
			values = append(append(values, inner...), "$or")
		}
	}
	return values
}
