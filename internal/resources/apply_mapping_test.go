package resources

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"holdfast.internal/internal/httpapi/awsclient"
	"holdfast.internal/internal/pure/arns"
)

// step is an expected HTTP method and the fake response: a list of mappings, or a status and an error type.
type step struct {
	method, list string
	status       int
	code         string
}

func TestMappingThatSomebodyElseIsChanging(t *testing.T) {
	found := func(state string, batchSize int) step {
		return step{"GET", fmt.Sprintf(`[{"UUID":"u","State":%q,"BatchSize":%d}]`, state, batchSize), 200, ""}
	}
	none := step{"GET", "[]", 200, ""}
	for name, tt := range map[string]struct {
		steps []step
		want  string
	}{
		"created meanwhile": {[]step{none, none, {"POST", "", 409, "ResourceConflictException"}, found("Creating", 5), found("Enabled", 5)}, "[] 1 [] <nil>"},
		"updated meanwhile": {[]step{found("Enabled", 1), {"PUT", "", 400, "ResourceInUseException"}, found("Updating", 5), found("Enabled", 5)}, "[] 1 [] <nil>"},
		"deleted meanwhile": {[]step{found("Enabled", 1), {"PUT", "", 404, "ResourceNotFoundException"}, none, none, {"POST", "", 202, ""}}, "[create event"},
		"stuck":             {slices.Repeat([]step{found("Deleting", 5)}, transitionAttempts), "[] 0 [line 1: event source mapping q -> f: its state is still Deleting"},
		"throttled":         {append(slices.Repeat([]step{{"GET", "", 429, "TooManyRequestsException"}}, 4), found("Enabled", 5)), "[] 1 [] <nil>"},
		"failover":          {[]step{{"GET", "", 500, "ServiceException"}, found("Enabled", 5)}, "[] 1 [] <nil>"},
		"older release":     {[]step{{"GET", "", 400, ""}}, "[] 0 [] event source mapping q -> f: the node runs an older version"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				steps := tt.steps
				clients := awsclient.New(arns.Scope{Region: anyRegion}, anyAccount, true, func(r *http.Request) (*http.Response, error) {
					line := r.URL.Query().Get(awsclient.RESTParameter)
					if len(steps) == 0 || !strings.HasPrefix(line, steps[0].method) {
						return nil, fmt.Errorf("unexpected request %s", line)
					}
					w := httptest.NewRecorder()
					w.Header().Set("X-Amzn-Requestid", "1")
					w.Header().Set("X-Amzn-Errortype", steps[0].code)
					w.WriteHeader(steps[0].status)
					fmt.Fprintf(w, `{"EventSourceMappings":%s}`, steps[0].list)
					steps = steps[1:]
					return w.Result(), nil
				})
				file, _ := parseText(t, "queues: {q: {eventSourceMappings: [{function: f, BatchSize: 5}]}}")
				report, err := Apply(t.Context(), clients, &File{mappings: file.mappings}, Options{})
				if got := fmt.Sprintf("%v %d %v %v", report.Changes, report.Unchanged, report.Rejected, err); !strings.HasPrefix(got, tt.want) || len(steps) > 0 {
					t.Errorf("got %s with %d requests missing, want %s", got, len(steps), tt.want)
				}
			})
		})
	}
}
