package jepsen_test

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"syscall"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/fault"
	"holdfast.internal/jepsen/history"
)

// startTrioOnDisks starts three nodes, each on its own disk.
func startTrioOnDisks(t *testing.T, flags ...string) (*trio, []*fault.Disk) {
	t.Helper()
	return startTrioOnDisksOf(t, 128<<20, flags...)
}

// startTrioOnDisksOf is startTrioOnDisks with disks of the given size in bytes.
func startTrioOnDisksOf(t *testing.T, size int64, flags ...string) (*trio, []*fault.Disk) {
	t.Helper()
	var disks []*fault.Disk
	var data []string
	for range 3 {
		disk := newDisk(t, size)
		disks = append(disks, disk)
		data = append(data, filepath.Join(disk.Path(), "data"))
	}
	flags = append(flags, "--disk-reserve", strconv.FormatInt(max(32<<20, size/12), 10)) // the reserve must cover one second of writes
	return startTrioWith(t, fault.ClusterOptions{Data: data, Flags: flags}), disks
}

// expectReplaced checks that, after the leader's disk failed, another node took over before clients timed out.
func expectReplaced(t *testing.T, what string, took time.Duration) {
	t.Helper()
	t.Logf("disk of the leader %s: first success after %v", what, took)
	if took > timeout {
		t.Errorf("first success after %v, want less than %v", took, timeout)
	}
}

// The leader's disk hangs, and later fails; another node must take over. By then the old leader must have closed all
// connections, even though the kernel does not let its process exit.
func TestClusterDiskOfTheLeaderFails(t *testing.T) {
	requireAll(t)
	skipUnderRace(t)
	// The request timeout is long enough for sends to outlast stall detection and an election.
	c, disks := startTrioOnDisks(t, "--request-timeout", "14s")
	probed := createQueue(t, c.client(c.leader()), "probed", "30")
	load := c.drive(timeout)
	time.Sleep(time.Second) // let the load run

	leader := c.leader()
	disk := disks[slices.Index(c.Nodes(), leader)]
	c.recorder.Fault("freeze disk of leader")
	took := c.outage(probed, c.Others(leader), func() {
		if err := disk.Freeze(); err != nil {
			t.Fatal(err)
		}
	})
	expectReplaced(t, "hangs", took)
	awaitTrue(t, "the end of the old leader's port", func() bool { return !listens(leader) })
	if err := disk.Thaw(); err != nil {
		t.Fatal(err)
	}
	expectExit(t, leader, 5, 30*time.Second)
	c.restart(leader)

	leader = c.leader()
	disk = disks[slices.Index(c.Nodes(), leader)]
	c.recorder.Fault("break disk of leader")
	took = c.outage(probed, c.Others(leader), func() {
		if err := disk.Break(); err != nil {
			t.Fatal(err)
		}
	})
	expectReplaced(t, "fails", took)
	expectExit(t, leader, 4, 30*time.Second)
	if err := disk.Remount(); err != nil {
		t.Fatal(err)
	}
	c.restart(leader)
	load.judge(10 * time.Second)
	// Receives may fail: they wait only five seconds for a leader, about as long as stall detection takes.
	expectNoErrors(t, slices.DeleteFunc(c.recorder.Operations(), func(o history.Operation) bool { return o.Kind == history.Receive }))
}

// All nodes lose power at once, under load.
func TestClusterPowerFails(t *testing.T) {
	requireAll(t)
	skipUnderRace(t)
	failures := 2
	if testenv.Long() {
		failures = 20
	}
	c, disks := startTrioOnDisks(t, "--test-mode", "--test-snapshot-entries", "500")
	load := c.drive(timeout)
	for range failures {
		time.Sleep(2 * time.Second)   // let the load run
		for _, n := range c.Nodes() { // pause all nodes first, so that no fsync is in progress (see Disk.Break)
			if err := n.Pause(); err != nil {
				t.Fatal(err)
			}
		}
		for _, disk := range disks {
			if err := disk.Break(); err != nil {
				t.Fatal(err)
			}
		}
		if err := c.Kill(); err != nil {
			t.Fatal(err)
		}
		c.recorder.Fault("power failure")
		for _, disk := range disks {
			if err := disk.Remount(); err != nil {
				t.Fatal(err)
			}
		}
		c.start()
	}
	load.judge(15 * time.Second)
}

// Another application fills the leader's disk. Leadership must move without any errors for clients.
func TestClusterLeadershipLeavesALowDisk(t *testing.T) {
	requireAll(t)
	skipUnderRace(t)
	c, disks := startTrioOnDisks(t)
	low := c.leader()
	client := c.client(low)
	q := createQueue(t, client, "q", "30")
	ballast, err := os.Create(filepath.Join(disks[slices.Index(c.Nodes(), low)].Path(), "ballast"))
	testenv.Must(t, err)
	testenv.Must(t, errors.Join(syscall.Fallocate(int(ballast.Fd()), 0, 0, c.status(low).Disk.FreeBytes-24<<20), ballast.Close()))
	awaitTrue(t, "another leader", func() bool {
		send(t, client, q, "meanwhile")
		return c.leader() != low
	})
	send(t, client, q, "afterwards")
}
