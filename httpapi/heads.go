package httpapi

import (
	"runtime"
	"sync"
	"weak"

	"github.com/valyala/fasthttp"

	"holdfast.internal/internal/httpapi/awsapi"
)

// head holds the facts from a request's headers that are needed to reject the request without its body.
type head struct {
	route    awsapi.Route
	tooLarge bool // Content-Length exceeds the body limit
}

// heads stores the head of each request whose body is being read. If reading the body fails, fasthttp clears the
// request before it calls the error handler. fasthttp also reuses request objects and discards them without notice, so
// an entry lasts until its request object is garbage collected.
type heads struct{ known sync.Map } // maps weak.Pointer[fasthttp.RequestHeader] to *head

func (k *heads) of(h *fasthttp.RequestHeader) *head {
	key := weak.Make(h)
	if known, ok := k.known.Load(key); ok {
		return known.(*head)
	}
	fresh := new(head)
	k.known.Store(key, fresh)
	runtime.AddCleanup(h, k.known.Delete, any(key))
	return fresh
}

// take returns and clears the stored head of a request. It returns the zero value if no headers were read.
func (k *heads) take(h *fasthttp.RequestHeader) (taken head) {
	known := k.of(h)
	taken, *known = *known, head{}
	return taken
}

// headReceived is called before the body of a request is read.
func (s *Server) headReceived(h *fasthttp.RequestHeader) fasthttp.RequestConfig {
	route := s.api.RouteUnparsed(h)
	tooLarge := h.ContentLength() > s.maxOnWire(h, route)
	*s.heads.of(h) = head{route, tooLarge}
	if tooLarge {
		h.SetContentLength(0) // so that it is rejected without waiting for the body
	}
	return fasthttp.RequestConfig{}
}
