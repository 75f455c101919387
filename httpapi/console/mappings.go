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

// addMappingCells adds the live values of the template "mappings".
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
