package console

import (
	"errors"
	"net/http"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/httpapi/console/bodies"
	"holdfast.internal/internal/services/lambda/lambdaadmin"
)

// getOptional is like get for a route of an optional service. On a 404 it returns nil and leaves out unchanged.
func (v *request) getOptional(path string, out any) error {
	err := v.get(path, out)
	if e, ok := errors.AsType[*admin.RouteError](err); ok && e.Status == http.StatusNotFound {
		return nil
	}
	return err
}

// mappingCard is the page section that lists the event source mappings of a queue or a function.
type mappingCard struct {
	liveCells
	Rows       []mappingRow
	Create     action
	OfFunction bool
	OwnAccount string
}

type mappingRow struct {
	lambdaadmin.Mapping
	Buttons []action
}

// mappingCard returns the section for the page that origin names: by account and queue, or by function.
func (v *request) mappingCard(mappings []lambdaadmin.Mapping, origin viewQuery, cells map[string]string) mappingCard {
	card := mappingCard{
		liveCells: liveCells{live{Cells: cells}}, OfFunction: origin["function"] != "", OwnAccount: v.session.Caller.Account,
		Create: action{Label: "Create mapping", Path: "/mappings/create" + origin.With(), Denied: v.mayChangeMappings("Create", origin["account"])},
	}
	if v.polled() {
		return card
	}
	for _, m := range mappings {
		path := func(page string) string {
			return pathOf("mappings", m.Account, m.UUID, page) + origin.With("account", "")
		}
		denied := v.mayChangeMappings("Update", m.Account)
		toggle := action{Label: "Enable", Path: path("enable"), Direct: true, Denied: denied}
		if isActive(m.State) {
			toggle.Label, toggle.Path = "Disable", path("disable")
		}
		card.Rows = append(card.Rows, mappingRow{m, []action{
			{Label: "Edit", Path: path("edit"), Denied: denied},
			toggle,
			{Label: "Delete…", Path: path("delete"), Danger: true, Denied: v.mayChangeMappings("Delete", m.Account)},
		}})
	}
	return card
}

// addMappingCells adds the live values of the template "mappings-card".
func addMappingCells(cells map[string]string, list lambdaadmin.MappingList, nowMS int64) {
	for _, m := range list.Mappings {
		running, invoked, failed, filtered, failure := noFigure, noFigure, noFigure, noFigure, "unknown: "+list.StatisticsError
		if s := m.Statistics; s != nil {
			running, invoked, failed, filtered, failure = number(s.RunningCalls), number(s.Invoked), number(s.Failed), number(s.Filtered), "none"
			if f := s.LastFailure; f != nil {
				failure = bodies.Field(f.String()) + " (" + age(nowMS-f.AtMS) + " ago)"
			}
		}
		for name, text := range map[string]string{
			"state": m.Condition(), "batch": number(m.BatchSize),
			"running": running, "invoked": invoked, "failed": failed, "filtered": filtered, "failure": failure,
		} {
			cells[m.UUID+" "+name] = text
		}
	}
}
