package cluster

import (
	"context"
	"net/http"
	"strings"
	"time"

	"holdfast.internal/delivery"
	"holdfast.internal/jepsen/history"
)

// simResponses lists the results from which the simulated HTTP endpoint picks at random.
var simResponses = []delivery.Result{
	{Class: delivery.Delivered, Status: http.StatusOK},
	{Class: delivery.Delivered, Status: http.StatusOK},
	{Class: delivery.Delivered, Status: http.StatusNoContent},
	{Class: delivery.Retryable, Status: http.StatusInternalServerError},
	{Class: delivery.Retryable, Status: http.StatusTooManyRequests},
	{Class: delivery.Permanent, Status: http.StatusNotFound},
}

// callEndpoint implements Config.callEndpoint. It records each attempt and returns a result derived from the seed.
func (l *simLoad) callEndpoint(ctx context.Context, r delivery.Request) delivery.Result {
	if r.Type != "Notification" || r.Channel == delivery.Function {
		return simResponses[0]
	}
	o := l.recorder.Invoke(history.Operation{
		Kind: history.Post, Topic: strings.TrimPrefix(r.TopicARN, simARN("sns", "")), Subscription: strings.TrimPrefix(r.Endpoint, simEndpointURL),
		Body: string(r.Body), MessageID: r.MessageID,
	})[0]
	random := simLoadRandom(l.seed, "endpoint", int(o.ID))
	result := simResponses[random.IntN(len(simResponses))]
	if name, _ := history.ParseBody(o.Body); name.Process%8 == 0 { // every eighth client's messages exhaust their retries
		result = delivery.Result{Class: delivery.Retryable, Status: http.StatusServiceUnavailable}
	}
	result.Cause = delivery.Answered
	select {
	case <-time.After(time.Millisecond << random.IntN(11)):
	case <-ctx.Done():
		result = delivery.Result{Class: delivery.Retryable, Cause: delivery.TimedOut}
	}
	o.Outcome, o.Status = history.OK, result.Status
	l.recorder.Complete(o)
	return result
}
