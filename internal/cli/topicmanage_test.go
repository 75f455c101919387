package cli

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/cli/adminclient"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/cli/queuecmd"
)

const noSubscription = ":5fea7756-0ea4-451a-a703-a558b933e274"

func TestManagingDeliveries(t *testing.T) {
	t.Parallel()
	tellStories(t, serveStories(t), map[string]func(*story){
		"retry and drop":  testRetryAndDrop,
		"pause and pages": testPauseAndPages,
		"running":         testRunningJob,
		"redrive":         testSubscriptionRedrive,
		"cancelled":       testCancelledRedrive,
		"subscribed anew": testRedriveFromPredecessor,
		"paused redrive":  testCancelPausedRedrive,
		"dropped jobs":    testDroppedJobsAreLogged,
		"open breaker":    testOpenBreakerIsShown,
		"refusals":        testManagingErrors,
		"own admin port":  testRefusedAddress,
	})
}

func testRetryAndDrop(s *story) {
	h, arn := s.confirmedWebhook("DeliveryPolicy", retries(1, 3000))
	h.respond(http.StatusServiceUnavailable, "back soon")
	for i := range 4 {
		s.publish(fmt.Sprint(i))
	}
	s.await("four failures", func() bool { return s.subscription(arn).Failures == 4 })
	s.equal("attempts", h.notifications(), 4)
	jobs := s.jobs()
	s.contains(s.run(0, "jobs", arn, "--state", "waiting"), h.URL, "503 back soon", jobs[3].ID, cmdutil.TimeText(jobs[3].NextAttemptMS))
	s.equal("due", s.run(0, "jobs", arn, "--state", "due"), "no pending deliveries\n")
	s.equal("metric", s.metric("jobs"), "4")
	s.equal("counted in /status", decode[admin.Status](s, s.look("/status")).Totals.JobsWaiting >= 4, true)

	h.respond(http.StatusOK, "")
	s.run(0, "drop", jobs[0].ID)
	s.contains(s.run(1, "drop", jobs[0].ID), "there is no such pending delivery")
	s.run(0, "retry", jobs[2].ID)
	s.equal("retried", next(s, h.posts).envelope.Message, "2")
	s.await("two jobs", func() bool { return len(s.jobs()) == 2 })
	s.equal("answer", s.run(0, "retry", "--subscription", arn, "--json"), `{"jobs":2}`+"\n")
	s.equal("dead letters", s.deadLetters(), 0)
	s.equal("the others", h.notifications(), 2)
	s.equal("dropped", s.metric("dropped_jobs_total"), "1")
}

func testPauseAndPages(s *story) {
	paused, arn := s.confirmedWebhook()
	s.confirmedWebhook()
	s.run(0, "pause", arn)
	for range 5 {
		s.publish("m")
	}
	s.await("the deliveries to the other", func() bool { return len(s.jobs()) == 5 })
	s.equal("while paused", paused.notifications(), 0)
	s.contains(s.run(0, "subscriptions", s.name), " paused ", "pending deliveries: 5")
	s.equal("by name", s.run(0, "jobs", s.name), s.run(0, "jobs", s.topic))
	first := decode[admin.JobPage](s, s.run(0, "jobs", s.topic, "--limit", "3", "--json"))
	rest := decode[admin.JobPage](s, s.run(0, "jobs", s.topic, "--after", first.Next, "--json"))
	s.equal("first page", len(first.Jobs), 3)
	s.equal("both pages", fmt.Sprint(append(first.Jobs, rest.Jobs...)), fmt.Sprint(s.jobs()))
	s.contains(s.run(0, "jobs", s.topic, "--limit", "3"), "more: --after "+first.Next)
	s.run(0, "resume", arn)
	s.settle()
	s.equal("after resume", paused.notifications(), 5)
}

func testRunningJob(s *story) {
	h, arn := s.confirmedWebhook()
	h.handle(func(http.ResponseWriter, *http.Request) { <-s.Context().Done() })
	s.publish("m")
	next(s, h.posts)
	s.contains(s.run(0, "jobs", "--state", "running"), arn+"/")
}

func testSubscriptionRedrive(s *story) {
	h, arn := s.confirmedWebhook()
	h.respond(http.StatusNotFound, "")
	refused := map[string]bool{}
	for range 4 {
		s.publish("m")
		refused[next(s, h.posts).body] = true
	}
	s.settle()
	send(s.T, s.broker, s.name, "somebody else's")
	h.respond(http.StatusOK, "")
	began := time.Now()
	s.contains(s.run(0, "redrive", arn, "--rate", "2"), "4 moved\n")
	s.equal("slowed by the rate", time.Since(began) > 900*time.Millisecond, true)
	for range 4 {
		delete(refused, next(s, h.posts).body)
	}
	s.equal("not posted again as they were", len(refused), 0)
	s.equal("left in the queue", s.deadLetters(), 1)
}

func testCancelledRedrive(s *story) {
	h, arn := s.confirmedWebhook()
	h.respond(http.StatusNotFound, "")
	s.publish("m")
	s.settle()
	s.run(0, "pause", arn) // pausing keeps the redrive from finishing
	said := make(chan string, 1)
	go func() { said <- s.run(1, "redrive", arn) }()
	s.await("the start", func() bool { return decode[admin.RedriveProgress](s, s.look("/subscriptions/"+arn+"/redrive")).Running })
	s.run(0, "redrive", arn, "--cancel")
	s.contains(next(s, said), "0 moved", "1 message remains in queue "+s.name, "the redrive was cancelled")
	s.equal("left in the queue", s.deadLetters(), 1)
}

