package cluster

import (
	"context"
	"encoding/binary"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"holdfast.internal/delivery"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
)

var hookTopic = sns.TopicKey{Account: queue.Account, Name: "hooks"}

// subscribeHook creates and confirms a raw HTTP subscription that uses the test queue as its dead-letter queue.
func subscribeHook(t *testing.T, n *Node, number byte, policy string) sns.SubscriptionKey {
	t.Helper()
	c := sns.Subscribe{
		Topic: hookTopic, Subscription: sns.SubscriptionID{number}, Token: sns.Token{number},
		Protocol: sns.HTTP, Endpoint: fmt.Sprint("http://me:secret@127.0.0.1/", number),
		Attributes: []sns.Attribute{
			{Name: sns.RawMessageDelivery, Value: "true"},
			{Name: sns.DeliveryPolicy, Value: policy},
			{Name: sns.RedrivePolicy, Value: `{"deadLetterTargetArn":"arn:aws:sqs:us-east-1:` + queue.Account + ":" + queue.Name + `"}`},
		},
	}
	do(t, n, sns.CreateTopic{Topic: hookTopic})
	do(t, n, c)
	do(t, n, sns.ConfirmSubscription{Topic: hookTopic, Token: c.Token})
	return sns.SubscriptionKey{Topic: hookTopic, ID: c.Subscription}
}

// publishNumbers publishes count messages whose texts are consecutive numbers, starting at first.
func publishNumbers(t *testing.T, n *Node, first, count int) {
	t.Helper()
	for end := first + count; first < end; {
		c := sns.PublishBatch{Topic: hookTopic}
		var bodies [][]byte
		for ; first < end && len(bodies) < sns.MaxBatchEntries; first++ {
			m := sns.Message{TopicARN: sns.TopicARN("us-east-1", hookTopic), Text: fmt.Append(nil, first)}
			binary.BigEndian.PutUint64(m.ID[8:], uint64(first))
			c.Entries, bodies = append(c.Entries, sns.PublishEntry{MessageID: m.ID}), append(bodies, sns.AppendMessage(nil, &m))
		}
		do(t, n, c, bodies...)
	}
}

// hookPost is a notification as the endpoint saw it.
type hookPost struct {
	began time.Time
	by    int // index of the node that sent the notification
}

// hooks fakes all HTTP endpoints of a cluster. Each call returns after hookTime.
type hooks struct {
	accepts func() bool

	mu    sync.Mutex
	posts map[string][]hookPost // by message id
}

const hookTime = 50 * time.Millisecond

// startWithHooks starts three nodes that deliver to fake endpoints, and creates the test queue.
func startWithHooks(t *testing.T, accepts func() bool) (*nodes, *hooks) {
	t.Helper()
	c, h := newNodes(t, 3), &hooks{accepts: accepts, posts: map[string][]hookPost{}}
	for i := range c.configs {
		c.configs[i].SnapshotEntries = 200
		c.configs[i].Site.Ports = []string{fmt.Sprint("127.0.0.1:", 100+i)}
		c.configs[i].callEndpoint = func(_ context.Context, r delivery.Request) delivery.Result { return h.call(i, &r) }
		c.start(i)
	}
	c.awaitReady()
	createQueue(t, c.list[c.awaitLeader()])
	return c, h
}

func (h *hooks) call(node int, r *delivery.Request) delivery.Result {
	if r.Type != "Notification" {
		return delivery.Result{Class: delivery.Delivered}
	}
	defer time.Sleep(hookTime)
	h.mu.Lock()
	defer h.mu.Unlock()
	h.posts[r.MessageID] = append(h.posts[r.MessageID], hookPost{time.Now(), node})
	if h.accepts() {
		return delivery.Result{Class: delivery.Delivered, Status: 200}
	}
	return delivery.Result{Class: delivery.Retryable, Status: 500}
}

func (h *hooks) of(message int) []hookPost {
	var id sns.MessageID
	binary.BigEndian.PutUint64(id[8:], uint64(message))
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.Clone(h.posts[id.String()])
}

