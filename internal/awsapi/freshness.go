package httpapi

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
func (r *request) carryOut(unreadable error) error {
	for n := range maxAttempts {
		refused, err := r.attempt(unreadable)
		if refused && n == 0 {
			err = cmp.Or(r.countDenial(), err)
		}
		if errors.Is(err, errOverRate) || errors.Is(err, errDeniedRate) {
			return err // at no cost to the leader; the client tries again
		}
		if n == 0 && !refused && r.enforced() && !r.decision.sent {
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
		r.settings = r.server.broker.Settings()
	}
	return cluster.ErrOverloaded
}

// attempt runs the request once. Refused says that the error is of authentication or of a policy.
func (r *request) attempt(unreadable error) (refused bool, err error) {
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
func (r *request) startOver() {
	response := &r.http.Response
	response.SwapBody(r.dropResponse())
	response.Header.Del(headerSignedHost)
	r.index = 0
}

// checkAuthorized keeps a command from the broker unless what it names was decided about.
func (r *request) checkAuthorized(c raftfsm.Command) error {
	if !r.enforced() || r.decision.byToken {
		return nil
	}
	key := raftfsm.ResourceOf(c)
	decided := func(p raftfsm.ResourcePremise) bool { return p.Key == key }
	if !r.decision.allowed || r.decision.denied || key.Name != "" && !slices.ContainsFunc(r.guard.Premises.Resources, decided) {
		return fmt.Errorf("%w: %s", errUndecided, raftfsm.CommandName(c))
	}
	return nil
}

// send gives the broker a command under the premises of the request. The error may be a refusal.
func (r *request) send(c raftfsm.Command, bodies ...[]byte) (raftfsm.Outcome, error) {
	r.guard.Command, r.decision.sent = c, true
	done, err := r.server.broker.Do(r.server.context, &r.guard, bodies...)
	r.guard.Command = nil
	return done, cmp.Or(err, done.Err)
}

// poll is do for a receive. Its wait goes on over all attempts.
func (r *request) poll(c sqs.ReceiveMessage, wait time.Duration) (cluster.Delivery, error) {
	p := line.Poll{Command: c, Premises: r.guard.Premises, Wait: wait, Waited: r.waited, Alive: r.alive(), Memory: r}
	if connected := p.Alive; r.decision.timed { // no premise tells that a permission has run out
		p.Alive = func() bool { return connected() && r.authorizeQueue(r.decision.action, c.Queue) == nil }
	}
	began := r.server.config.Now()
	r.decision.sent = true
	delivery, err := r.server.broker.Poll(r.server.context, p)
	if err == nil && len(delivery.Messages) == 0 && r.decision.denied {
		err = raftfsm.ErrOutdated
	}
	if err != nil {
		r.waited += r.server.config.Now().Sub(began)
	}
	r.decision.denied = false // it is the next attempt that refuses
	return delivery, err
}
