package sns

import (
	"slices"
	"strconv"

	"holdfast.internal/internal/pure/jsonscan"
)

// members are the members of a JSON object, in their order, each with its value as
// JSON without white space. Those that are null are not there.
type members []member

type member struct{ name, value string }

// compactJSON is a JSON text without white space.
func compactJSON(text string) (string, *jsonscan.Error) {
	if _, err := jsonscan.Check(text); err != nil {
		return "", err
	}
	return string(jsonscan.AppendCompact(make([]byte, 0, len(text)), text)), nil
}

// compacted is a JSON text without white space, and any other text as it is.
func compacted(text string) string {
	if compact, err := compactJSON(text); err == nil && compact != "" {
		return compact
	}
	return text
}

// What parseMembers takes at most: some of it is read while log entries are applied.
const (
	maxDocument = MaxPolicySize // bytes
	maxMembers  = 64            // of an object
)

// checkDocumentSize names the limit of an attribute that parseMembers would reject for its size. Apply
// does not call it, since its errors must stay as they were.
func checkDocumentSize(name AttributeName, value string) *Error {
	if (name == ArchivePolicy || name == DeliveryPolicy || name == ReplayPolicy) && len(value) > maxDocument {
		return Invalid(ReasonValueTooLong, name, maxDocument)
	}
	return nil
}

// parseMembers reads a JSON object of moderate size. Of two members of one name the
// last counts.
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

// elements are the values of a JSON array; false for what is none.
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

// plain is the text of a JSON string; false for what is none.
func plain(value string) (string, bool) {
	if len(value) < 2 || value[0] != '"' {
		return "", false
	}
	return jsonscan.Unquote(value[1 : len(value)-1]), true
}

// value is a member's; empty if it is not there.
func (m members) value(name string) string {
	for i := range m {
		if m[i].name == name {
			return m[i].value
		}
	}
	return ""
}

// or is value with another for what is not there.
func (m members) or(name, otherwise string) string {
	if v := m.value(name); v != "" {
		return v
	}
	return otherwise
}

// number is a member that is an integer; otherwise if it is not there.
func (m members) number(name string, otherwise int) (int, bool) {
	v := m.value(name)
	if v == "" {
		return otherwise, true
	}
	n, err := strconv.Atoi(v)
	return n, err == nil
}

// unexpected is the first member that is none of the given.
func (m members) unexpected(names ...string) (string, bool) {
	for i := range m {
		if !slices.Contains(names, m[i].name) {
			return m[i].name, true
		}
	}
	return "", false
}
