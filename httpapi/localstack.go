package httpapi

import (
	"fmt"

	"github.com/valyala/fasthttp"
)

// ResourcesState is a node's progress in applying its resources file.
type ResourcesState struct {
	// Obstacle is why the resources file keeps the node from being ready, or empty if it does not.
	Obstacle string
	// Failed is true if the node tried and failed to apply part of the file.
	Failed bool
}

// serveLocalStack serves the two paths that scripts written for LocalStack poll, and reports whether
// the request was for one of them. Those scripts check the status code, or search the body for text
// such as `"completed": true`, so the spaces are part of the format.
func (s *Server) serveLocalStack(ctx *fasthttp.RequestCtx) bool {
	var body func(ready bool) string
	switch string(ctx.Path()) {
	case "/_localstack/health":
		body = localStackHealth
	case "/_localstack/init/ready":
		body = s.localStackInit
	default:
		return false
	}
	ready, _ := s.ready()
	s.respondHealth(ctx, healthStatus(ready), []byte(body(ready)))
	return true
}

func localStackHealth(ready bool) string {
	state := "starting"
	if ready {
		state = "available"
	}
	return fmt.Sprintf(`{"services": {"cloudwatch": %[1]q, "events": %[1]q, "scheduler": %[1]q, "sns": %[1]q, "sqs": %[1]q}, "edition": "holdfast"}`, state)
}

// localStackInit returns the body of /_localstack/init/ready, which lists the resources file as the only init script.
func (s *Server) localStackInit(ready bool) string {
	scripts := ""
	if s.config.Resources != nil {
		state := "SUCCESSFUL"
		if resources := s.config.Resources(); resources.Failed {
			state = "ERROR"
		} else if resources.Obstacle != "" {
			state = "RUNNING"
		}
		scripts = fmt.Sprintf(`{"stage": "READY", "name": "resources", "state": %q}`, state)
	}
	return fmt.Sprintf(`{"completed": %t, "scripts": [%s]}`, ready, scripts)
}
