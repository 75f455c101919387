package console

import (
	"holdfast.internal/httpapi/console/bodies"
	"holdfast.internal/internal/services/lambda/lambdaadmin"
)

// getOptional is like get for a route of an optional service. On a 404 it returns nil and leaves out unchanged.
func (v *request) getOptional(path string, out any) error {
	return unlessMissing(v.get(path, out))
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
	Actions actionBar
}

// mappingCard returns the section for the page that origin names: by account, and by queue or function.
func (v *request) mappingCard(mappings []lambdaadmin.Mapping, origin viewQuery, cells map[string]string) mappingCard {
	card := mappingCard{
		liveCells: liveCells{live{Cells: cells}}, OfFunction: origin["function"] != "", OwnAccount: v.session.Caller.Account,
		Create: action{Label: "Create mapping", Path: "/mappings/create" + origin.With(), Denied: v.mayChangeMappings("Create", origin["account"])},
	}
	if v.polled() {
		return card
	}
	for _, m := range mappings {
		base, query, denied := pathOf("mappings", m.Account, m.UUID), origin.With("account", ""), v.mayChangeMappings("Update", m.Account)
		card.Rows = append(card.Rows, mappingRow{m, actionBar{
			{Label: "Edit", Path: base + "/edit" + query, Denied: denied},
			toSwitch(isActive(m.State)).button(base, query, denied),
			toDelete.button(base, query, v.mayChangeMappings("Delete", m.Account)),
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
