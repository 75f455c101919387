package console

import (
	"net/http"

	"holdfast.internal/internal/httpapi/adminhttp"
)

// limited wraps a page's handler in the admin port's concurrency limit for pages.
func limited(p page) func(*request) error {
	switch p.pattern {
	case "GET /cluster", // exempt: small, and needed most when the node is overloaded
		"GET /queues/{account}/{name}/tail/events": // exempt: a stream, which its admin route limits
		return p.serve
	}
	return func(v *request) error {
		leave, err := adminhttp.Enter(v.httpRequest.Context(), adminhttp.Pages)
		if err != nil {
			return refusef(http.StatusServiceUnavailable, "%v", err)
		}
		defer leave()
		return p.serve(v)
	}
}

// maxPage limits the size of a rendered page as a last resort. The limits on each section keep pages far smaller.
const maxPage = 16 << 20

var errPageSize = refusef(http.StatusUnprocessableEntity, "the page is larger than %d MiB: use the CLI instead", maxPage>>20)

// pageBuffer collects template output and fails once it would exceed maxPage bytes.
type pageBuffer []byte

func (b *pageBuffer) Write(p []byte) (int, error) {
	if len(*b)+len(p) > maxPage {
		return 0, errPageSize
	}
	*b = append(*b, p...)
	return len(p), nil
}
