package cluster

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"holdfast.internal/cluster/line"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// asked is the result of a send that ask started.
type asked struct {
	outcome raftfsm.Outcome
	err     error
	took    time.Duration
}

// ask sends a message through n in the background, and returns a channel for the result.
func ask(t *testing.T, n *Node, body string) <-chan asked {
	t.Helper()
	command, content := sendMessage(body, 0)
	response := make(chan asked, 1)
	began := time.Now()
	go func() {
		outcome, err := n.Do(t.Context(), command, content)
		response <- asked{outcome, err, time.Since(began)}
	}()
	return response
}

// others returns the indexes of the two nodes other than i in a three-node cluster.
func (c *nodes) others(i int) (int, int) { return (i + 1) % 3, (i + 2) % 3 }

// A send is stored exactly once, whatever happens to the leader between the request and the response.
func TestSendIsStoredOnce(t *testing.T) {
	for _, test := range []struct {
		name string
		// at starts a send and injects the fault. It gets the indexes of the leader and both followers.
		at func(t *testing.T, c *nodes, leader, one, other int) <-chan asked
		// before is true if the response must come from an entry appended before the leader changed.
		before bool
	}{
		{
			name: "leader dies before it is asked",
			at: func(t *testing.T, c *nodes, leader, one, _ int) <-chan asked {
				c.kill(leader)
				return ask(t, c.list[one], "m")
			},
		},
		{
			name: "leader has appended, and reaches nobody",
			at: func(t *testing.T, c *nodes, leader, one, other int) <-chan asked {
				c.cut(leader, one)
				c.cut(leader, other)
				return ask(t, c.list[one], "m")
			},
		},
		{
			name: "leader has committed, and the answer is lost",
			at: func(t *testing.T, c *nodes, leader, one, _ int) <-chan asked {
				c.cut(leader, one)
				response := ask(t, c.list[one], "m")
				time.Sleep(250 * time.Millisecond)
				c.kill(leader)
				return response
			},
			before: true,
		},
		{
			name: "leader is asked by its own client, and cut off at once",
			at: func(t *testing.T, c *nodes, leader, _, _ int) <-chan asked {
				c.isolate(leader)
				response := ask(t, c.list[leader], "m")
				time.Sleep(3 * time.Second)
				c.heal()
				return response
			},
		},
		{
			name: "leader has committed, its own client is answered by the next one",
			at: func(t *testing.T, c *nodes, leader, one, other int) <-chan asked {
				c.cut(one, leader) // entries reach the followers, but their acknowledgments are lost
				c.cut(other, leader)
				response := ask(t, c.list[leader], "m")
				time.Sleep(3 * time.Second)
				c.heal()
				return response
			},
			before: true,
		},
		{
			name: "leader hands over",
			at: func(t *testing.T, c *nodes, leader, one, _ int) <-chan asked {
				response := ask(t, c.list[one], "m")
				c.stop(leader)
				return response
			},
		},
	} {
		t.Run(test.name, func(t *testing.T) {
			inCluster(t, func(t *testing.T, c *nodes) {
				leader := c.leader()
				one, other := c.others(leader)
				last := c.list[one].group.raft.Load().LastIndex()
				got := <-test.at(t, c, leader, one, other)
				if got.err != nil || got.outcome.Err != nil {
					t.Fatalf("got %v, %v", got.err, got.outcome.Err)
				}
				if got.took > 5*time.Second {
					t.Errorf("took %v", got.took)
				}
				c.heal()
				if stored := c.stored(); stored != 1 {
					t.Errorf("got %d messages, want 1", stored)
				}
				if before := got.outcome.Index <= last+3; before != test.before && test.before {
					t.Errorf("answered by entry %d, want one that was in the log before the leader changed (%d and on)", got.outcome.Index, last)
				}
			})
		})
	}
}

// On an isolated leader, a command already in the log has an unknown outcome. A later one is certainly not executed.
func TestOutcomeOfCutOffLeader(t *testing.T) {
	inCluster(t, func(t *testing.T, c *nodes) {
		leader := c.leader()
		c.isolate(leader)
		first := ask(t, c.list[leader], "first")
		time.Sleep(2 * time.Second)
		second := ask(t, c.list[leader], "second")
		for name, want := range map[string]error{"first": ErrOutcomeUnknown, "second": ErrNoLeader} {
			response := first
			if name == "second" {
				response = second
			}
			got := <-response
			if !errors.Is(got.err, want) || got.took > 11*time.Second {
				t.Errorf("%s: got %v after %v, want %v", name, got.err, got.took, want)
			}
		}
		c.heal()
		c.awaitReady()
		c.awaitApplied()
		if stored := c.stored(); stored != 0 {
			t.Errorf("got %d messages: what nobody waits for any more was stored", stored)
		}
	})
}

