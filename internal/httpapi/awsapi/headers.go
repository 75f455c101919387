package awsapi

import (
	"bytes"

	"github.com/valyala/fasthttp"

	"holdfast.internal/export"
	"holdfast.internal/sqs"
)

// MaxTrace is the longest trace header, in bytes. AWS names no limit.
const MaxTrace = 1024

// TraceHeader is the request's trace header; empty if it could not be an
// AWSTraceHeader of a message.
func (r *Request) TraceHeader() string {
	trace := r.HTTP.Request.Header.PeekCanonical(headerTrace)
	if len(trace) > MaxTrace || !sqs.ValidText(trace) {
		return ""
	}
	return string(trace)
}

var headerImport = []byte(export.ImportHeader)

// IsImport is Request.Importing for a request whose body has not been read.
func IsImport(h *fasthttp.RequestHeader) bool { return len(h.PeekCanonical(headerImport)) > 0 }

// Importing reports whether the request may carry what only topics, deleted queues or older releases
// can leave in the state.
func (r *Request) Importing() bool { return IsImport(&r.HTTP.Request.Header) }

// ImportsAnyPolicy reports whether the request may bring a policy that is refused today. While
// access is enforced that takes the root key, since such a policy can grant more than a new one.
func (r *Request) ImportsAnyPolicy() bool {
	return r.Importing() && (!r.Enforced() || r.Caller.Signed && r.Caller.User == nil)
}

// browserAccept is how the Accept header of a browser's navigation begins (Fetch
// standard). Java's HTTP client asks for text/html, too, and expects XML.
var browserAccept = []byte("text/html,application/xhtml+xml")

// AcceptsHTML reports whether a request is a browser's navigation.
func AcceptsHTML(h *fasthttp.RequestHeader) bool {
	return bytes.HasPrefix(h.Peek("Accept"), browserAccept)
}
