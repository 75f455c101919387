package awsapi

import (
	"bytes"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/valyala/fasthttp"
)

// Headers in which browsers report a request's origin, in the HTTP server's canonical spelling.
var (
	headerOrigin    = []byte("Origin")
	headerReferer   = []byte("Referer")
	headerFetchSite = []byte("Sec-Fetch-Site")
)

// exposedHeaders lists the response headers that an SDK running in a browser needs to read.
const exposedHeaders = "Date, x-amzn-RequestId, x-amzn-query-error, x-amzn-ErrorType, x-holdfast-index, x-holdfast-node, x-holdfast-outcome, " + headerSignedHost

// warnOfPagesEvery is the minimum interval between log warnings about rejected cross-origin requests.
const warnOfPagesEvery = 10 * time.Second

const foreignPageText = "Cross-origin requests from this origin are not allowed. To allow them, start the node with --cors-origin."

// allowedOrigin returns the origin of a request if it is one of Config.CORSOrigins; else nil.
func (s *Server) allowedOrigin(h *fasthttp.RequestHeader) []byte {
	allowed := s.config.CORSOrigins
	if len(allowed) == 0 {
		return nil
	}
	if origin := h.PeekCanonical(headerOrigin); slices.Contains(allowed, string(origin)) || slices.Contains(allowed, "*") {
		return origin
	}
	return nil
}

// shareResponse adds the CORS headers that let a page from an allowed origin read the response.
func (s *Server) shareResponse(ctx *fasthttp.RequestCtx) {
	if origin := s.allowedOrigin(&ctx.Request.Header); origin != nil {
		h := &ctx.Response.Header
		h.SetBytesV("Access-Control-Allow-Origin", origin)
		h.Set("Access-Control-Expose-Headers", exposedHeaders)
		h.Set("Vary", "Origin")
	}
}

// ServePreflight responds to a CORS preflight from an allowed origin, and reports whether it did. checkOrigin rejects
// other preflights.
func (s *Server) ServePreflight(ctx *fasthttp.RequestCtx) bool {
	if !ctx.IsOptions() || s.allowedOrigin(&ctx.Request.Header) == nil {
		return false
	}
	h := &ctx.Response.Header
	s.SetCommonHeaders(h)
	s.shareResponse(ctx)
	h.Set("Access-Control-Allow-Methods", "GET, POST, PUT, DELETE")
	h.SetBytesV("Access-Control-Allow-Headers", ctx.Request.Header.Peek("Access-Control-Request-Headers"))
	h.Set("Access-Control-Max-Age", "600")
	h.SetStatusCode(fasthttp.StatusNoContent)
	return true
}

// checkOrigin prevents cross-site request forgery. It rejects the requests that any web page can make a browser send
// without a preflight, such as a form post, to a port that the page's author cannot reach directly.
func (r *Request) checkOrigin() error {
	s, h := r.server, &r.HTTP.Request.Header
	if NeedsPreflight(h) || r.Enforced() && r.Caller.Signed {
		return nil
	}
	origin, foreign := r.pageOrigin()
	if !foreign || s.allowedOrigin(h) != nil || r.opensLink() {
		return nil
	}
	now, last := s.config.Now(), s.warnedOfPages.Load()
	if (last == nil || now.Sub(*last) >= warnOfPagesEvery) && s.warnedOfPages.CompareAndSwap(last, &now) {
		s.config.Logger.Warn("rejected a cross-origin browser request; use --cors-origin to allow its origin", "origin", origin, "action", r.Action.Name)
	}
	return AccessDenied.With(foreignPageText)
}

// NeedsPreflight reports whether a request has a header that browsers send only after this port, or a proxy, has
// allowed it in a CORS preflight. Authorization counts only with an AWS4 scheme, as browsers add others automatically.
func NeedsPreflight(h *fasthttp.RequestHeader) bool {
	return len(h.PeekCanonical(headerTarget)) > 0 || bytes.HasPrefix(h.PeekCanonical(headerAuthorization), []byte("AWS4-"))
}

// pageOrigin returns the origin of the page that caused the request, if known, and whether it is cross-origin. Browsers
// send Sec-Fetch-Site only to HTTPS and loopback URLs, and send no Origin for images or links (Fetch standard).
func (r *Request) pageOrigin() (origin string, foreign bool) {
	h := &r.HTTP.Request.Header
	origin = string(h.PeekCanonical(headerOrigin))
	if referer := h.PeekCanonical(headerReferer); origin == "" && len(referer) > 0 {
		origin = originOf(string(referer))
	}
	if site := string(h.PeekCanonical(headerFetchSite)); site != "" {
		return origin, site != "same-origin" && site != "none"
	}
	if origin == "" {
		return "", false
	}
	scheme, host := r.sentTo()
	own := strings.EqualFold(origin, scheme+"://"+host) || r.Settings.PublicURL != "" && strings.EqualFold(origin, originOf(r.Settings.PublicURL))
	return origin, !own
}

// originOf returns the origin of a URL. Like browsers, it returns "null" for an invalid URL.
func originOf(text string) string {
	u, err := url.Parse(text)
	if err != nil {
		return "null"
	}
	return u.Scheme + "://" + u.Host
}

// opensLink reports whether the request may come from a person who followed a link in a message, or pressed the button
// on the linked page. The secret token in the link protects such requests from forgery.
func (r *Request) opensLink() bool {
	mode := string(r.HTTP.Request.Header.Peek("Sec-Fetch-Mode"))
	return r.Action.Open && !r.Caller.Signed && !r.IsOpenCall() && !r.HTTP.IsOptions() && (mode == "navigate" || mode == "")
}

// IsOpenCall reports whether the request is an API call with authentication disabled, which acts for its account even
// if unsigned. Links in messages have no Version parameter, so they never count as API calls.
func (r *Request) IsOpenCall() bool {
	_, versioned := r.In.Text("Version")
	return versioned && !r.Enforced()
}
