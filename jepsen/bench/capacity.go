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
	// capacityGroups is how many groups the messages of the FIFO queue are in, unless
	// Options.Groups says it.
	capacityGroups = 1000

	// messagesPerQueue makes a number of queues of one of messages: they are created one by one.
	messagesPerQueue = 200

	// longestVisibility is the longest visibility timeout, in seconds.
	longestVisibility = 12 * 60 * 60

	// settleLook is how often a node is asked whether its snapshot has everything.
	settleLook = 100 * time.Millisecond
)

// CapacityReport is what Capacity measured.
type CapacityReport struct {
	Version string `json:"version"`
	Body    int    `json:"body"`
	Costs   []Cost `json:"costs"`
}

// Cost is what one more thing of a kind takes on every node, in bytes.
type Cost struct {
	Kind   string  `json:"kind"`
	Count  int     `json:"count"`        // that it is the average of
	Memory float64 `json:"memory_bytes"` // of the live heap, which --memory limits
	Disk   float64 `json:"disk_bytes"`   // of bodies and snapshots; the log has bounds of its own
}

// stock is a kind of thing that a node holds.
type stock struct {
	kind   string
	count  int
	groups int
	add    func(ctx context.Context, t *target, o Options, count int64) error
}

// Capacity measures how much a GiB of memory and of disk holds. For each kind of thing it
// starts a node and adds so many twice. Only the second time counts: the first fills the
// buffers and caches that do not grow with the state. o has no endpoints.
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
	// With a snapshot after every change no body stays in memory.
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
		if _, err := t.createQueues(ctx, o); err != nil { // anew, since the deduplication ids repeat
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

// fillAndReceive sends so many messages and leaves them in flight.
func fillAndReceive(ctx context.Context, t *target, o Options, messages int64) error {
	if err := fill(ctx, t, o, messages); err != nil {
		return err
	}
	o.Duration = fillTimeout // of the connections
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
	const atOnce = 500 // within the deadline of createQueues
	for ; queues > 0; queues -= atOnce {
		o.Queues = int(min(queues, atOnce))
		if _, err := t.createQueues(ctx, o); err != nil {
			return err
		}
	}
	return nil
}

// settledBytes waits until a snapshot has everything, and returns the size of bodies and snapshots.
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
		if errors.Is(err, fs.ErrNotExist) { // an older one, being removed
			return nil
		}
		return err
	})
	return size, err
}

// liveHeap is what is left of a node's heap after two collections: pools outlive one.
func liveHeap(ctx context.Context, node *fault.Node) (int64, error) {
	if _, err := collectGarbage(ctx, node); err != nil {
		return 0, err
	}
	return collectGarbage(ctx, node)
}

// collectGarbage returns the size of the heap afterwards.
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
