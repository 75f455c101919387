package cluster

import (
	"context"
	"errors"
	"sync"
	"time"

	"holdfast.internal/cluster/line"
	"holdfast.internal/cluster/peer"
	"holdfast.internal/raftfsm"
)

const (
	// receiveGrace is how long a receive keeps looking for a leader after its wait time has ended.
	receiveGrace = 5 * time.Second

	// responseGrace is how long after the end of a receive's wait time the leader's response counts as lost.
	responseGrace = 500 * time.Millisecond
)

// clientReceive is the state of one receive on the client's node, across all attempts and leader changes.
//
// All long polls wait in the leader's long-poll queue (package line), which costs no log entry. For a remote leader:
//
//  1. The client's node forwards the receive under an operation number. If messages are available, the leader
//     proposes it.
//  2. Otherwise the leader parks it and sends newsParked. The client's node retires the number, because a session
//     allows only 16,384 open numbers and long polls must not be limited by that.
//  3. When the poll's turn comes, the leader sends newsTurn. The client's node checks that its client is still
//     connected, and responds with a new number, under which the leader proposes the receive.
//
// Step 3 costs a round trip, but without it a client that had just disconnected would hide messages for a full
// visibility timeout. If the client has gone or its node does not respond, the next poll gets the turn. When the leader
// changes, the receive moves to the new leader with the rest of its wait time.
//
// Invariants:
//
//   - A parked receive has no number, so it cannot have been executed and is safe to cancel.
//   - A receive that may have been executed is resent under the same number, and only the log can decide it.
//   - Without a leader, a receive times out empty only if some leader saw the queue empty during it.
//
// Only the caller's goroutine touches a clientReceive; handleTurn reaches it through a channel. waits.mu is a leaf
// lock.
type clientReceive struct {
	*gateway
	numbering
	line.Poll
	limit  time.Duration // wait time, using this node's view of the queue's default if none was given
	began  time.Duration // start of the receive, on the elapsed clock
	hint   peer.Target
	proven bool // a leader saw the queue empty during this receive, so an empty response is correct
}

// receive implements Node.Receive for a member of a multi-node cluster.
func (g *gateway) receive(ctx context.Context, p line.Poll, began time.Duration) (raftfsm.Outcome, error) {
	r := clientReceive{gateway: g, Poll: p, limit: p.Wait, began: began}
	if p.Wait < 0 {
		r.limit = g.line.WaitTime(p.Command.Queue)
	}
	outcome, err := r.run(ctx)
	r.retire(outcome.Index != 0) // without an index, the receive and its acknowledgments may not have reached the log
	return outcome, err
}

// run retries the receive until it has a response or its time runs out.
func (r *clientReceive) run(ctx context.Context) (raftfsm.Outcome, error) {
	for ctx.Err() == nil {
		tenure := r.tenure.Load()
		outcome, err := r.attempt(ctx, tenure)
		switch {
		case err == nil || isFinal(err):
			return outcome, err
		case errors.Is(err, ErrOutcomeUnknown):
			r.maybe = true
		case errors.Is(err, errAnew):
			continue
		}
		if r.proven && !r.maybe && r.waitIsOver() {
			return raftfsm.Outcome{}, nil
		}
		if r.waitedFor() > r.limit+receiveGrace || !r.pause(ctx, tenure) {
			break
		}
	}
	switch {
	case r.maybe:
		return raftfsm.Outcome{}, ErrOutcomeUnknown
	case ctx.Err() != nil && r.proven:
		return raftfsm.Outcome{}, nil
	}
	return raftfsm.Outcome{}, ErrNoLeader
}

// isFinal reports whether retrying after err would be pointless.
func isFinal(err error) bool {
	switch {
	case errors.Is(err, errForgotten):
		return true
	case errors.Is(err, line.ErrMoved), errors.Is(err, ErrNoLeader), errors.Is(err, ErrOutcomeUnknown):
		return false
	}
	return true
}

func (r *clientReceive) waitedFor() time.Duration { return r.elapsed() - r.began }

// waitIsOver reports whether the wait time has ended or the node is draining.
func (r *clientReceive) waitIsOver() bool {
	return r.waitedFor() >= r.limit || r.isDrained()
}

