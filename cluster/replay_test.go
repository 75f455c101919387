package cluster

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"holdfast.internal/internal/cluster/snsworker"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/sns"
)

var archivedTopic = sns.TopicKey{Account: queue.Account, Name: "t.fifo"}

// fillArchive creates the test queue and a topic with a one-day archive, and publishes ten messages.
func fillArchive(t *testing.T, n *Node) {
	t.Helper()
	createQueue(t, n)
	do(t, n, sns.CreateTopic{Topic: archivedTopic, Attributes: []sns.Attribute{
		{Name: sns.ArchivePolicy, Value: `{"MessageRetentionPeriod":1}`}, {Name: sns.FifoTopic, Value: "true"},
	}})
	for i := range 10 {
		m := sns.Message{Text: []byte(longBody(i)), GroupID: "g", DeduplicationID: fmt.Sprint(i)}
		e := sns.PublishEntry{Size: len(m.Text), GroupID: m.GroupID, DeduplicationID: m.DeduplicationID}
		do(t, n, sns.PublishBatch{Topic: archivedTopic, Entries: []sns.PublishEntry{e}}, sns.AppendMessage(nil, &m))
	}
	do(t, n, sns.Subscribe{
		Topic: archivedTopic, Protocol: sns.SQS, Endpoint: "arn:aws:sqs:us-east-1:000000000000:q", Owner: queue.Account,
		Attributes: []sns.Attribute{{Name: sns.RawMessageDelivery, Value: "true"}},
	})
}

func archiveOf(n *Node) *sns.ArchiveCensus { return n.Topics()[0].Archive }

// replayArchive starts a replay of all messages into the queue.
func replayArchive(t *testing.T, n *Node) {
	t.Helper()
	from := time.UnixMilli(int64(archiveOf(n).Oldest)).Format(time.RFC3339Nano)
	policy := sns.Attribute{Name: sns.ReplayPolicy, Value: `{"PointType":"Timestamp","StartingPoint":"` + from + `"}`}
	do(t, n, sns.SetSubscriptionAttributes{Topic: archivedTopic, Attribute: policy})
}

func writeSegments(t *testing.T, nodes ...*Node) {
	t.Helper()
	for _, n := range nodes {
		if err := n.group.raft.Load().Snapshot().Error(); err != nil {
			t.Fatal(err)
		}
	}
}

func TestReplayOverADamagedBody(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		damaged       int // number of nodes with a damaged copy, starting with the leader
		away, returns bool
		skipped       []int
	}{
		"another member has it":       {damaged: 2},
		"nobody has it":               {damaged: 3, skipped: []int{3}},
		"the one that has it returns": {damaged: 2, away: true, returns: true},
		"it never returns":            {damaged: 2, away: true, skipped: []int{3}},
	} {
		if test.away && !test.returns && !testenv.All(t) {
			continue // simulating five minutes of heartbeats takes seconds of real time
		}
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := startDiskNodes(t)
				leader := c.awaitLeader()
				n, last := c.list[leader], (leader+2)%3
				fillArchive(t, n)
				c.awaitApplied()
				writeSegments(t, c.list...)
				for i := range test.damaged {
					spoil(t, c.configs[(leader+i)%3], 3)
				}
				if test.away {
					c.stop(last)
				}
				replayArchive(t, n)
				time.Sleep(2 * snsworker.ReplayRetry)
				if left := archiveOf(n).Replays[0].Left; test.away && left != 7 || !test.away && left != 0 {
					t.Errorf("got %d messages left", left)
				}
				if test.returns {
					c.start(last)
				}
				c.await("the end of the replay", 2*snsworker.ReplayTimeout, func() bool { return archiveOf(n).Replays[0].Phase == sns.ReplayCompleted })
				receiveAll(t, n, test.skipped...)
				if got := archiveOf(n).Unreadable; got != uint64(len(test.skipped)) {
					t.Errorf("got %d unreadable messages, want %d", got, len(test.skipped))
				}
			})
		})
	}
}

func TestReplayWaitsForAdmission(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := start(t, bubbleConfig())
		fillArchive(t, n)
		if err := n.group.admission.admit(t.Context(), nil, maxHeld); err != nil {
			t.Fatal(err)
		}
		replayArchive(t, n)
		time.Sleep(time.Minute)
		if got := archiveOf(n).Replays[0]; got.Done != 0 {
			t.Errorf("got %+v while nothing is admitted", got)
		}
		n.group.admission.release(maxHeld)
		time.Sleep(time.Second)
		receiveAll(t, n)
	})
}

// Bodies that only the archive refers to survive a restart, and their disk space is freed when they expire.
func TestArchiveOnDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := bubbleConfig()
		c.InMemory, c.DataDir, c.NodeName, c.DiskReserve = nil, t.TempDir(), "n1", 1
		n := start(t, c)
		fillArchive(t, n)
		writeSegments(t, n)
		stop(t, n)
		n = start(t, c)
		if _, body := n.damage.own(10); !strings.HasSuffix(string(body), longBody(9)) || n.snapshotter.live().messages != 10 {
			t.Errorf("got body %q, and %d counted as live", body, n.snapshotter.live().messages)
		}
		stop(t, n)
		time.Sleep(25 * time.Hour)
		n = start(t, c)
		time.Sleep(snapshotAge + time.Minute)
		if messages, bytes := archiveOf(n).Messages, n.Status().Disk.SegmentBytes; messages != 0 || bytes != 0 {
			t.Errorf("got %d messages, %d bytes in segments; want none", messages, bytes)
		}
	})
}
