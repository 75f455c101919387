package cluster

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"holdfast.internal/cluster/backup"
	"holdfast.internal/sqs"
	"holdfast.internal/wal"
)

// The leader's segment is damaged, one member needs a snapshot, and the only intact copy is on a node that is down.
func TestMajorityServesWithoutAnIntactCopy(t *testing.T) {
	t.Parallel()
	for region, encrypted := range map[string]bool{"truncated": false, "deleted": true} {
		template := newDamageTemplate(t, encrypted, true)
		for _, holderNeedsSnapshot := range []bool{false, true} {
			synctest.Test(t, func(t *testing.T) {
				c := template.start(t)
				victim := c.leader()
				c.kill(1 - victim)
				cellOf("segments/*.seg", region).apply(t, c.configs[victim].DataDir)
				c.start(2)
				c.awaitReady()
				c.send(2, 1)
				if _, err := c.list[2].Receive(t.Context(), receiveOne(time.Second), 0, nil); err != nil {
					t.Fatal(err)
				}
				for _, n := range c.running() {
					if s := n.Status(); s.Disk.DamagedFiles != 1 || s.Totals.Lost != 0 {
						t.Errorf("%s, %s: got %d damaged files and %d lost messages, want 1 and 0", region, s.Node, s.Disk.DamagedFiles, s.Totals.Lost)
					}
				}
				if holderNeedsSnapshot { // that snapshot will lack the bodies that only the stopped node has
					c.fillLog(2)
					c.snapshotAll()
				}
				c.start(1 - victim)
				c.awaitRepair(victim)
				c.awaitRepair(2)
				c.kill(1 - victim)
				time.Sleep(2 * time.Second)
				c.checkBodies(2, c.sent)
			})
		}
	}
}

func TestDamagedIndexNeedsNoCopy(t *testing.T) {
	t.Parallel()
	template := newDamageTemplate(t, true, true)
	synctest.Test(t, func(t *testing.T) {
		c := template.start(t)
		victim := c.leader()
		c.kill(1 - victim)
		cellOf("segments/*.seg", "later pages").apply(t, c.configs[victim].DataDir)
		c.start(2)
		c.awaitReady()
		c.checkBodies(2, c.sent)
	})
}

func TestFollowerWithADamagedSnapshotInstallsAnother(t *testing.T) {
	t.Parallel()
	template := newDamageTemplate(t, false, false)
	synctest.Test(t, func(t *testing.T) {
		c := template.start(t)
		c.awaitApplied()
		victim := c.follower()
		c.stop(victim)
		c.fillLog(c.leader())
		c.snapshotAll()
		c.isolate(victim)
		// Scrub just after a repair check. If the two coincided, the node could repair the damage before it is observed.
		c.configs[victim].ScrubInterval += repairCheck / 100
		c.start(victim)
		cellOf("snapshots/*/state.bin", "sections").apply(t, c.configs[victim].DataDir)
		c.await("the scrub finds the damage", 2*damageScrub, func() bool { return c.list[victim].knownDamage().State })
		c.heal()
		c.awaitReady()
		c.checkBodies(victim, c.sent)
	})
}

func TestLeaderThatCannotRepairItsSnapshotStepsDown(t *testing.T) {
	t.Parallel()
	template := newDamageTemplate(t, false, true)
	synctest.Test(t, func(t *testing.T) {
		c := template.start(t)
		victim := c.leader()
		snapshots := c.list[victim].group.snapshotting
		snapshots <- struct{}{} // hold the snapshot semaphore, to block the repair
		defer func() { <-snapshots }()
		cellOf("snapshots/*/state.bin", "sections").apply(t, c.configs[victim].DataDir)
		c.start(2)
		c.await("the member has caught up", 15*time.Second, func() bool { return len(c.reasons(2)) == 0 })
		if disk := c.list[victim].Status().Disk; c.leader() == victim || !strings.Contains(disk.Damage, "state.bin") {
			t.Errorf("node %d leads, and node %d reports %q; want another leader, and the file", c.leader(), victim, disk.Damage)
		}
	})
}

func TestBackupOfADamagedNodeIsComplete(t *testing.T) {
	t.Parallel()
	template := newDamageTemplate(t, false, false)
	for _, region := range []string{"page entries", "deleted"} {
		synctest.Test(t, func(t *testing.T) {
			c := template.start(t)
			cellOf("segments/*.seg", region).apply(t, c.configs[0].DataDir)
			stream, err := c.list[0].Backup(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			defer stream.Close()
			r, err := backup.NewReader(stream)
			if err != nil {
				t.Fatal(err)
			}
			file, err := backup.Create(filepath.Join(t.TempDir(), "backup"))
			if err != nil {
				t.Fatal(err)
			}
			if damaged, err := file.Save(r, 0); damaged != 0 || err != nil {
				t.Errorf("%s: got %d damaged bodies, %v; want none", region, damaged, err)
			}
		})
	}
}

func TestSingleNodeScrubs(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := bubbleConfig()
		c.InMemory, c.DataDir, c.DiskReserve, c.ScrubInterval = nil, t.TempDir(), 1, time.Minute
		stop(t, sendToDisk(t, c))
		n := start(t, c)
		after := func(what string, damagedFiles int, repairs uint64) {
			t.Helper()
			time.Sleep(c.ScrubInterval + 5*time.Second)
			if d := n.Status().Disk; d.DamagedFiles != damagedFiles || d.Repairs != repairs || d.Scrubs == 0 || d.ScrubbedBytes < 2000 {
				t.Fatalf("%s: got %+v, want %d damaged files and %d repairs", what, d, damagedFiles, repairs)
			}
		}
		after("no damage", 0, 0)
		cellOf("snapshots/*/state.bin", "sections").apply(t, c.DataDir)
		cellOf("segments/*.seg", "page entries").apply(t, c.DataDir)
		cellOf("segments/*.seg", "footer fields").apply(t, c.DataDir)
		after("state, footer and index", 0, 1)
		cellOf("segments/*.seg", "body").apply(t, c.DataDir)
		before := segmentsOf(t, c)[0]
		after("body", 1, 1)
		if now := segmentsOf(t, c)[0]; now != before {
			t.Errorf("%s was replaced with %s", before, now)
		}
		do(t, n, sqs.PurgeQueue{Queue: queue})
		after("purge", 0, 2)
	})
}