func (r *clientReceive) isDrained() bool {
	select {
	case <-r.drained:
		return true
	default:
		return false
	}
}

// attempt sends the receive once to the leader of the given tenure.
func (r *clientReceive) attempt(ctx context.Context, tenure *tenure) (raftfsm.Outcome, error) {
	r.Waited, r.Again = r.waitedFor(), r.maybe
	to := tenure.to()
	switch {
	case r.hint.Name != "":
		to, r.hint = r.hint, peer.Target{}
	case !tenure.known || tenure.here && !r.group.leading.Load():
		return raftfsm.Outcome{}, ErrNoLeader
	case tenure.here:
		here := r.Poll
		here.Propose, here.Parked = r.proposeHere, func() { r.markParked(r.origin.Number) }
		return r.line.Receive(ctx, &here)
	}
	return r.forward(ctx, tenure, to)
}

// enlist assigns the receive a session number if it has none. It returns false if no session is open.
func (r *clientReceive) enlist() bool {
	if r.session == nil {
		r.session, _ = r.current()
	}
	if r.session == nil {
		return false
	}
	if r.origin.Number == 0 {
		r.origin = r.session.begin(nil)
	}
	return true
}

// markParked records that the leader found no messages and parked the receive. The given operation number will not be
// executed, so it is retired.
func (r *clientReceive) markParked(number uint64) {
	r.proven = true
	if number != 0 && number == r.origin.Number {
		r.retire(false)
	}
}

// proposeHere makes one attempt to propose the receive on this node.
func (r *clientReceive) proposeHere(ctx context.Context, c raftfsm.Command) (raftfsm.Outcome, error) {
	if !r.enlist() {
		return raftfsm.Outcome{}, ErrNoLeader
	}
	outcome, err := r.group.proposeOnce(ctx, c, r.origin, r.limit+receiveGrace-r.waitedFor())
	if err == nil {
		err = r.refusal(r.gateway, &outcome)
	}
	return outcome, err
}

// pause waits before the next attempt. It returns false if the node is closing or the client has disconnected.
func (r *clientReceive) pause(ctx context.Context, tenure *tenure) bool {
	if r.group.groupCommitter.isClosed() {
		return false
	}
	select {
	case <-tenure.ctx.Done():
	case <-time.After(retryEvery):
	case <-ctx.Done():
		return false
	}
	return true
}

// waits is the registry, by wait ID, of the receives that this node has forwarded to another member.
type waits struct {
	mu   sync.Mutex
	last uint64
	open map[uint64]*remoteWait
	pool sync.Pool // pool of *remoteWait
}

// remoteWait passes the leader's notifications to the goroutine of one forwarded receive.
type remoteWait struct {
	news  chan turnCall
	timer *time.Timer
}

