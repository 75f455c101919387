package raftfsm

import (
	"bufio"
	"bytes"
	"cmp"
	"flag"
	"io"
	"os"
	"runtime"
	"runtime/debug"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/sqs"
)

var floodIDs = flag.Int("flood.ids", 0, "deduplication ids that TestDedupFlood sends; 0 for the default of the tier")

// discardSink is a snapshot sink that discards its data.
type discardSink struct{ io.Writer }

func (discardSink) ID() string    { return "snapshot" }
func (discardSink) Close() error  { return nil }
func (discardSink) Cancel() error { return nil }

// TestDedupFlood sends deduplication IDs over six minutes of cluster time. With -flood.ids=18000000, that is 50,000 per
// second and leaves 15 million in the five-minute window. Process memory must stay within the whole broker's budget of
// 1.5 GiB; with fewer IDs, the part above a fixed base shrinks in proportion. Concurrent snapshots must not copy the
// IDs while holding the lock.
func TestDedupFlood(t *testing.T) {
	if testing.Short() {
		t.Skip("short: it takes seconds")
	}
	if testenv.Race {
		testenv.LeaveTo(t, "test") // one goroutine, so the race detector only slows it down
	}
	sent := cmp.Or(*floodIDs, testenv.Size(t, 120_000, 1_000_000, 1_000_000))
	const (
		known  = 5.0 / 6.0  // fraction of the IDs still in the window at the end
		base   = 200 << 20  // bytes allowed for a broker without IDs
		budget = 1536 << 20 // bytes allowed for a broker with 15 million IDs
		batch  = 10         // messages per send
	)
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(1440 << 20)) // as holdfast serve --memory 960MiB
	m := New(&noBodies{}, nil)
	m.letPanic = true
	f := &flood{Machine: m, t: t, now: testStart}
	f.apply(sqs.CreateQueue{Queue: testQueue("q.fifo"), Attributes: []sqs.Attribute{{Name: sqs.FifoQueue, Value: "true"}}})
	runtime.GC()
	before := memoryUse().HeapAlloc
	step := 360_000 * batch / float64(sent) // milliseconds between two sends
	for i := 0; i < sent; i += batch {
		f.now = testStart + sqs.Time(float64(i/batch)*step)
		f.cycle(i, batch)
		if i%(sent/12) < batch {
			f.snapshot()
		}
	}
	<-f.persisted
	ids := known * float64(sent)
	runtime.GC()
	each := float64(memoryUse().HeapAlloc-before) / ids
	resident := peakResident()
	t.Logf("%.0f ids, %.1f bytes of heap each, longest pause %v, peak RSS %d MiB", ids, each, f.pause, resident>>20)
	if most := float64(budget-base) / 15e6 / 1.5; each > most {
		t.Errorf("got %.1f bytes an id, want at most %.1f: the collector needs room, too", each, most)
	}
	if f.copied > uint64(sent) {
		t.Errorf("a snapshot allocated %d bytes under the lock, want at most one for each of %d ids", f.copied, sent)
	}
	if sent >= 18_000_000 && resident > budget {
		t.Errorf("got %d MiB of RSS, want at most %d", resident>>20, budget>>20)
	}
	runtime.KeepAlive(m)
}

// flood is a machine with one FIFO queue.
type flood struct {
	*Machine
	t         *testing.T
	index     uint64
	now       sqs.Time
	pause     time.Duration // longest pause for a snapshot; logged but not checked
	copied    uint64        // the most bytes that a snapshot allocated under the lock
	persisted chan struct{} // closed when the latest snapshot is written
}

func (f *flood) apply(c Command) Outcome {
	var contents [][]byte
	if send, ok := c.(sqs.SendMessageBatch); ok {
		contents = make([][]byte, len(send.Entries))
		for i := range contents {
			contents[i] = []byte("x")
		}
	}
	command, err := AppendCommand(nil, c, contents)
	if err != nil {
		f.t.Fatal(err)
	}
	f.index++
	entry := AppendOperation(AppendEntryHeader(nil, StateVersion, f.now), Origin{}, command)
	return f.ApplyBatch([]*raft.Log{{Index: f.index, Type: raft.LogCommand, Data: entry}})[0].(*Applied).Outcomes[0]
}

// cycle sends, receives and deletes a batch with new deduplication IDs.
func (f *flood) cycle(first, count int) {
	send := sqs.SendMessageBatch{Queue: testQueue("q.fifo")}
	for i := range count {
		n := uint64(first + i)
		send.Entries = append(send.Entries, sqs.SendEntry{
			MessageID: sqs.MessageID{byte(n), byte(n >> 8), byte(n >> 16), byte(n >> 24)}, Size: 1, Delay: sqs.QueueDefault,
			GroupID: "g" + strconv.Itoa(int(n%100)), DeduplicationID: strconv.FormatUint(n, 10),
		})
	}
	f.apply(send)
	got := f.apply(sqs.ReceiveMessage{Queue: send.Queue, MaxMessages: 10, VisibilityTimeout: time.Minute}).Result.(sqs.ReceiveMessageResult)
	remove := sqs.DeleteMessageBatch{Queue: send.Queue}
	for i := range got.Messages {
		remove.Receipts = append(remove.Receipts, got.Messages[i].Receipt)
	}
	f.apply(remove)
}

// snapshot takes a snapshot and persists it in the background.
func (f *flood) snapshot() {
	if f.persisted != nil {
		<-f.persisted
	}
	runtime.GC() // collect first, so that GC time is not counted in the pause
	var s raft.FSMSnapshot
	var err error
	f.copied = max(f.copied, testenv.AllocatedBytes(func() {
		start := time.Now()
		s, err = f.Snapshot()
		f.pause = max(f.pause, time.Since(start))
	}))
	if err != nil {
		f.t.Fatal(err)
	}
	done := make(chan struct{})
	f.persisted = done
	go func() {
		defer close(done)
		if err := s.Persist(discardSink{io.Discard}); err != nil {
			f.t.Error(err)
		}
		s.Release()
	}()
}

func memoryUse() (m runtime.MemStats) {
	runtime.ReadMemStats(&m)
	return m
}

// peakResident returns this process's peak resident memory in bytes, or 0 if it is unknown.
func peakResident() int64 {
	data, err := os.ReadFile("/proc/self/status")
	if err != nil {
		return 0
	}
	for lines := bufio.NewScanner(bytes.NewReader(data)); lines.Scan(); {
		if rest, found := strings.CutPrefix(lines.Text(), "VmHWM:"); found {
			kib, _ := strconv.ParseInt(strings.Fields(rest + " 0")[0], 10, 64)
			return kib << 10
		}
	}
	return 0
}