// A follower that has lost both other nodes fails a send with ErrNoLeader.
func TestOutcomeWithoutMajority(t *testing.T) {
	inCluster(t, func(t *testing.T, c *nodes) {
		leader := c.leader()
		one, other := c.others(leader)
		c.kill(leader)
		c.kill(other)
		if got := <-ask(t, c.list[one], "m"); !errors.Is(got.err, ErrNoLeader) || got.took > 11*time.Second {
			t.Errorf("got %v after %v, want %v", got.err, got.took, ErrNoLeader)
		}
		began := time.Now()
		_, err := c.list[one].Receive(t.Context(), receiveOne(time.Minute), 2*time.Second, nil)
		if took := time.Since(began); !errors.Is(err, ErrNoLeader) || took < 6*time.Second || took > 8*time.Second {
			t.Errorf("receive: got %v after %v, want %v after 7s", err, took, ErrNoLeader)
		}
	})
}

// A caller whose deadline is longer than the request timeout gets an error at the request timeout, instead of waiting
// on a leader that rejects the request.
func TestPatientCallerHasItsDeadline(t *testing.T) {
	inCluster(t, func(t *testing.T, c *nodes) {
		leader := c.leader()
		one, _ := c.others(leader)
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		c.isolate(one)
		time.AfterFunc(15*time.Second, c.heal)
		began := time.Now()
		_, err := c.list[one].Do(ctx, sqs.CreateQueue{Queue: queue})
		if took := time.Since(began); err == nil || took > 11*time.Second {
			t.Errorf("got %v after %v, want an error after 10s", err, took)
		}
		time.Sleep(10 * time.Second)
	})
}

// An isolated leader never contradicts what the majority has committed since the cut. An empty receive is at most as
// stale as the leader lease is long.
func TestCutOffLeaderGivesNoStaleResponse(t *testing.T) {
	inCluster(t, func(t *testing.T, c *nodes) {
		old := c.leader()
		c.isolate(old)
		cut := time.Now()
		ctx, cancel := context.WithTimeout(t.Context(), 4*time.Second)
		defer cancel()
		var clients sync.WaitGroup
		for _, wait := range []time.Duration{0, 100 * time.Millisecond, time.Second} {
			clients.Go(func() {
				for ctx.Err() == nil {
					began := time.Now()
					d, err := c.list[old].Receive(ctx, receiveOne(time.Minute), wait, nil)
					if err == nil && ctx.Err() == nil && began.Sub(cut) > leaseLength {
						t.Errorf("a receive that began %v after the cut got %+v after %v", began.Sub(cut), d, time.Since(began))
					}
					time.Sleep(10 * time.Millisecond)
				}
			})
		}
		clients.Go(func() {
			outcome, err := c.list[old].Do(ctx, sqs.GetQueueAttributes{Queue: queue})
			if err == nil {
				t.Errorf("got %+v from a leader that is cut off", outcome)
			}
		})
		one, _ := c.others(old)
		send(t, c.list[one], "m", 0)
		clients.Wait()
		c.heal()
		if d := receive(t, c.list[old], time.Second); len(d.Messages) != 1 || d.Messages[0].ReceiveCount != 1 {
			t.Errorf("after the heal: got %+v, want the message for the first time", d.Messages)
		}
	})
}

// If the response to a receive is lost, the retry returns the same message and the receive is counted once.
func TestReceiveIsExecutedOnce(t *testing.T) {
	for _, wait := range []time.Duration{0, 10 * time.Second} {
		inCluster(t, func(t *testing.T, c *nodes) {
			leader := c.leader()
			one, _ := c.others(leader)
			send(t, c.list[leader], "m", 0)
			c.cut(leader, one)
			got := make(chan Delivery, 1)
			go func() { got <- receive(t, c.list[one], wait) }()
			time.Sleep(250 * time.Millisecond)
			c.kill(leader)
			d := <-got
			if len(d.Messages) != 1 || d.Messages[0].ReceiveCount != 1 || bodyOf(t, d.Messages[0]) != "m" {
				t.Errorf("wait %v: got %+v, want the message, received once", wait, d.Messages)
			}
			c.heal()
		})
	}
}

