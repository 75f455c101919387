package httpapi

import (
	_ "embed"
	"html/template"
	"net/url"

	"github.com/valyala/fasthttp"

	"holdfast.internal/internal/httpapi/awsapi"
)

//go:embed greeting.html
var greetingSource string

var greetingTemplate = template.Must(template.New("greeting").Parse(greetingSource))

// serveGreeting serves a page that points to the console when the API port is opened in a browser. It reports whether
// it handled the request.
func (s *Server) serveGreeting(ctx *fasthttp.RequestCtx) bool {
	if !isBareRequest(&ctx.Request) {
		return false
	}
	var console string
	if s.config.ConsoleURL != nil {
		console = s.config.ConsoleURL((&url.URL{Host: string(ctx.Host())}).Hostname())
	}
	h := &ctx.Response.Header
	s.api.SetCommonHeaders(h)
	h.SetContentType("text/html; charset=utf-8")
	h.Set("Cache-Control", "no-store")
	h.Set("Content-Security-Policy", "default-src 'none'; style-src 'unsafe-inline'; img-src data:; frame-ancestors 'none'")
	if err := greetingTemplate.Execute(ctx, console); err != nil {
		panic("httpapi: render greeting: " + err.Error()) // rendering a string into a buffer cannot fail
	}
	return true
}

// isBareRequest reports whether r is a browser's plain GET of "/", with nothing that could name an API action.
func isBareRequest(r *fasthttp.Request) bool {
	h := &r.Header
	return h.IsGet() && string(h.RequestURI()) == "/" && len(r.Body()) == 0 &&
		awsapi.AcceptsHTML(h) && !awsapi.NeedsPreflight(h)
}
