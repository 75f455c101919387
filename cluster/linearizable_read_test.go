package cluster

import (
	"cmp"
	"errors"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"holdfast.internal/cluster/peer"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

func setTag(t *testing.T, n *Node, value string) {
	t.Helper()
	do(t, n, sqs.TagQueue{Queue: queue, Tags: []sqs.Tag{{Key: "k", Value: value}}})
}

func readTag(t *testing.T, n *Node) (string, error) {
	outcome, err := n.Do(t.Context(), sqs.ListQueueTags{Queue: queue})
	if err := cmp.Or(err, outcome.Err); err != nil {
		return "", err
	}
	return outcome.Result.(sqs.ListQueueTagsResult).Tags[0].Value, nil
}

func TestReadsTakeNoEntryAndNoTime(t *testing.T) {
	for _, size := range []int{2, 3, 5} {
		synctest.Test(t, func(t *testing.T) {
			c := startNodes(t, size)
			leader := c.list[c.awaitLeader()]
			createQueue(t, leader)
			setTag(t, leader, "new")
			before, began := leader.machine.AppliedIndex(), time.Now()
			missing, body := sendMessage("m", 0)
			missing.Queue.Name = "missing"
			var all sync.WaitGroup
			for i := range 100 * size {
				all.Go(func() {
					if got, err := readTag(t, c.list[i%size]); got != "new" {
						t.Errorf("got %q, %v", got, err)
					}
					o, err := c.list[i%size].Do(t.Context(), missing, body)
					if refusal, ok := errors.AsType[*sqs.Error](o.Err); !ok || refusal.Code != sqs.QueueDoesNotExist || o.Index != before {
						t.Errorf("got %+v, %v; want a refusal at index %d", o, err, before)
					}
				})
			}
			all.Wait()
			if last := leader.group.raft.Load().LastIndex(); last != before || time.Since(began) > 0 {
				t.Errorf("%d nodes: %d entries, %v", size, last-before, time.Since(began))
			}
		})
	}
}

// A follower that has not yet applied a queue's creation must not respond that the queue does not exist.
func TestReadsOfFollowerThatLostTheLeader(t *testing.T) {
	acrossCuts(t, func(t *testing.T, c *nodes, leader, follower int) {
		time.Sleep(time.Second)
		setTag(t, c.list[leader], "new")
		if got, err := readTag(t, c.list[follower]); got != "new" {
			t.Errorf("got %q, %v", got, err)
		}
		unheard := sqs.QueueKey{Account: queue.Account, Name: "unheard"}
		do(t, c.list[leader], sqs.CreateQueue{Queue: unheard})
		do(t, c.list[follower], sqs.PurgeQueue{Queue: unheard})
	})
}

// An isolated leader serves no reads, even before it notices the partition. With five nodes, nor does its follower.
func TestMinorityServesNoRead(t *testing.T) {
	for _, size := range []int{3, 5} {
		synctest.Test(t, func(t *testing.T) {
			c := startNodes(t, size)
			minority := []int{c.awaitLeader(), c.follower()}[:size/2]
			for _, i := range minority {
				for j := range size {
					if !slices.Contains(minority, j) {
						c.cut(i, j)
						c.cut(j, i)
					}
				}
			}
			var all sync.WaitGroup
			for _, i := range minority {
				for _, command := range []raftfsm.Command{sqs.GetQueueUrl{Queue: queue}, sqs.PurgeQueue{Queue: queue}} {
					all.Go(func() {
						if o, err := c.list[i].Do(t.Context(), command); !errors.Is(err, ErrNoLeader) {
							t.Errorf("%d nodes, %T: got %+v, %v; want %v", size, command, o, err, ErrNoLeader)
						}
					})
				}
			}
			all.Wait()
			c.heal()
		})
	}
}

// A send is stored, its response is lost, and the queue is deleted before the retry. The retry must still succeed.
func TestStoredSendIsNotToldThatItsQueueIsGone(t *testing.T) {
	inCluster(t, func(t *testing.T, c *nodes) {
		leader, follower := c.leader(), c.follower()
		send(t, c.list[follower], "opens the connection", 0)
		c.cut(leader, follower)
		response := ask(t, c.list[follower], "m")
		c.await("stored", time.Second, func() bool { return c.stored() == 2 })
		do(t, c.list[leader], sqs.DeleteQueue{Queue: queue})
		c.kill(leader)
		if got := <-response; got.err != nil || got.outcome.Err != nil {
			t.Errorf("got %+v, want success", got)
		}
	})
}

func TestResponsesLargerThanABatch(t *testing.T) {
	inCluster(t, func(t *testing.T, c *nodes) {
		want := strings.Repeat("x", maxReadBatchBytes/3)
		setTag(t, c.list[c.leader()], want)
		var all sync.WaitGroup
		for range 20 {
			all.Go(func() {
				if got, err := readTag(t, c.list[c.follower()]); got != want {
					t.Errorf("got %d bytes, %v", len(got), err)
				}
			})
		}
		all.Wait()
	})
}

// A read is confirmed only by a leadership check or log entry that started after the read arrived.
func TestConfirmations(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newConfirmations(newMembers("n1", []peer.Target{{Name: "n2"}, {Name: "n3"}}, nil).hasMajority)
		words := make(chan uint64)
		defer close(words)
		go c.poll(t.Context(), "n2", func() uint64 { return <-words })
		var proven atomic.Int64
		arrive := func(witness string) func() {
			return func() {
				go func() {
					if c.await(t.Context(), nil, 7, witness) {
						proven.Add(1)
					}
				}()
			}
		}
		for _, step := range []struct {
			name string
			do   func()
			want int64
		}{
			{"a read begins a round", arrive(""), 0},
			{"another comes meanwhile", arrive(""), 0},
			{"and one from a stranger", arrive("n9"), 0},
			{"the round is for the first", func() { words <- 7 }, 1},
			{"another term", func() { words <- 8 }, 1},
			{"the next round is for both", func() { words <- 7 }, 3},
			{"a voter's own read", arrive("n3"), 4},
			{"a fifth", arrive(""), 4},
			{"an entry from before it", func() { c.commit(4) }, 4},
			{"an entry from after it", func() { c.commit(5) }, 5},
		} {
			step.do()
			synctest.Wait()
			if got := proven.Load(); got != step.want {
				t.Errorf("%s: %d are proven, want %d", step.name, got, step.want)
			}
		}
	})
}
