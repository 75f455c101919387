package console

import (
	"context"
	"net/http"
	"strconv"

	"holdfast.internal/trouble"
)

var eventsDescriptionField = field{Name: "Description", Label: "Description", Help: "Optional. Up to 512 characters."}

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

func (v *request) createBusButton() action {
	return v.createButton("bus", "buses", "events:CreateEventBus")
}

func createBus(v *request) error {
	f := formBehind(v.createBusButton(), "Create event bus", "", []crumb{{"Event buses", "/buses"}})
	f.loadCreation(v, []fieldGroup{{Legend: "Details", Fields: []field{eventsNameField(256), eventsDescriptionField}}},
		map[string]string{"Name": v.httpRequest.URL.Query().Get("name")})
	return f.serveCreation(v, func(a *api) (string, error) {
		ctx, b := v.httpRequest.Context(), busRef{f.Account, f.value("Name")}
		err := a.EventBridge(ctx, "CreateEventBus", awsObject{"Name": b.Name, "Description": f.value("Description")}, nil)
		return donePath("bus", "created", b.subject()), a.unlessRepeated(err, func() bool {
			existing, _ := b.describe(ctx, a) // if this fails, the conflict is reported
			return f.openedBefore(int64(memberAs[float64](existing["CreationTime"])*1000)) && existing.text("Description") == f.value("Description")
		})
	})
}

func (v *request) editBusButton(b busRef) action {
	return action{Label: "Edit", Path: b.Page("/edit"), Denied: v.mayCall("events:UpdateEventBus", b.subject())}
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
		write: func(ctx context.Context, a *api, bus awsObject) error {
			bus["Description"] = bus.text("Description") // UpdateEventBus keeps an omitted description
			return a.EventBridge(ctx, "UpdateEventBus", bus, nil)
		},
	})
}

func (v *request) deleteBusButton(b busRef) action {
	return toDelete.button("/bus", viewQuery{"account": b.Account, "name": b.Name}.With(), v.mayCall("events:DeleteEventBus", b.subject()))
}

func deleteBus(v *request) error {
	b := v.busRef()
	bus, err := v.readBus(b)
	if v.blocksForm(err) {
		return err
	}
	f := formBehind(v.deleteBusButton(b), "Delete event bus "+b.Name, b.Account, b.crumbs())
	f.Intro = "Events that applications send to a deleted bus are accepted and dropped. Deliveries from rules and schedules that target it fail."
	f.deletes = b.subject()
	if bus.Rules > 0 && f.Denied == nil {
		f.Denied = refusef(http.StatusConflict, "the bus has %s, which you must delete first", plural(bus.Rules, "rule"))
	}
	return f.serve(v, func(a *api) (string, error) {
		err := a.EventBridge(v.httpRequest.Context(), "DeleteEventBus", awsObject{"Name": b.Name}, nil)
		return donePath("bus", "deleted", trouble.Subject{Type: trouble.BusSubject}), unlessMissing(err)
	})
}
