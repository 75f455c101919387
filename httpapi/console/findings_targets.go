package console

import (
	"net/http"
	"regexp"
	"strings"

	"holdfast.internal/trouble"
)

// A finding has one subject, so these read the name of the resource that is at fault from its text.
var (
	missingFunction = regexp.MustCompile(`^The target function "([^"]+)"|does not invoke (\S+): the function has no URL`)
	calledFunction  = regexp.MustCompile(`does not invoke (\S+): |calls of the target \S+:function:(\S+) failed`)
	denyingResource = regexp.MustCompile(`^The (?:policy of the )?(?:dead-letter )?(queue|topic) "([^"]+)"`)
)

// causeFixFor returns the page for the function, queue or topic that causes a finding about a rule, schedule or
// mapping, or the zero action.
func (v *request) causeFixFor(f trouble.Finding) action {
	switch f.Kind {
	case "target-gone", "target-failing", "mapping-stalled":
		if name := missingFunction.FindStringSubmatch(f.Text); name != nil {
			unqualified, _, _ := strings.Cut(name[1]+name[2], ":")
			if fix := v.addFunctionButton(unqualified); fix.Denied == nil {
				return relabeled(fix, fix.Label)
			}
		}
		if f.Subject.Type == trouble.QueueSubject && strings.Contains(f.Text, "the queue's policy denies") {
			return relabeled(v.editQueueButton(queueRef{f.Subject.Account, f.Subject.Name}), "Edit queue")
		}
		if name := calledFunction.FindStringSubmatch(f.Text); name != nil { // its page has the last error and the mappings
			return action{Label: "View function", Path: functionPath(name[1] + name[2]), Denied: v.may(http.MethodGet, "/functions")}
		}
	case "target-denied", "deny-not-applied":
		switch name := denyingResource.FindStringSubmatch(f.Text); {
		case name == nil:
		case name[1] == "topic":
			return relabeled(v.editTopicButton(f.Subject.Account, name[2]), "Edit topic")
		default:
			return relabeled(v.editQueueButton(queueRef{f.Subject.Account, name[2]}), "Edit queue")
		}
	}
	return action{}
}

// relabeled returns a button for use away from the page that it belongs to.
func relabeled(button action, label string) action {
	button.Label, button.Primary = label, false
	return button
}
