package courier

import (
	"fmt"
	"testing"
	"time"

	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
)

const (
	functionARN = "arn:aws:lambda:us-east-1:" + account + ":function:"
	emulatorURL = "http://127.0.0.1:9000/2015-03-31/functions/function/invocations"
)

func (l *leader) set(name, value string) { l.do(raftfsm.SetSetting{Name: name, Value: value}) }

// count returns the number of posts to which h responded with the given status.
func (h *hook) count(status int) (n int) {
	for _, p := range h.record() {
		if p.status == status {
			n++
		}
	}
	return n
}

func TestFailingNeighboursDoNotHoldBackASubscription(t *testing.T) {
	for p, endpoint := range map[sns.Protocol]string{
		sns.HTTP: "http://127.0.0.1/hook?t=%v", sns.Email: "%v@example.test", sns.Lambda: functionARN + "f:%v",
	} {
		withLeader(t, func(t *testing.T, l *leader) {
			l.set("lambda", "f=http://127.0.0.1/f")
			for i := range 40 {
				l.subscribeTo(p, fmt.Sprintf(endpoint, i), hangs)
			}
			l.publish(20)
			time.Sleep(time.Minute)
			healthy := l.subscribeTo(p, fmt.Sprintf(endpoint, "good"), accepts)
			l.publish(20)
			time.Sleep(time.Second)
			equal(t, endpoint+": delivered", healthy.count(200), 20)
			equal(t, "its breaker is open", l.BreakerOpen(healthy.key, sns.Health{}), false)
		})
	}
}

// The subscription's circuit breaker opens. The subscription then competes with so many others for a shared limit that
// a single wait lasts longer than its whole retry schedule.
func TestWaitingForASharedLimitUsesNoRetries(t *testing.T) {
	for _, tt := range []struct {
		limit, path string
		neighbours  int
	}{{"of the endpoint", "h?%v", 200}, {"of all failing subscriptions", "%v", 1000}} {
		withLeader(t, func(t *testing.T, l *leader) {
			h := l.subscribe(fmt.Sprintf(tt.path, "own"), fails, `{"healthyRetryPolicy":{"minDelayTarget":20,"maxDelayTarget":20,"numRetries":2}}`)
			l.publish(10)
			time.Sleep(time.Second)
			for i := range tt.neighbours {
				l.subscribe(fmt.Sprintf(tt.path, i), hangs, `{"healthyRetryPolicy":{"minDelayTarget":1,"maxDelayTarget":1,"numRetries":50}}`)
			}
			l.publish(1)
			time.Sleep(4 * time.Minute)
			l.stop()
			l.start() // the new leader does not know how long the subscription has waited
			time.Sleep(3 * time.Minute)
			h.set(accepts)
			time.Sleep(5 * time.Minute)
			failures, delivered := map[int]int{}, map[int]bool{}
			for _, p := range h.record() {
				if delivered[p.message] = p.status == 200; p.status != 200 {
					failures[p.message]++
				}
			}
			for m := 1; m <= l.published; m++ {
				if !delivered[m] && failures[m] < 3 {
					t.Errorf("limit %s: message %d was dropped after %d of 3 attempts", tt.limit, m, failures[m])
				}
			}
		})
	}
}

// Waiting for a shared limit extends a delivery's deadline by at most the time waited, so dead subscriptions that
// compete for the limit do not fill the cluster with pending deliveries.
func TestBacklogOfCompetingDeadSubscriptionsIsBounded(t *testing.T) {
	withLeader(t, func(t *testing.T, l *leader) {
		const subscriptions, every = 32, 5 * time.Second // twice the endpoint's limit for failing subscriptions
		for i := range subscriptions {
			l.subscribe(fmt.Sprint("h?", i), hangs, "")
		}
		for range time.Hour / every {
			l.publish(1)
			time.Sleep(every)
		}
		if jobs, most := l.census().Jobs, subscriptions*int(6*time.Minute/every); jobs > most {
			t.Errorf("got %d pending deliveries, want at most %d", jobs, most)
		}
	})
}

