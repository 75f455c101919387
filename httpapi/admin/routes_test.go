package admin

import "net/http"

// Gates answers 204 wherever the port would have run the handler of a route.
func Gates(config Config) (gates http.Handler, patterns []string) {
	s, mux := &server{Config: config}, http.NewServeMux()
	for _, route := range s.routes() {
		route.serve = func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusNoContent) }
		mux.Handle(route.pattern, s.guard(route))
		patterns = append(patterns, route.pattern)
	}
	return mux, patterns
}