// A receive that may have been executed in an expired session is not retried forever, because its result is gone.
func TestReceiveOfForgottenSession(t *testing.T) {
	inCluster(t, func(t *testing.T, c *nodes) {
		for i, n := range c.list {
			ended := newSession()
			r := clientReceive{
				gateway: n.gateway, numbering: numbering{session: ended, origin: ended.begin(nil), maybe: true},
				Poll: line.Poll{Command: receiveOne(time.Minute)}, limit: 20 * time.Second, began: n.config.Elapsed(),
			}
			began := time.Now()
			_, err := r.run(t.Context())
			if took := time.Since(began); !errors.Is(err, ErrOutcomeUnknown) || took > time.Second {
				t.Errorf("node %d: got %v after %v, want %v at once", i, err, took, ErrOutcomeUnknown)
			}
		}
	})
}

// A long poll through a follower gets a response even if the leader dies after executing the receive.
func TestPollThatHadItsTurn(t *testing.T) {
	inCluster(t, func(t *testing.T, c *nodes) {
		leader := c.leader()
		one, other := c.others(leader)
		got := make(chan Delivery, 1)
		var hasTurn atomic.Bool
		go func() {
			d, err := c.list[one].Receive(t.Context(), receiveOne(30*time.Second), 20*time.Second, func() bool {
				if hasTurn.Load() {
					c.cut(leader, one)
				}
				return true
			})
			if err != nil {
				t.Error(err)
			}
			got <- d
		}()
		time.Sleep(1500 * time.Millisecond)
		hasTurn.Store(true)
		send(t, c.list[other], "m", 0)
		time.Sleep(250 * time.Millisecond)
		c.kill(leader)
		d := <-got
		if len(d.Messages) != 1 || d.Messages[0].ReceiveCount != 1 {
			t.Errorf("got %+v, want the message, received once", d.Messages)
		}
		c.heal()
	})
}

func TestClientThatLeavesFollowerConsumesNothing(t *testing.T) {
	for _, after := range []time.Duration{5 * time.Second, time.Hour} {
		inCluster(t, func(t *testing.T, c *nodes) {
			follower := c.list[c.follower()]
			left := make(chan Delivery, 1)
			began := time.Now()
			var gone atomic.Bool
			go func() {
				d, err := follower.Receive(t.Context(), receiveOne(30*time.Second), 20*time.Second, func() bool {
					return !gone.Load() && time.Since(began) < after
				})
				if err != nil {
					t.Error(err)
				}
				left <- d
			}()
			time.Sleep(6500 * time.Millisecond)
			if noticed := len(left) == 1; noticed != (after < time.Hour) {
				t.Errorf("after %v: the client's leaving was noticed: %v", after, noticed)
			}
			gone.Store(true) // the client disconnects just before its poll could receive
			send(t, follower, "for somebody else", 0)
			d := receive(t, follower, 2*time.Second)
			if len(d.Messages) != 1 || d.Messages[0].ReceiveCount != 1 {
				t.Errorf("got %+v, want the message with receive count 1", d.Messages)
			}
			if d := <-left; len(d.Messages) != 0 {
				t.Errorf("got %+v for a client that has left", d)
			}
			if parked := c.list[c.leader()].line.Parked(); parked != 0 {
				t.Errorf("%d receives still stand in line", parked)
			}
		})
	}
}

func TestContextEndsWaitThroughFollower(t *testing.T) {
	inCluster(t, func(t *testing.T, c *nodes) {
		ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
		defer cancel()
		began := time.Now()
		d, err := c.list[c.follower()].Receive(ctx, receiveOne(30*time.Second), 20*time.Second, nil)
		if err != nil || len(d.Messages) > 0 || time.Since(began) != 3*time.Second {
			t.Errorf("got %+v, %v after %v; want an empty answer after 3s", d, err, time.Since(began))
		}
		synctest.Wait()
		if parked := c.list[c.leader()].line.Parked(); parked != 0 {
			t.Errorf("%d receives still stand in line", parked)
		}
	})
}

// A draining node responds to its own clients' long polls. Polls made through other nodes keep waiting.
func TestDrainRespondsToOwnClients(t *testing.T) {
	inCluster(t, func(t *testing.T, c *nodes) {
		leader := c.leader()
		one, other := c.others(leader)
		var responded [3]chan Delivery
		for i := range c.list {
			responded[i] = make(chan Delivery, 1)
		}
		for i := range c.list {
			go func() { responded[i] <- receive(t, c.list[i], 20*time.Second) }()
		}
		time.Sleep(3 * time.Second)
		c.list[one].Drain()
		c.list[leader].Drain()
		time.Sleep(10 * time.Millisecond)
		if len(responded[leader]) != 1 || len(responded[one]) != 1 {
			t.Errorf("answered: leader %d, follower %d, want both", len(responded[leader]), len(responded[one]))
		}
		c.stop(leader)
		time.Sleep(time.Second)
		if len(responded[other]) != 0 {
			t.Error("the client of a node that does not drain was answered")
		}
		send(t, c.list[other], "m", 0)
		if d := <-responded[other]; len(d.Messages) != 1 {
			t.Errorf("got %+v, want the message from the new leader", d)
		}
	})
}

