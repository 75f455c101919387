package awsapi

import (
	"context"
	"slices"
	"strings"
	"time"

	"holdfast.internal/cluster"
	"holdfast.internal/raftfsm"
)

// lockWait is how long a request waits in LockResource before it is throttled.
const lockWait = 10 * time.Second

// LockResource makes the requests on this node that read, modify and write one resource take turns. Otherwise each
// would log a failed attempt for every request that overtakes it. The lock is held until the request's last attempt
// ends, and a request can hold only one.
func (r *Request) LockResource(key raftfsm.ResourceKey) error {
	if r.unlock != nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(r.server.context, lockWait)
	defer cancel()
	writers := &r.server.writers
	key.Account, key.Name = strings.Clone(key.Account), strings.Clone(key.Name) // the map's key can outlive the request's buffer
	turn, err := writers.take(ctx, key)
	if err != nil {
		return cluster.ErrOverloaded
	}
	r.unlock = func() { writers.release(key, turn) }
	if slices.ContainsFunc(r.guard.Premises.Resources, r.isOutdated) {
		return raftfsm.ErrOutdated
	}
	return nil
}

func (r *Request) isOutdated(seen raftfsm.ResourcePremise) bool {
	return r.State.Resource(seen.Key).Premise(seen.WithTags) != seen
}

func (r *Request) unlockResource() {
	if r.unlock != nil {
		r.unlock()
		r.unlock = nil
	}
}
