package courier

import (
	"context"
	"log/slog"
	"sync/atomic"
	"time"

	"holdfast.internal/delivery"
	"holdfast.internal/internal/lib/redact"
	"holdfast.internal/internal/pure/binding"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
)

// warnEvery is the minimum time between two warnings about the same subscription.
const warnEvery = time.Minute

// traceVersion is the state version from which deliveries carry the trace header of their message.
const traceVersion = 6

// attempt is one try at a pending delivery.
type attempt struct {
	sns.Call
	lane        *lane
	line        *line // the line whose concurrency limit this attempt counts against
	releaseSlot func()
	warnedAt    *atomic.Int64 // of the lane or, for a target, of its endpoint
	contentType string
	callee      binding.Callee
	traced      bool // the request carries the message's trace header
	render      func() (raftfsm.Rendered, error)

	failures      *failurePolicy // nil unless the endpoint is a function, and the state version has handler errors
	verdict       sns.Verdict    // set if the event has expired, and is only rendered for its failure destinations
	errorResponse []byte         // see delivery.Request.ErrorResponse
}

// newAttempt pins the body of a pending delivery, so the attempt must be rendered.
func newAttempt(v *view, l *lane, o *sns.Outbox, number uint64) *attempt {
	version := v.Settings().Version
	a := &attempt{Call: o.Call(number), lane: l, contentType: l.policy.ContentType, traced: version >= traceVersion}
	a.render, a.warnedAt = v.Render(&a.Call), &l.warnedAt
	if a.SourceARN != "" {
		a.warnedAt = &l.endpoint.warnedAt
	}
	if l.callee != nil {
		a.callee = l.callee.Callee
	}
	if l.callee != nil && version >= binding.Version {
		a.failures = a.failurePolicy(v.View)
	}
	return a
}

var verdicts = [...]sns.Verdict{delivery.Delivered: sns.Succeeded, delivery.Retryable: sns.Retryable, delivery.Permanent: sns.Permanent}

// render renders an attempt's message when it is its topic's turn. It does so even after leadership is lost, because
// only that releases the pinned body.
func (d *dispatcher) render(a *attempt) (message raftfsm.Rendered, err error) {
	slots := &d.unsigned
	if a.Signed() {
		slots = &d.signed
	}
	slots.Do(a.Subscription.Topic.Account, a.Subscription.Topic.Name, func() { message, err = a.render() })
	return message, err
}

// attempt renders the message and calls the endpoint. The report has no verdict if the leader lease expired before the
// call, if leadership was lost during it, or if the event went to its failure destinations without a call.
func (d *dispatcher) attempt(ctx context.Context, a *attempt) sns.Report {
	report := sns.Report{Subscription: a.Subscription, Job: a.Number, Attempt: a.Attempts}
	message, err := d.render(a)
	if err != nil {
		report.Verdict, report.Detail = sns.Retryable, "the leader cannot read the message"
		d.warn(a, "err", err)
		return report
	}
	if ctx.Err() != nil || !d.MayCall() {
		return report
	}
	if d.endIfExhausted(ctx, a, &message, report) {
		return report
	}
	result := d.Send(ctx, a.request(&message))
	if ctx.Err() != nil {
		return report
	}
	if result.Cause == delivery.HandlerFailed && a.failures == nil { // as leaders of earlier releases count it
		result = delivery.Result{Class: delivery.Delivered, Cause: delivery.Answered, Status: result.Status}
	}
	report.Verdict, report.Status, report.Detail = verdicts[result.Class], uint16(result.Status), result.Detail
	if result.Cause == delivery.AddressRefused {
		d.refused.Add(1)
	}
	if result.Cause == delivery.HandlerFailed {
		d.handlerFailed(ctx, a, &message, &report)
	}
	succeeded := report.Verdict == sns.Succeeded
	if !succeeded {
		d.warn(a, "cause", result.Cause, "status", result.Status, "permanent", report.Verdict == sns.Permanent, "detail", d.loggedDetail(ctx, result))
	}
	if a.Kind == sns.Notification && a.Feedback.Logs(message.Message.ID, succeeded) {
		d.LogStatus(&sns.DeliveryStatus{
			Message: message.Message.ID, Subscription: a.Subscription, Destination: a.Endpoint,
			Succeeded: succeeded, Status: report.Status, Response: d.loggedDetail(ctx, result), Attempts: a.Attempts + 1,
			PublishedAt: message.At, EndedAt: d.Now(),
		})
	}
	return report
}

// loggedDetail returns r.Detail for logging. Below debug level, it withholds any detail that may quote the endpoint's
// response, and thus the message. Even a connection error can quote a malformed response.
func (d *dispatcher) loggedDetail(ctx context.Context, r delivery.Result) string {
	switch r.Cause {
	case delivery.TimedOut, delivery.Unresolved, delivery.TLSFailed, delivery.AddressRefused, delivery.NotConfigured:
		return r.Detail
	default:
		if r.Detail == "" || d.Logger.Enabled(ctx, slog.LevelDebug) {
			return r.Detail
		}
		return "withheld; holdfast topic subscriptions, bus rules or schedule list shows it"
	}
}

func (a *attempt) request(message *raftfsm.Rendered) delivery.Request {
	m := &message.Message
	r := delivery.Request{
		Endpoint: a.Endpoint, Body: message.Content, Type: a.Kind.String(), MessageID: m.ID.String(),
		TopicARN: m.TopicARN, SubscriptionARN: string(sns.AppendSubscriptionARN(nil, m.TopicARN, a.Subscription.ID)),
	}
	if a.traced {
		r.TraceID = m.TraceHeader
	}
	switch a.Protocol {
	case sns.Lambda:
		r.Channel, r.Callee, r.ErrorResponse = delivery.Function, a.callee, &a.errorResponse
		r.UnknownIsPermanent = a.SourceARN != "" && !a.callee.Created // a created function exists, and may get a URL
	case sns.Email, sns.EmailJSON:
		r.Channel, r.Subject, r.SenderName, r.Time = delivery.Mail, m.Subject, a.DisplayName, time.UnixMilli(int64(message.At))
	default:
		r.Channel, r.Raw = delivery.HTTP, a.Shape == sns.Raw
		if a.Kind == sns.Notification {
			r.ContentType = a.contentType
		}
	}
	return r
}

// warn logs a failed attempt, at most once per warnEvery and subscription. All rule and schedule targets of one
// function share that limit, because each of a million schedules is a separate target.
func (d *dispatcher) warn(a *attempt, why ...any) {
	topic, warnedAt := a.Subscription.Topic, a.warnedAt
	sender := slog.String("subscription", string(sns.AppendSubscriptionARN(nil, topic.Name, a.Subscription.ID)))
	if a.SourceARN != "" {
		sender = slog.String("source", a.SourceARN)
	}
	now, last := d.Now(), warnedAt.Load()
	if now < sns.Time(last).Add(warnEvery) || !warnedAt.CompareAndSwap(last, int64(now)) {
		return
	}
	d.Logger.With("account", topic.Account).With(sender).With(
		"endpoint", redact.Endpoint(a.Endpoint), "type", a.Kind.String(), "attempt", a.Attempts+1,
	).Warn("delivery attempt failed", why...)
}
