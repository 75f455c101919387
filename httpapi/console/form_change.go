package console

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"
)

// changedFields returns the stored form of each value that the user changed, including those of parameters.
func (f *resourceForm) changedFields() map[string]string { return f.differences(f.Original) }

// differences returns the stored form of each value that differs from the one in other.
func (f *resourceForm) differences(other map[string]string) map[string]string {
	changes := map[string]string{}
	for _, group := range f.Groups {
		for _, field := range group.Fields {
			if value := field.stored(f.Values[field.Name]); value != field.stored(other[field.Name]) {
				changes[field.Name] = value
			}
		}
	}
	return changes
}

// numberOf converts a field's value for a JSON request, without rounding it.
func (f *resourceForm) numberOf(name string) (json.Number, error) {
	var n json.Number
	if json.Unmarshal([]byte(f.value(name)), &n) != nil || n == "" {
		return "", f.reject(name, "enter a number, such as 5 or 0.5")
	}
	return n, nil
}

// posted reports whether the request submits a form that has the field.
func (v *request) posted(name string) bool { return v.httpRequest.PostForm.Has("original." + name) }

// suggest sets the suggestions of the named fields. The groups must not be shared between requests.
func (f *resourceForm) suggest(values []string, names ...string) {
	values = slices.Compact(slices.Sorted(slices.Values(values)))
	for _, group := range f.Groups {
		for i, field := range group.Fields {
			if slices.Contains(names, field.Name) {
				group.Fields[i].Suggestions = values
			}
		}
	}
}

// stateChange is a form without fields that enables, disables or deletes a resource.
type stateChange struct {
	verb, done string // for example "Enable", "enabled"
	danger     bool
}

// stateChange returns the change that the path's {change} segment names.
func (v *request) stateChange() (stateChange, error) {
	switch name := v.httpRequest.PathValue("change"); name {
	case "enable", "disable", "delete":
		return stateChange{strings.ToUpper(name[:1]) + name[1:], name + "d", name == "delete"}, nil
	}
	return stateChange{}, errNoPage
}

// isGone reports whether a form was submitted for a resource that no longer exists, as after a double click on Delete.
func (v *request) isGone(err error) bool {
	return v.httpRequest.Method == http.MethodPost && statusOf(err) == http.StatusNotFound
}
