package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sort"
	"strings"
	"sync"
	"time"

	"holdfast.internal/cluster/line"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// simAudit records every command and read of every client, and checks each response against the
// committed log. It has no model of any service, so it covers whatever clients send.
type simAudit struct {
	w *simWorld

	mu       sync.Mutex
	requests []*simAudited
	newest   []simAcknowledged // the responses that raised the highest acknowledged index, in order
}

type simAcknowledged struct {
	index uint64
	at    time.Duration
}

// simAudited is one request that the audit recorded. Its times come from simWorld.now.
type simAudited struct {
	node    string
	command raftfsm.Command
	key     string
	began   time.Duration
	floor   uint64 // highest log index acknowledged before this request began

	ended    time.Duration
	err      error // ErrOutcomeUnknown until a node that has not crashed responds
	outcome  raftfsm.Outcome
	poll     *line.Poll // set only for a Node.Poll request
	contents [][]byte   // contents of the messages that a poll returned
	draining bool       // the node was shutting down or had been removed when it responded
}

func (r *simAudited) String() string {
	return fmt.Sprintf("%T %.200s at %s from %v to %v (entry %d)", r.command, fmt.Sprintf("%+v", r.command), r.node, r.began, r.ended, r.outcome.Index)
}

// simKey returns a key for finding a command in the log. The key omits preconditions and message bodies.
func simKey(c raftfsm.Command) string {
	bare, _ := raftfsm.Unguard(c)
	encoded, _ := simServices.AppendRead(nil, bare) // an encoding error also fails the request itself
	return string(encoded)
}

type simAuditKey struct{}

// simAuditOf returns the audit of a client's request, or nil outside the simulated cluster. A nil
// audit records nothing.
func simAuditOf(ctx context.Context) *simAudit {
	a, _ := ctx.Value(simAuditKey{}).(*simAudit)
	return a
}

// acknowledgedBy returns the highest log index that any response had carried by the given time.
func (a *simAudit) acknowledgedBy(at time.Duration) uint64 {
	a.mu.Lock()
	defer a.mu.Unlock()
	if i := sort.Search(len(a.newest), func(i int) bool { return a.newest[i].at > at }); i > 0 {
		return a.newest[i-1].index
	}
	return 0
}

// record adds a request to the audit and runs it. The request function stores the response in its argument.
func (a *simAudit) record(n *Node, c raftfsm.Command, request func(*simAudited)) {
	if a == nil {
		request(new(simAudited))
		return
	}
	r := &simAudited{node: n.config.NodeName, command: c, key: simKey(c), began: a.w.now(), err: ErrOutcomeUnknown}
	r.floor = a.acknowledgedBy(r.began)
	a.mu.Lock()
	a.requests = append(a.requests, r)
	a.mu.Unlock()

	response := *r
	request(&response)
	if !a.w.isRunning(n) {
		return
	}
	response.ended, response.draining = a.w.now(), n.draining.Load() || n.group.isRemoved()
	a.mu.Lock()
	defer a.mu.Unlock()
	*r = response
	if index := r.outcome.Index; r.err == nil && (len(a.newest) == 0 || index > a.newest[len(a.newest)-1].index) {
		a.newest = append(a.newest, simAcknowledged{index, r.ended})
	}
}

// do calls Node.Do and records the request and its response.
func (a *simAudit) do(ctx context.Context, n *Node, c raftfsm.Command, bodies ...[]byte) (outcome raftfsm.Outcome, err error) {
	a.record(n, c, func(r *simAudited) {
		outcome, err = n.Do(ctx, c, bodies...)
		r.outcome, r.err = outcome, err
	})
	return outcome, err
}