// replaceLeader kills the leader, restarts it once another node leads, and returns the time of the kill.
func (c *nodes) replaceLeader() time.Time {
	c.t.Helper()
	old, at := c.awaitLeader(), time.Now()
	c.kill(old)
	c.awaitLeader()
	c.start(old)
	c.awaitReady()
	return at
}

func jobCount(n *Node) (jobs int) {
	n.machine.View(func(v raftfsm.View) { jobs = v.Topics().JobCount() })
	return jobs
}

func (c *nodes) awaitNoJobs() {
	c.t.Helper()
	c.await("no jobs", 5*time.Minute, func() bool { return jobCount(c.list[c.awaitLeader()]) == 0 })
}

// followsSchedule reports whether the number and spacing of posts match the retry delays. A POST that was in progress
// when a leader was killed may have been repeated.
func followsSchedule(posts []hookPost, delays []time.Duration, kills []time.Time) bool {
	if len(posts) < 2 {
		return len(posts) == 1 && len(delays) == 0
	}
	ended := posts[0].began.Add(hookTime)
	open := slices.ContainsFunc(kills, func(kill time.Time) bool {
		return !kill.Before(posts[0].began) && kill.Before(ended.Add(5*time.Millisecond)) && kill.Before(posts[1].began)
	})
	return open && followsSchedule(posts[1:], delays, kills) ||
		len(delays) > 0 && posts[1].began.Sub(ended) >= delays[0] && followsSchedule(posts[1:], delays[1:], kills)
}

// The test kills leaders during and after each attempt of a retry policy that has all four phases, while older messages
// are in later phases.
func TestSchedulesOutliveLeaders(t *testing.T) {
	t.Parallel()
	rounds := testenv.Size(t, 14, 50, 50)
	delays := []time.Duration{0, time.Second, time.Second, 2 * time.Second, 3 * time.Second, 3 * time.Second}
	synctest.Test(t, func(t *testing.T) {
		c, h := startWithHooks(t, func() bool { return false })
		subscribeHook(t, c.list[0], 1, `{"healthyRetryPolicy":{"minDelayTarget":1,"maxDelayTarget":3,"numRetries":6,`+
			`"numNoDelayRetries":1,"numMinDelayRetries":1,"numMaxDelayRetries":1}}`)
		var kills []time.Time
		for round := range rounds {
			publishNumbers(t, c.list[c.awaitLeader()], round, 1)
			c.await("the attempt", time.Minute, func() bool { return len(h.of(round)) > round%7 })
			time.Sleep(time.Duration(round%2) * 2 * hookTime)
			kills = append(kills, c.replaceLeader())
		}
		c.awaitNoJobs()
		repeated := 0
		for message := range rounds {
			repeated += len(h.of(message)) - 7
			if !followsSchedule(h.of(message), delays, kills) {
				t.Errorf("message %d: posts %v do not follow the schedule; kills at %v", message, h.of(message), kills)
			}
		}
		if dead := c.stored(); dead != rounds || repeated == 0 {
			t.Errorf("got %d dead letters and %d repetitions, want %d and some", dead, repeated, rounds)
		}
	})
}

// Story 31: the leader dies between a POST and its response. The next leader dies while 1,000 retries are pending.
func TestWaitingRetriesOutliveLeaders(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		back := time.Now().Add(90 * time.Second)
		c, h := startWithHooks(t, func() bool { return time.Now().After(back) })
		subscribeHook(t, c.list[0], 1, `{"healthyRetryPolicy":{"minDelayTarget":90,"maxDelayTarget":90,"numRetries":1}}`)
		publishNumbers(t, c.list[c.leader()], 0, 1000)
		c.await("a post", time.Second, func() bool { return len(h.of(0)) > 0 })
		kills := []time.Time{c.replaceLeader()}
		time.Sleep(time.Minute)
		waiting := sns.JobQuery{State: sns.JobWaiting, Limit: 2000}
		before := c.list[c.leader()].Jobs(waiting).Jobs
		c.replaceLeader()
		if after := c.list[c.leader()].Jobs(waiting).Jobs; len(before) != 1000 || !slices.Equal(before, after) {
			t.Errorf("%d jobs waited, and %d do at the next leader; want the same 1000", len(before), len(after))
		}
		c.awaitNoJobs()
		for message := range 1000 {
			if !followsSchedule(h.of(message), []time.Duration{90 * time.Second}, kills) {
				t.Fatalf("message %d: posts %v do not follow the schedule; kill at %v", message, h.of(message), kills)
			}
		}
		if delivered := c.list[c.leader()].JobCensus()[0].Delivered; delivered != 1000 {
			t.Errorf("got %d delivered, want 1000", delivered)
		}
	})
}

