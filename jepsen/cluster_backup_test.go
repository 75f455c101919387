package jepsen_test

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"math"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/fault"
	"holdfast.internal/jepsen/history"
)

func runSnapshot(t *testing.T, args ...string) string {
	t.Helper()
	output, err := exec.CommandContext(t.Context(), binary, append([]string{"snapshot"}, args...)...).CombinedOutput()
	if err != nil {
		t.Fatalf("snapshot %v: %v\n%s", args, err, output)
	}
	return string(output)
}

// A backup from any member includes the writes that another member has just acknowledged. If a message body is damaged
// on the member's own disk, the backup uses a copy fetched from a peer.
func TestClusterBackupThroughEveryMember(t *testing.T) {
	requireAll(t)
	c := startTrio(t)
	q, file := createQueue(t, c.client(c.leader()), "q", "300"), filepath.Join(t.TempDir(), "backup")
	body := history.Body(history.Name{Run: "backup"}, 200)
	for i, n := range c.Nodes() {
		send(t, c.unrecorded(c.Others(n)[0]), q, body)
		runSnapshot(t, "save", file, "--admin", n.Admin())
		if got, want := runSnapshot(t, "verify", file), fmt.Sprintf("with %d messages", i+1); !strings.Contains(got, want) {
			t.Errorf("through n%d: got %q, want %q in it", i+1, got, want)
		}
	}
	n := c.Nodes()[2]
	segment, err := fault.NewestFile(filepath.Join(n.DataDir(), "segments"))
	testenv.Must(t, err)
	stored, err := os.ReadFile(segment)
	testenv.Must(t, err)
	testenv.Must(t, fault.FlipBit(segment, int64(bytes.Index(stored, []byte(body))), 0))
	runSnapshot(t, "save", file, "--admin", n.Admin())
	runSnapshot(t, "verify", file)
	awaitSaid(t, n, "fetched a copy of a damaged message body from another member")
}

// Under load, the leader backs up a backlog to its own disk, alternating with equally long periods without a backup.
// The last backup is then restored to a separate node.
func TestClusterBackupUnderLoad(t *testing.T) {
	requireAll(t)
	skipUnderRace(t)
	size, rate, turns := int64(16<<20), int64(2e6), 1
	if testenv.Long() {
		size, rate, turns = 2<<30, 10e6, 5
	}
	c := startTrio(t)
	leader, file := c.leader(), filepath.Join(t.TempDir(), "backup")
	backlog, busy := createQueue(t, c.client(leader), "backlog", "300"), createQueue(t, c.client(leader), "busy", "300")
	var byCluster, byCopy atomic.Int64
	startWebhook(t, func(_ http.ResponseWriter, _ *http.Request, e envelope) {
		map[string]*atomic.Int64{"cluster": &byCluster, "copy": &byCopy}[e.Message].Add(1)
	}).subscribe(t, callersOf(leader)[0], "t", "/", object{"numRetries": 10, "minDelayTarget": 1, "maxDelayTarget": 1})
	c.pour(t.Context(), backlog, c.Nodes(), size, 60e6)
	want := succeed(t, c.unrecorded(leader).Count(t.Context(), backlog)).Visible

	var load sync.WaitGroup
	defer load.Wait()
	ctx, endLoad := context.WithCancel(t.Context())
	defer endLoad()
	load.Go(func() { c.flow(ctx, busy, c.Nodes(), rate) })
	var with, without []time.Duration
	for range turns {
		began := time.Now()
		with = append(with, fsyncP99(t, leader, func() { runSnapshot(t, "save", file, "--admin", leader.Admin()) }))
		took := time.Since(began)
		without = append(without, fsyncP99(t, leader, func() { time.Sleep(took) }))
		t.Logf("saved in %v", took)
	}
	endLoad()
	slices.Sort(with)
	slices.Sort(without)
	t.Logf("p99 of the log's fsync: %v with a backup, %v without", with, without)

	data := t.TempDir()
	runSnapshot(t, "verify", file)
	runSnapshot(t, "restore", file, "--data", data)
	restored := startNodeIn(t, data)
	expectSound(t, binary, restored)
	if id := status(t, restored).ClusterID; id == c.status(leader).ClusterID {
		t.Errorf("both have cluster id %s", id)
	}
	insist(t, callersOf(restored)[0], snsRequest("Publish", "TopicArn", topicARN+"t", "Message", "copy"))
	client := newClient(t, restored)
	taken := len(succeed(t, client.Receive(t.Context(), backlog, 10, history.QueueDefault, 0)).Messages)
	inCopy, inCluster := succeed(t, client.Count(t.Context(), backlog)), succeed(t, c.unrecorded(leader).Count(t.Context(), backlog))
	if taken == 0 || inCopy.Visible != want-taken || inCluster.Visible != want {
		t.Errorf("of %d messages %d were received from the copy: it has %d left, the cluster %d", want, taken, inCopy.Visible, inCluster.Visible)
	}
	insist(t, callersOf(leader)[0], snsRequest("Publish", "TopicArn", topicARN+"t", "Message", "cluster"))
	awaitTrue(t, "a call by the cluster", func() bool { return byCluster.Load() > 0 })
	if byCopy.Load() > 0 {
		t.Error("the copy has called the endpoint")
	}
}

// fsyncP99 returns the p99 latency of the node's log fsyncs while during runs, interpolated as in Prometheus.
func fsyncP99(t *testing.T, n *fault.Node, during func()) time.Duration {
	t.Helper()
	_, before := fsyncBuckets(t, n)
	during()
	bounds, counts := fsyncBuckets(t, n)
	for i := range counts {
		counts[i] -= before[i]
	}
	rank := 0.99 * counts[len(counts)-1]
	i, _ := slices.BinarySearch(counts, rank)
	if i == 0 {
		return 0
	}
	seconds := bounds[i-1]
	if !math.IsInf(bounds[i], 1) {
		seconds += (bounds[i] - bounds[i-1]) * (rank - counts[i-1]) / (counts[i] - counts[i-1])
	}
	return time.Duration(seconds * float64(time.Second))
}

// fsyncBuckets returns the upper bounds and cumulative counts of the fsync histogram, starting with (0, 0).
func fsyncBuckets(t *testing.T, n *fault.Node) (bounds, counts []float64) {
	t.Helper()
	response, err := http.Get(n.Admin() + "/metrics")
	testenv.Must(t, err)
	defer response.Body.Close()
	page, err := io.ReadAll(response.Body)
	testenv.Must(t, err)
	bounds, counts = []float64{0}, []float64{0}
	for line := range strings.Lines(string(page)) {
		var bound, count float64
		if _, err := fmt.Sscanf(line, `holdfast_wal_fsync_seconds_bucket{le="%g"} %g`, &bound, &count); err == nil {
			bounds, counts = append(bounds, bound), append(counts, count)
		}
	}
	if !math.IsInf(bounds[len(bounds)-1], 1) {
		t.Fatalf("got buckets %v, want those of the log's fsync", bounds)
	}
	return bounds, counts
}
