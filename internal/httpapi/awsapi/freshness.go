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

// maxAttempts is how many times a request is authorized before it is throttled. Another attempt is needed only if the
// request's caller or resource changes between authorization and the log entry.
const maxAttempts = 32

// errUndecided reports a bug: an action sent a command that had not been authorized.
var errUndecided = errors.New("action was not authorized")

// carryOut authorizes and runs the request against this node's state, which may be stale. An allowed request carries
// preconditions, and is retried if they no longer hold. A denied request is checked again after the node has caught up.
// unreadable is the error from parsing the request, if any.
func (r *Request) carryOut(unreadable error) error {
	defer r.unlockResource()
	for n := range maxAttempts {
		refused, err := r.attempt(unreadable)
		if refused && n == 0 {
			err = cmp.Or(r.countDenial(), err)
		}
		if errors.Is(err, errOverRate) || errors.Is(err, errDeniedRate) || errors.Is(err, errSessionRate) {
			return err // return without contacting the leader; the client will retry
		}
		if n == 0 && !refused && r.Enforced() && !r.decision.sent {
			_, outdated := r.send(raftfsm.Probe()) // a locally produced response also needs the leader to check the preconditions
			err = cmp.Or(outdated, err)
		}
		if !errors.Is(err, raftfsm.ErrOutdated) && (!refused || n > 0) {
			return err
		}
		time.Sleep(time.Duration(n) * time.Millisecond) // back off, because the leader itself may be behind in applying
		r.startOver()
		if err := r.server.broker.Sync(r.server.context); err != nil {
			return err
		}
		r.Settings = r.server.broker.Settings()
	}
	return cluster.ErrOverloaded
}

// attempt runs the request once. refused is true if the error is an authentication or authorization failure.
func (r *Request) attempt(unreadable error) (refused bool, err error) {
	if err := r.authenticate(); err != nil { // as on AWS, signature errors take precedence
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

// startOver discards the records and the response that the previous attempt has written.
func (r *Request) startOver() {
	response := &r.HTTP.Response
	response.SwapBody(r.dropResponse())
	response.Header.Del(headerSignedHost)
	r.records.reset()
	r.index = 0
}

// checkAuthorized returns an error unless the request was authorized for the resource that c acts on.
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

// send executes a command under the request's preconditions. The error may be the state machine's rejection.
func (r *Request) send(c raftfsm.Command, bodies ...[]byte) (raftfsm.Outcome, error) {
	r.guard.Command, r.decision.sent = c, true
	done, err := r.server.broker.Do(r.server.context, &r.guard, bodies...)
	r.guard.Command = nil
	return done, cmp.Or(err, done.Err)
}

// Inspect executes a read without an authorization check, for a Rule that needs the result to make its decision.
func (r *Request) Inspect(read raftfsm.Command) (raftfsm.Outcome, error) {
	if !r.Config.Registry.IsRead(read) {
		return raftfsm.Outcome{}, fmt.Errorf("%w: %T is not a read", errUndecided, read)
	}
	return r.send(read)
}

// Receive is like Do for a receive, and may long-poll. It reserves memory for the messages and the response, so it must
// be called before anything is written to r.Out.
func (r *Request) Receive(c sqs.ReceiveMessage, wait time.Duration) (cluster.Delivery, error) {
	if r.Enforced() && !r.isAuthorized(raftfsm.QueueResource(c.Queue)) {
		return cluster.Delivery{}, errUndecided
	}
	if r.large {
		wait = 0 // a large request must not hold its memory lease during a long poll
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

// poll long-polls for messages. Time spent waiting in earlier attempts counts toward wait.
func (r *Request) poll(c sqs.ReceiveMessage, wait time.Duration) (cluster.Delivery, error) {
	p := line.Poll{Command: c, Premises: r.guard.Premises, Wait: wait, Waited: r.waited, Alive: r.alive(), Memory: receiveMemory{r}}
	if connected := p.Alive; r.decision.timed { // preconditions cannot detect that a time-based permission has expired
		p.Alive = func() bool {
			return connected() && r.AuthorizeResource(r.Action.permission, raftfsm.QueueResource(c.Queue), false) == nil
		}
	}
	if allowed := p.Alive; r.Caller.session != nil && wait > 0 {
		p.Alive = func() bool { return allowed() && !r.sessionHasEnded() }
	}
	began := r.Config.Now()
	r.decision.sent = true
	delivery, err := r.server.broker.Poll(r.server.context, p)
	if err == nil && len(delivery.Messages) == 0 && (r.decision.denied || r.sessionHasEnded()) {
		err = raftfsm.ErrOutdated
	}
	if err != nil {
		r.waited += r.Config.Now().Sub(began)
	}
	r.decision.denied = false // leave it to the next attempt to report a denial
	return delivery, err
}

// PolicyTries is how many times a read-modify-write of a policy is attempted when it conflicts with other changes.
const PolicyTries = 8
