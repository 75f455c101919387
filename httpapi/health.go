package httpapi

import (
	"encoding/json"

	"github.com/valyala/fasthttp"

	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/raftfsm"
)

// serveHealth serves the health checks that load balancers poll, and reports whether it handled the request.
func (s *Server) serveHealth(ctx *fasthttp.RequestCtx) bool {
	if ctx.IsPost() {
		return false
	}
	switch string(ctx.Path()) {
	case "/health", "/health/live":
		// Liveness always succeeds: a process that responds can either serve requests or report that there is no
		// leader.
		s.respondHealth(ctx, fasthttp.StatusOK, []byte(`{"ok":true}`))
	case "/health/ready":
		ready, reasons := s.ready()
		if ready && ctx.QueryArgs().Has("voter") && s.config.IsVoter != nil && !s.config.IsVoter() {
			ready, reasons = false, []string{"not a voter yet"}
		}
		s.respondHealth(ctx, healthStatus(ready), readiness(ready, reasons))
	default:
		return s.serveLocalStack(ctx)
	}
	return true
}

// ready reports whether clients should be sent to this node, and if not, why.
func (s *Server) ready() (bool, []string) {
	if ready, reasons := s.broker.Ready(); !ready {
		return false, reasons
	}
	if s.config.NeverOpen && s.broker.Settings().Access != raftfsm.PoliciesEnforce {
		return false, []string{awsapi.ErrOpenToNetwork.Error()}
	}
	if s.config.Resources != nil {
		if obstacle := s.config.Resources().Obstacle; obstacle != "" {
			return false, []string{obstacle}
		}
	}
	return true, nil
}

func healthStatus(ready bool) int {
	if ready {
		return fasthttp.StatusOK
	}
	return fasthttp.StatusServiceUnavailable
}

func readiness(ready bool, reasons []string) []byte {
	body, err := json.Marshal(struct {
		Ready   bool     `json:"ready"`
		Reasons []string `json:"reasons"`
	}{ready, append([]string{}, reasons...)})
	if err != nil {
		panic("httpapi: marshal readiness: " + err.Error()) // marshaling a bool and strings cannot fail
	}
	return body
}

func (s *Server) respondHealth(ctx *fasthttp.RequestCtx, status int, body []byte) {
	s.api.SetCommonHeaders(&ctx.Response.Header)
	ctx.SetStatusCode(status)
	ctx.SetContentType("application/json")
	ctx.SetBody(body)
}
