package sigv4

import (
	"cmp"
	"crypto/sha256"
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
	// Streamed, if set, takes the place of a Body that was hashed as it arrived.
	Streamed *Digest

	// Aliases is optional, and returns what a proxy may have rewritten: other host names under which clients reach this
	// service, and a path prefix. It is called only if the signature does not match the request as received.
	Aliases func() (hosts []string, prefix string)
}

// Digest is what a signature covers of a body.
type Digest struct {
	Length int
	SHA256 [sha256.Size]byte
}

func (r *Request) bodyLength() int {
	if r.Streamed != nil {
		return r.Streamed.Length
	}
	return len(r.Body)
}

func (r *Request) bodyHash() [sha256.Size]byte {
	if r.Streamed != nil {
		return r.Streamed.SHA256
	}
	return sha256.Sum256(r.Body)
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
