package sigv4

import (
	"cmp"
	"net/http"
)

// Request is what a signature covers.
type Request struct {
	Method []byte
	Host   []byte // with its port and case
	Path   []byte // as it was sent, not decoded
	Query  []byte // likewise, without the question mark
	Header Header
	Body   []byte

	// Aliases, if it is there, tells what a proxy may have changed: other hosts under which the
	// client reaches this service, and a prefix of the path. It is called only if the request is
	// not signed as it stands.
	Aliases func() (hosts []string, prefix string)
}

// Header gives the headers of a request, other than Host and Content-Length.
type Header interface {
	// Values returns the values of a header, spelt as http.CanonicalHeaderKey does, in the order
	// of their arrival. The outer slice need only be valid until the next call.
	Values(key string) [][]byte
}

// FromHTTP describes a request of net/http whose body has been read.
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
