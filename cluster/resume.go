package cluster

import (
	"cmp"
	"context"

	"holdfast.internal/internal/cluster/snsworker"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/raftfsm"
)

// ResumeAll resumes every subscription, and every resource of another service, that was paused before the call, and
// returns their number. It fails like Do.
func (n *Node) ResumeAll(ctx context.Context) (resumed int, err error) {
	if resumed, err = snsworker.ResumeAll(ctx, n); err != nil { // this call also catches up with the leader
		return resumed, err
	}
	type paused struct {
		count  int
		resume raftfsm.Command
	}
	var services []paused
	n.View(func(v raftfsm.View) {
		for pauser := range fsm.Implementing[fsm.Pauser](v.States()) {
			if ids, resume := pauser.Paused(); len(ids) > 0 {
				services = append(services, paused{len(ids), resume})
			}
		}
	})
	for _, p := range services {
		outcome, err := n.Do(ctx, p.resume)
		if err = cmp.Or(err, outcome.Err); err != nil {
			return resumed, err
		}
		resumed += p.count
	}
	return resumed, nil
}
