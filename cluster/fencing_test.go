package cluster

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"holdfast.internal/cluster/backup"
	"holdfast.internal/cluster/keyring"
	"holdfast.internal/cluster/peer"
	"holdfast.internal/cluster/recovery"
	"holdfast.internal/cluster/store"
	"holdfast.internal/delivery"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// sites is a cluster on disk with the voters n1 to n3, the standby n4 and the test queue.
type sites struct {
	*nodes
	standby int
	spare   []string     // unused data directories
	calls   atomic.Int64 // attempts of the voters to call an endpoint, all of which fail
}

// atTwoSites runs a test in virtual time. If keys is not nil, all data directories are encrypted.
func atTwoSites(t *testing.T, keys *keyring.Ring, test func(t *testing.T, c *sites)) {
	t.Helper()
	c := &sites{}
	for range 7 { // created first, to outlive the nodes
		c.spare = append(c.spare, t.TempDir())
	}
	synctest.Test(t, func(t *testing.T) {
		c.nodes = newNodes(t, 3)
		for i := range 3 {
			c.configs[i].DiskReserve, c.configs[i].Keyring, c.configs[i].Encrypt = 1, keys, keys != nil
			c.configs[i].callEndpoint = func(_ context.Context, r delivery.Request) delivery.Result {
				if r.Type != "Notification" {
					return delivery.Result{Class: delivery.Delivered}
				}
				c.calls.Add(1)
				return delivery.Result{Class: delivery.Retryable, Status: 500}
			}
			c.startEmpty(i)
		}
		c.awaitReady()
		createQueue(t, c.list[c.awaitLeader()])
		c.standby = c.newcomer()
		c.configs[c.standby].callEndpoint = func(context.Context, delivery.Request) delivery.Result {
			return delivery.Result{Class: delivery.Delivered}
		}
		c.startEmpty(c.standby)
		c.finishAddingStandby(c.standby)
		test(t, c)
	})
}

func (c *sites) startEmpty(i int) {
	c.t.Helper()
	c.configs[i].InMemory, c.configs[i].DataDir, c.spare = nil, c.spare[0], c.spare[1:]
	c.start(i)
}

func (c *sites) directory(i int) store.Directory {
	return store.Directory{Path: c.configs[i].DataDir, MasterKeys: c.configs[i].Keyring}
}

// recoverNode stops node i, forces a new cluster from its directory, and starts it.
func (c *sites) recoverNode(i int, supersede bool) *Node {
	c.t.Helper()
	c.stop(i)
	d := c.directory(i)
	if surveyed, err := d.Survey(); err != nil || !recovery.Needed(surveyed) {
		c.t.Fatalf("got %+v, %v; want a directory that needs recovery", surveyed, err)
	}
	_, err := store.ForceNew(c.t.Context(), d.Path, store.ForceNewOptions{Minority: true, Supersede: supersede, MasterKeys: d.MasterKeys})
	testenv.Must(c.t, err)
	n := c.start(i)
	c.await("the recovered node", 5*time.Second, func() bool { return c.reasons(i) == "" })
	return n
}

// losePrimary cuts the standby off and kills the other nodes.
func (c *sites) losePrimary() {
	c.isolate(c.standby)
	for i, n := range c.list {
		if n != nil && i != c.standby {
			c.kill(i)
		}
	}
}

// keepCalling gives the leader a delivery that it retries every second.
func (c *sites) keepCalling() {
	c.t.Helper()
	n := c.list[c.awaitLeader()]
	subscribeHook(c.t, n, 1, `{"healthyRetryPolicy":{"numRetries":100,"minDelayTarget":1,"maxDelayTarget":1}}`)
	publishNumbers(c.t, n, 0, 1)
	c.await("a retry", 10*time.Second, func() bool { return c.calls.Load() > 1 })
}

