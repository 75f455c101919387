package admin

import (
	"net/http"

	"holdfast.internal/httpapi/identityfile"
	"holdfast.internal/iam"
)

// identityHandler handles a request, given an IAM state that includes every change committed before the request.
type identityHandler func(r *http.Request, state *iam.State) (response any, err error)

// withIdentities adapts an identityHandler to HTTP. It first checks that the account in the path, if any, exists.
func (s *server) withIdentities(handle identityHandler) http.HandlerFunc {
	serve := func(r *http.Request) (any, error) {
		state, err := s.Node.CurrentIdentities(r.Context())
		if err != nil {
			return nil, refusef(http.StatusServiceUnavailable, "%v", err)
		}
		if id := r.PathValue("account"); id != "" && id != s.Node.Settings().Account && state.Account(id) == nil {
			return nil, iam.Missing(iam.ReasonNoSuchAccount, id)
		}
		return handle(r, state)
	}
	return func(w http.ResponseWriter, r *http.Request) {
		response, err := serve(r)
		if refusal := asRefusal(err); refusal != nil && refusal.status == http.StatusForbidden {
			requestOf(r).refuse(err)
			return
		}
		if err != nil {
			s.fail(w, err)
			return
		}
		w.Header().Set("Cache-Control", "no-store")
		s.respond(w, response)
	}
}

// change applies IAM changes atomically.
func (s *server) change(r *http.Request, changes ...iam.Change) (Committed, error) {
	return s.update(r, iam.Update{Changes: changes})
}

func (s *server) update(r *http.Request, update iam.Update) (Committed, error) {
	outcome, err := s.Node.Do(r.Context(), update)
	if err != nil {
		return Committed{}, err
	}
	if outcome.Err != nil {
		return Committed{}, outcome.Err
	}
	s.Logger.Info("identities changed", "action", requestOf(r).route.Name, "path", r.URL.Path, "index", outcome.Index)
	return Committed{Index: outcome.Index}, nil
}

func getIdentities(_ *http.Request, state *iam.State) (any, error) {
	return identityfile.Export(state), nil
}

// putIdentities applies the identity file in the request body. Any secrets must be inline in the file.
func (s *server) putIdentities(r *http.Request, _ *iam.State) (any, error) {
	options := identityfile.Options{RootKeyID: s.RootKey.ID}
	if err := readSwitches(r, map[string]*bool{"dry-run": &options.DryRun, "prune": &options.Prune}); err != nil {
		return nil, err
	}
	body, err := readBody(r)
	if err != nil {
		return nil, err
	}
	file, err := identityfile.Parse(body)
	if err != nil {
		return nil, refusef(http.StatusBadRequest, "invalid request body: %v", err)
	}
	report, err := identityfile.Apply(r.Context(), s.Node, file, options)
	note(r, "dryRun", options.DryRun)
	note(r, "changes", report.Changes)
	if err == nil && !options.DryRun {
		s.Logger.Info("identities applied", "changes", len(report.Changes))
	}
	return report, err
}
