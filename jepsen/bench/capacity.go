package bench

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"time"

	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/jepsen/fault"
)

const (
	// capacityGroups is the number of message groups in the FIFO queue, unless Options.Groups is set.
	capacityGroups = 1000

	// messagesPerQueue divides the message count to give the number of queues, which are created one at a time.
	messagesPerQueue = 200

	// longestVisibility is the longest visibility timeout, in seconds.
	longestVisibility = 12 * 60 * 60

	// settleLook is the polling interval while waiting for a snapshot to cover all applied entries.
	settleLook = 100 * time.Millisecond
)

// CapacityReport holds the results of Capacity.
type CapacityReport struct {
	Version string `json:"version"`
	Body    int    `json:"body"`
	Costs   []Cost `json:"costs"`
}

// Cost is the memory and disk space, in bytes, that one more message or queue takes on every node.
type Cost struct {
	Kind   string  `json:"kind"`
	Count  int     `json:"count"`        // number of items that the costs are averaged over
	Memory float64 `json:"memory_bytes"` // live heap, which --memory limits
	Disk   float64 `json:"disk_bytes"`   // bodies and snapshots; the Raft log is bounded separately
}

// stock is a kind of item that a node stores, such as waiting messages or empty queues, and how to add such items.
type stock struct {
	kind   string
	count  int
	groups int
	add    func(ctx context.Context, t *target, o Options, count int64) error
}

// Capacity measures how many items fit in a GiB of memory and of disk. For each kind of item it starts a node and adds
// the same number twice. Only the second addition is measured, because the first also fills the buffers and caches that
// do not grow with the state. o must have no endpoints.
func Capacity(ctx context.Context, o Options, messages int, out io.Writer) (CapacityReport, error) {
	o, err := o.withDefaults()
	if err != nil {
		return CapacityReport{}, err
	}
	if len(o.Endpoints) > 0 {
		return CapacityReport{}, errors.New("capacity: this benchmark starts its own nodes, so it cannot be used with an endpoint")
	}
	o.Queues, o.Client = 1, Raw
	setDefault(&o.Groups, capacityGroups)
	report := CapacityReport{Version: o.Version, Body: o.Body}
	const row = "%-26s %12s %14s %12s %14s\n"
	_, _ = fmt.Fprintf(out, row, fmt.Sprintf("bodies of %d bytes", o.Body), "memory each", "per GiB", "disk each", "per GiB")
	for _, s := range []stock{
		{kind: "waiting message", count: messages, add: fill},
		{kind: "message in flight", count: min(messages, hiddenLimit-2*maxBatch), add: fillAndReceive},
		{kind: "FIFO message with its ID", count: messages, add: fill, groups: o.Groups},
		{kind: "empty queue", count: max(messages/messagesPerQueue, 1), add: addQueues},
	} {
		c, err := s.measure(ctx, o)
		if err != nil {
			return report, fmt.Errorf("measure %s: %w", s.kind, err)
		}
		report.Costs = append(report.Costs, c)
		_, err = fmt.Fprintf(out, row, c.Kind, fmt.Sprintf("%.0f B", c.Memory), perGiB(c.Memory), fmt.Sprintf("%.0f B", c.Disk), perGiB(c.Disk))
		if err != nil {
			return report, fmt.Errorf("write report: %w", err)
		}
	}
	if o.JSON != "" {
		return report, saveJSON(o.JSON, report)
	}
	return report, nil
}

func perGiB(each float64) string {
	if each < 1 {
		return "> 1000 million"
	}
	count := (1 << 30) / each
	if count < 1e5 {
		return fmt.Sprintf("%.0f", count)
	}
	return fmt.Sprintf("%.2f million", count/1e6)
}