// expectFenced checks that the nodes acknowledge no send from now on, call no endpoint, and say why.
func (c *sites) expectFenced(successor string, nodes ...int) {
	c.t.Helper()
	calls := c.calls.Load()
	var senders sync.WaitGroup
	for _, i := range nodes {
		senders.Go(func() {
			command, body := sendMessage("too late", 0)
			if _, err := c.list[i].Do(c.t.Context(), command, body); err == nil {
				c.t.Errorf("%s acknowledged a send", c.self(i).Name)
			}
		})
	}
	senders.Wait()
	time.Sleep(5 * time.Second)
	if got := c.calls.Load() - calls; got > 0 {
		c.t.Errorf("got %d calls of the endpoint", got)
	}
	for _, i := range nodes {
		n := c.list[i]
		testenv.Contains(c.t, c.reasons(i), "superseded", successor, "holdfast export")
		if _, err := n.Do(c.t.Context(), sqs.CreateQueue{Queue: queue}); !errors.Is(err, ErrSuperseded) || n.group.leading.Load() {
			c.t.Errorf("%s: got %v, leading: %v", c.self(i).Name, err, n.group.leading.Load())
		}
		if status := fmt.Sprint(n.Status()); strings.Contains(status, strangerAdvice) {
			c.t.Errorf("the status advises stopping the recovered node: %s", status)
		}
	}
}

func TestFailoverKeepsAGapFreePrefixInOrder(t *testing.T) {
	keys, err := keyring.Parse(oldMasterKey)
	testenv.Must(t, err)
	for name, keys := range map[string]*keyring.Ring{"plain": nil, "encrypted": keys} {
		t.Run(name, func(t *testing.T) {
			atTwoSites(t, keys, func(t *testing.T, c *sites) {
				leader, fifo := c.list[c.awaitLeader()], sqs.QueueKey{Account: queue.Account, Name: "q.fifo"}
				do(t, leader, sqs.CreateQueue{Queue: fifo, Attributes: []sqs.Attribute{{Name: sqs.FifoQueue, Value: "true"}}})
				indexes := make([][]uint64, 3) // of the acknowledged sends, by group
				var senders sync.WaitGroup
				for group := range indexes {
					senders.Go(func() { indexes[group] = sendInOrder(t, leader, fifo, group) })
				}
				time.Sleep(time.Second)
				c.isolate(c.standby)
				time.Sleep(100 * time.Millisecond)
				replicated := leader.Status().Members[c.standby].Applied
				c.losePrimary()
				senders.Wait()

				n := c.recoverNode(c.standby, true)
				kept := receiveInOrder(t, n, fifo)
				for group, acknowledged := range indexes {
					least, _ := slices.BinarySearch(acknowledged, replicated+1)
					if got := kept[group]; least == 0 || got < least || got >= len(acknowledged) {
						t.Errorf("group %d: got %d of %d sends, want at least %d and not those after the cut", group, got, len(acknowledged), least)
					}
				}
				if n.Status().Encrypted != (keys != nil) {
					t.Error("the recovery changed whether the directory is encrypted")
				}
			})
		})
	}
}

// sendInOrder sends numbered messages to a group until a send fails, and returns the log indexes of the others.
func sendInOrder(t *testing.T, n *Node, fifo sqs.QueueKey, group int) (indexes []uint64) {
	for ; ; time.Sleep(20 * time.Millisecond) {
		text := fmt.Sprint(group, "-", len(indexes))
		command, body := sendMessage(text, 0)
		command.Queue = fifo
		command.Entries[0] = sqs.SendEntry{Size: command.Entries[0].Size, GroupID: strconv.Itoa(group), DeduplicationID: text}
		outcome, err := n.Do(t.Context(), command, body)
		if err != nil || outcome.Err != nil {
			return indexes
		}
		indexes = append(indexes, outcome.Index)
	}
}

