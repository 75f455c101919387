package cluster

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"time"

	"holdfast.internal/delivery"
	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/internal/raftfsm/function"
	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// Where the events go for which simTargetFunction throws.
const (
	simFailureQueue     = "failed"          // a failure destination, directly or through the topic of the same name
	simTargetDeadLetter = "failed-delivery" // the dead-letter queue of the function's targets
)

var (
	simCreatedFunction = function.Key{Account: simAccount, Name: strings.TrimPrefix(simTargetFunction, "function:")}
	simHandlerError    = delivery.Result{
		Class: delivery.Retryable, Cause: delivery.HandlerFailed, Status: http.StatusOK, Detail: `function error {"errorMessage":"thrown"}`,
	}
)

// simThrows reports whether the function's handler always throws for the event with the given simPayload.key.
func simThrows(key string) bool { return strings.HasPrefix(key, "bus ") && key[len(key)-1] < '8' }

func simFailureDestinations() []raftfsm.Command {
	return append(simSubscriber{topic: simFailureQueue, name: simFailureQueue}.create(101), sqs.CreateQueue{Queue: simQueueKey(simTargetDeadLetter)})
}

// configure shortens the minutes between the retries of a handler error.
func (s *simEventBridge) configure(c *Config) {
	if s.enabled {
		c.Seed.TestMode, c.Seed.Minute = true, simMinute
	}
}

// changeFunction creates, updates or deletes the function. It never has two failure destinations, so that each failed
// event must arrive exactly once.
func (s *simEventBridge) changeFunction(ctx context.Context, c *simClient) {
	defer ctxtime.Sleep(ctx, 2*time.Second)
	if c.random.IntN(5) == 0 {
		s.do(c, lambda.DeleteFunction{Key: simCreatedFunction})
		return
	}
	f := function.Function{
		Key: simCreatedFunction, RoleARN: "arn:aws:iam::" + simAccount + ":role/" + simTargetRole, Timeout: c.seconds(3, 5),
		ReservedConcurrency: oneOf(c.random, nil, new(5)), EventInvoke: &function.EventInvoke{MaxRetries: new(c.random.IntN(3))},
	}
	*oneOf(c.random, &f.DeadLetterARN, &f.EventInvoke.OnFailure) = oneOf(c.random,
		simARN("sqs", simFailureQueue), simARN("sns", simFailureQueue), simARN("sqs", "absent"))
	c.do(simView(func(v raftfsm.View) {
		if stored := function.All(v).Find(f.Key); stored != nil {
			f.Revision = stored.Revision
		}
	}))
	s.do(c, lambda.PutFunction{Function: f})
}

func simIsFailureQueue(queue string) bool {
	return queue == simFailureQueue || queue == simTargetDeadLetter
}

// noteFailure checks a failed event, or the invocation record that encloses it.
func (m *simEventsModel) noteFailure(p simPayload) {
	state := "failed event sent to the queue " + p.queue
	if p.RequestPayload != nil {
		p, state = *p.RequestPayload, fmt.Sprint("invocation record after ", p.RequestContext.ApproximateInvokeCount, " handler errors")
	}
	if _, caused := m.calls[p.key()]; !caused || !simThrows(p.key()) || m.failed[p.key()] {
		m.failf("failure: entry %d reports %s as failed, but it did not fail, or was reported before", m.index, p.key())
	}
	m.failed[p.key()] = true
	m.reach(state)
}
