package console

import (
	"net/http"
	"strings"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/services/eventbridge/eventsadmin"
	"holdfast.internal/internal/services/eventbridge/targetadmin"
)

// testEventFields have the names of the dry run's fields, whose form can also send its event.
var testEventFields = []field{
	{Name: "source", Label: "Source", Required: true, Help: "The application that sends the event, for example checkout."},
	{Name: "type", Label: "Detail type", Required: true, Aliases: []string{"DetailType"}, Help: "The kind of event, for example order."},
	{Name: "detail", Label: "Detail", Kind: linesField, MayBeJSON: true, Default: "{}", Help: "A JSON object."},
	{Name: "resources", Label: "Resources", Kind: linesField, Help: "Optional. One per line."},
}

func (v *request) sendEventButton(b busRef) action {
	return action{Label: "Send event", Path: b.Page("/send"), Denied: v.mayCall("events:PutEvents", b.subject())}
}

func sendEvent(v *request) error {
	b := v.busRef()
	_, readErr := v.readBus(b)
	if v.blocksForm(readErr) {
		return readErr
	}
	f := formBehind(v.sendEventButton(b), "Send an event to "+b.Name, b.Account, b.crumbs())
	f.Intro = "The targets of all matching rules receive the event, as they would from an application."
	f.Groups = []fieldGroup{{Legend: "Event", Fields: testEventFields}}
	f.load(v, nil)
	return f.serve(v, func(a *api) (string, error) {
		if isMissing(readErr) { // PutEvents would accept the event and drop it
			return "", readErr
		}
		entry := awsObject{"EventBusName": b.Name, "Source": f.value("source"), "DetailType": f.value("type"), "Detail": f.value("detail")}
		resources := strings.Fields(f.value("resources"))
		if len(resources) > 0 {
			entry["Resources"] = resources
		}
		var out struct {
			Entries []struct{ EventID, ErrorCode, ErrorMessage string }
		}
		err := a.EventBridge(v.httpRequest.Context(), "PutEvents", awsObject{"Entries": []awsObject{entry}}, &out)
		for _, result := range out.Entries {
			if result.ErrorCode != "" {
				err = entryError(result.ErrorCode, result.ErrorMessage)
			} else {
				f.Sent = &sentEvent{ID: result.EventID}
				f.Sent.findRules(v, b, eventsadmin.Event{Source: f.value("source"), DetailType: f.value("type"), Detail: f.value("detail"), Resources: resources})
			}
		}
		return "", err // a redirect would lose the values, which do not belong in a URL
	})
}

// sentEvent is an event that a bus has accepted.
type sentEvent struct {
	ID       string
	Rules    []matchingRule
	Untested bool  // there may be more Rules
	Problem  error // why no rule was tested
}

type matchingRule struct{ Name, Path, Note string }

// findRules makes a dry run, because PutEvents does not report which rules match.
func (e *sentEvent) findRules(v *request, b busRef, event eventsadmin.Event) {
	var matches eventsadmin.Matches
	route := b.route("/match", nil, "limit", targetadmin.MaxPageSize)
	if e.Problem = v.may(http.MethodPost, route); e.Problem == nil {
		e.Problem = v.ask(route, event, &matches)
	}
	e.Untested = matches.Next != ""
	for _, m := range matches.Items {
		if e.Untested = e.Untested || strings.HasPrefix(m.Reason, "not tested"); m.Matched {
			e.Rules = append(e.Rules, matchingRule{m.Rule, rulePath(b.Account, b.Name+"/"+m.Rule), m.Reason})
		}
	}
}

// entryError returns the error for an entry of PutEvents that failed although the request succeeded.
func entryError(code, message string) error {
	problem := &admin.RouteError{Status: http.StatusBadRequest, Text: strings.TrimSuffix(message, ".") + " (" + code + ")"}
	if code == "InternalFailure" {
		problem.Status, problem.OutcomeUnknown = http.StatusInternalServerError, true
	}
	return problem
}