func TestEmulatorGetsOneCallAtATime(t *testing.T) {
	withLeader(t, func(t *testing.T, l *leader) {
		l.set("lambda", "f="+emulatorURL+",g="+emulatorURL)
		for _, name := range []string{"f", "f:live", "g"} {
			l.subscribeTo(sns.Lambda, functionARN+name, response{200, 17 * time.Second})
		}
		l.publish(5)
		for range 15 * 17 {
			time.Sleep(time.Second)
			if running := l.Stats().Running; running > 1 {
				t.Fatalf("%d calls at a time", running)
			}
		}
		time.Sleep(time.Second)
		equal(t, "counters", l.census().JobCounters, sns.JobCounters{Attempts: 15, Delivered: 15})
	})
}

func TestFunctionConcurrencyFollowsTheSettings(t *testing.T) {
	withLeader(t, func(t *testing.T, l *leader) {
		l.set("lambda", "f=http://127.0.0.1/f")
		l.subscribeTo(sns.Lambda, functionARN+"f", response{200, time.Second})
		l.subscribeTo(sns.Lambda, functionARN+"f:live", response{200, time.Second})
		l.publish(500)
		time.Sleep(500 * time.Millisecond)
		for _, tt := range []struct {
			name, value string
			want        int
		}{
			{"lambda-concurrency", "32", 32},
			{"lambda-concurrency", "4", 4},
			{"lambda-concurrency", "4,f=40", 40},
			{"lambda-concurrency", "4,g=40", 4},
			{"lambda", "f=" + emulatorURL, 1},
		} {
			l.set(tt.name, tt.value)
			time.Sleep(3 * time.Second)
			equal(t, tt.name+" "+tt.value, l.Stats().Running, tt.want)
		}
	})
}

func TestHangingEndpointsDoNotStallAnotherAccount(t *testing.T) {
	const long = 15 * time.Minute
	for _, failing := range []bool{false, true} {
		withLeader(t, func(t *testing.T, l *leader) {
			var hooks []*hook
			for i := range maxRunning + 1 {
				hooks = append(hooks, l.subscribe(fmt.Sprint(i), response{0, long}, ""))
			}
			hooks = append(hooks, l.subscribeTo(sns.Email, "first@example.test", response{0, long})) // waits for the shared relay
			limit := maxRunning
			if failing {
				limit = maxFailingRunning
				for _, h := range hooks {
					h.set(fails)
				}
			}
			l.publish(1)
			l.do(raftfsm.Pulse{})
			time.Sleep(time.Second)
			for _, h := range hooks {
				h.set(response{0, long})
			}
			time.Sleep(30 * time.Second)
			equal(t, "running", l.Stats().Running, limit)

			l.topic = sns.TopicKey{Account: "222222222222", Name: "t"}
			l.do(sns.CreateTopic{Topic: l.topic})
			others := []*hook{l.subscribe("other", fails, ""), l.subscribeTo(sns.Email, "second@example.test", fails)}
			l.publish(1)
			time.Sleep(time.Second)
			for _, h := range others {
				equal(t, "first attempts for the other account", h.count(500), 1)
				h.set(accepts)
			}
			time.Sleep(30 * time.Second)
			for _, h := range others {
				equal(t, "retries for the other account", h.count(200), 1)
			}
		})
	}
}

func TestAccountsTakeTurnsWhenAllSlotsAreBusy(t *testing.T) {
	var q accountQueue[int]
	for i, account := range []string{"full", "a", "a", "a", "b"} {
		q.push(account, i)
	}
	var got []int
	for full := range 2 {
		for {
			i, ok := q.pop(func(account string) bool { return account != "full" || full == 1 })
			if !ok {
				break
			}
			got = append(got, i)
		}
	}
	equal(t, "order", fmt.Sprint(got), "[1 4 2 3 0]")
}