// A node opens a new session when its session has ended. Here the test evicts it by opening many others.
func TestSessionIsRenewed(t *testing.T) {
	inCluster(t, func(t *testing.T, c *nodes) {
		for id := range uint64(1024) {
			if _, err := c.list[c.leader()].group.propose(t.Context(), raftfsm.OpenSession{Session: id + 1}, nil); err != nil {
				t.Fatal(err)
			}
		}
		var all sync.WaitGroup
		for i, n := range c.list {
			for j := range 10 {
				all.Go(func() { send(t, n, fmt.Sprint(i, "/", j), 0) })
			}
			all.Go(func() { receive(t, n, 0) })
		}
		all.Wait()
		if stored := c.stored(); stored != 30 {
			t.Errorf("got %d messages, want 30", stored)
		}
		c.awaitApplied()
		if sessions := c.list[0].Status().Groups[0].Sessions; sessions != 1024 {
			t.Errorf("got %d sessions, want 1024", sessions)
		}
	})
}

// Long polls move from an isolated leader to the new one. Clients of the old leader and of a follower get their message
// without an error.
func TestPollMovesFromCutOffLeader(t *testing.T) {
	inCluster(t, func(t *testing.T, c *nodes) {
		old := c.leader()
		one, other := c.others(old)
		responded := map[int]chan Delivery{old: make(chan Delivery, 1), one: make(chan Delivery, 1)}
		for i, response := range responded {
			go func() { response <- receive(t, c.list[i], 20*time.Second) }()
		}
		time.Sleep(time.Second)
		c.isolate(old)
		time.Sleep(2 * time.Second)
		send(t, c.list[other], "for the follower", 0)
		time.Sleep(100 * time.Millisecond)
		if len(responded[one]) != 1 || len((<-responded[one]).Messages) != 1 {
			t.Error("the follower's poll does not stand in the new leader's line")
		}
		c.heal()
		time.Sleep(5 * time.Second)
		send(t, c.list[other], "for the old leader", 0)
		time.Sleep(100 * time.Millisecond)
		if len(responded[old]) != 1 || len((<-responded[old]).Messages) != 1 {
			t.Error("the old leader's poll does not stand in the new leader's line")
		}
	})
}

// A long poll that has waited on a leader returns empty on time, even if there is no leader by then.
func TestPollEndsInTimeWithoutLeader(t *testing.T) {
	inCluster(t, func(t *testing.T, c *nodes) {
		old := c.leader()
		_, other := c.others(old)
		c.kill(other)
		var polls sync.WaitGroup
		for i := range c.list {
			if c.list[i] == nil {
				continue
			}
			polls.Go(func() {
				began := time.Now()
				d := receive(t, c.list[i], 5*time.Second)
				if took := time.Since(began); len(d.Messages) != 0 || took < 4900*time.Millisecond || took > 6*time.Second {
					t.Errorf("got %+v after %v, want an empty answer after 5s", d, took)
				}
			})
		}
		time.Sleep(time.Second)
		c.isolate(old)
		polls.Wait()
	})
}

// Without a valid leader lease, an empty response needs a log entry, and a long poll starts waiting only after a log
// entry has shown that the queue is empty.
func TestEmptyResponseNeedsProof(t *testing.T) {
	inBubble(t, func(t *testing.T, n *Node) {
		proven := false
		n.line.Proven = func() bool { return proven }
		for _, test := range []struct {
			proven bool
			wait   time.Duration
			want   uint64
		}{{true, 0, 0}, {false, 0, 1}, {true, 3 * time.Second, 0}, {false, 3 * time.Second, 1}} {
			proven = test.proven
			before, began := n.Metrics().Commands, time.Now()
			d := receive(t, n, test.wait)
			proposed := n.Metrics().Commands - before
			if len(d.Messages) != 0 || proposed != test.want || time.Since(began) < test.wait {
				t.Errorf("proven %v, wait %v: got %+v after %v with %d commands, want %d", test.proven, test.wait, d, time.Since(began), proposed, test.want)
			}
		}
	})
}
