package awsapi

import (
	"bytes"
	"cmp"

	"github.com/valyala/fasthttp"

	"holdfast.internal/httpapi/awsjson"
	"holdfast.internal/httpapi/awsquery"
	"holdfast.internal/httpapi/wire"
)

// Format parses request bodies and writes success responses for one protocol. A Format returned by Service.Claim serves
// a single request, so it may have state.
type Format interface {
	// Read parses the request, and returns the memory used in bytes. The error's text is sent to the client.
	Read(r *Request) (in wire.Input, size int, err error)
	// Begin starts a response in buf, and End returns it. Begin may be called again after End.
	Begin(r *Request, buf []byte) Output
	End(r *Request) []byte
	ContentType() string
}

// The built-in formats keep their state in the pooled Request.
type (
	// JSON is the JSON 1.0 protocol.
	JSON      struct{}
	queryXML  struct{}
	queryJSON struct{ queryXML } // a Query request that wants its response in JSON
)

// Read implements Format.
func (JSON) Read(r *Request) (wire.Input, int, error) { return r.parseJSON(r.body()) }

func (r *Request) parseJSON(text []byte) (in wire.Input, size int, err error) {
	if r.bulk {
		in, err = r.document.ParseBulk(text)
	} else {
		in, err = r.document.Parse(text)
	}
	return in, r.document.Size(), err
}

// Begin implements Format.
func (JSON) Begin(r *Request, buf []byte) Output {
	r.json.Begin(buf)
	return &r.json
}

// End implements Format.
func (JSON) End(r *Request) []byte {
	buf := r.json.End()
	if !r.Action.Output {
		return buf[:0]
	}
	return buf
}

// ContentType implements Format.
func (JSON) ContentType() string { return awsjson.ContentType }

// Read parses the URL parameters and then the form body. On error, it still returns the parameters read so far.
func (queryXML) Read(r *Request) (wire.Input, int, error) {
	if r.bulk {
		r.form.ResetBulk()
	} else {
		r.form.Reset()
	}
	err := r.form.Add(r.HTTP.URI().QueryString())
	if media := r.HTTP.Request.Header.PeekCanonical(headerContentType); r.HTTP.IsPost() && (len(media) == 0 || isMedia(media, formMedia)) {
		err = cmp.Or(err, r.form.Add(r.body()))
	}
	return r.form.Root(), r.form.Size(), err
}

func (queryXML) Begin(r *Request, buf []byte) Output {
	r.xml.Begin(buf, r.Action.Name, r.Service.Namespace, r.Action.Output)
	return &r.xml
}

func (queryJSON) Begin(r *Request, buf []byte) Output {
	r.queryJSON.Begin(buf, r.Action.Name, r.Action.Output)
	return &r.queryJSON
}

func (queryXML) End(r *Request) []byte {
	return r.xml.End(r.Action.Name, string(r.id[:]), r.Action.Output)
}

func (queryJSON) End(r *Request) []byte {
	return r.queryJSON.End(r.Action.Name, string(r.id[:]), r.Action.Output)
}

func (queryXML) ContentType() string  { return awsquery.ContentType }
func (queryJSON) ContentType() string { return awsjson.QueryContentType }

// IsQuery reports whether the request is in the Query protocol.
func (r *Request) IsQuery() bool { return r.Format == queryXML{} || r.Format == queryJSON{} }

// AppendQueryError appends the error document of the Query protocol, with or without a Detail element.
func (r *Request) AppendQueryError(buf []byte, e Error, detail bool) []byte {
	if r.Format == (queryJSON{}) {
		return awsjson.AppendQueryFault(buf, e.Code, e.Message, awsquery.Party(e.Status < 500), string(r.id[:]))
	}
	return awsquery.AppendFault(buf, r.Service.Namespace, awsquery.Fault{
		Code: e.Code, Message: e.Message, Sender: e.Status < 500, RequestID: string(r.id[:]), Detail: detail,
	})
}

// AppendJSONError appends the error document of the JSON protocol. As in responses recorded from AWS, an unknown
// operation has no message, and AccessDenied spells the field "Message" instead of "message".
func AppendJSONError(buf []byte, e Error) []byte {
	buf = append(append(append(buf, `{"__type":"`...), cmp.Or(e.Type, e.Code)...), '"')
	name := `,"message":`
	if e.Code == "AccessDenied" {
		name = `,"Message":`
	}
	if e.Message != "" {
		buf = awsjson.AppendString(append(buf, name...), e.Message)
	}
	return append(buf, '}')
}

// formatOf detects the request's protocol as AWS does, except that a form body means the Query protocol even with an
// X-Amz-Target header, because a Perl client sends both.
func formatOf(h *fasthttp.RequestHeader) Format {
	switch media := h.PeekCanonical(headerContentType); {
	case isMedia(media, jsonMediaPrefix), hasTarget(h) && !isMedia(media, formMedia):
		return JSON{}
	case bytes.EqualFold(h.Peek("Accept"), []byte(awsjson.QueryContentType)):
		return queryJSON{}
	}
	return queryXML{}
}

// isJSONAsForm reports whether a request with X-Amz-Target is JSON despite a form Content-Type, as sent by curl -d.
func isJSONAsForm(r *fasthttp.Request) bool {
	if !hasTarget(&r.Header) {
		return false
	}
	body := bytes.TrimSpace(r.Body())
	return len(body) > 0 && body[0] == '{' || len(body) == 0 && len(r.URI().QueryString()) == 0
}

func hasTarget(h *fasthttp.RequestHeader) bool {
	return h.IsPost() && len(h.PeekCanonical(headerTarget)) > 0
}

// isMedia reports whether contentType begins with media, ignoring case (RFC 9110, section 8.3.1).
func isMedia(contentType, media []byte) bool {
	return len(contentType) >= len(media) && bytes.EqualFold(contentType[:len(media)], media)
}
