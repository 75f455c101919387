package jepsen_test

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/url"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
)

const (
	fanOutQueues = 5
	fanOutLeast  = 20 // minimum number of acknowledged publishes for a meaningful run
)

// fanOutKills returns how many times to kill the node.
func fanOutKills(t *testing.T) int {
	switch {
	case testenv.Long():
		return 50
	case shortened(t):
		return 4
	}
	return 12
}

// A publish and its fan-out are a single log entry. After a kill, a message must be in all queues or in none, every
// acknowledged message must be in all queues, and there must be no duplicates.
func TestKillDuringPublish(t *testing.T) {
	requireAll(t)
	random := rand.New(rand.NewPCG(newSeed(t), 2))
	node := startNode(t, "--test-mode", "--test-snapshot-entries", "300")
	b := caller{node.Endpoint(), http.DefaultClient}
	topic := makeFanOut(t, b, fanOutQueues)
	responded, stop := publishAlways(t, b, topic, func(context.Context) {})
	for i := 0; i < fanOutKills(t) || i < 4*fanOutKills(t) && count(responded) < fanOutLeast; i++ { // a slow machine may need extra kills to reach fanOutLeast
		time.Sleep(100*time.Millisecond + time.Duration(random.Int64N(int64(900*time.Millisecond))))
		if err := node.Kill(); err != nil {
			t.Fatal(err)
		}
		restart(t, node)
	}
	stop()
	if err := node.Kill(); err != nil { // a final restart settles the publishes in progress
		t.Fatal(err)
	}
	restart(t, node)
	checkFanOut(t, b, fanOutQueues, fanOutLeast, responded)
}

// publishAlways runs four publishers until stop is called. Each calls pause after a successful publish. The keys of
// responded are the texts of the acknowledged messages.
func publishAlways(t *testing.T, b caller, topic string, pause func(context.Context)) (responded *sync.Map, stop func()) {
	t.Helper()
	responded = &sync.Map{}
	ctx, cancel := context.WithCancel(t.Context())
	var publishers sync.WaitGroup
	for p := range 4 {
		publishers.Go(func() {
			for i := 0; ctx.Err() == nil; i++ {
				text := fmt.Sprintf("%d-%d", p, i)
				if _, err := query(b, url.Values{"Action": {"Publish"}, "TopicArn": {topic}, "Message": {text}}); err == nil {
					responded.Store(text, true)
					pause(ctx)
				} else {
					time.Sleep(5 * time.Millisecond) // the node is down
				}
			}
		})
	}
	return responded, func() {
		cancel()
		publishers.Wait()
	}
}

// count returns the number of acknowledged messages in responded.
func count(responded *sync.Map) (n int) {
	responded.Range(func(any, any) bool {
		n++
		return true
	})
	return n
}

// makeFanOut creates a topic with the given number of subscribed queues, and returns its ARN.
func makeFanOut(t *testing.T, b caller, queues int) (topic string) {
	t.Helper()
	if _, err := query(b, url.Values{"Action": {"CreateTopic"}, "Name": {"t"}}); err != nil {
		t.Fatal(err)
	}
	const account = "000000000000"
	topic = "arn:aws:sns:us-east-1:" + account + ":t"
	inParallel(t, queues, func(i int) error {
		name := fmt.Sprint("q", i)
		if _, err := sqsCall(b, "CreateQueue", map[string]any{"QueueName": name}); err != nil {
			return err
		}
		_, err := query(b, url.Values{
			"Action": {"Subscribe"}, "TopicArn": {topic}, "Protocol": {"sqs"}, "Endpoint": {"arn:aws:sqs:us-east-1:" + account + ":" + name},
			"Attributes.entry.1.key": {"RawMessageDelivery"}, "Attributes.entry.1.value": {"true"},
		})
		return err
	})
	return topic
}

// inParallel calls f for each i in [0, n), on 16 goroutines.
func inParallel(t *testing.T, n int, f func(i int) error) {
	t.Helper()
	var workers sync.WaitGroup
	var next atomic.Int64
	for range 16 {
		workers.Go(func() {
			for i := int(next.Add(1)) - 1; i < n; i = int(next.Add(1)) - 1 {
				if err := f(i); err != nil {
					t.Error(err)
					return
				}
			}
		})
	}
	workers.Wait()
	if t.Failed() {
		t.FailNow()
	}
}

// checkFanOut checks that all queues have the same messages, without duplicates, including every acknowledged message.
// least is the minimum number of acknowledged messages.
func checkFanOut(t *testing.T, b caller, queues, least int, responded *sync.Map) {
	t.Helper()
	var mu sync.Mutex
	found := map[string]int{}
	inParallel(t, queues, func(i int) error {
		texts, err := drainQueue(b, fmt.Sprint("q", i))
		mu.Lock()
		defer mu.Unlock()
		seen := map[string]bool{}
		for _, text := range texts {
			if seen[text] {
				t.Errorf("q%d has %s twice", i, text)
			}
			seen[text] = true
			found[text]++
		}
		return err
	})
	for text, n := range found {
		if n != queues {
			t.Errorf("%s is in %d of %d queues", text, n, queues)
		}
	}
	responded.Range(func(text, _ any) bool {
		if found[text.(string)] == 0 {
			t.Errorf("%s was answered, and is nowhere", text)
		}
		return true
	})
	n := count(responded)
	t.Logf("%d publishes answered, %d found", n, len(found))
	if n < least {
		t.Errorf("got %d answered publishes, which prove nothing", n)
	}
}

// drainQueue receives all messages of a queue.
func drainQueue(b caller, name string) (texts []string, err error) {
	for {
		response, err := sqsCall(b, "ReceiveMessage", map[string]any{"QueueUrl": name, "MaxNumberOfMessages": 10, "VisibilityTimeout": 3600})
		if err != nil {
			return texts, err
		}
		var received struct{ Messages []struct{ Body string } }
		if err := json.Unmarshal(response, &received); err != nil || len(received.Messages) == 0 {
			return texts, err
		}
		for _, m := range received.Messages {
			texts = append(texts, m.Body)
		}
	}
}
