package console

import (
	"slices"
	"strings"

	"holdfast.internal/trouble"
)

// targetFactNames are the fields that a page shows besides what the admin routes report about a target.
var targetFactNames = []string{
	"MessageGroupId", "Input", "InputPath", "InputPathsMap", "InputTemplate", "Source", "DetailType", "MaximumRetryAttempts", "MaximumEventAgeInSeconds",
}

// optionalDefinition reads the details that the admin routes lack. It returns nil if the user may not read them, or
// if the read would wait for a leader.
func (v *request) optionalDefinition(action string, of trouble.Subject, read objectReader) awsObject {
	if v.notReady() != "" || v.mayRead(action, of) != nil {
		return nil
	}
	o, _ := read(v.httpRequest.Context(), v.api(of.Account))
	return o
}

// targetFact is a field's value on the page of a rule or schedule.
type targetFact struct {
	Label, Value string
	Block        bool // the value may have several lines
}

func targetFacts(t awsObject, groups []fieldGroup) (facts []targetFact) {
	for field := range fieldsOf(groups) {
		if path, _ := field.member(); t.text(path) != "" && slices.Contains(targetFactNames, field.Name) {
			facts = append(facts, targetFact{field.Label, t.text(path), field.Kind == linesField || field.Kind == documentField})
		}
	}
	return facts
}

// Lines returns the beginning of a long value, line by line.
func (f targetFact) Lines() []string {
	const most = 2000
	if runes := []rune(f.Value); len(runes) > most {
		f.Value = string(runes[:most]) + "…"
	}
	return strings.Split(f.Value, "\n")
}
