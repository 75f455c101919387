package awsapi

import "github.com/valyala/fasthttp"

// AccessChecks reads a request, and returns functions that authenticate and authorize it anew.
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
