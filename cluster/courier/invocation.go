package courier

import (
	"cmp"
	"context"
	"strings"
	"time"

	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/raftfsm/function"
	"holdfast.internal/pure/clustertime"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
)

const (
	// maxHandlerRetries is how often Lambda retries an event after a handler error, unless MaximumRetryAttempts is lower.
	maxHandlerRetries = 2
	// maxEnding is the limit of dispatcher.ending. Each such event is in memory up to three times.
	maxEnding = 32
	// endRetry is the delay after an sns.EndInvocation that failed.
	endRetry = time.Second
)

// The values of an invocation record's condition.
const (
	retriesExhausted = "RetriesExhausted"
	eventAgeExceeded = "EventAgeExceeded"
)

// failurePolicy decides when to give up on one pending delivery to a function, and where the event then goes.
type failurePolicy struct {
	function *function.Function // nil unless the function was created
	scope    arns.Scope
	minute   time.Duration
	retries  int
	expiry   sns.Time // when the event exceeds the maximum age of the function or the target
}

// failurePolicy returns the policy that applies now to an attempt that calls a function.
func (a *attempt) failurePolicy(v raftfsm.View) *failurePolicy {
	settings := v.Settings()
	name, _, _ := strings.Cut(a.callee.Name, ":")
	p := &failurePolicy{
		function: function.All(v).Find(function.Key{Account: a.callee.Account, Name: name}),
		scope:    settings.ARNs(), minute: settings.Minute, retries: maxHandlerRetries, expiry: clustertime.Never,
	}
	if o := v.Topics().Outbox(a.Subscription); o != nil {
		p.expiry = min(o.Expiry(a.Job), functionExpiry(p.function, o, a.Job))
	}
	if f := p.function; f != nil && f.EventInvoke != nil && f.EventInvoke.MaxRetries != nil {
		p.retries = min(p.retries, *f.EventInvoke.MaxRetries)
	}
	return p
}

// condition returns why an event with that many handler errors must not be attempted at a time, or "" if it may be.
func (p *failurePolicy) condition(handlerErrors int, at sns.Time) string {
	switch {
	case handlerErrors > p.retries:
		return retriesExhausted
	case at >= p.expiry:
		return eventAgeExceeded
	}
	return ""
}

// endIfExhausted ends an invocation that must not be attempted again, and reports whether it is one.
func (d *dispatcher) endIfExhausted(ctx context.Context, a *attempt, message *raftfsm.Rendered, report sns.Report) bool {
	if a.failures == nil {
		return false
	}
	f := failure{name: a.callee.Name, message: message, at: d.Now(), invocations: int(a.HandlerErrors)}
	if f.condition = a.failures.condition(f.invocations, f.at); f.condition == "" {
		return false
	}
	report.Verdict = sns.Exhausted
	d.end(ctx, a.failures, &f, report)
	return true
}

// handlerFailed sets the verdict for a handler error, and ends the invocation if it will not be retried.
func (d *dispatcher) handlerFailed(ctx context.Context, a *attempt, message *raftfsm.Rendered, report *sns.Report) {
	report.Verdict = sns.HandlerError
	// The function may have changed while its handler ran.
	d.Machine.View(func(v raftfsm.View) { a.failures = a.failurePolicy(v) })
	f := failure{
		name: a.callee.Name, message: message, at: d.Now(), invocations: int(a.HandlerErrors) + 1,
		detail: report.Detail, response: a.errorResponse,
	}
	retryAt := f.at.Add(time.Duration(f.invocations) * a.failures.minute)
	if f.condition = a.failures.condition(f.invocations, retryAt); f.condition != "" {
		d.end(ctx, a.failures, &f, *report) // if that fails, the report reschedules the delivery for endIfExhausted
	}
}

// end proposes the end of an invocation. If that fails, the delivery stays pending, and is ended again later. The caller
// holds a slot meanwhile, which bounds the memory of these commands.
func (d *dispatcher) end(ctx context.Context, p *failurePolicy, f *failure, report sns.Report) {
	c := sns.EndInvocation{Report: report, Event: f.message.Message.ID, OfFailure: f.message.Message.Failure}
	var bodies [][]byte
	add := func(destination string, m *sns.Message) {
		if sns.Size(m.Text, m.Attributes) > sns.MaxLargeMessageSize {
			m = f.original()
		}
		m.TraceHeader = f.message.Message.TraceHeader
		c.Messages, bodies = append(c.Messages, sns.FailureMessage{Destination: destination}), append(bodies, sns.AppendMessage(nil, m))
	}
	if fn := p.function; fn != nil {
		c.Sender = sns.FailureSender{FunctionARN: fn.ARN(p.scope), RoleARN: fn.RoleARN}
		if fn.EventInvoke != nil && fn.EventInvoke.OnFailure != "" {
			add(fn.EventInvoke.OnFailure, f.record(c.Sender.FunctionARN))
		}
		if fn.DeadLetterARN != "" {
			add(fn.DeadLetterARN, f.deadLetter())
		}
	}
	if outcome, err := d.ProposeWithBodies(ctx, c, bodies); cmp.Or(err, outcome.Err) != nil {
		d.Logger.Debug("cannot record the failure of an invocation", "err", cmp.Or(err, outcome.Err))
		ctxtime.Sleep(ctx, endRetry)
	}
}
