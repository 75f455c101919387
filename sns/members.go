package sns

import (
	"slices"
	"strconv"

	"holdfast.internal/internal/pure/jsonscan"
)

// members lists the members of a JSON object in order, with each value as compact JSON. Null members are omitted.
type members []member

type member struct{ name, value string }

// compactJSON validates a JSON text and removes its insignificant white space.
func compactJSON(text string) (string, *jsonscan.Error) {
	if _, err := jsonscan.Check(text); err != nil {
		return "", err
	}
	return string(jsonscan.AppendCompact(make([]byte, 0, len(text)), text)), nil
}

// compacted removes the white space from valid JSON, and returns any other text unchanged.
func compacted(text string) string {
	if compact, err := compactJSON(text); err == nil && compact != "" {
		return compact
	}
	return text
}

// Input limits of parseMembers. They bound its work, because some documents are parsed during apply.
const (
	maxDocument = MaxPolicySize // bytes
	maxMembers  = 64            // per object
)

// checkDocumentSize names the limit of an attribute that parseMembers would reject for its size. Apply
// does not call it, since its errors must stay as they were.
func checkDocumentSize(name AttributeName, value string) *Error {
	if (name == ArchivePolicy || name == DeliveryPolicy || name == ReplayPolicy) && len(value) > maxDocument {
		return Invalid(ReasonValueTooLong, name, maxDocument)
	}
	return nil
}

// parseMembers parses a JSON object within maxDocument and maxMembers. If a name is repeated, the last value wins.
func parseMembers(text string) (m members, ok bool) {
	if len(text) > maxDocument {
		return nil, false
	}
	text, err := compactJSON(text)
	if err != nil || text == "" || text[0] != '{' {
		return nil, false
	}
	s := jsonscan.New(text)
	_, _ = s.Next()
	for {
		name, _ := s.Next()
		if name.Kind != jsonscan.Name {
			return slices.DeleteFunc(m, func(v member) bool { return v.value == "null" }), true
		}
		v := member{name: jsonscan.Unquote(text[name.From:name.To]), value: s.Value()}
		m = slices.DeleteFunc(m, func(before member) bool { return before.name == v.name })
		if m = append(m, v); len(m) > maxMembers {
			return nil, false
		}
	}
}

// elements returns the values of a JSON array, or false if value is not an array.
func elements(value string) (list []string, ok bool) {
	if value == "" || value[0] != '[' {
		return nil, false
	}
	s := jsonscan.New(value)
	_, _ = s.Next()
	for {
		v := s.Value()
		if v == "" {
			return list, true
		}
		list = append(list, v)
	}
}

// plain unquotes a JSON string. It returns false if value is not a string.
func plain(value string) (string, bool) {
	if len(value) < 2 || value[0] != '"' {
		return "", false
	}
	return jsonscan.Unquote(value[1 : len(value)-1]), true
}

// value returns the JSON text of the named member, or "" if the member is absent.
func (m members) value(name string) string {
	for i := range m {
		if m[i].name == name {
			return m[i].value
		}
	}
	return ""
}

// or returns the JSON text of the named member, or the given default if the member is absent.
func (m members) or(name, otherwise string) string {
	if v := m.value(name); v != "" {
		return v
	}
	return otherwise
}

// number parses the named member as an integer. It returns the given default if the member is absent.
func (m members) number(name string, otherwise int) (int, bool) {
	v := m.value(name)
	if v == "" {
		return otherwise, true
	}
	n, err := strconv.Atoi(v)
	return n, err == nil
}

// unexpected returns the name of the first member that is not in names.
func (m members) unexpected(names ...string) (string, bool) {
	for i := range m {
		if !slices.Contains(names, m[i].name) {
			return m[i].name, true
		}
	}
	return "", false
}
