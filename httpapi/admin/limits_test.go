package admin

import (
	"slices"
	"testing"

	"holdfast.internal/internal/httpapi/adminhttp"
)

// A route that loses its class would buffer a whole backup, or wait behind other requests.
func TestClassesOfRoutes(t *testing.T) {
	s := &server{Config: Config{Metrics: NewMetrics()}}
	s.addServices()
	got := map[adminhttp.Class][]string{}
	for _, route := range s.routes {
		got[route.Class] = append(got[route.Class], route.Pattern)
	}
	const queue = "GET /queues/{account}/{name}"
	for class, patterns := range map[adminhttp.Class][]string{
		adminhttp.Streams:  {"GET /export", "POST /backup", "GET /debug/pprof/profile", "GET /debug/pprof/trace", queue + "/tail"},
		adminhttp.Messages: {queue + "/messages", queue + "/messages/{id}", queue + "/messages/{id}/body", queue + "/metadata", queue + "/metadata/{id}"},
		adminhttp.Metrics:  {"GET /metrics"},
		adminhttp.Actions:  {"POST /aws/{account}"},
		adminhttp.Lists:    {"GET /queues", "POST /topics/{account}/{name}/match"},
		adminhttp.Control:  {"GET /status", "GET /cluster", "GET /members", "POST /drain"},
	} {
		for _, pattern := range patterns {
			if !slices.Contains(got[class], pattern) {
				t.Errorf("%s is not in class %d", pattern, class)
			}
		}
	}
}
