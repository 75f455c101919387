package workload

import (
	"math/rand/v2"
	"net/http"
	"net/url"
	"slices"

	"holdfast.internal/jepsen/history"
)

// router chooses the node for each call of one client.
type router struct {
	route  history.Route
	nodes  func() []Node
	random *rand.Rand
	chosen Node
}

// choose returns the endpoint for the next call.
func (r *router) choose() string {
	if nodes := r.nodes(); r.route != history.Sticky || !slices.Contains(nodes, r.chosen) {
		r.chosen = nodes[r.random.IntN(len(nodes))]
	}
	return r.chosen.Endpoint
}

// responded records the response to the last call (nil if there was none), and returns the name of the node that the
// call went to.
func (r *router) responded(response *http.Response) string {
	name := r.chosen.Name
	if response == nil || response.StatusCode >= http.StatusInternalServerError {
		r.chosen = Node{}
	}
	if r.route != history.Balanced {
		return name
	}
	if response == nil || response.Request == nil {
		return ""
	}
	for _, n := range r.nodes() {
		if u, err := url.Parse(n.Endpoint); err == nil && u.Host == response.Request.URL.Host {
			return n.Name
		}
	}
	return ""
}
