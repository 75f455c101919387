package awsapi

import (
	"bytes"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/valyala/fasthttp"
)

// Headers by which browsers tell where a request comes from, as the HTTP server spells them.
var (
	headerOrigin    = []byte("Origin")
	headerReferer   = []byte("Referer")
	headerFetchSite = []byte("Sec-Fetch-Site")
)

// exposedHeaders are those of an answer that an SDK in a page reads.
const exposedHeaders = "Date, x-amzn-RequestId, x-amzn-query-error, x-amzn-ErrorType, x-holdfast-index, x-holdfast-node, x-holdfast-outcome, " + headerSignedHost

// warnOfPagesEvery is how often the log tells of pages that were refused.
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

// shareResponse lets a page of an allowed origin read the answer.
func (s *Server) shareResponse(ctx *fasthttp.RequestCtx) {
	if origin := s.allowedOrigin(&ctx.Request.Header); origin != nil {
		h := &ctx.Response.Header
		h.SetBytesV("Access-Control-Allow-Origin", origin)
		h.Set("Access-Control-Expose-Headers", exposedHeaders)
		h.Set("Vary", "Origin")
	}
}

// ServePreflight answers a browser that asks for a page of an allowed origin, and reports
// whether it was one. Other preflights end in checkOrigin.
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

// checkOrigin refuses what any web page can make a browser send, as by a form, to a port that
// the page's author cannot reach.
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

// NeedsPreflight reports whether a request has a header that a page may send only with the consent
// of this port, or of a proxy in front of it. Other schemes of Authorization a browser adds by itself.
func NeedsPreflight(h *fasthttp.RequestHeader) bool {
	return len(h.PeekCanonical(headerTarget)) > 0 || bytes.HasPrefix(h.PeekCanonical(headerAuthorization), []byte("AWS4-"))
}

// pageOrigin tells whether a page of another origin has caused the request, and which if the
// browser says so. It sends Sec-Fetch-Site only to https and loopback, and no Origin for an image
// or a link (Fetch standard).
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

// originOf is "null" for what is no URL, as in browsers.
func originOf(text string) string {
	u, err := url.Parse(text)
	if err != nil {
		return "null"
	}
	return u.Scheme + "://" + u.Host
}

// opensLink reports whether a person may have followed a link in a message, or pressed the button
// on its page. The secret in the link protects it.
func (r *Request) opensLink() bool {
	mode := string(r.HTTP.Request.Header.Peek("Sec-Fetch-Mode"))
	return r.Action.Open && !r.Caller.Signed && !r.IsOpenCall() && !r.HTTP.IsOptions() && (mode == "navigate" || mode == "")
}

// IsOpenCall reports whether a request is an API call while access is open, and so acts for its
// account even without a signature. The links in messages have no Version, and never do.
func (r *Request) IsOpenCall() bool {
	_, versioned := r.In.Text("Version")
	return versioned && !r.Enforced()
}
