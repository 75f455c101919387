package awsapi

import (
	"bytes"
	"errors"
	"net/url"
	"strings"

	"github.com/valyala/fasthttp"

	"holdfast.internal/httpapi/wire"
	"holdfast.internal/sigv4"
)

// REST is the Format of one request in the REST-JSON protocol, with the parameters in its URL.
type REST struct {
	JSON
	Route string // the method and the path, in which * stands for Name: "GET /schedules/*"
	Name  string
	Query url.Values

	urlErr error
}

// ClaimREST parses the URL of a request whose path has a service's prefix, and returns nil if the request is for
// another service. REST.Name is set to the path segment at position, counted from 1.
func ClaimREST(h *fasthttp.RequestHeader, service string, position int) *REST {
	path, rawQuery, _ := strings.Cut(string(h.RequestURI()), "?")
	c := new(REST)
	if c.Query, c.urlErr = url.ParseQuery(rawQuery); !isREST(h, c.Query, service) {
		return nil
	}
	segments := strings.SplitN(strings.TrimSuffix(path, "/"), "/", position+2)
	if len(segments) > position {
		var err error
		c.Name, err = url.PathUnescape(segments[position])
		c.urlErr, segments[position] = errors.Join(c.urlErr, err), "*"
	}
	c.Route = string(h.Method()) + " " + strings.Join(segments, "/")
	return c
}

// isREST reports false for a request in the JSON or Query protocol. Their clients may send any
// path, such as a queue URL behind a proxy.
func isREST(h *fasthttp.RequestHeader, query url.Values, service string) bool {
	if len(h.Peek("X-Amz-Target")) > 0 || query.Has("Action") {
		return false
	}
	if signed := sigv4.HeaderCredential(h.Peek("Authorization")).Scope().Service; len(signed) > 0 {
		return string(signed) == service
	}
	return !h.IsPost() || bytes.HasPrefix(h.ContentType(), []byte("application/json"))
}

// Read implements Format.
func (c *REST) Read(r *Request) (wire.Input, int, error) {
	if c.urlErr != nil {
		return nil, 0, wire.ReadError("The URL is malformed.")
	}
	return c.JSON.Read(r)
}

// ContentType implements Format.
func (*REST) ContentType() string { return "application/json" }