func TestIsolatedLeaderStopsCalling(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, h := startWithHooks(t, func() bool { return true })
		old := c.leader()
		subscribeHook(t, c.list[old], 1, `{"throttlePolicy":{"maxReceivesPerSecond":20}}`)
		publishNumbers(t, c.list[old], 0, 100)
		c.isolate(old)
		synctest.Wait()
		c.list[old].group.lease.proven.Add(-int64(leaseLength)) // expire the lease, as after a process pause that Raft has not noticed
		end := time.Now()
		c.awaitNoJobs()
		c.heal()
		for message := range 100 {
			late := func(p hookPost) bool { return p.by == old && p.began.After(end) }
			if posts := h.of(message); len(posts) == 0 || slices.ContainsFunc(posts, late) {
				t.Errorf("message %d: got posts %v; the lease of node %d ended at %v", message, posts, old, end)
			}
		}
	})
}

func TestMembersTellTheirPorts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, _ := startWithHooks(t, nil)
		time.Sleep(time.Second)
		c.kill(2)
		time.Sleep(10 * time.Second)
		want := []string{"127.0.0.1:100", "127.0.0.1:101", "127.0.0.1:102", "n1:1", "n2:1", "n3:1"}
		if got := slices.Sorted(slices.Values(c.list[0].site().Ports)); !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	})
}

// Failures are logged once a minute per subscription. A topic that enables delivery logging gets a line per delivery.
func TestFailuresAreLogged(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log logBuffer
		config := bubbleConfig()
		config.Logger = slog.New(slog.NewTextHandler(&log, nil))
		config.callEndpoint = func(_ context.Context, r delivery.Request) delivery.Result {
			if r.Type != "Notification" || string(r.Body) == "0" {
				return delivery.Result{Class: delivery.Delivered, Status: 200}
			}
			return delivery.Result{Class: delivery.Permanent, Status: 403, Cause: delivery.Answered, Detail: "echo of " + string(r.Body)}
		}
		n := start(t, config)
		subscribeHook(t, n, 1, "")
		for _, name := range []sns.AttributeName{"HTTPSuccessFeedbackRoleArn", "SQSFailureFeedbackRoleArn"} {
			do(t, n, sns.SetTopicAttributes{Topic: hookTopic, Attribute: sns.Attribute{Name: name, Value: "role"}})
		}
		for i := range byte(20) {
			elsewhere := fmt.Sprint("arn:aws:sqs:eu-west-1:000000000000:q", i)
			do(t, n, sns.Subscribe{Topic: hookTopic, Subscription: sns.SubscriptionID{2, i}, Protocol: sns.SQS, Endpoint: elsewhere, Owner: hookTopic.Account})
		}
		for message := range 5 {
			publishNumbers(t, n, message, 1)
			time.Sleep(5 * time.Second)
		}
		for text, want := range map[string]int{
			`status=403 permanent=true detail="withheld`: 1, `reason="permanent failure"`: 1, `reason="queue is in another region`: 20,
			"status=SUCCESS": 1, "status=FAILURE": 100, "secret": 0, "echo of": 0, "127.0.0.1/": 0, "endpoint=http://127.0.0.1 ": 1,
		} {
			if got := strings.Count(log.String(), text); got != want {
				t.Errorf("got %d lines with %s, want %d", got, text, want)
			}
		}
	})
}
