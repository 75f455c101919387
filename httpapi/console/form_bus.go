package console

import (
	"context"
	"errors"
	"net/http"
	"strconv"
	"strings"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/trouble"
)

var (
	busCreation = creation{noun: "bus", section: "buses", action: "events:CreateEventBus"}

	eventsDescriptionField = field{Name: "Description", Label: "Description", Help: "Optional. Up to 512 characters."}
)

// eventsNameField returns the field for the name of a new bus, rule, schedule or schedule group.
func eventsNameField(maxLength int) field {
	return field{
		Name: "Name", Label: "Name", Parameter: true, Required: true, Aliases: []string{"already exists"},
		Help: "Up to " + strconv.Itoa(maxLength) + " letters, digits, periods, hyphens and underscores.",
	}
}

func (b busRef) describe(ctx context.Context, a *api) (bus awsObject, err error) {
	err = a.EventBridge(ctx, "DescribeEventBus", awsObject{"Name": b.Name}, &bus)
	return bus, err
}

func createBus(v *request) error {
	f := formBehind(busCreation.button(v), "Create event bus", "", []crumb{{"Event buses", "/buses"}})
	f.Hidden = map[string]string{"opened": strconv.FormatInt(v.session.NowMS, 10)}
	f.loadCreation(v, []fieldGroup{{Legend: "Details", Fields: []field{eventsNameField(256), eventsDescriptionField}}}, map[string]string{})
	return f.serve(v, func(a *api) (string, error) {
		if err := f.checkCreation(); err != nil {
			return "", err
		}
		ctx, b := v.httpRequest.Context(), busRef{f.Account, f.value("Name")}
		err := a.EventBridge(ctx, "CreateEventBus", awsObject{"Name": b.Name, "Description": f.value("Description")}, nil)
		if hasErrorCode(err, "ResourceAlreadyExistsException") {
			existing, _ := b.describe(ctx, v.api(b.Account)) // if this fails, the first error stands
			created, _ := existing["CreationTime"].(float64)
			opened, invalid := strconv.ParseFloat(f.Hidden["opened"], 64)
			if invalid == nil && created*1000 > opened && existing.text("Description") == f.value("Description") {
				err = nil // a double click
			}
		}
		return donePath("bus", "created", b.subject()), err
	})
}

func (v *request) editBusButton(b busRef) action {
	return action{Label: "Edit", Path: b.Page("/edit"), Denied: v.mayCall("events:UpdateEventBus", b.Account, b.Name)}
}

func editBus(v *request) error {
	b := v.busRef()
	if b.Account == "" || b.Name == "" {
		return errNoPage
	}
	f := formBehind(v.editBusButton(b), "Edit event bus "+b.Name, b.Account, b.crumbs())
	f.Groups = []fieldGroup{{Legend: "Details", Fields: []field{eventsDescriptionField}}}
	return f.serveEdit(v, objectEdit{
		noun: "bus", next: b.subject(), read: b.describe,
		values: func(_ *api, bus awsObject) map[string]string { return bus.fieldValues(f.Groups) },
		change: func(_ *api, bus awsObject) error { return f.overlayOn(bus, f.Groups) },
		write: func(ctx context.Context, a *api, bus awsObject) error {
			bus["Description"] = bus.text("Description") // UpdateEventBus keeps an omitted description
			return a.EventBridge(ctx, "UpdateEventBus", bus, nil)
		},
	})
}

func (v *request) deleteBusButton(b busRef) action {
	return action{Label: "Delete…", Path: b.Page("/delete"), Danger: true, Denied: v.mayCall("events:DeleteEventBus", b.Account, b.Name)}
}

// blocksForm reports whether a failure to read a resource keeps its confirmation from being served. A submission goes
// on to the API, which may have deleted the resource for the first request of a double click.
func (v *request) blocksForm(err error) bool {
	return err != nil && (v.httpRequest.Method != http.MethodPost || errors.Is(err, errNoPage))
}

func deleteBus(v *request) error {
	b := v.busRef()
	bus, err := v.readBus(b)
	if v.blocksForm(err) {
		return err
	}
	f := formBehind(v.deleteBusButton(b), "Delete event bus "+b.Name, b.Account, b.crumbs())
	f.Intro = "Events that applications send to a deleted bus are accepted and dropped. Deliveries from rules and schedules that target it fail."
	if bus.Rules > 0 && f.Denied == nil {
		f.Denied = refusef(http.StatusConflict, "the bus has %s, which you must delete first", plural(bus.Rules, "rule"))
	}
	return f.serve(v, func(a *api) (string, error) {
		err := a.EventBridge(v.httpRequest.Context(), "DeleteEventBus", awsObject{"Name": b.Name}, nil)
		return donePath("bus", "deleted", trouble.Subject{Type: trouble.BusSubject}), unlessMissingObject(err)
	})
}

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
		if statusOf(readErr) == http.StatusNotFound { // PutEvents would accept the event and drop it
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
