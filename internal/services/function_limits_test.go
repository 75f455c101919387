package services_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
	"time"

	eventtypes "github.com/aws/aws-sdk-go-v2/service/eventbridge/types"
	awssqs "github.com/aws/aws-sdk-go-v2/service/sqs"

	"holdfast.internal/cluster"
	"holdfast.internal/internal/raftfsm/function"
	"holdfast.internal/internal/services"
	"holdfast.internal/raftfsm"
)

func TestTimeoutAndReservedConcurrencyLimitRealCalls(t *testing.T) {
	const timeout, reserved, events = 400 * time.Millisecond, 2, 5
	var mu sync.Mutex
	var starts []time.Time
	handler := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		mu.Lock()
		starts = append(starts, time.Now())
		mu.Unlock()
		io.Copy(io.Discard, r.Body)
		select {
		case <-r.Context().Done():
		case <-time.After(10 * time.Second): // succeeds before the default timeout
		}
	}))
	defer handler.Close()
	m := startMember(t, services.All(), cluster.Config{DataDir: t.TempDir()})
	c := m.ruleClient()
	put := putThrowingFunction(0, "", function.EventInvoke{MaxRetries: new(0), OnFailure: c.createQueue("failed", nil)})
	put.Timeout, put.ReservedConcurrency = timeout, new(0)
	m.apply(raftfsm.SetSetting{Name: "lambda", Value: "throws=" + handler.URL}, failureRole(), put)
	c.putRuleOn("default", "r", eventtypes.Target{Arn: new(throwingFunction)})
	for range events {
		c.putEvent("{}")
	}
	m.node.View(func(v raftfsm.View) { put.Revision = function.All(v).Find(throwingKey).Revision })
	put.ReservedConcurrency = new(reserved)
	released := time.Now()
	m.apply(put)
	await(t, "the end of all deliveries", func() (done bool) {
		m.node.View(func(v raftfsm.View) { done = v.Topics().JobCount() == 0 })
		return done
	})
	out, err := c.sqs.ReceiveMessage(t.Context(), &awssqs.ReceiveMessageInput{QueueUrl: new("failed"), MaxNumberOfMessages: 10})
	if err != nil || len(out.Messages) != events {
		t.Fatalf("got %+v, %v; want %d failure records", out, err, events)
	}
	expectParts(t, *out.Messages[0].Body, "did not finish within the function's timeout")
	mu.Lock()
	defer mu.Unlock()
	for i, at := range starts {
		if earliest := time.Duration(i/reserved) * timeout; at.Sub(released) < earliest {
			t.Errorf("call %d started after %v, want it to wait %v for a slot", i+1, at.Sub(released), earliest)
		}
	}
}
