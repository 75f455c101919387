package console

import (
	"net/http"
	"strings"

	"holdfast.internal/httpapi/admin"
)

// testEventFields have the names of the dry run's fields, whose form can also send its event.
var testEventFields = []field{
	{Name: "source", Label: "Source", Required: true, Help: "The application that sends the event, for example checkout."},
	{Name: "type", Label: "Detail type", Required: true, Aliases: []string{"DetailType"}, Help: "The kind of event, for example order."},
	{Name: "detail", Label: "Detail", Kind: linesField, Default: "{}", Help: "A JSON object."},
	{Name: "resources", Label: "Resources", Kind: linesField, Help: "Optional. One per line."},
}

func (v *request) sendEventButton(b busRef) action {
	return action{Label: "Send event", Path: b.Page("/send"), Denied: v.mayCall("events:PutEvents", b.Account, b.Name)}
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
		if resources := strings.Fields(f.value("resources")); len(resources) > 0 {
			entry["Resources"] = resources
		}
		var out struct {
			Entries []struct{ ErrorCode, ErrorMessage string }
		}
		err := a.EventBridge(v.httpRequest.Context(), "PutEvents", awsObject{"Entries": []awsObject{entry}}, &out)
		for _, result := range out.Entries {
			if result.ErrorCode != "" {
				err = entryError(result.ErrorCode, result.ErrorMessage)
			}
		}
		return donePath("event", "sent", b.subject()), err
	})
}

// entryError returns the error for an entry of PutEvents that failed although the request succeeded.
func entryError(code, message string) error {
	problem := &admin.RouteError{Status: http.StatusBadRequest, Text: strings.TrimSuffix(message, ".") + " (" + code + ")"}
	if code == "InternalFailure" {
		problem.Status, problem.OutcomeUnknown = http.StatusInternalServerError, true
	}
	return problem
}
