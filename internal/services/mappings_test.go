package services_test

import (
	"cmp"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"holdfast.internal/cluster"
	"holdfast.internal/internal/cluster/worker"
	"holdfast.internal/internal/services"
	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/internal/services/lambda/lambdaworker"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

func (m *member) do(c raftfsm.Command, bodies ...[]byte) {
	m.t.Helper()
	outcome, err := m.node.Do(m.t.Context(), c, bodies...)
	testenv.Must(m.t, cmp.Or(err, outcome.Err))
}

// mapQueue fills a queue and maps it to the function f. It returns a getter for the mapping's statistics.
func (m *member) mapQueue(url string, messages int) func() lambdaworker.MappingStats {
	m.t.Helper()
	queue := sqs.QueueKey{Account: account, Name: "q"}
	m.do(raftfsm.SetSetting{Name: "lambda", Value: "f=" + url})
	m.do(sqs.CreateQueue{Queue: queue})
	for i := range messages {
		content := sqs.Content{MessageID: sqs.MessageID{byte(i + 1)}, Body: []byte("m")}
		m.do(sqs.SendMessageBatch{Queue: queue, Entries: []sqs.SendEntry{{MessageID: content.MessageID, Size: 1}}}, sqs.AppendContent(nil, &content))
	}
	m.do(lambda.CreateMapping{
		Key: lambda.Key{Account: account, UUID: "m"}, QueueName: queue.Name, Config: lambda.Config{Function: "f", Enabled: true, BatchSize: 1},
	})
	poller, _ := worker.Find[*lambdaworker.Poller](m.node.Workers())
	return func() lambdaworker.MappingStats { return poller.Stats().Mappings["m"] }
}

func TestMappingDoesNotFollowARedirect(t *testing.T) {
	target := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { t.Error("the redirect was followed") }))
	defer target.Close()
	function := httptest.NewServer(http.RedirectHandler(target.URL, http.StatusFound))
	defer function.Close()

	stats := startMember(t, services.All(), cluster.Config{DataDir: t.TempDir()}).mapQueue(function.URL, 1)
	await(t, "the failure", func() bool { return stats().Failed > 0 })
	if s := stats(); s.Deleted != 0 || !strings.Contains(s.LastFailureDetail, "302") {
		t.Errorf("got %+v, want a failure with status 302", s)
	}
}

func TestMappingAndSubscriptionShareTheConcurrencyOfAFunction(t *testing.T) {
	const each = 10
	var running, calls atomic.Int64
	emulator := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if running.Add(1) > 1 {
			t.Error("two calls overlap")
		}
		io.Copy(io.Discard, r.Body)
		time.Sleep(5 * time.Millisecond)
		running.Add(-1)
		calls.Add(1)
	}))
	defer emulator.Close()

	m := startMember(t, services.All(), cluster.Config{DataDir: t.TempDir()})
	topic, scope := sns.TopicKey{Account: account, Name: "t"}, m.node.Settings().ARNs()
	m.do(sns.CreateTopic{Topic: topic})
	m.do(sns.Subscribe{
		Topic: topic, Subscription: sns.SubscriptionID{1}, Protocol: sns.Lambda, Endpoint: lambda.FunctionARN(scope, account, "f"), Owner: account,
	})
	publish := func(i int) {
		message := sns.Message{TopicARN: scope.Topic(topic), Text: fmt.Append(nil, i)}
		message.ID[0] = byte(i + 1)
		m.do(sns.PublishBatch{Topic: topic, Entries: []sns.PublishEntry{{MessageID: message.ID}}}, sns.AppendMessage(nil, &message))
	}
	url := emulator.URL + "/2015-03-31/functions/function/invocations"
	m.do(raftfsm.SetSetting{Name: "lambda", Value: "f=" + url})
	publish(0) // the first publish waits for a signing key to be created
	stats := m.mapQueue(url, each)
	for i := 1; i < each; i++ {
		publish(i)
	}
	await(t, "all calls", func() bool { return calls.Load() == 2*each && stats().Deleted == each })
}
