package cluster

import (
	"sync"
	"testing"
	"time"
)

// An isolated or hung member has left polls in the leader's long-poll queue, ahead of a live client's poll. Only the
// first of them delays the live client, while the leader waits for the member to respond.
func TestPollsOfDeadMemberHoldUpNobody(t *testing.T) {
	for _, test := range []struct {
		name string
		dead time.Duration // how long the member has been dead when the message is sent
		want time.Duration
	}{
		{"just died", 0, turnTimeout + pingEvery},
		{"long dead", 2 * time.Second, pingEvery},
	} {
		t.Run(test.name, func(t *testing.T) {
			inCluster(t, func(t *testing.T, c *nodes) {
				leader := c.leader()
				dies, lives := c.others(leader)
				var polls sync.WaitGroup
				for range 30 {
					polls.Go(func() { receive(t, c.list[dies], 20*time.Second) })
				}
				time.Sleep(time.Second)
				polled := make(chan Delivery, 1)
				go func() { polled <- receive(t, c.list[lives], 20*time.Second) }()
				time.Sleep(time.Second)
				c.isolate(dies)
				time.Sleep(test.dead)
				send(t, c.list[leader], "m", 0)
				began := time.Now()
				if d := <-polled; len(d.Messages) != 1 || time.Since(began) > test.want {
					t.Errorf("got %d messages after %v, want one within %v", len(d.Messages), time.Since(began), test.want)
				}
				c.heal()
				polls.Wait()
			})
		})
	}
}
