package sns

import (
	"cmp"
	"time"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/target"
)

// An invocation is a pending delivery to a function. After a handler error it is only rescheduled here. The leader
// decides when to give up, because the failure messages contain the event, and apply cannot read stored records.

// Reasons why an invocation ends, and why a function's failure destination rejects it. The numeric values are persisted.
const (
	HandlerFailed Outcome = iota + 48
	invocationExpired
	invocationDenied
	invocationThrottled
	failureDestinationGone
	failureDestinationDenied
	failureDestinationUnfit
	failureLoop
	failureDestinationFull
)

var invocationOutcomes = map[Outcome]string{
	HandlerFailed:            "the function's handler failed",
	invocationExpired:        "the function's maximum event age was exceeded",
	invocationDenied:         "invoking the function was denied until the event expired",
	invocationThrottled:      "the function's reserved concurrency was zero until the event expired",
	failureDestinationGone:   "the function's failure destination does not exist",
	failureDestinationDenied: "the function's role may not send to its failure destination",
	failureDestinationUnfit:  "the function's failure destination is FIFO or damaged",
	failureLoop:              "the event is itself a failure message, which is never sent to a failure topic again",
	failureDestinationFull:   "the function's failure destination is full",
}

// delayInvocation applies a report of a handler error. As in Lambda, the first retry comes after one minute, and the
// second after two.
func (s *State) delayInvocation(at *Moment, o *Outbox, j Job, r *Report) {
	j = o.noteHandlerError(s.now, j, r)
	o.setDue(j, s.now.WindowEnd(time.Duration(min(j.HandlerErrors, 2))*at.Minute))
}

// endsInvocation returns why a verdict ends a pending delivery to a function.
func (v Verdict) endsInvocation(j Job) Outcome {
	switch {
	case v == Denied:
		return invocationDenied
	case v == Throttled:
		return invocationThrottled
	case j.HandlerErrors > 0:
		return HandlerFailed
	case v == Exhausted:
		return invocationExpired
	}
	return WaitedTooLong
}

// noteHandlerError counts a handler error, and returns the updated job. The function was reached, which ends a streak of
// retryable failures.
func (o *Outbox) noteHandlerError(now Time, j Job, r *Report) Job {
	o.noteAttempt(now, j, r)
	o.health.Failures, o.health.FailingSince = 0, 0
	j.Attempts, j.HandlerErrors, j.Status = j.Attempts+1, j.HandlerErrors+1, r.Status
	return j
}

// EndInvocation gives up on a pending delivery to a function, and sends it to the function's failure destinations. If
// none accepts it, the delivery fails permanently like any other.
//
// The command does nothing if the report is stale, so it can be repeated.
type EndInvocation struct {
	Report Report    // its verdict is HandlerError, or else says why the function was not called
	Event  MessageID // lets a trace of the event follow the messages
	// OfFailure is the event's Message.Failure. No topic gets the messages then, so failure topics cannot form a cycle.
	OfFailure bool
	Sender    FailureSender
	Messages  []FailureMessage
}

// FailureSender is a function and its execution role.
type FailureSender struct{ FunctionARN, RoleARN string }

// FailureMessage is a message for one of a function's failure destinations.
type FailureMessage struct {
	Destination string // ARN of a queue or topic
	Content     []byte // output of AppendMessage; carried separately from the command
}

// FailureOutlet is how EndInvocation reaches policies and queues.
type FailureOutlet interface {
	// Allows reports whether a function may send to a queue or topic.
	Allows(from FailureSender, to target.Destination) (allowed bool, steps int)
	// Region returns the cluster's region.
	Region() string
	// Exists reports whether a queue exists.
	Exists(queue QueueARN) bool
	// Send puts a stored record into a queue, without an envelope and regardless of the queue's policy.
	Send(queue QueueARN, body uint64, size int) Outcome
}

// Target implements Command.
func (EndInvocation) Target() TopicKey { return TopicKey{} }

func (c EndInvocation) apply(s *State, at Moment) (Result, *Error) {
	s.working = c.Report.Subscription.Topic
	if o := s.Outbox(c.Report.Subscription); o != nil {
		if j, ok := o.job(c.Report.Job); ok && j.Attempts == c.Report.Attempt {
			left, kept := s.publishSteps(o.topic)
			s.endInvocation(&at, o, j, &c, &left)
			s.left = left + kept
		}
	}
	s.working = TopicKey{}
	return Done{}, nil
}

