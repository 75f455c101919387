package httpapi

import (
	"bytes"

	"github.com/valyala/fasthttp"

	"holdfast.internal/httpapi/awsjson"
	"holdfast.internal/httpapi/awsquery"
)

// protocol is the one that a request is in and that it is answered in.
type protocol uint8

const (
	queryProtocol protocol = iota
	jsonProtocol
)

// dialect is what the head of a request says about how to answer it.
type dialect struct {
	protocol    protocol
	queryInJSON bool // a Query request that wants its answer in JSON
}

// dialectOf tells the protocols apart as AWS does, but that a form is Query even with a target:
// a Perl client sends both.
func dialectOf(h *fasthttp.RequestHeader) dialect {
	media := h.PeekCanonical(headerContentType)
	if isMedia(media, jsonMediaPrefix) || hasTarget(h) && !isMedia(media, formMedia) {
		return dialect{protocol: jsonProtocol}
	}
	return dialect{queryInJSON: bytes.EqualFold(h.Peek("Accept"), []byte(awsjson.QueryContentType))}
}

func hasTarget(h *fasthttp.RequestHeader) bool {
	return h.IsPost() && len(h.PeekCanonical(headerTarget)) > 0
}

// dialectOfWhole is dialectOf for a request with its body: curl -d calls JSON a form.
func dialectOfWhole(r *fasthttp.Request) dialect {
	d := dialectOf(&r.Header)
	if d.protocol == queryProtocol && hasTarget(&r.Header) {
		body := bytes.TrimSpace(r.Body())
		if len(body) > 0 && body[0] == '{' || len(body) == 0 && len(r.URI().QueryString()) == 0 {
			return dialect{protocol: jsonProtocol}
		}
	}
	return d
}

func (d dialect) contentType() string {
	switch {
	case d.protocol == jsonProtocol:
		return awsjson.ContentType
	case d.queryInJSON:
		return awsjson.QueryContentType
	}
	return awsquery.ContentType
}

// appendFault appends the error document of a Query request.
func (d dialect) appendFault(buf []byte, namespace string, f awsquery.Fault) []byte {
	if d.queryInJSON {
		return awsjson.AppendQueryFault(buf, f.Code, f.Message, awsquery.Party(f.Sender), f.RequestID)
	}
	return awsquery.AppendFault(buf, namespace, f)
}

// isMedia reports whether a Content-Type begins with that media type, in any
// case (RFC 9110, section 8.3.1).
func isMedia(contentType, media []byte) bool {
	return len(contentType) >= len(media) && bytes.EqualFold(contentType[:len(media)], media)
}
