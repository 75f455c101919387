package jepsen_test

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/fault"
	"holdfast.internal/jepsen/history"
	"holdfast.internal/jepsen/workload"
)

// Under load, the link to the standby is cut and then all voters are killed. The recovered standby may lack only the
// newest messages of each group, and none that is older than the lag that the leader last reported.
func TestClusterFailsOverToItsStandby(t *testing.T) {
	requireAll(t)
	skipUnderRace(t)
	t.Run("plain", func(t *testing.T) { failOver(t, nil) })
	t.Run("encrypted", func(t *testing.T) {
		failOver(t, masterKeyFlags(t, filepath.Join(t.TempDir(), "master.key"), fault.NewMasterKey()))
	})
}

func failOver(t *testing.T, keyFlags []string) {
	c, voters, far := startSites(t, 1, 80*time.Millisecond, keyFlags != nil, slices.Concat(rollFlags, keyFlags)...)
	standby := far[0]
	c.change("add standby", c.AddStandby, standby, voters[0])
	q := createFIFO(t, c.client(voters[0]), "orders.fifo", "300", "queue")
	stopSending := c.sendInOrder(q, voters)
	awaitSends := func() {
		goal := len(acknowledged(c.recorder)) + testenv.Size(t, 100, 100, 5000)
		awaitTrue(t, "acknowledged sends", func() bool { return len(acknowledged(c.recorder)) >= goal })
	}
	awaitSends()
	replicated := c.recorder.Now()
	var safe time.Duration // the sends that were acknowledged before this time must survive
	readLag := func() bool {
		before := c.recorder.Now()
		lag, ok := reportedLag(t, c.leader(voters...), c.Name(standby))
		if ok {
			safe = max(safe, before-lag)
		}
		return ok
	}
	awaitTrue(t, "a lag that covers the first sends", func() bool { return readLag() && safe > replicated })

	c.SetSiteLink(fault.Link{Cut: true})
	awaitSends()
	awaitTrue(t, "the lag", readLag)
	killAll(t, voters...)
	stopSending()

	c.kill(standby)
	expectRecover(t, 0, "May be missing", slices.Concat([]string{"--supersede", standby.DataDir()}, keyFlags)...)
	restart(t, standby)
	expectPrefixes(t, acknowledged(c.recorder), receiveGroups(t, c.unrecorded(standby), q), safe)
}

// sendInOrder sends numbered messages through each node, in one group per node, until stop is called. A message is
// repeated until it is acknowledged.
func (c *trio) sendInOrder(q workload.Queue, nodes []*fault.Node) (stop func()) {
	ctx, cancel := context.WithCancel(c.t.Context())
	var senders sync.WaitGroup
	for _, n := range nodes {
		client, group := c.client(n), c.Name(n)
		senders.Go(func() {
			for i := 0; ctx.Err() == nil; time.Sleep(5 * time.Millisecond) {
				body := numberedBody(group, i)
				if client.SendFIFO(ctx, q, workload.FIFOMessage{Body: body, Group: group, DedupID: body})[0].Outcome == history.OK {
					i++
				}
			}
		})
	}
	stop = func() { cancel(); senders.Wait() }
	c.t.Cleanup(stop)
	return stop
}

func numberedBody(group string, i int) string { return fmt.Sprint(group, "-", i) }

func acknowledged(r *history.Recorder) []history.Operation {
	return slices.DeleteFunc(slices.Clone(r.Operations()), func(o history.Operation) bool { return o.Kind != history.Send || o.Outcome != history.OK })
}

// reportedLag returns a standby's lag from the metrics of n, which has it only while it is the leader.
func reportedLag(t *testing.T, n *fault.Node, standby string) (lag time.Duration, ok bool) {
	t.Helper()
	for line := range strings.Lines(adminText(t, n, "/metrics")) {
		var seconds float64
		if _, err := fmt.Sscanf(line, `holdfast_standby_lag_seconds{member="`+standby+`"} %g`, &seconds); err == nil {
			return time.Duration(seconds * float64(time.Second)), true
		}
	}
	return 0, false
}

// receiveGroups empties a FIFO queue, and returns the bodies of each group in the order of their delivery.
func receiveGroups(t *testing.T, client *workload.Client, q workload.Queue) map[string][]string {
	t.Helper()
	groups := map[string][]string{}
	for {
		messages := succeed(t, client.Receive(t.Context(), q, 10, history.QueueDefault, 0)).Messages
		if len(messages) == 0 {
			return groups
		}
		var handles []string
		for _, m := range messages {
			groups[m.Group], handles = append(groups[m.Group], m.Body), append(handles, m.Handle)
		}
		for _, o := range client.DeleteBatch(t.Context(), q, handles) {
			succeed(t, o)
		}
	}
}

// expectPrefixes checks that each group has no gap, and includes the sends that were acknowledged before safe.
func expectPrefixes(t *testing.T, sends []history.Operation, groups map[string][]string, safe time.Duration) {
	t.Helper()
	kept := map[string]bool{}
	for group, bodies := range groups {
		for i, body := range bodies {
			if want := numberedBody(group, i); body != want {
				t.Fatalf("got the message %s, want %s", body, want)
			}
			kept[body] = true
		}
	}
	lost := slices.DeleteFunc(sends, func(o history.Operation) bool { return kept[o.Body] })
	if len(lost) == 0 {
		t.Fatal("no message was lost, so the link was not cut")
	}
	oldest := slices.MinFunc(lost, func(a, b history.Operation) int { return cmp.Compare(a.Return, b.Return) })
	t.Logf("kept %d messages and lost %d; the reported lag exceeded the loss by %v", len(kept), len(lost), oldest.Return-safe)
	if oldest.Return < safe {
		t.Errorf("%s was lost, although it is %v older than the reported lag", oldest.Body, safe-oldest.Return)
	}
}