func (s *State) endInvocation(at *Moment, o *Outbox, j Job, c *EndInvocation, left *int) {
	var routes []failureRoute
	var rejection Outcome
	for _, m := range c.Messages {
		if route, why := s.routeFailure(at, c, m, left); why != 0 {
			rejection = cmp.Or(rejection, why)
		} else {
			routes = append(routes, route)
		}
	}
	sent := false
	for i := range routes {
		routes[i].message.ID = deriveMessageID(at, o.id, j.Number*uint64(len(routes))+uint64(i))
		if s.sendFailure(at, &routes[i], left) {
			sent = true
		} else {
			rejection = cmp.Or(rejection, failureDestinationUnfit)
		}
	}
	s.removeJob(o, j) // only now, so that a panic in a destination topic leaves the delivery pending
	if c.Report.Verdict == HandlerError {
		j = o.noteHandlerError(s.now, j, &c.Report)
	}
	why := c.Report.Verdict.endsInvocation(j)
	if o.topic.isInternal() {
		why = why.forTarget(j.Status)
	}
	if sent {
		s.countSentFailure(at, o, why)
	} else {
		spend(left, s.failPermanently(at, o, j, why))
	}
	outcome := &s.events[len(s.events)-1] // added by either branch
	outcome.DeadLettering = cmp.Or(outcome.DeadLettering, rejection)
	s.drainTarget(at, o.topic, o.id)
}

// failureRoute is a failure message with a destination that admits it.
type failureRoute struct {
	message Message
	topic   *topic // nil if the destination is a queue
	queue   QueueARN
}

// routeFailure returns the route of a failure message, or the reason why its destination rejects it.
func (s *State) routeFailure(at *Moment, c *EndInvocation, m FailureMessage, left *int) (r failureRoute, why Outcome) {
	to := target.ParseDestination(m.Destination)
	if to.Kind != target.Queue && to.Kind != target.Topic || to.Region != at.Failures.Region() {
		return r, failureDestinationGone
	}
	allowed, steps := at.Failures.Allows(c.Sender, to)
	spend(left, 1+steps+len(m.Content)/bytesPerStep)
	message, err := ParseMessage(m.Content)
	r = failureRoute{message: message, queue: QueueARN{to.Region, to.Account, to.Name}}
	var exists bool
	if to.Kind == target.Queue {
		exists = at.Failures.Exists(r.queue)
		r.message.TopicARN = c.Sender.FunctionARN // selects the SenderId
	} else if r.topic = s.topics[TopicKey{to.Account, to.Name}]; r.topic != nil {
		exists = true
		r.message.TopicARN = arns.Scope{Partition: at.Partition, Region: to.Region}.Topic(r.topic.key)
	}
	switch {
	case !allowed: // first, so as not to reveal whether another account's resource exists
		return r, failureDestinationDenied
	case !exists:
		return r, failureDestinationGone
	case IsFIFO(to.Name), err != nil, r.topic != nil && r.topic.damaged:
		return r, failureDestinationUnfit
	case r.topic != nil && c.OfFailure:
		return r, failureLoop
	case s.isFullForFailures(at, &r, to.Account != c.Report.Subscription.Topic.Account):
		return r, failureDestinationFull
	}
	return r, 0
}

// isFullForFailures reports whether a destination is at a limit that protects memory or, if it is in another account
// than the failed event, far over a storage quota. Within an account, the quota throttles the publisher instead.
func (s *State) isFullForFailures(at *Moment, r *failureRoute, foreign bool) bool {
	t := r.topic
	switch {
	case foreign && isOverdrawn(at, r.queue.Account):
		return true
	case t == nil:
		return foreign && hasExcess(at) && at.Excess.QueueExcess(r.queue.Account, r.queue.Name) >= maxOvershoot
	case len(t.fanOuts) > 0 && s.isCongested(t) && s.holdsTooManyCopies(at, t):
		return true // unlike a pending delivery, an unfinished fan-out keeps its record in memory
	}
	return t.called > 1 && s.atJobLimit(at, t.key.Account, forAcceptedWork) // a single delivery only replaces the failed one
}

// sendFailure reports whether the destination took the message. Like a dead-letter queue, it does so regardless of its
// MaximumMessageSize, its own account's storage quotas and full outboxes, because the message replaces a pending delivery.
func (s *State) sendFailure(at *Moment, r *failureRoute, left *int) bool {
	size := Size(r.message.Text, r.message.Attributes)
	if r.topic == nil {
		return at.Failures.Send(r.queue, at.Outlet.Store(recordOf(at, &r.message, 0).record), size) == Delivered
	}
	r.message.Failure = true
	f := recordOf(at, &r.message, r.topic.settings.version)
	f.size, f.fromTarget = size, true
	s.publishNested(at, r.topic, f, left)
	return true
}

// countSentFailure counts a delivery that went to a failure destination as dead-lettered.
func (s *State) countSentFailure(at *Moment, o *Outbox, why Outcome) {
	t, sub := o.topic, o.subscription()
	s.addEvent(Event{Kind: FailureSent, Topic: t.key, Subscription: o.id, Outcome: why, SourceARN: sub.sourceARN()})
	if !t.isInternal() {
		o.counters().Failed++
		o.counters().Redriven++
		return
	}
	t.counters.Failed++
	t.counters.Redriven++
	at.Owner.Finished(t.ref(sub), target.Result{Status: target.DeadLettered, Cause: uint8(why), Former: sub.callsFormerFunction()})
}
