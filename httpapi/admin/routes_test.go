package admin

import "net/http"

// Gates returns the admin routes with their access checks, but with each handler replaced by a 204 response.
func Gates(config Config) (gates http.Handler, patterns []string) {
	s, mux := &server{Config: config}, http.NewServeMux()
	s.addServices()
	for _, route := range s.routes {
		route.Handler = func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusNoContent) }
		mux.Handle(route.Pattern, s.guard(route))
		patterns = append(patterns, route.Pattern)
	}
	return mux, patterns
}
