package delivery

import (
	"context"
	"fmt"
	"io"
	"net/http"
)

// Fetch gets a JSON document of at most limit bytes from an https URL that a tenant has chosen, under the same rules as
// a delivery to a subscription. It follows no redirects. Only ctx bounds its duration.
func (c *Client) Fetch(ctx context.Context, address string, limit int) ([]byte, Result) {
	s, unusable := c.sender()
	if s == nil {
		return nil, unusable
	}
	to, err := parseURL(address, "https")
	if err != nil {
		return nil, Result{Class: Permanent, Cause: BadEndpoint, Detail: err.Error()}
	}
	if s.proxy != nil {
		if err := s.subscribers.checkProxied(ctx, to); err != nil {
			return nil, failure(err)
		}
	}
	header := http.Header{"Accept": {"application/json, application/jwk-set+json"}, "User-Agent": {"Holdfast"}}
	request := &http.Request{Method: http.MethodGet, URL: s.endpointPool.target(*to), Header: header}
	response, err := s.endpointPool.fresh.RoundTrip(request.WithContext(ctx))
	if err != nil {
		return nil, failure(err)
	}
	defer func() { _ = response.Body.Close() }()
	if classOf(response.StatusCode) != Delivered {
		return nil, readResponse(response)
	}
	body, err := io.ReadAll(io.LimitReader(response.Body, int64(limit)+1))
	switch {
	case err != nil:
		return nil, failure(err)
	case len(body) > limit:
		return nil, Result{Class: Permanent, Cause: Answered, Status: response.StatusCode, Detail: fmt.Sprintf("the document is larger than %d bytes", limit)}
	}
	return body, Result{Class: Delivered, Cause: Answered, Status: response.StatusCode}
}
