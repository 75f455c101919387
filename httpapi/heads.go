package httpapi

import (
	"runtime"
	"sync"
	"weak"

	"github.com/valyala/fasthttp"

	"holdfast.internal/internal/httpapi/awsapi"
)

// head is what has to be known of a request to refuse it without its body.
type head struct {
	route    awsapi.Route
	tooLarge bool // by its Content-Length
}

// heads remembers that of each request whose body is being read: the HTTP server wipes the
// request when the body fails, before it asks for an answer. It reuses its requests and drops
// them without a word, so an entry lasts as long as its request's memory.
type heads struct{ known sync.Map } // of weak.Pointer[fasthttp.RequestHeader], *head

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

// take forgets a head and returns it; zero if none was read.
func (k *heads) take(h *fasthttp.RequestHeader) (taken head) {
	known := k.of(h)
	taken, *known = *known, head{}
	return taken
}

// headReceived is called before the body of a request is read.
func (s *Server) headReceived(h *fasthttp.RequestHeader) fasthttp.RequestConfig {
	tooLarge := h.ContentLength() > s.maxBody(h)
	*s.heads.of(h) = head{s.api.RouteUnparsed(h), tooLarge}
	if tooLarge {
		h.SetContentLength(0) // so that it is rejected without waiting for the body
	}
	return fasthttp.RequestConfig{}
}