// enter registers a new wait and returns its ID.
func (w *waits) enter() (uint64, *remoteWait) {
	wait, ok := w.pool.Get().(*remoteWait)
	if !ok {
		wait = &remoteWait{news: make(chan turnCall), timer: time.NewTimer(time.Hour)}
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.last++
	w.open[w.last] = wait
	return w.last, wait
}

func (w *waits) leave(id uint64, wait *remoteWait) {
	wait.timer.Stop()
	w.mu.Lock()
	delete(w.open, id)
	w.mu.Unlock()
	w.pool.Put(wait)
}

func (w *waits) find(id uint64) *remoteWait {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.open[id]
}

// forward sends the receive to another member and waits for the result.
func (r *clientReceive) forward(ctx context.Context, tenure *tenure, to peer.Target) (raftfsm.Outcome, error) {
	if !r.enlist() {
		return raftfsm.Outcome{}, ErrNoLeader
	}
	id, wait := r.waits.enter()
	defer r.waits.leave(id, wait)
	command, err := r.services.AppendCommand(nil, r.group.machine.Sendable(r.Guarded()), nil)
	if err != nil {
		return raftfsm.Outcome{}, err
	}
	buf := r.calls.Get().(*[]byte)
	*buf = appendReceive((*buf)[:0], receiveCall{
		proposalCall: proposalCall{left: r.limit + receiveGrace - r.Waited, again: r.Again, relay: to == tenure.via, reload: true},
		wait:         r.Wait, waited: r.Waited, id: id,
	}, r.origin, command)
	pending, err := r.port.Start(tenure.ctx, to, peer.MethodReceive, *buf)
	r.recycleCall(buf)
	if err != nil {
		return raftfsm.Outcome{}, ErrNoLeader
	}
	v := remoteReceive{clientReceive: r, id: id, wait: wait, pending: pending, tenure: tenure}
	outcome, err := v.await(ctx)
	r.hint = r.hinted(v.leader, to, tenure)
	return outcome, err
}

// remoteReceive is one attempt of a clientReceive that has been forwarded to another member.
type remoteReceive struct {
	*clientReceive
	id      uint64
	wait    *remoteWait
	pending *peer.Pending
	tenure  *tenure
	granted bool   // this node has accepted a turn, so the leader may propose the receive
	gone    bool   // the client has disconnected, or this node is draining
	leader  string // leader hint from the response
}

// await handles the leader's notifications until the response arrives or the wait is abandoned.
func (v *remoteReceive) await(ctx context.Context) (raftfsm.Outcome, error) {
	drained := v.drained
	v.wait.timer.Reset(v.nextLook())
	for {
		select {
		case reply, ok := <-v.pending.Reply():
			return v.result(v.pending.Result(reply, ok))
		case news := <-v.wait.news:
			news.response <- v.handleNews(news)
			if v.gone || v.isDrained() && v.idle() {
				return v.leave(context.Canceled)
			}
		case <-v.wait.timer.C:
			if v.Alive != nil && !v.Alive() {
				return v.leave(context.Canceled)
			}
			if late := v.waitedFor() - v.limit; late > receiveGrace || late > responseGrace && v.idle() {
				return v.result(v.pending.Cancel(context.DeadlineExceeded))
			}
			v.wait.timer.Reset(v.nextLook())
		case <-drained:
			if v.idle() {
				return v.leave(context.Canceled)
			}
			drained = nil // the receive may be executing; leave once it is parked
		case <-v.tenure.ctx.Done():
			return v.result(v.pending.Cancel(errTenureOver))
		case <-ctx.Done():
			return v.leave(ctx.Err())
		}
	}
}

// nextLook returns the time until the next check of the client's connection or of the deadline.
func (v *remoteReceive) nextLook() time.Duration {
	if left := v.limit + responseGrace - v.waitedFor(); left > 0 {
		return min(line.LookEvery, left+time.Millisecond)
	}
	return line.LookEvery
}

// idle reports whether the receive is known to be parked, so that it cannot be executing.
func (v *remoteReceive) idle() bool { return v.proven && v.origin.Number == 0 }

// leave cancels the forwarded call and returns an empty result, whatever the other member does.
func (v *remoteReceive) leave(reason error) (raftfsm.Outcome, error) {
	_, _ = v.pending.Cancel(reason) // the response is no longer needed
	return raftfsm.Outcome{}, nil
}

// result converts the response or error of the forwarded call to the result of this attempt.
func (v *remoteReceive) result(response []byte, err error) (raftfsm.Outcome, error) {
	if err != nil {
		if v.idle() {
			return raftfsm.Outcome{}, ErrNoLeader
		}
		return raftfsm.Outcome{}, callError(err)
	}
	outcome, leader, err := v.readResponse(response)
	v.leader = leader
	if errors.Is(err, ErrOutcomeUnknown) && v.idle() {
		err = ErrNoLeader // a relay reports an unknown outcome, but a parked receive was not executed
	}
	if v.granted && (err == nil || errors.Is(err, ErrNoLeader)) {
		v.maybe = false // the leader has reported whether it executed the granted turn
	}
	if err == nil {
		err = v.refusal(v.gateway, &outcome)
	}
	return outcome, err
}

// handleNews handles a notification from the leader. To accept a turn it assigns the receive a new operation number, after
// which the receive may be executed.
func (v *remoteReceive) handleNews(news turnCall) turnResponse {
	if news.id != v.id {
		return turnResponse{} // meant for an earlier user of this pooled wait
	}
	v.markParked(news.number)
	if news.kind == newsParked {
		return turnResponse{}
	}
	v.gone = v.Alive != nil && !v.Alive() || v.isDrained()
	if v.gone || !v.enlist() {
		return turnResponse{}
	}
	v.granted, v.maybe = true, true
	return turnResponse{true, v.origin}
}
