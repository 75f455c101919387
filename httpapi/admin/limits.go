package admin

import (
	"net/http"

	"holdfast.internal/internal/httpapi/adminapi"
	"holdfast.internal/internal/httpapi/adminhttp"
)

// limit wraps a route so that it reads the request body and then runs within the concurrency limit of its class.
func (s *server) limit(route adminapi.Route) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if _, err := readBody(r); err != nil {
			s.fail(w, err)
			return
		}
		leave, err := adminhttp.Enter(r.Context(), route.Class)
		if err != nil {
			s.fail(w, err)
			return
		}
		defer leave()
		route.Handler(w, r)
	}
}
