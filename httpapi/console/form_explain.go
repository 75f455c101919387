package console

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"unicode/utf8"

	"holdfast.internal/httpapi/admin"
)

var (
	aboutJSON    = regexp.MustCompile(`(?i)json|malformed`)
	aboutAbsence = regexp.MustCompile(`must not be null|must have length greater than or equal to 1\b`)
	// bareThrottling matches the throttling messages of the APIs and admin routes that name no cause.
	bareThrottling = regexp.MustCompile(`^(Rate exceeded|overloaded)\.?( \(\w+\))?$`)
)

// explain marks the field that a rejection is about. If the API's message is cryptic, it also sets Explanation.
func (f *resourceForm) explain(problem *admin.RouteError) {
	if problem.Status == http.StatusTooManyRequests || problem.Status >= http.StatusInternalServerError { // no field is at fault
		f.Invalid, f.Explanation = "", explainThrottling(problem.Text)
		return
	}
	if f.Invalid == "" {
		f.Invalid = f.mentionedField(problem)
	}
	if problem.Status != http.StatusBadRequest {
		return
	}
	for field := range fieldsOf(f.Groups) {
		value, marked := f.value(field.Name), field.Name == f.Invalid
		isJSON := field.Kind == documentField || field.MayBeJSON && aboutJSON.MatchString(problem.Text)
		switch {
		case isJSON && value != "" && (marked || f.Invalid == "") && !json.Valid([]byte(value)):
			f.Invalid, f.Explanation = field.Name, jsonMistake(f.Values[field.Name])
		case !marked:
		case value == "" && aboutAbsence.MatchString(problem.Text):
			f.Explanation = fmt.Sprintf("The field %q is required.", field.Label)
		case strings.Contains(problem.Text, "regular expression pattern"):
			f.Explanation = fmt.Sprintf("The field %q has a character or format that is not allowed.", field.Label)
		case field.Kind == queueField && strings.Contains(problem.Text, "NonExistentQueue"):
			f.Explanation = fmt.Sprintf("The queue %.200q does not exist.", value)
		case field.Name == functionURLField.Name && strings.Contains(problem.Text, "want a URL"):
			f.Explanation = "The URL must start with http:// or https://, followed by a host."
		}
	}
}

// explainThrottling returns the possible causes of a throttling error whose message names none, and otherwise "".
func explainThrottling(message string) string {
	if !bareThrottling.MatchString(message) {
		return ""
	}
	return "The request was throttled. The cluster may be overloaded or low on memory or disk space, or the account may have exceeded its request rate quota."
}

// jsonMistake returns a sentence that says where text stops being JSON, or "" if it is JSON.
func jsonMistake(text string) string {
	// With the added byte, an error is always about a byte, and never about the end of the input.
	syntax, ok := errors.AsType[*json.SyntaxError](json.Unmarshal([]byte(text+"\x00"), new(json.RawMessage)))
	if !ok || json.Valid([]byte(text)) {
		return ""
	}
	at := max(0, int(syntax.Offset)-1)
	if at >= len(text) {
		return "The JSON ends too early: a closing quote, bracket or brace is missing."
	}
	before := text[:at]
	line, column := strings.Count(before, "\n")+1, utf8.RuneCountInString(before[strings.LastIndexByte(before, '\n')+1:])+1
	found, _ := utf8.DecodeRuneInString(text[at:])
	advice := fmt.Sprintf("unexpected %q", string(found))
	if strings.ContainsRune("'‘’“”„", found) {
		advice = fmt.Sprintf(`use straight double quotes (") instead of %c`, found)
	}
	return fmt.Sprintf("The JSON is invalid at line %d, column %d: %s.", line, column, advice)
}
