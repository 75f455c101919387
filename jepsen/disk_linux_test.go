package jepsen_test

import (
	"errors"
	"fmt"
	"maps"
	"net"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/fault"
	"holdfast.internal/jepsen/history"
	"holdfast.internal/jepsen/workload"
)

// newDisk creates a disk of the given size in bytes, or skips the test if the system cannot provide one.
func newDisk(t *testing.T, size int64) *fault.Disk {
	t.Helper()
	disk, err := fault.NewDisk(t.TempDir(), size)
	if errors.Is(err, fault.ErrUnavailable) {
		t.Skip(err)
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := disk.Close(); err != nil {
			t.Error(err)
		}
	})
	return disk
}

// startOnDisk starts a node on its own disk, so that disk faults affect nothing else. The request timeout is short
// enough to fail quickly, but tolerates a machine that stalls for a few seconds.
func startOnDisk(t *testing.T, flags ...string) (*fault.Disk, *fault.Node) {
	t.Helper()
	disk := newDisk(t, 128<<20)
	flags = append(flags, "--disk-reserve", "32MiB", "--request-timeout", "5s")
	node := startNodeIn(t, filepath.Join(disk.Path(), "data"), flags...)
	return disk, node
}

// After a failed write the contents of the disk are unknown, so the node must stop acknowledging requests and exit.
// Everything it had acknowledged must survive the simulated power failure.
func TestBrokenDiskEndsTheNode(t *testing.T) {
	requireAll(t)
	disk, node := startOnDisk(t)
	client := newClient(t, node)
	q := createQueue(t, client, "q", "300")
	bodies := fill(t, client, q, 50)
	if err := disk.Break(); err != nil {
		t.Fatal(err)
	}
	if o := client.Send(t.Context(), q, "after", history.QueueDefault); o.Outcome == history.OK {
		t.Error("a send to a broken disk was acknowledged")
	}
	expectExit(t, node, 4, time.Minute)
	if err := disk.Remount(); err != nil {
		t.Fatal(err)
	}
	restart(t, node)
	expectAll(t, client, q, bodies)
}

// The power fails at random moments under load. Acknowledged sends must survive, and messages whose deletion was
// acknowledged must not reappear.
func TestPowerLoss(t *testing.T) {
	requireAll(t)
	plan := killPlan{kills: 2, low: time.Second, high: 3 * time.Second, minSent: 100, snapshot: "100"}
	if testenv.Long() {
		plan.kills, plan.minSent = 10, 1000
	}
	disk, node := startOnDisk(t, "--test-mode", "--test-snapshot-entries", plan.snapshot)
	s := newNodeStorm(t, node, plan)
	s.blow(s.standard(s.clients()), func() {
		if err := disk.Break(); err != nil {
			t.Fatal(err)
		}
		s.recorder.Fault("power")
		expectExit(t, node, 4, time.Minute)
		if err := disk.Remount(); err != nil {
			t.Fatal(err)
		}
		restart(t, node)
	}, standardDemands)
}

// The power fails while the node takes snapshots continuously. No message body may be lost, whether it is only in the
// log, in a segment, or being moved to one, and the recovered state must be identical.
func TestPowerFailsDuringSnapshots(t *testing.T) {
	requireAll(t)
	disk, node := startOnDisk(t, "--test-mode", "--test-snapshot-entries", "20")
	client := newClient(t, node)
	q := createQueue(t, client, "q", "300")
	bodies := map[string]bool{}
	rounds := 4
	if testenv.Long() {
		rounds = 20
	}
	for round := range rounds {
		// Snapshot triggers are checked every 250 ms, so the failure hits a random point in a snapshot.
		for start := time.Now(); time.Since(start) < time.Duration(600+70*(round%4))*time.Millisecond; {
			client.Process++ // Process is part of each body, so this makes the bodies unique
			maps.Copy(bodies, fill(t, client, q, 20))
		}
		before := fullDigest(t, node)
		if err := disk.Break(); err != nil {
			t.Fatal(err)
		}
		client.Send(t.Context(), q, "after", history.QueueDefault) // a write makes the node notice the broken disk
		expectExit(t, node, 4, time.Minute)
		if err := disk.Remount(); err != nil {
			t.Fatal(err)
		}
		restart(t, node)
		if after := fullDigest(t, node); after != before {
			t.Errorf("digest %s before the power failed, %s afterwards", before, after)
		}
	}
	if segments, err := filepath.Glob(filepath.Join(node.DataDir(), "segments", "*")); err != nil || len(segments) == 0 {
		t.Errorf("%d segments, error %v: no snapshot was taken", len(segments), err)
	}
	expectAll(t, client, q, bodies)
}

// When free disk space is below the reserve, a node rejects requests that grow its data but still serves receives and
// deletes. It accepts messages again once there is space.
func TestLowDiskRefusesGrowthOnly(t *testing.T) {
	requireAll(t)
	disk, node := startOnDisk(t)
	client := newClient(t, node)
	q := createQueue(t, client, "q", "300")
	send(t, client, q, "before")
	if err := disk.Fill(16 << 20); err != nil {
		t.Fatal(err)
	}
	refused := awaitSend(t, client, q, func(o history.Operation) bool { return o.Outcome != history.OK })
	if refused.Outcome != history.Fail || refused.Status != 503 && refused.Status != 403 {
		t.Errorf("send with a low disk: %s, status %d, %s", refused.Outcome, refused.Status, refused.Error)
	}
	m := succeed(t, client.Receive(t.Context(), q, 1, history.QueueDefault, 0)).Messages
	if len(m) != 1 {
		t.Fatalf("received %d messages, want 1", len(m))
	}
	succeed(t, client.Change(t.Context(), q, m[0].Handle, 0))
	succeed(t, client.Delete(t.Context(), q, m[0].Handle))
	if err := disk.Free(); err != nil {
		t.Fatal(err)
	}
	awaitSend(t, client, q, func(o history.Operation) bool { return o.Outcome == history.OK })
}

