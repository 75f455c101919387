package console

import (
	"net/http"
	"regexp"
	"slices"

	"holdfast.internal/httpapi/admin"
)

// blame marks a field as the cause of err, if there is one, and returns err.
func (f *resourceForm) blame(name string, err error) error {
	if err != nil {
		f.Invalid = name
	}
	return err
}

// reject returns the error for a field whose value the console itself cannot use.
func (f *resourceForm) reject(name, format string, args ...any) error {
	return f.blame(name, refusef(http.StatusBadRequest, format, args...))
}

// mentionedField returns the field that an API's error message mentions first, or "". AWS errors have no structured
// way to name a parameter.
func (f *resourceForm) mentionedField(problem *admin.RouteError) (name string) {
	if !slices.Contains([]int{http.StatusBadRequest, http.StatusNotFound, http.StatusConflict}, problem.Status) {
		return ""
	}
	first := []int{len(problem.Text), 0}
	for field := range fieldsOf(f.Groups) {
		for _, word := range append([]string{field.Name}, field.Aliases...) {
			at := regexp.MustCompile(`(?i)\b` + regexp.QuoteMeta(word) + `\b`).FindStringIndex(problem.Text)
			if at != nil && !field.ReadOnly && (at[0] < first[0] || at[0] == first[0] && at[1] > first[1]) {
				name, first = field.Name, at
			}
		}
	}
	return name
}
