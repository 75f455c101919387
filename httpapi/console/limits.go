package console

import (
	"net/http"

	"holdfast.internal/internal/httpapi/adminhttp"
)

// limited runs a page within the limits of its class.
func limited(p page) func(*request) error {
	switch p.pattern {
	case "GET /cluster", // small, and needed most when the node is overloaded
		"GET /queues/{account}/{name}/tail/events": // a stream, which its route limits
		return p.serve
	}
	return func(v *request) error {
		leave, err := adminhttp.Enter(v.request.Context(), adminhttp.Pages)
		if err != nil {
			return refusef(http.StatusServiceUnavailable, "%v", err)
		}
		defer leave()
		return p.serve(v)
	}
}

// maxPage is a last resort. Each part of a page has a limit that keeps it well below this.
const maxPage = 16 << 20

var errPageSize = refusef(http.StatusUnprocessableEntity, "the page is larger than %d MiB: use the CLI instead", maxPage>>20)

// pageBuffer stops a template at maxPage bytes.
type pageBuffer []byte

func (b *pageBuffer) Write(p []byte) (int, error) {
	if len(*b)+len(p) > maxPage {
		return 0, errPageSize
	}
	*b = append(*b, p...)
	return len(p), nil
}
