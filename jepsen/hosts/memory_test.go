//go:build linux

package hosts_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/fault"
)

// tellMemory mounts fake cgroup files that report the given memory limit. The limit is not enforced.
func tellMemory(t *testing.T, limit uint64) {
	t.Helper()
	t.Setenv("GOMEMLIMIT", "")
	mounts, err := os.ReadFile("/proc/self/mounts")
	testenv.Must(t, err)
	told := false
	for line := range strings.Lines(string(mounts)) {
		fields := strings.Split(line, " ")
		point, fsType, options := fields[1], fields[2], fields[3]
		file := "memory.max"
		if fsType == "cgroup" && strings.Contains(options, "memory") {
			file = "memory.limit_in_bytes"
		} else if fsType != "cgroup2" {
			continue
		}
		madeUp := t.TempDir()
		testenv.Must(t, os.WriteFile(filepath.Join(madeUp, file), fmt.Appendln(nil, limit), 0o600))
		mount(t, madeUp, point, "", unix.MS_BIND, "")
		told = true
	}
	if !told {
		t.Skip("no cgroups are mounted")
	}
}

func (n node) expectPeakBelow(limit uint64) {
	n.t.Helper()
	peak := n.process("VmHWM", 10) << 10
	n.t.Logf("at most %d MiB were resident, of %d", peak>>20, limit>>20)
	if peak >= limit {
		n.t.Error("the node would have been killed")
	}
}

// flood calls send concurrently on the given number of connections until enough returns true for the counts of accepted
// and throttled calls. It returns the number accepted.
func flood(t *testing.T, connections int, send func() error, enough func(taken, throttled int64) bool) int {
	t.Helper()
	var taken, throttled, failed atomic.Int64
	var senders sync.WaitGroup
	deadline := time.Now().Add(5 * timeout)
	for range connections {
		senders.Go(func() {
			for !t.Failed() && !enough(taken.Load(), throttled.Load()) {
				err := send()
				switch {
				case time.Now().After(deadline):
					t.Errorf("the flood does not end; the last answer: %v", err)
				case err == nil:
					taken.Add(1)
					continue
				case isThrottled(err):
					throttled.Add(1)
				default: // timeouts are expected on a busy machine
					failed.Add(1)
				}
				time.Sleep(time.Second) // back off as a real client would
			}
		})
	}
	senders.Wait()
	t.Logf("%d calls were taken, %d throttled, %d failed otherwise", taken.Load(), throttled.Load(), failed.Load())
	return int(taken.Load())
}

// drain receives and deletes all messages, and returns how many there were.
func (q queue) drain(connections int) int {
	var count atomic.Int64
	var consumers sync.WaitGroup
	for range connections {
		consumers.Go(func() {
			for {
				var got struct {
					Messages []struct{ ReceiptHandle string }
				}
				err := q.call("ReceiveMessage", arguments{"MaxNumberOfMessages": 10}, &got)
				var entries []arguments
				for i, m := range got.Messages {
					entries = append(entries, arguments{"Id": strconv.Itoa(i), "ReceiptHandle": m.ReceiptHandle})
				}
				if len(entries) > 0 {
					err = q.call("DeleteMessageBatch", arguments{"Entries": entries}, nil)
				}
				if err != nil {
					q.t.Error(err)
				}
				if err != nil || len(entries) == 0 {
					return
				}
				count.Add(int64(len(entries)))
			}
		})
	}
	consumers.Wait()
	return int(count.Load())
}

// empty drains the queue and checks that at least taken messages arrive. The short test purges the queue instead.
func (q queue) empty(taken, connections int) {
	q.t.Helper()
	if !testenv.Long() {
		testenv.Must(q.t, q.call("PurgeQueue", arguments{}, nil))
	} else if got := q.drain(connections); got < taken {
		q.t.Errorf("received %d messages of %d", got, taken)
	}
}

func TestFloodOfLargeBodies(t *testing.T) {
	if !isolated(t) {
		return
	}
	const limit = 512 << 20
	total := testenv.Size[int64](t, 250, 250, 1500) // in MiB; more than can accumulate between snapshots
	tellMemory(t, limit)
	n := start(t, fault.Options{Flags: []string{"--request-timeout", "1m"}})
	q, body := openQueue(t, n.Endpoint(), "q"), strings.Repeat("x", 1<<20)
	taken := flood(t, 300, func() error { return q.send(body) }, func(taken, _ int64) bool { return taken >= total })
	q.empty(taken, 4)
	await(t, "a send to be taken", func() bool { return q.send(body) == nil })
	n.expectPeakBelow(limit)
}

// Bodies go to disk, so filling the memory takes many messages; giving each its own group needs the fewest. The short
// test ends when sends are delayed, and the long test when they are throttled.
func TestFloodFillsMemory(t *testing.T) {
	if !isolated(t) {
		return
	}
	limit := testenv.Size[uint64](t, 192, 192, 512) << 20
	tellMemory(t, limit)
	n := start(t, fault.Options{})
	if got := n.status().Memory.LimitBytes; got != limit/2 {
		t.Fatalf("got a limit of %d bytes, want %d", got, limit/2)
	}
	q := openQueue(t, n.Endpoint(), "q.fifo")
	var serial atomic.Int64
	send := func() error {
		var entries []arguments
		for i := range 10 {
			id := fmt.Sprintf("%0128d", serial.Add(1))
			entries = append(entries, arguments{"Id": strconv.Itoa(i), "MessageBody": "x", "MessageGroupId": id, "MessageDeduplicationId": id})
		}
		return q.call("SendMessageBatch", arguments{"Entries": entries}, nil)
	}
	batches := flood(t, 64, send, func(_, throttled int64) bool {
		return throttled > 0 || !testenv.Long() && strings.Contains(n.Output(), "sends are throttled")
	})
	q.empty(10*batches, 64)
	await(t, "a send to be taken", func() bool { return send() == nil })
	n.expectPeakBelow(limit)
}

func TestStateAboveLimitAtStart(t *testing.T) {
	if !isolated(t) {
		return
	}
	n := start(t, fault.Options{})
	sendOne(t, n.Endpoint())
	n.stop()
	tellMemory(t, 1<<20)
	testenv.Must(t, n.Launch(t.Context()))
	n.awaitOutput("raise --memory")
	if got := openQueue(t, n.Endpoint(), "q").drain(1); got != 1 {
		t.Errorf("received %d messages, want 1", got)
	}
}