// poll calls Node.Poll and records the request and its response.
func (a *simAudit) poll(ctx context.Context, n *Node, p line.Poll) (d Delivery, err error) {
	if p.Command.AttemptID == "" { // tag the receive for the log with a sub-millisecond value, which timeouts ignore
		p.Command.VisibilityTimeout += time.Duration(time.Now().UnixNano() % int64(time.Millisecond))
	}
	p.Command.Short = p.Wait == 0
	a.record(n, p.Guarded(), func(r *simAudited) {
		d, err = n.Poll(ctx, p)
		r.poll, r.outcome.Index, r.err = &p, d.Index, err
		var result sqs.ReceiveMessageResult
		for _, m := range d.Messages {
			result.Messages, r.contents = append(result.Messages, m.Received), append(r.contents, m.Content)
		}
		switch {
		case err != nil && d.Index > 0:
			r.outcome.Err, r.err = err, nil
		case err == nil && len(d.Messages) == 0 && (ctx.Err() != nil || p.Alive != nil && !p.Alive()):
			r.err = ErrOutcomeUnknown // a disconnected client always gets an empty response
		default:
			r.outcome.Result = result
		}
	})
	return d, err
}

// simOperation is an operation in a committed entry.
type simOperation struct {
	entry   *simEntry
	origin  raftfsm.Origin
	command raftfsm.Command // the command with its preconditions stripped
	outcome *raftfsm.Outcome

	repeatedInEntry bool // duplicates an operation in the same entry, which the outcome's index cannot show
}

func (o *simOperation) String() string {
	return fmt.Sprintf("entry %d, number %d of session %x: %.200s", o.entry.Index, o.origin.Number, o.origin.Session, fmt.Sprintf("%+v", *o.outcome))
}

// isRepetition reports whether the operation got the stored result of an earlier one.
func (o *simOperation) isRepetition() bool {
	return o.outcome.Index != o.entry.Index || o.repeatedInEntry
}

// tookEffect reports whether the operation was executed, unlike a repetition, a rejection or an empty receive.
func (o *simOperation) tookEffect() bool {
	received, isReceive := o.outcome.Result.(sqs.ReceiveMessageResult)
	return o.outcome.Err == nil && !o.isRepetition() && (!isReceive || len(received.Messages) > 0)
}

// repeats reports whether o has the same origin and outcome as earlier. It cannot detect a second execution with an
// equal outcome; only the service models can.
func (o *simOperation) repeats(earlier *simOperation) bool {
	return o.sharesOrigin(earlier) && simOutcomeDiff(o.outcome, earlier.outcome) == ""
}

// sharesOrigin reports whether both operations are copies of one request of a session.
func (o *simOperation) sharesOrigin(other *simOperation) bool {
	return o.origin.Session != 0 && o.origin.Session == other.origin.Session && o.origin.Number == other.origin.Number
}

// simOutcomeDiff describes how the results or errors of two outcomes differ, or returns "" if they are equal.
func simOutcomeDiff(got, want *raftfsm.Outcome) string {
	return simDiff(raftfsm.Outcome{Result: got.Result, Err: got.Err}, raftfsm.Outcome{Result: want.Result, Err: want.Err})
}

// simAuditCheck holds the state of one pass that checks the recorded requests against the log.
type simAuditCheck struct {
	*simAudit
	operations map[string][]*simOperation // by simKey, in log order
	claimed    map[*simOperation]bool     // operations whose outcome a client received
	reads      map[uint64][]*simAudited   // responses that match no logged operation, by log index
	superseded map[uint64][]*simOperation // earlier executions of the receives that an entry re-executes, by its index
	emptyPolls []*simAudited              // empty short polls without a log entry, not yet matched to a state
}

// check runs the checks that need no state machine. No client may be running. The caller must then call checkReads
// after replaying each entry, and finally finish.
func (a *simAudit) check(entries []*simEntry) *simAuditCheck {
	c := &simAuditCheck{
		simAudit: a, operations: map[string][]*simOperation{}, claimed: map[*simOperation]bool{},
		reads: map[uint64][]*simAudited{}, superseded: map[uint64][]*simOperation{},
	}
	for _, e := range entries {
		for _, o := range e.operations {
			key := simKey(o.command)
			c.operations[key] = append(c.operations[key], o)
		}
	}
	byKey := map[string][]*simAudited{}
	for _, r := range a.requests {
		byKey[r.key] = append(byKey[r.key], r)
		switch {
		case r.err == nil:
			c.checkResponse(r)
		case errors.Is(r.err, ErrOverloaded):
			a.w.reach("response: overloaded")
		case errors.Is(r.err, ErrOutcomeUnknown):
			a.w.reach("response: outcome unknown, or none")
		case errors.Is(r.err, ErrNoLeader) && !errors.Is(r.err, errReadNotServed):
			a.w.reach("response: not applied")
		case strings.Contains(r.err.Error(), "the cluster has no member with that name"): // the client's node was removed
		default:
			a.w.failf("response: %v failed: %v", r, r.err)
		}
	}
	for _, requests := range byKey {
		c.checkExecutions(requests)
	}
	return c
}