func (s stock) measure(ctx context.Context, o Options) (_ Cost, err error) {
	o.Groups = s.groups
	// Taking a snapshot after every change keeps message bodies out of memory.
	flags := []string{"--inflight-limit", strconv.Itoa(hiddenLimit), "--test-mode", "--test-snapshot-entries", "1"}
	node, stop, err := Serve(ctx, o.Binary, append(flags, o.Flags...)...)
	if err != nil {
		return Cost{}, err
	}
	defer func() { err = errors.Join(err, stop()) }()
	t, err := newTarget([]string{node.Endpoint()}, node.PID())
	if err != nil {
		return Cost{}, err
	}
	var memory, disk [2]int64
	for i := range 2 {
		if _, err := t.createQueues(ctx, o); err != nil { // a new queue each time, because deduplication IDs repeat
			return Cost{}, err
		}
		if err := s.add(ctx, t, o, int64(s.count)); err != nil {
			return Cost{}, err
		}
		if disk[i], err = settledBytes(ctx, node); err != nil {
			return Cost{}, err
		}
		if memory[i], err = liveHeap(ctx, node); err != nil {
			return Cost{}, err
		}
	}
	each := func(bytes [2]int64) float64 { return float64(max(bytes[1]-bytes[0], 0)) / float64(s.count) }
	return Cost{Kind: s.kind, Count: s.count, Memory: each(memory), Disk: each(disk)}, nil
}

// fillAndReceive sends the given number of messages, receives them, and leaves them in flight.
func fillAndReceive(ctx context.Context, t *target, o Options, messages int64) error {
	if err := fill(ctx, t, o, messages); err != nil {
		return err
	}
	o.Duration = fillTimeout // sets the deadline of the connections
	workers := newWorkers(t, phaseDrain, o)
	defer closeAll(workers)
	var group sync.WaitGroup
	for _, w := range workers {
		w.shape.hide = longestVisibility
		w.prepare(0)
		group.Go(func() {
			for more := true; more; {
				more = len(w.receive(ctx, callReceiveBatch)) > 0
			}
		})
	}
	group.Wait()
	for _, w := range workers {
		if w.first != nil {
			return fmt.Errorf("receive: %w", w.first)
		}
	}
	return ctx.Err()
}

func addQueues(ctx context.Context, t *target, o Options, queues int64) error {
	const atOnce = 500 // few enough to finish within the deadline of createQueues
	for ; queues > 0; queues -= atOnce {
		o.Queues = int(min(queues, atOnce))
		if _, err := t.createQueues(ctx, o); err != nil {
			return err
		}
	}
	return nil
}

// settledBytes waits until a snapshot covers all applied entries, and returns the disk size of bodies and snapshots.
func settledBytes(ctx context.Context, node *fault.Node) (int64, error) {
	ctx, cancel := context.WithTimeout(ctx, fillTimeout)
	defer cancel()
	status, err := node.Status(ctx)
	if err != nil {
		return 0, err
	}
	for goal := status.Groups[0].Applied; status.Groups[0].Snapshot < goal; {
		if !ctxtime.Sleep(ctx, settleLook) {
			return 0, fmt.Errorf("wait for a snapshot: %w", ctx.Err())
		}
		if status, err = node.Status(ctx); err != nil {
			return 0, err
		}
	}
	size := status.Disk.SegmentBytes
	err = filepath.Walk(filepath.Join(node.DataDir(), "snapshots"), func(_ string, info fs.FileInfo, err error) error {
		if err == nil && !info.IsDir() {
			size += info.Size()
		}
		if errors.Is(err, fs.ErrNotExist) { // an older snapshot is being removed
			return nil
		}
		return err
	})
	return size, err
}

// liveHeap returns a node's heap size after two garbage collections, because sync.Pool contents survive the first.
func liveHeap(ctx context.Context, node *fault.Node) (int64, error) {
	if _, err := collectGarbage(ctx, node); err != nil {
		return 0, err
	}
	return collectGarbage(ctx, node)
}

// collectGarbage triggers a garbage collection on the node, and returns the resulting heap size.
func collectGarbage(ctx context.Context, node *fault.Node) (_ int64, err error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, node.Admin()+"/debug/pprof/heap?gc=1&debug=1", nil)
	if err != nil {
		return 0, err
	}
	request.Close = true
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, response.Body.Close()) }()
	lines := bufio.NewScanner(response.Body)
	for lines.Scan() {
		if size, ok := strings.CutPrefix(lines.Text(), "# HeapAlloc = "); ok {
			return strconv.ParseInt(size, 10, 64)
		}
	}
	return 0, errors.Join(fmt.Errorf("heap profile (%s) does not contain the heap size", response.Status), lines.Err())
}
