package lambdaadmin

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"holdfast.internal/delivery"
	"holdfast.internal/internal/pure/binding"
	"holdfast.internal/raftfsm"
)

// FunctionURL is the request of POST and PUT /functions/{name}, and of POST /functions/{name}/bind.
type FunctionURL struct {
	URL string `json:"url"`
}

// changeFunction returns the handler that applies an operation to one entry of the lambda setting.
func (s *service) changeFunction(operation binding.Operation) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		c := binding.Change{Operation: operation, Name: r.PathValue("name")}
		if operation != binding.Remove {
			var body FunctionURL
			if err := s.port.Decode(r, &body); err != nil {
				s.port.Fail(w, err)
				return
			}
			c.URL = body.URL
			if err := checkEntry(c.Name, c.URL); err != nil {
				s.port.Reject(w, http.StatusBadRequest, err.Error())
				return
			}
		}
		switch outcome, err := s.node.Do(r.Context(), c); {
		case errors.Is(err, raftfsm.ErrNotInForce):
			s.port.Reject(w, http.StatusConflict, fmt.Sprintf("changing a single function needs state version %d, "+
				"which the cluster has not reached; until then, use `holdfast settings set lambda`", binding.Version))
		case err != nil:
			s.port.Fail(w, err)
		case outcome.Err != nil:
			status, text := describeFailure(c.Name, outcome.Err)
			s.port.Reject(w, status, text)
		default:
			_ = s.node.Sync(r.Context()) // the change is committed; this only lets the caller's next read see it
			s.port.Respond(w, struct{}{})
		}
	}
}

func describeFailure(name string, err error) (status int, text string) {
	if e, ok := errors.AsType[*raftfsm.SettingError](err); ok && e.Reason == binding.Exists {
		return http.StatusConflict, "a function named " + name + " already exists"
	} else if ok && e.Reason == binding.Missing {
		return http.StatusNotFound, fmt.Sprintf("function %q does not exist", name)
	}
	return http.StatusBadRequest, err.Error()
}

// checkEntry validates an entry, which the state machine cannot (see raftfsm.DeliverySettings).
func checkEntry(name, url string) error {
	if _, err := (delivery.Rules{Functions: name + "=http://localhost"}).ParseFunctions(); err != nil || strings.ContainsAny(name, "=,") {
		return errors.New("the name must consist of up to 64 letters, digits, hyphens and underscores or be *, and may begin with an account ID and a slash")
	}
	if strings.Contains(url, ",") {
		return errors.New("write a comma in the URL as %2C")
	}
	if !strings.HasSuffix(name, "*") && (strings.Contains(url, "{name}") || strings.Contains(url, "{account}")) {
		return errors.New("{name} and {account} are replaced only in the URL of a pattern; write their values, or bind * or ACCOUNT/*")
	}
	_, err := delivery.Rules{Functions: name + "=" + url}.ParseFunctions()
	return cmp.Or(errors.Unwrap(err), err)
}