// checkResponse finds the logged operation that produced a response, or defers the response to checkReads.
func (c *simAuditCheck) checkResponse(r *simAudited) {
	operations, diff := c.operations[r.key], ""
	var found *simOperation
	for _, o := range operations {
		if o.outcome.Index == r.outcome.Index && o.entry.Index > r.floor && !o.repeatedInEntry && (found == nil || c.claimed[found]) {
			if diff = r.diff(o.outcome); diff == "" {
				found = o
			}
		}
	}
	received, _ := r.outcome.Result.(sqs.ReceiveMessageResult)
	isEmptyPoll := r.poll != nil && r.outcome.Err == nil && len(received.Messages) == 0
	if isEmptyPoll && (found == nil || len(receivedIn(found.outcome)) == 0) && r.ended-r.began < r.poll.Wait && !r.mayEndEarly() {
		c.w.failf("empty-receive: %v did not wait for %v", r, r.poll.Wait)
	}
	switch {
	case found != nil:
		c.claimed[found] = true
		if found.entry.Index != found.outcome.Index {
			c.w.reach("response: stored result of a repeated command")
		}
	case isEmptyPoll && r.outcome.Index == 0:
		if r.poll.Wait == 0 {
			c.emptyPolls = append(c.emptyPolls, r)
		}
	case diff != "":
		c.w.failf("response: %v differs from the result of entry %d: outcome%s", r, r.outcome.Index, diff)
	case r.outcome.Index < r.floor:
		c.w.failf("stale-read: %v was served at entry %d, but entry %d was acknowledged before", r, r.outcome.Index, r.floor)
	default:
		c.reads[r.outcome.Index] = append(c.reads[r.outcome.Index], r)
	}
}

// isNotApplied reports whether the client was promised that the request has no effect.
func (r *simAudited) isNotApplied() bool {
	return errors.Is(r.err, ErrNoLeader) || errors.Is(r.err, ErrOverloaded)
}

// mayEndEarly reports whether a long poll may return empty before its wait time is over. That is allowed if its node is
// draining, its attempt ID may be known already, or its queue may be created while the poll is in flight.
func (r *simAudited) mayEndEarly() bool {
	return r.draining || r.poll.Command.AttemptID != "" || r.poll.Command.Queue.Name == simScratchQueue
}

// diff compares the response with an outcome of the replayed log.
func (r *simAudited) diff(want *raftfsm.Outcome) string {
	if r.poll == nil || want.Err != nil || r.outcome.Err != nil {
		return simOutcomeDiff(&r.outcome, want)
	}
	type message struct {
		sqs.Received
		Content []byte
	}
	var got, all, kept []message
	for i, m := range receivedIn(&r.outcome) {
		got = append(got, message{m, r.contents[i]})
	}
	size := 0
	for i, m := range receivedIn(want) {
		content, _ := want.Bodies[i]()
		all, size = append(all, message{m, content}), size+len(content)
		if slices.ContainsFunc(got, func(g message) bool { return g.Receipt == m.Receipt }) {
			kept = append(kept, all[i])
		}
	}
	if size > smallContents { // large bodies are fetched separately, which omits messages deleted meanwhile
		return simDiff(got, kept)
	}
	return simDiff(got, all)
}

