package fault

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"time"
)

// statusTimeout is the timeout of a request to a node's admin port.
const statusTimeout = 5 * time.Second

// Status is a subset of the response to GET /status on the admin port.
type Status struct {
	Node      string
	ClusterID string `json:"cluster_id"` // "" until the node belongs to a cluster
	Encrypted bool
	Ready     bool
	Reasons   []string // why the node is not ready
	SendsHeld []string `json:"sends_held"` // why sends are being throttled
	Role      string
	Term      uint64
	Format    struct{ Current, Max uint32 } // the active state version, and the newest that the node supports
	Groups    []struct {
		Applied, First uint64 // applied index, and index of the first entry in the log
		Snapshot       uint64 // index of the newest snapshot
		ParkedPolls    int    `json:"parked_polls"`
		Digests        []Digest
	}
	Members []Member
	Totals  struct{ Visible int } // total across all queues
	Disk    struct {
		FreeBytes       int64 `json:"free_bytes"`
		Segments        int
		SegmentBytes    int64 `json:"segment_bytes"`
		SnapshotPauseUS int64 `json:"snapshot_pause_us"` // longest pause caused by a snapshot
	}
	Memory struct {
		LimitBytes uint64 `json:"limit_bytes"`
	}
	Time struct {
		Cluster    int64 `json:"cluster_ms"`     // cluster time in ms since the Unix epoch
		WallOffset int64 `json:"wall_offset_ms"` // offset of the node's wall clock from cluster time, in ms
	}
}

// Member is what a node knows of a member of its cluster.
type Member struct {
	Name     string
	ID       string // Raft server ID
	Suffrage string // voter or nonvoter
	Standby  bool   // a non-voter that is never promoted
	Peer     string // address of its peer port
	Up       bool
	Reason   string // why the member is not up
	Applied  uint64

	StandbyLagMS int64 `json:"standby_lag_ms"`
}

// Digest is the digest of the state at an index.
type Digest struct {
	Index uint64
	Sum   string `json:"xxh64"`
}

func (s Status) applied() uint64 {
	if len(s.Groups) == 0 {
		return 0
	}
	return s.Groups[0].Applied
}

// Status asks the node for its status.
func (n *Node) Status(ctx context.Context) (Status, error) { return getJSON[Status](ctx, n, "status") }

// Digest asks the node for the digest of its whole state.
func (n *Node) Digest(ctx context.Context) (Digest, error) { return getJSON[Digest](ctx, n, "digest") }

// getJSON fetches a route from the node's admin port and decodes the JSON response.
func getJSON[T any](ctx context.Context, n *Node, route string) (T, error) {
	var s T
	if !n.Running() {
		return s, fmt.Errorf("get %s of node: %w", route, os.ErrProcessDone)
	}
	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, n.Admin()+"/"+route, nil)
	if err != nil {
		return s, fmt.Errorf("get %s of node: %w", route, err)
	}
	request.Close = true
	response, err := n.http.Do(request)
	if err != nil {
		return s, fmt.Errorf("get %s of node: %w", route, err)
	}
	err = json.NewDecoder(response.Body).Decode(&s)
	if err := errors.Join(err, response.Body.Close()); err != nil {
		return s, fmt.Errorf("read %s of node: %w", route, err)
	}
	return s, nil
}