// receiveInOrder empties a queue of sendInOrder's messages, fails at a gap, and returns the count for each group.
func receiveInOrder(t *testing.T, n *Node, fifo sqs.QueueKey) map[int]int {
	t.Helper()
	counts, command := map[int]int{}, receiveOne(time.Minute)
	command.Queue, command.MaxMessages = fifo, 10
	for {
		d, err := n.Receive(t.Context(), command, 0, nil)
		testenv.Must(t, err)
		if len(d.Messages) == 0 {
			return counts
		}
		deletion := sqs.DeleteMessageBatch{Queue: fifo}
		for _, m := range d.Messages {
			var group, number int
			if _, err := fmt.Sscanf(bodyOf(t, m), "%d-%d", &group, &number); err != nil || number != counts[group] {
				t.Fatalf("got %q, want number %d of its group", bodyOf(t, m), counts[group])
			}
			counts[group]++
			deletion.Receipts = append(deletion.Receipts, m.Receipt)
		}
		do(t, n, deletion)
	}
}

func TestRestartedVotersStayFenced(t *testing.T) {
	atTwoSites(t, nil, func(t *testing.T, c *sites) {
		c.keepCalling()
		c.isolate(c.standby)
		send(t, c.list[c.awaitLeader()], "lost", 0)
		c.awaitQueued(1)
		c.losePrimary()
		recovered := c.recoverNode(c.standby, true)

		// The standby responds only after the voters have had time to elect a leader.
		time.AfterFunc(2*time.Second, c.heal)
		for range 2 {
			for i := range 3 {
				c.stop(i)
			}
			for i := range 3 {
				c.start(i)
			}
			c.expectFenced(recovered.clusterID(), 0, 1, 2)
			c.isolate(c.standby)
		}
		send(t, recovered, "new", 0)

		c.stop(0)
		testenv.Must(t, c.directory(0).ReadState(t.Context(), func(v raftfsm.View, loss error) error {
			if page, _ := v.Queues().Peek(queue, v.Now(), sqs.AnyState, 0, 10); len(page.Messages) != 1 {
				t.Errorf("got %d messages in the old directory, want the lost one", len(page.Messages))
			}
			return loss
		}))
	})
}

// awaitQueued waits until the voters have applied the given number of messages in the test queue.
func (c *sites) awaitQueued(want int) {
	c.t.Helper()
	c.await("the messages on all voters", 5*time.Second, func() bool {
		return !slices.ContainsFunc(c.list[:3], func(n *Node) (lacks bool) {
			n.View(func(v raftfsm.View) {
				page, _ := v.Queues().Peek(queue, v.Now(), sqs.AnyState, 0, 10)
				lacks = len(page.Messages) != want
			})
			return lacks
		})
	})
}

func TestRunningMembersPassTheFenceOn(t *testing.T) {
	atTwoSites(t, nil, func(_ *testing.T, c *sites) {
		second := c.newcomer()
		c.startEmpty(second)
		c.finishAddingStandby(second)
		c.keepCalling()
		c.stop(c.standby)
		witness := c.follower()
		for _, i := range []int{0, 1, 2, second} {
			if i != witness {
				c.cut(i, c.standby)
			}
		}
		recovered := c.recoverNode(c.standby, true)
		time.Sleep(3 * pingEvery)
		c.expectFenced(recovered.clusterID(), 0, 1, 2, second)
	})
}

func TestOnlyVoterIsFencedUntilItIsRecovered(t *testing.T) {
	atTwoSites(t, nil, func(t *testing.T, c *sites) {
		for _, i := range []int{2, 1} {
			c.change(0, RemoveMember, i)
			c.stop(i)
		}
		c.keepCalling()
		recovered := c.recoverNode(c.standby, true)
		time.Sleep(2 * pingEvery)
		c.expectFenced(recovered.clusterID(), 0)
		c.stop(0)
		c.isolate(0)
		c.start(0)
		c.expectFenced(recovered.clusterID(), 0)

		c.heal()
		send(t, c.recoverNode(0, false), "undone", 0)
	})
}