func TestSingleNodeWaitsForAMissingSegment(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := bubbleConfig()
		c.InMemory, c.DataDir, c.DiskReserve = nil, t.TempDir(), 1
		n := sendToDisk(t, c)
		path := segmentsOf(t, c)[0]
		if err := os.Rename(path, path+".away"); err != nil {
			t.Fatal(err)
		}
		_, snapshot, err := n.OpenSnapshot(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		defer snapshot.Close()
		if _, err := n.Receive(t.Context(), receiveOne(time.Second), 0, nil); err == nil {
			t.Error("a receive succeeded without the segment")
		}
		time.Sleep(10 * time.Second)
		if err := os.Rename(path+".away", path); err != nil {
			t.Fatal(err)
		}
		receiveAll(t, n)
	})
}

func TestMemberThatDoesNotCatchUpIsReported(t *testing.T) {
	var now time.Duration
	m := newMembers("n1", nil, func() time.Duration { return now })
	behindAfter := func(d time.Duration, own, member func(second uint64) uint64) time.Duration {
		for end := now + d; now < end; now += pingEvery {
			second := uint64(now / time.Second)
			m.record(pong{Name: "n2", Applied: member(second)}, own(second))
		}
		r, _ := m.newest("n2")
		return r.at - r.milestoneAt
	}
	own := func(second uint64) uint64 { return 1000 + 100*second }
	if got := behindAfter(5*time.Minute, own, func(s uint64) uint64 { return own(s) - 150 }); got > 2*time.Second {
		t.Errorf("a member that follows closely is %v behind", got)
	}
	stuck := own(300) - 150
	if got := behindAfter(2*time.Minute, own, func(uint64) uint64 { return stuck }); got < 119*time.Second {
		t.Errorf("a member that has been stuck for two minutes is %v behind", got)
	}
	if got := behindAfter(time.Second, own, own); got != 0 {
		t.Errorf("a member that has caught up is %v behind", got)
	}
}

// The leader cannot apply entries until the follower has a snapshot, and Raft takes no new snapshot until the leader
// has applied some. The leader must repair its damaged snapshot anyway.
func TestLeaderRepairsItsSnapshotBeforeItHasAQuorum(t *testing.T) {
	t.Parallel()
	template := newDamageTemplate(t, false, true)
	for pattern, region := range map[string]string{"segments/*.seg": "page entries", "snapshots/*/state.bin": "sections"} {
		synctest.Test(t, func(t *testing.T) {
			c := template.copy(t)
			c.start(0)
			cellOf(pattern, region).apply(t, c.configs[0].DataDir)
			c.start(2)
			c.awaitReady()
			c.awaitRepair(0)
			c.checkBodies(2, c.sent)
		})
	}
}

func TestMissingDirectoryIsRepaired(t *testing.T) {
	t.Parallel()
	template := newDamageTemplate(t, false, false)
	for _, name := range []string{wal.SnapshotDir, wal.SegmentDir} {
		synctest.Test(t, func(t *testing.T) {
			c := template.start(t)
			if err := os.RemoveAll(filepath.Join(c.configs[0].DataDir, name)); err != nil {
				t.Fatal(err)
			}
			c.awaitRepair(0)
		})
	}
}

// Losing some message bodies must not prevent the next start or cost the remaining messages.
func TestSingleNodeStartsAgainAfterItHasLostBodies(t *testing.T) {
	t.Parallel()
	for _, regions := range [][]string{{"truncated"}, {"body", "footer fields"}, {"body", "page entries"}} {
		synctest.Test(t, func(t *testing.T) {
			c := bubbleConfig()
			c.InMemory, c.DataDir, c.DiskReserve, c.ScrubInterval = nil, t.TempDir(), 1, time.Minute
			stop(t, sendToDisk(t, c))
			n := start(t, c)
			for _, region := range regions {
				cellOf("segments/*.seg", region).apply(t, c.DataDir)
			}
			time.Sleep(c.ScrubInterval + 5*time.Second)
			if d := n.Status().Disk; d.DamagedFiles != 1 || strings.Contains(d.Damage, "do not change") {
				t.Errorf("%v: got %d damaged files, %q; want one, without advice", regions, d.DamagedFiles, d.Damage)
			}
			stop(t, n)
			d, err := start(t, c).Receive(t.Context(), sqs.ReceiveMessage{Queue: queue, MaxMessages: 10, VisibilityTimeout: time.Second}, 0, nil)
			if err != nil || len(d.Messages) == 0 {
				t.Errorf("%v: got %d messages, %v; want the intact ones", regions, len(d.Messages), err)
			}
		})
	}
}
