package cluster

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"holdfast.internal/delivery"
	"holdfast.internal/internal/cluster/worker"
	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/internal/services/lambda/lambdaworker"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// mappedQueue is a three-node cluster with an event source mapping from the queue to a function that takes 10 seconds.
type mappedQueue struct {
	*nodes
	mu    sync.Mutex
	calls []string // one "body#receiveCount" per invocation
}

func withMappedQueue(t *testing.T, test func(*mappedQueue)) {
	synctest.Test(t, func(t *testing.T) {
		services, err := raftfsm.NewRegistry(raftfsm.SQS, raftfsm.SNS, raftfsm.IAM, lambda.Service)
		if err != nil {
			t.Fatal(err)
		}
		q := &mappedQueue{nodes: newNodes(t, 3)}
		for i := range q.configs {
			q.configs[i].Services = services
			q.configs[i].Workers = []worker.Factory{func(node worker.Node) worker.Worker {
				node.InvokeFunction = q.invoke
				return lambdaworker.New(node)
			}}
			q.start(i)
		}
		q.awaitReady()
		n := q.list[0]
		createQueue(t, n, sqs.Attribute{Name: sqs.VisibilityTimeout, Value: "20"})
		do(t, n, raftfsm.SetSetting{Name: "lambda", Value: "f=http://127.0.0.1/f"})
		do(t, n, raftfsm.SetSetting{Name: "lambda-timeout", Value: "15s"})
		do(t, n, lambda.CreateMapping{
			Key: lambda.Key{Account: queue.Account, UUID: "m"}, QueueName: queue.Name, Config: lambda.Config{Function: "f", Enabled: true, BatchSize: 1},
		})
		send(t, n, "a", 0)
		q.expectCalls(time.Second, "a#1")
		test(q)
	})
}

func (q *mappedQueue) invoke(ctx context.Context, in delivery.Invocation) delivery.InvokeResult {
	var event struct {
		Records []struct {
			Body       string
			Attributes map[string]string
		}
	}
	if err := json.Unmarshal(in.Event, &event); err != nil {
		q.t.Error(err)
	}
	q.mu.Lock()
	q.calls = append(q.calls, event.Records[0].Body+"#"+event.Records[0].Attributes["ApproximateReceiveCount"])
	q.mu.Unlock()
	if !ctxtime.Sleep(ctx, 10*time.Second) {
		return delivery.InvokeResult{Outcome: delivery.Failed}
	}
	return delivery.InvokeResult{Outcome: delivery.Succeeded}
}

func (q *mappedQueue) expectCalls(after time.Duration, want string) {
	q.t.Helper()
	time.Sleep(after)
	q.mu.Lock()
	defer q.mu.Unlock()
	if got := strings.Join(q.calls, " "); got != want {
		q.t.Errorf("got calls %q, want %q", got, want)
	}
}

func (q *mappedQueue) expectEmpty() {
	q.t.Helper()
	q.list[q.awaitLeader()].View(func(v raftfsm.View) {
		if n := v.Queues().StoredIn(queue); n != 0 {
			q.t.Errorf("got %d messages in the queue, want none", n)
		}
	})
}

func TestMappingCallOutlivesALeadershipTransfer(t *testing.T) {
	withMappedQueue(t, func(q *mappedQueue) {
		old := q.list[q.leader()]
		old.handOver()
		q.expectCalls(10*time.Second, "a#1")
		q.expectEmpty()
		poller, _ := worker.Find[*lambdaworker.Poller](old.Workers())
		if got := poller.Stats().Mappings["m"].Deleted; got != 1 || old.group.leading.Load() {
			q.t.Errorf("got %d deletes by the previous leader, which leads: %t; want 1, as a follower", got, old.group.leading.Load())
		}
	})
}

func TestMappingContinuesAfterTheLeaderIsKilled(t *testing.T) {
	withMappedQueue(t, func(q *mappedQueue) {
		q.kill(q.leader())
		send(q.t, q.list[q.awaitLeader()], "b", 0)
		q.expectCalls(time.Second, "a#1 b#1")
		q.expectCalls(19*time.Second, "a#1 b#1 a#2")
	})
}

func TestRollingRestartRaisesNoReceiveCountOfAMapping(t *testing.T) {
	withMappedQueue(t, func(q *mappedQueue) {
		for _, want := range []string{"a#1 a#1", "a#1 a#1 a#1"} {
			leader := q.leader()
			q.stop(leader)
			q.start(leader)
			q.expectCalls(16*time.Second, want)
		}
		time.Sleep(10 * time.Second)
		q.expectEmpty()
	})
}

func TestClosingLeaderDefersTheBatchesOfManyCalls(t *testing.T) {
	const calls = 1250
	withMappedQueue(t, func(q *mappedQueue) {
		t, leader := q.t, q.leader()
		n := q.list[leader]
		do(t, n, raftfsm.SetSetting{Name: "lambda-concurrency", Value: fmt.Sprint(calls)})
		for range calls - 1 {
			send(t, n, "a", 0)
		}
		for i := range calls / 25 { // each mapping starts 25 calls within 5 seconds
			do(t, n, lambda.CreateMapping{
				Key: lambda.Key{Account: queue.Account, UUID: fmt.Sprint(i)}, QueueName: queue.Name,
				Config: lambda.Config{Function: fmt.Sprint("f:", i+1), Enabled: true, BatchSize: 1},
			})
		}
		q.expectCalls(5*time.Second, strings.Repeat(" a#1", calls)[1:])
		q.stop(leader)
		q.expectCalls(20*time.Second, strings.Repeat(" a#1", 2*calls)[1:])
	})
}

func TestCloseLeavesTimeForRaftAfterAStuckTaskAndAFailedTransfer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startNodes(t, 3)
		leader := c.leader()
		c.list[(leader+1)%3].Drain()
		c.list[(leader+2)%3].Drain()
		time.Sleep(time.Second) // the leader learns that it has no successor
		c.list[leader].tasks.Go(func(context.Context) { <-t.Context().Done() })
		began := c.configs[leader].Elapsed()
		c.stop(leader)
		if took := c.configs[leader].Elapsed() - began; took < handOverTimeout || took > closeTimeout-responseTimeout {
			t.Errorf("Close took %v, want %v to %v", took, handOverTimeout, closeTimeout-responseTimeout)
		}
	})
}