func testRedriveFromPredecessor(s *story) {
	wrong, old := s.confirmedWebhook()
	neighbour, _ := s.confirmedWebhook()
	wrong.respond(http.StatusNotFound, "")
	neighbour.respond(http.StatusNotFound, "")
	s.publish("m")
	s.settle()
	right, arn := s.confirmedWebhook()
	s.contains(s.run(0, "redrive", arn), "0 moved", "2 skipped: not from this subscription", "--former")
	s.contains(s.run(1, "redrive", arn, "--former", old), "still exists")
	snsCall(s.T, s.broker, "Unsubscribe", "SubscriptionArn", old)
	s.contains(s.run(1, "redrive", arn, "--former", s.topic+"x"+noSubscription), "of the same topic")
	s.contains(s.run(0, "redrive", arn, "--former", old), "1 moved", "1 skipped")
	s.equal("redriven", next(s, right.posts).envelope.Message, "m")
	s.equal("left in the queue", s.deadLetters(), 1)
}

func testCancelPausedRedrive(s *story) {
	_, arn := s.confirmedWebhook()
	s.contains(s.run(1, "redrive", arn, "--cancel"), "no redrive is running")
	s.run(0, "pause", arn)
	route := "/subscriptions/" + arn + "/redrive"
	s.must(adminclient.Call(s.Context(), http.MethodPost, s.broker.Admin+route, nil, adminclient.QueueTimeout, new(admin.Committed)))
	s.contains(queuecmd.ProgressText(new(decode[admin.RedriveProgress](s, s.look(route))), "topic"), "paused")
	s.equal("answer", s.run(0, "redrive", arn, "--cancel"), "0 moved, then cancelled\n")
}

func testDroppedJobsAreLogged(s *story) {
	_, first := s.confirmedWebhook()
	_, second := s.confirmedWebhook()
	s.run(0, "pause", first)
	s.run(0, "pause", second)
	s.publish("m")
	snsCall(s.T, s.broker, "Unsubscribe", "SubscriptionArn", first)
	snsCall(s.T, s.broker, "DeleteTopic", "TopicArn", s.topic)
	waitForLog(s.T, s.broker, "pending deliveries were dropped with their subscription")
	waitForLog(s.T, s.broker, "pending deliveries were dropped with their topic")
}

func testOpenBreakerIsShown(s *story) {
	h, arn := s.confirmedWebhook("DeliveryPolicy", retries(1, 3000))
	h.respond(http.StatusServiceUnavailable, "")
	for n := uint32(1); n <= 5; n++ {
		s.publish("m")
		s.await("the failure", func() bool { return s.subscription(arn).Failures == n })
		s.equal("shown as open", strings.Contains(s.run(0, "jobs", arn), "circuit breaker is open"), n == 5)
	}
}

func testManagingErrors(s *story) {
	missing := s.topic + noSubscription
	for _, args := range [][]string{
		{"jobs", missing},
		{"pause", missing},
		{"resume", missing},
		{"redrive", missing},
		{"redrive", missing, "--cancel"},
		{"retry", "--subscription", missing},
	} {
		s.contains(s.run(1, args...), "there is no such subscription")
	}
	s.contains(s.run(1, "jobs", s.topic+"x"), "there is no such topic")
	s.contains(s.run(1, "pause", strings.Replace(missing, "us-east-1", "eu-west-1", 1)), "the region of this cluster is us-east-1")
	_, bare := s.confirmedWebhook("RedrivePolicy", "{}")
	s.contains(s.run(1, "redrive", bare), "dead-letter queue")
	for _, args := range [][]string{
		{"jobs", testQueueARN("q")},
		{"jobs", "--state", "late"},
		{"jobs", "--limit", "0"},
		{"pause", s.topic},
		{"drop", "7"},
		{"retry"},
		{"retry", missing + "/1", "--subscription", missing},
		{"redrive", missing, "--rate", "0"},
	} {
		s.run(2, args...)
	}
}

func testRefusedAddress(s *story) {
	arn := s.subscribe("http", s.broker.Admin+"/status")
	s.settle()
	s.contains(s.subscription(arn).LastFailure.Detail, "admin port")
	s.contains(s.look("/metrics"), "holdfast_sns_refused_addresses_total 1\n")
}

// A follower that has not yet applied the start of a redrive still reports the previous one, which the CLI must ignore.
func TestRedriveAtNodeThatIsBehind(t *testing.T) {
	responses := []string{`{"index":7}`, `{"applied":6,"moved":99}`, `{"applied":7,"running":true}`, `{"applied":8,"moved":2,"failure":"gone"}`}
	var asked atomic.Int32
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !strings.HasSuffix(r.URL.Path, "/redrive") {
			http.NotFound(w, r)
			return
		}
		_, _ = fmt.Fprint(w, responses[asked.Add(1)-1])
	}))
	defer node.Close()
	got := command(t, 1, "topic", "redrive", testTopicARN+noSubscription, "--admin", node.URL)
	if !strings.HasPrefix(got, "2 moved\n") || !strings.Contains(got, "the redrive failed: gone") {
		t.Errorf("got %s", got)
	}
}
