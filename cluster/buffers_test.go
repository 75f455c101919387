package cluster

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/poison"
)

// Commands are forwarded, retried and abandoned while the leader is isolated, and their buffers are recycled.
func TestLargeCommandsSurviveRetriesAndAbandonment(t *testing.T) {
	overwrite := poison.Start(t)
	inCluster(t, func(t *testing.T, c *nodes) {
		var senders sync.WaitGroup
		var mu sync.Mutex
		acknowledged := map[string]bool{} // by body; false if the outcome is an error
		sendThroughAll := func(round string, timeout time.Duration) {
			for i, n := range c.list {
				senders.Go(func() {
					ctx, cancel := context.WithTimeout(t.Context(), timeout)
					defer cancel()
					unit := fmt.Sprint(round, i)
					body := strings.Repeat(unit, 2*maxPooledCommand/len(unit))
					command, content := sendMessage(body, 0)
					outcome, err := n.Do(ctx, command, content)
					clear(content)
					overwrite()
					mu.Lock()
					defer mu.Unlock()
					acknowledged[body] = err == nil && outcome.Err == nil
				})
			}
		}
		sendThroughAll("healthy", time.Minute)
		senders.Wait()
		c.isolate(c.awaitLeader())
		sendThroughAll("retried", time.Minute)
		sendThroughAll("abandoned", 10*time.Millisecond)
		time.Sleep(3 * time.Second)
		c.heal()
		senders.Wait()

		leader := c.list[c.awaitLeader()]
		for range c.stored() {
			body := bodyOf(t, receive(t, leader, 0).Messages[0])
			if _, sent := acknowledged[body]; !sent {
				t.Errorf("got %.40s, which was not sent or was already received", body)
			}
			delete(acknowledged, body)
		}
		for body, ok := range acknowledged {
			if ok || !strings.HasPrefix(body, "abandoned") {
				t.Errorf("%.40s is missing; acknowledged: %v", body, ok)
			}
		}
	})
}
