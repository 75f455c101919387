package sigv4

import (
	"cmp"
	"net/http"
)

// Request holds the parts of an HTTP request that a signature covers.
type Request struct {
	Method []byte
	Host   []byte // as sent, including the port and the original case
	Path   []byte // as sent, not decoded
	Query  []byte // as sent, not decoded, without the question mark
	Header Header
	Body   []byte

	// Aliases is optional, and returns what a proxy may have rewritten: other host names under which clients reach this
	// service, and a path prefix. It is called only if the signature does not match the request as received.
	Aliases func() (hosts []string, prefix string)
}

// Header provides the headers of a request, other than Host and Content-Length.
type Header interface {
	// Values returns the values of a header in the order received. The key is in the form of http.CanonicalHeaderKey.
	// The outer slice need only be valid until the next call.
	Values(key string) [][]byte
}

// FromHTTP converts a net/http request whose body has already been read.
func FromHTTP(r *http.Request, body []byte) *Request {
	return &Request{
		Method: []byte(r.Method), Host: []byte(cmp.Or(r.Host, r.URL.Host)),
		Path: []byte(r.URL.EscapedPath()), Query: []byte(r.URL.RawQuery), Header: httpHeader(r.Header), Body: body,
	}
}

type httpHeader http.Header

func (h httpHeader) Values(key string) (values [][]byte) {
	for _, value := range h[key] {
		values = append(values, []byte(value))
	}
	return values
}
