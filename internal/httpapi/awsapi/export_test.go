package awsapi

import "github.com/valyala/fasthttp"

// AccessChecks parses a request, and returns functions that repeat its authentication and its authorization.
func (s *Server) AccessChecks(ctx *fasthttp.RequestCtx) (verify, decide func() error, err error) {
	r, route := s.requests.Get().(*Request), s.route(&ctx.Request.Header)
	r.begin(ctx, route)
	_, err = r.read(route)
	verify = func() error {
		defer r.verifier.release()
		return r.authenticate()
	}
	decide = func() error {
		r.beginDecision()
		return r.applyRule()
	}
	return verify, decide, err
}
