package turn

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"holdfast.internal/jepsen/fault"
)

// Holdfast is a running deployment of one or three nodes. The leader comes first in each slice.
type Holdfast struct {
	Endpoints []string
	Admins    []string // URLs of the admin ports
	PIDs      []int
	Kill      func() error
}

// StartHoldfast starts one node or three on loopback, with their data in dir.
func StartHoldfast(ctx context.Context, binary, dir string, nodes int, flags ...string) (Holdfast, error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	if nodes == 1 {
		n, err := fault.Start(ctx, fault.Options{Binary: binary, DataDir: dir, Flags: flags, Detached: true})
		if err != nil {
			return Holdfast{}, err
		}
		return Holdfast{Endpoints: []string{n.Endpoint()}, Admins: []string{n.Admin()}, PIDs: []int{n.PID()}, Kill: n.Kill}, nil
	}
	c, err := fault.StartCluster(ctx, fault.ClusterOptions{
		Binary: binary, Dir: dir, Flags: flags,
		Adjust: func(_ int, o *fault.Options) { o.Detached = true },
	})
	if err != nil {
		return Holdfast{}, err
	}
	leader, err := c.Leader(ctx)
	if err != nil {
		return Holdfast{}, errors.Join(err, c.Kill())
	}
	h := Holdfast{Kill: c.Kill}
	for _, n := range append([]*fault.Node{leader}, c.Others(leader)...) {
		h.Endpoints, h.Admins, h.PIDs = append(h.Endpoints, n.Endpoint()), append(h.Admins, n.Admin()), append(h.PIDs, n.PID())
	}
	return h, nil
}

// Get returns the body of a response from the admin port of node i.
func (h Holdfast) Get(ctx context.Context, i int, path string) ([]byte, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, h.Admins[i]+path, nil)
	if err != nil {
		return nil, err
	}
	// Compression would add to the allocations that are being measured.
	transport := http.Transport{DisableCompression: true, DisableKeepAlives: true}
	response, err := transport.RoundTrip(request)
	if err != nil {
		return nil, fmt.Errorf("get %s: %w", request.URL, err)
	}
	body, err := io.ReadAll(response.Body)
	if err := errors.Join(err, response.Body.Close()); err != nil {
		return nil, fmt.Errorf("get %s: %w", request.URL, err)
	}
	if response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("get %s: %s: %s", request.URL, response.Status, body)
	}
	return body, nil
}
