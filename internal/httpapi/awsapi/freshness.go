package awsapi

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"holdfast.internal/cluster"
	"holdfast.internal/cluster/line"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// maxAttempts is how often a request is decided before it is throttled. Only a change of its own
// caller or resource between decision and log makes another attempt necessary.
const maxAttempts = 32

// errUndecided is the fault of an action that does what nobody has authorized.
var errUndecided = errors.New("action was not authorized")

// carryOut decides from this node's state, which may be behind. What it allows is guarded by its
// premises, and what it refuses is decided again when the state is newer than the request.
// Unreadable is what was wrong with reading the request.
func (r *Request) carryOut(unreadable error) error {
	for n := range maxAttempts {
		refused, err := r.attempt(unreadable)
		if refused && n == 0 {
			err = cmp.Or(r.countDenial(), err)
		}
		if errors.Is(err, errOverRate) || errors.Is(err, errDeniedRate) {
			return err // at no cost to the leader; the client tries again
		}
		if n == 0 && !refused && r.Enforced() && !r.decision.sent {
			_, outdated := r.send(raftfsm.Probe()) // an answer of this node alone needs the leader's word too
			err = cmp.Or(outdated, err)
		}
		if !errors.Is(err, raftfsm.ErrOutdated) && (!refused || n > 0) {
			return err
		}
		time.Sleep(time.Duration(n) * time.Millisecond) // it may be the leader that has yet to apply
		r.startOver()
		if err := r.server.broker.Sync(r.server.context); err != nil {
			return err
		}
		r.Settings = r.server.broker.Settings()
	}
	return cluster.ErrOverloaded
}

// attempt runs the request once. Refused says that the error is of authentication or of a policy.
func (r *Request) attempt(unreadable error) (refused bool, err error) {
	if err := r.authenticate(); err != nil { // AWS looks at the signature first
		return true, err
	}
	if err := r.checkOrigin(); err != nil {
		return true, err
	}
	if err := r.checkRate(); err != nil {
		return false, err
	}
	if err := r.checkDenials(); err != nil {
		return false, err
	}
	r.beginDecision()
	if unreadable != nil {
		return false, unreadable
	}
	if err = r.applyRule(); err == nil {
		err = r.checkUnsignedRate()
	}
	if err == nil {
		err = r.act()
	}
	return r.decision.denied, err
}

// startOver drops what an attempt has made of the response.
func (r *Request) startOver() {
	response := &r.HTTP.Response
	response.SwapBody(r.dropResponse())
	response.Header.Del(headerSignedHost)
	r.index = 0
}

// checkAuthorized keeps a command from the broker unless what it names was decided about.
func (r *Request) checkAuthorized(c raftfsm.Command) error {
	if !r.Enforced() {
		return nil
	}
	key := r.Config.Registry.ResourceOf(c)
	if unknown := key.Name == "" && r.Config.Registry.CommandName(c) == ""; unknown || !r.isAuthorized(key) {
		return fmt.Errorf("%w: %T", errUndecided, c)
	}
	return nil
}

func (r *Request) isAuthorized(key raftfsm.ResourceKey) bool {
	d, decided := &r.decision, func(p raftfsm.ResourcePremise) bool { return p.Key == key }
	return d.byToken || d.allowed && !d.denied && (key.Name == "" || slices.ContainsFunc(r.guard.Premises.Resources, decided))
}

// send gives the broker a command under the premises of the request. The error may be a refusal.
func (r *Request) send(c raftfsm.Command, bodies ...[]byte) (raftfsm.Outcome, error) {
	r.guard.Command, r.decision.sent = c, true
	done, err := r.server.broker.Do(r.server.context, &r.guard, bodies...)
	r.guard.Command = nil
	return done, cmp.Or(err, done.Err)
}

// Inspect sends a read that a Rule needs for its decision, and that is therefore not authorized.
func (r *Request) Inspect(read raftfsm.Command) (raftfsm.Outcome, error) {
	if !r.Config.Registry.IsRead(read) {
		return raftfsm.Outcome{}, fmt.Errorf("%w: %T is not a read", errUndecided, read)
	}
	return r.send(read)
}

// Receive is Do for a receive, which may wait. It reserves the memory for the messages and for a
// response with them, so nothing may have been written to Out.
func (r *Request) Receive(c sqs.ReceiveMessage, wait time.Duration) (cluster.Delivery, error) {
	if r.Enforced() && !r.isAuthorized(raftfsm.QueueResource(c.Queue)) {
		return cluster.Delivery{}, errUndecided
	}
	if r.large {
		wait = 0 // or it would hold its lease for as long as it waits
	}
	if err := r.awaitEarlierReceives(c.Queue); err != nil {
		return cluster.Delivery{}, err
	}
	delivery, err := r.poll(c, wait)
	if r.index = delivery.Index; err == nil {
		r.growResponse(delivery.Messages)
	}
	return delivery, err
}

// poll waits for messages. Its wait goes on over all attempts.
func (r *Request) poll(c sqs.ReceiveMessage, wait time.Duration) (cluster.Delivery, error) {
	p := line.Poll{Command: c, Premises: r.guard.Premises, Wait: wait, Waited: r.waited, Alive: r.alive(), Memory: receiveMemory{r}}
	if connected := p.Alive; r.decision.timed { // no premise tells that a permission has run out
		p.Alive = func() bool {
			return connected() && r.AuthorizeResource(r.Action.permission, raftfsm.QueueResource(c.Queue), false) == nil
		}
	}
	began := r.Config.Now()
	r.decision.sent = true
	delivery, err := r.server.broker.Poll(r.server.context, p)
	if err == nil && len(delivery.Messages) == 0 && r.decision.denied {
		err = raftfsm.ErrOutdated
	}
	if err != nil {
		r.waited += r.Config.Now().Sub(began)
	}
	r.decision.denied = false // it is the next attempt that refuses
	return delivery, err
}

// PolicyTries is how often a policy is changed anew because somebody else has
// changed it meanwhile.
const PolicyTries = 8
