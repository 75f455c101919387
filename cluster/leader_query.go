package cluster

import (
	"context"
	"encoding/json"
	"fmt"

	"holdfast.internal/cluster/peer"
)

// leaderQueryFunc runs a registered query. Its input and output are JSON.
type leaderQueryFunc func(input []byte) ([]byte, error)

// leaderQuery is the request of peer.MethodLeaderQuery. An empty response means that the node
// does not lead, or does not know the query.
type leaderQuery struct {
	Name  string
	Input json.RawMessage
	Relay bool // the receiver should relay the query, because the sender cannot reach the leader
}

// NewLeaderQuery registers a function that needs what only the leader has in memory, such as a lock
// or the statistics of a worker, and returns a function that runs it on the leader from any node.
// Every node must register it under the same name, and In and Out must survive encoding as JSON.
//
// The call is not linearizable: a leader that has just been deposed may still respond.
func NewLeaderQuery[In, Out any](n *Node, name string, read func(In) Out) func(context.Context, In) (Out, error) {
	n.leaderQueries.Store(name, leaderQueryFunc(func(input []byte) ([]byte, error) {
		var in In
		if err := json.Unmarshal(input, &in); err != nil {
			return nil, err
		}
		return json.Marshal(read(in))
	}))
	return func(ctx context.Context, in In) (out Out, err error) {
		if n.group.leading.Load() {
			return read(in), nil
		}
		input, err := json.Marshal(in)
		if err != nil {
			return out, err
		}
		response, err := n.forwardLeaderQuery(ctx, leaderQuery{Name: name, Input: input}, true)
		if err == nil {
			err = json.Unmarshal(response, &out)
		}
		return out, err
	}
}

func (n *Node) forwardLeaderQuery(ctx context.Context, q leaderQuery, mayRelay bool) ([]byte, error) {
	if n.gateway == nil {
		return nil, ErrNoLeader
	}
	way := n.gateway.route()
	if q.Relay = way.via.Name != ""; !way.known || way.here || q.Relay && !mayRelay {
		return nil, ErrNoLeader
	}
	ctx, cancel := context.WithTimeout(ctx, pingTimeout)
	defer cancel()
	response, err := n.port.Call(ctx, way.to(), peer.MethodLeaderQuery, plainJSON(q))
	switch {
	case err != nil:
		return nil, fmt.Errorf("query the leader: %w", err)
	case len(response) == 0:
		return nil, ErrNoLeader
	}
	return response, nil
}

func (n *Node) serveLeaderQuery(ctx context.Context, _ string, request []byte) (response []byte) {
	var q leaderQuery
	if json.Unmarshal(request, &q) != nil {
		return nil
	}
	// The caller learns of an error from the empty response.
	if read, ok := n.leaderQueries.Load(q.Name); ok && n.group.leading.Load() {
		response, _ = read.(leaderQueryFunc)(q.Input)
	} else if q.Relay {
		response, _ = n.forwardLeaderQuery(ctx, q, false)
	}
	return response
}
