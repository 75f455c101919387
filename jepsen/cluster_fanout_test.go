package jepsen_test

import (
	"context"
	"encoding/json"
	"net/http"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
)

// The leader is killed repeatedly during publishes to a topic with more subscriptions than one log entry can serve.
// Each queue must receive each message exactly once.
func TestClusterKillDuringPublish(t *testing.T) {
	requireAll(t)
	queues, kills := 1200, 2
	switch {
	case testenv.Long():
		queues, kills = 2000, 20
	case shortened(t):
		queues, kills = 40, 2
	}
	c := startTrio(t, "--test-mode", "--test-snapshot-entries", "500")
	b := caller{"http://cluster", &http.Client{Transport: c.balanced(), Timeout: 30 * time.Second}}
	topic := makeFanOut(t, b, queues)
	// Limit the publishes per kill. Otherwise a slow restart would add messages that slow the next restart further.
	quota := make(chan struct{}, 40)
	responded, stop := publishAlways(t, b, topic, func(ctx context.Context) {
		time.Sleep(200 * time.Millisecond)
		select {
		case <-quota:
		case <-ctx.Done():
		}
	})
	publish := func() {
		for len(quota) < cap(quota) {
			quota <- struct{}{}
		}
		time.Sleep(700 * time.Millisecond)
	}
	for i := 0; i < kills || i < 4*kills && count(responded) < fanOutLeast; i++ { // a slow machine may need extra kills to reach fanOutLeast
		publish()
		leader := c.leader()
		c.kill(leader)
		c.restart(leader)
	}
	publish()
	stop()
	c.kill(c.leader()) // a new leader must finish the remaining fan-out
	b.client.Timeout = time.Minute
	c.awaitFanOut()
	checkFanOut(t, b, queues, fanOutLeast, responded)
}

// The leader is killed while it fans out a message to 20,000 subscriptions. Each queue must receive it exactly once.
func TestClusterManySubscribers(t *testing.T) {
	testenv.RequireLong(t)
	const queues = 20_000
	c := startTrio(t, "--test-mode", "--test-snapshot-entries", "5000")
	b := caller{"http://cluster", &http.Client{Transport: c.balanced(), Timeout: time.Minute}}
	topic := makeFanOut(t, b, queues)
	responded, stop := publishAlways(t, b, topic, func(context.Context) { time.Sleep(time.Second) })
	time.Sleep(1500 * time.Millisecond)
	leader := c.leader()
	c.kill(leader)
	c.restart(leader)
	stop()
	c.awaitFanOut()
	checkFanOut(t, b, queues, 5, responded)
}

// awaitFanOut waits until every published message has been fanned out.
func (c *trio) awaitFanOut() {
	c.t.Helper()
	awaitTrue(c.t, "the end of all publishes", func() bool {
		response, err := http.Get(c.leader().Admin() + "/topics")
		if err != nil {
			c.t.Fatal(err)
		}
		defer response.Body.Close()
		var topics []struct{ Waiting int }
		err = json.NewDecoder(response.Body).Decode(&topics)
		return err == nil && len(topics) == 1 && topics[0].Waiting == 0
	})
}