// A node whose disk is full of its own messages recovers when consumers drain the queues, with no operator action.
func TestFullDiskHealsWhenQueuesAreEmptied(t *testing.T) {
	requireAll(t)
	disk, node := startOnDisk(t)
	client := newClient(t, node)
	q := createQueue(t, client, "q", "300")
	if err := disk.Fill(76 << 20); err != nil {
		t.Fatal(err)
	}
	body := history.Body(history.Name{Run: "h", Process: client.Process}, 200_000)
	sent := 0
	for client.Send(t.Context(), q, body, history.QueueDefault).Outcome == history.OK {
		sent++
	}
	if sent < 20 {
		t.Fatalf("the disk was full after %d messages", sent)
	}
	for left := sent; left > 0; left-- {
		m := succeed(t, client.Receive(t.Context(), q, 1, history.QueueDefault, 0)).Messages
		if len(m) != 1 {
			t.Fatalf("received %d messages, want 1", len(m))
		}
		succeed(t, client.Delete(t.Context(), q, m[0].Handle))
	}
	awaitSend(t, client, q, func(o history.Operation) bool { return o.Outcome == history.OK })
}

// When the disk is completely full, the node exits at the first failed write. Everything it had acknowledged must be
// there once space is freed.
func TestNoSpaceEndsTheNode(t *testing.T) {
	requireAll(t)
	disk, node := startOnDisk(t)
	client := newClient(t, node)
	q := createQueue(t, client, "q", "300")
	bodies := fill(t, client, q, 10)
	if err := disk.Fill(128 << 10); err != nil { // leave some space, which the file system needs for the filler file itself
		t.Fatal(err)
	}
	writeUntilEnd(t, node, client, q)
	expectExit(t, node, 6, time.Minute)
	if err := disk.Free(); err != nil {
		t.Fatal(err)
	}
	restart(t, node)
	if c := succeed(t, client.Count(t.Context(), q)); c.Visible != len(bodies) {
		t.Errorf("%d visible, want %d", c.Visible, len(bodies))
	}
}

// writeUntilEnd sets a large queue attribute repeatedly until the node exits. Of the requests allowed on a low disk,
// this one uses up the log's preallocated space fastest.
func writeUntilEnd(t *testing.T, node *fault.Node, c *workload.Client, q workload.Queue) {
	t.Helper()
	arn, err := c.ARN(t.Context(), q)
	if err != nil {
		t.Fatal(err)
	}
	policy := fmt.Sprintf(`{"Version":"2012-10-17","Id":%q,"Statement":[{"Effect":"Allow","Principal":"*","Action":"SQS:SendMessage","Resource":%q}]}`,
		strings.Repeat("x", 7900), arn)
	in := map[string]any{"QueueUrl": q.URL, "Attributes": map[string]string{"Policy": policy}}
	for end := time.Now().Add(3 * time.Minute); node.Running() && time.Now().Before(end); {
		err := c.Call(t.Context(), "SetQueueAttributes", in, nil)
		if refused, ok := errors.AsType[*workload.RefusedError](err); ok && refused.Status/100 == 4 {
			t.Fatal(err)
		}
	}
}

// awaitSend sends messages until a result satisfies wanted, and fails the test after a minute.
func awaitSend(t *testing.T, c *workload.Client, q workload.Queue, wanted func(history.Operation) bool) history.Operation {
	t.Helper()
	for end := time.Now().Add(time.Minute); time.Now().Before(end); time.Sleep(50 * time.Millisecond) {
		if o := c.Send(t.Context(), q, "probe", history.QueueDefault); wanted(o) {
			return o
		}
	}
	t.Fatal("no send was answered as wanted within a minute")
	return history.Operation{}
}

// A node whose disk hangs closes all connections, so that clients fail over, and exits as soon as the kernel allows.
func TestStalledDiskEndsTheNode(t *testing.T) {
	requireAll(t)
	disk, node := startOnDisk(t)
	client := newClient(t, node)
	q := createQueue(t, client, "q", "300")
	bodies := fill(t, client, q, 10)
	if err := disk.Freeze(); err != nil {
		t.Fatal(err)
	}
	start := time.Now()
	if o := client.Send(t.Context(), q, "during", history.QueueDefault); o.Outcome == history.OK {
		t.Error("a send to a frozen disk was acknowledged")
	}
	for listens(node) {
		if took := time.Since(start); took > time.Minute {
			t.Fatalf("the node listens %v after its disk froze", took)
		}
		time.Sleep(50 * time.Millisecond)
	}
	if err := disk.Thaw(); err != nil {
		t.Fatal(err)
	}
	expectExit(t, node, 5, time.Minute)
	restart(t, node)
	if c := succeed(t, client.Count(t.Context(), q)); c.Visible < len(bodies) || c.Visible > len(bodies)+1 {
		t.Errorf("%d visible, want %d, and perhaps the one whose answer was lost", c.Visible, len(bodies))
	}
}

// listens reports whether the API port accepts connections.
func listens(n *fault.Node) bool {
	conn, err := net.Dial("tcp", strings.TrimPrefix(n.Endpoint(), "http://"))
	if err != nil {
		return false
	}
	conn.Close()
	return true
}
