package awsapi

import (
	"bytes"

	"github.com/valyala/fasthttp"

	"holdfast.internal/export"
	"holdfast.internal/internal/httpapi/awsscalar"
	"holdfast.internal/sqs"
)

// TraceHeader returns the request's trace header, or "" if it is not valid as a message's AWSTraceHeader attribute.
func (r *Request) TraceHeader() string {
	trace := r.HTTP.Request.Header.PeekCanonical(headerTrace)
	if len(trace) > awsscalar.MaxTrace || !sqs.ValidText(trace) {
		return ""
	}
	return string(trace)
}

var headerImport = []byte(export.ImportHeader)

// IsImport is Request.Importing for a request whose body has not been read.
func IsImport(h *fasthttp.RequestHeader) bool { return len(h.PeekCanonical(headerImport)) > 0 }

// Importing reports whether the request is part of an import. An import may carry data that the API otherwise rejects,
// but that topics, deleted queues or older releases can leave in the state.
func (r *Request) Importing() bool { return IsImport(&r.HTTP.Request.Header) }

// ImportsAnyPolicy reports whether the request may import a policy that current validation rejects. If access is
// enforced, this requires the root key, because such a policy can grant more than a new one.
func (r *Request) ImportsAnyPolicy() bool {
	return r.Importing() && (!r.Enforced() || r.Caller.IsRoot())
}

// browserAccept is the prefix of the Accept header in a browser navigation (Fetch standard). Matching text/html alone
// is not enough: Java's HTTP client also sends it, but expects XML.
var browserAccept = []byte("text/html,application/xhtml+xml")

// AcceptsHTML reports whether a request is a browser's navigation.
func AcceptsHTML(h *fasthttp.RequestHeader) bool {
	return bytes.HasPrefix(h.Peek("Accept"), browserAccept)
}
