package console

import (
	"errors"
	"net/http"
	"strings"
	"testing"
)

func TestOutcomeIsUnknownIfAnyAttemptMayHaveBeenApplied(t *testing.T) {
	for outcomes, unknown := range map[string]bool{"not-applied not-applied": false, "unknown not-applied": true, "unknown": true} {
		a := &api{}
		for outcome := range strings.FieldsSeq(outcomes) {
			a.observe(&http.Response{StatusCode: http.StatusServiceUnavailable, Header: http.Header{"X-Holdfast-Outcome": {outcome}}})
		}
		got := a.routeError(errors.New("the request was not applied"))
		if got.OutcomeUnknown != unknown || strings.Contains(got.Text, "not applied") == unknown {
			t.Errorf("%s: got %+v", outcomes, *got)
		}
	}
}