func TestFenceOutlivesTheRecoveredNode(t *testing.T) {
	atTwoSites(t, nil, func(t *testing.T, c *sites) {
		c.losePrimary()
		c.heal()
		first := c.recoverNode(c.standby, true)

		// An empty node takes the name and address of n2, as a standby of the new cluster, and then takes over in turn.
		c.configs[1].Members = []peer.Target{c.self(1), c.self(c.standby)}
		c.startEmpty(1)
		c.finishAddingStandby(1)
		second := c.recoverNode(1, true)
		time.Sleep(2 * pingEvery)
		c.expectFenced(second.clusterID(), c.standby)
		c.stop(c.standby)

		c.start(0)
		c.start(2)
		c.expectFenced(second.clusterID(), 0, 2)
		if got := second.stores.Identity().Supersedes; len(got) != 2 || got[1] != first.clusterID() {
			t.Errorf("got %v, want both earlier clusters", got)
		}
	})
}

func TestPlainRecoveryAndRestoreFenceNothing(t *testing.T) {
	atTwoSites(t, nil, func(t *testing.T, c *sites) {
		expectService := func() {
			t.Helper()
			c.await("contact with the other cluster", 5*time.Second, func() bool {
				id, _ := peer.OtherCluster(c.list[0].members.silent("n4"))
				return id == c.list[c.standby].clusterID()
			})
			for _, n := range c.list[:3] {
				send(t, n, "served", 0)
			}
		}
		stream, err := c.list[c.standby].Backup(t.Context())
		testenv.Must(t, err)
		file, err := backup.NewReader(stream)
		testenv.Must(t, err)
		_, err = backup.Restore(t.Context(), file, c.spare[0], "n4")
		testenv.Must(t, errors.Join(err, stream.Close()))

		c.recoverNode(c.standby, false)
		expectService()
		c.stop(c.standby)
		c.startEmpty(c.standby) // on the restored directory
		expectService()
	})
}

func TestUnreachableStandbyDelaysAColdStartOnlyBriefly(t *testing.T) {
	inCluster(t, func(_ *testing.T, c *nodes) {
		standby := c.addStandby()
		c.isolate(standby)
		for i := range c.list {
			c.kill(i)
		}
		for i := range 3 {
			c.start(i)
		}
		c.await("a leader", fenceCheckTimeout+time.Second, func() bool { return c.leader() >= 0 })
		c.awaitReady()
	})
}

func TestStandbyThatReachesNoVoterSuggestsAFailover(t *testing.T) {
	atTwoSites(t, nil, func(t *testing.T, c *sites) {
		c.kill(0)
		c.kill(1)
		time.Sleep(2 * leaderGrace)
		if got := c.reasons(c.standby); strings.Contains(got, "fail over") {
			t.Errorf("got %q while a voter is up", got)
		}
		c.kill(2)
		for range 2 {
			time.Sleep(2 * leaderGrace)
			testenv.Contains(t, c.reasons(c.standby), "fail over")
			progress, err := c.list[c.standby].ChangeMembers(t.Context(), MemberChange{Action: PromoteMember, Name: "n4"})
			testenv.Contains(t, fmt.Sprint(progress, err), "fail over")
			c.stop(c.standby)
			c.start(c.standby)
		}
	})
}

func TestFailureToRecordTheFenceNamesTheFailover(t *testing.T) {
	atTwoSites(t, nil, func(t *testing.T, c *sites) {
		testenv.Must(t, os.MkdirAll(filepath.Join(c.configs[0].DataDir, store.IdentityFile+".tmp", "obstacle"), 0o700))
		var failure error
		c.list[0].group.failed = func(err error) { failure = err }
		c.list[0].noticeSuperseded("n4", "next")
		testenv.Contains(t, fmt.Sprint(failure), "cluster next", "do not restart")
	})
}

func TestChangesThatDoNotSuitAStandbyNameTheRightOne(t *testing.T) {
	inCluster(t, func(t *testing.T, c *nodes) {
		s := c.self(c.addStandby())
		progress, err := c.list[0].ChangeMembers(t.Context(), MemberChange{Action: AddMember, Name: s.Name, Address: s.Address})
		testenv.Contains(t, fmt.Sprint(progress, err), "holdfast member promote n4")
		progress, err = c.list[0].ChangeMembers(t.Context(), MemberChange{Action: MoveMember, Name: s.Name, Address: "unreachable:1"})
		testenv.Contains(t, fmt.Sprint(progress, err), "cannot be moved")
	})
}
