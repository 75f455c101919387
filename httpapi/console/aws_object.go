package console

import (
	"encoding/json"
	"maps"
	"strings"
)

// awsObject is a definition as an API describes it. Most Put and Update actions replace the whole definition, so it
// stays generic JSON, which keeps the members that no form knows. A path such as "RetryPolicy.MaximumRetryAttempts"
// names a member of a nested structure.
type awsObject map[string]any

// child returns a structure member, or nil.
func (o awsObject) child(name string) awsObject {
	child, _ := o[name].(map[string]any)
	return child
}

func (o awsObject) get(path string) any {
	if parent, rest, nested := strings.Cut(path, "."); nested {
		return o.child(parent).get(rest)
	}
	return o[path]
}

// text returns a string member as it is, an absent member as "", and any other as JSON.
func (o awsObject) text(path string) string {
	switch value := o.get(path).(type) {
	case nil:
		return ""
	case string:
		return value
	default:
		var text strings.Builder
		encoder := json.NewEncoder(&text)
		encoder.SetEscapeHTML(false)
		_ = encoder.Encode(value) // members are plain data
		return strings.TrimSpace(text.String())
	}
}

// set sets a member. nil removes it, and also its structure if nothing else is left there.
func (o awsObject) set(path string, value any) {
	name, rest, nested := strings.Cut(path, ".")
	if nested {
		child := map[string]any{}
		maps.Copy(child, o.child(name))
		awsObject(child).set(rest, value)
		if value = child; len(child) == 0 {
			value = nil
		}
	}
	if o[name] = value; value == nil {
		delete(o, name)
	}
}

// memberAs converts a member to a Go type. It returns the zero value for nil.
func memberAs[T any](member any) (value T) {
	encoded, _ := json.Marshal(member) // members are plain data
	_ = json.Unmarshal(encoded, &value)
	return value
}