// checkExecutions checks the requests that share one simKey. Each execution in the log must match a distinct request,
// which either received that outcome or has an unknown outcome.
func (c *simAuditCheck) checkExecutions(requests []*simAudited) {
	unknown := slices.DeleteFunc(slices.Clone(requests), func(r *simAudited) bool { return r.err == nil || r.isNotApplied() })
	operations := c.operations[requests[0].key]
	for i, o := range operations {
		// A retry normally gets the stored result. A receive, however, is executed again if that result is empty or its
		// messages are no longer in flight, and such a retry may arrive after the client has its response.
		_, isReceive := o.command.(sqs.ReceiveMessage)
		isCopy := func(other *simOperation) bool { return isReceive && o.sharesOrigin(other) }
		for _, earlier := range operations[:i] {
			if o.outcome.Err == nil && !o.isRepetition() && isCopy(earlier) && earlier.tookEffect() {
				c.superseded[o.entry.Index] = append(c.superseded[o.entry.Index], earlier)
			}
		}
		repeated := slices.ContainsFunc(operations[i+1:], func(later *simOperation) bool {
			return c.claimed[later] && later.outcome.Index == o.entry.Index || isCopy(later)
		}) || slices.ContainsFunc(operations[:i], func(earlier *simOperation) bool { return c.claimed[earlier] && isCopy(earlier) })
		switch {
		case !o.tookEffect() || c.claimed[o] || repeated:
		case len(unknown) > 0:
			unknown = unknown[1:]
			c.w.reach("response: outcome unknown, and applied")
		default:
			if i := slices.IndexFunc(requests, (*simAudited).isNotApplied); i >= 0 {
				c.w.failf("not-applied: %v failed with %q, but entry %d applies it", requests[i], requests[i].err, o.entry.Index)
			}
			c.w.failf("execution: no request explains entry %d\nrequests: %v\noperations: %v", o.entry.Index, requests, operations)
		}
	}
}

// checkSuperseded fails the run if e re-executed a receive whose earlier execution still had a message in flight.
func (c *simAuditCheck) checkSuperseded(m *raftfsm.Machine, e *simEntry) {
	for _, o := range c.superseded[e.Index] {
		var held bool
		m.View(func(v raftfsm.View) {
			held = slices.ContainsFunc(receivedIn(o.outcome), func(r sqs.Received) bool {
				return v.Queues().Holds(o.command.(sqs.ReceiveMessage).Queue, r.Receipt, v.Now())
			})
		})
		if held {
			c.w.failf("execution: entry %d executes a receive again, whose messages are still in flight: %v", e.Index, o)
		}
		c.w.reach("receive executed again after its messages were released")
	}
}

// checkReads checks the reads served at entry e against m, which has replayed the log up to e. next is the following
// entry, or nil.
func (c *simAuditCheck) checkReads(m *raftfsm.Machine, e, next *simEntry) {
	for _, r := range c.reads[e.Index] {
		want, err := m.Read(0, m.Sendable(r.command))
		if err != nil {
			c.w.failf("response: %v got a result of entry %d, which does not have it", r, e.Index)
		}
		r.outcome.Result, want.Result = simTimeless(r.outcome.Result), simTimeless(want.Result)
		if diff := r.diff(&want); diff != "" {
			c.w.failf("read: %v differs from the state at entry %d: outcome%s", r, e.Index, diff)
		}
		c.w.reach("read compared with the log")
	}
	delete(c.reads, e.Index)

	// An empty receive may be based on state that is stale by up to the length of the leader lease.
	c.emptyPolls = slices.DeleteFunc(c.emptyPolls, func(r *simAudited) (explained bool) {
		if next != nil && next.Index <= c.acknowledgedBy(r.began-leaseLength) {
			return false
		}
		if e.AppendedAt.After(c.w.began.Add(r.ended)) {
			c.w.failf("stale-read: %v was empty, but the queue had available messages until entry %d", r, e.Index)
		}
		m.View(func(v raftfsm.View) { explained = v.Queues().Available(r.poll.Command.Queue, v.Now(), 1) == 0 })
		if explained {
			c.w.reach("empty receive compared with the log")
		}
		return explained
	})
}

// simTimeless strips the parts of a result that depend on the exact time of the read, which the client cannot know.
func simTimeless(result raftfsm.Result) raftfsm.Result {
	if r, ok := result.(sqs.GetQueueAttributesResult); ok {
		r.Visible, r.InFlight, r.Delayed = r.Visible+r.InFlight+r.Delayed, 0, 0
		return r
	}
	return result
}

func (c *simAuditCheck) finish() {
	for index, requests := range c.reads {
		c.w.failf("response: %v got a result of entry %d, which no machine applies", requests[0], index)
	}
	for _, r := range c.emptyPolls {
		c.w.failf("stale-read: %v was empty, but the queue had available messages", r)
	}
}
