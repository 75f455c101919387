package jepsen_test

import (
	"crypto/sha256"
	"flag"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/valyala/fasthttp"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/bench/turn"
	"holdfast.internal/jepsen/fault"
)

var (
	pendingSchedules = flag.Int("schedules", 1_000_000, "schedules on the large node of BenchmarkScheduleCost; the small node has a tenth")
	scheduleInput    = flag.Int("schedule-input", 256, "size of each Input in BenchmarkScheduleCost, in bytes")
	scheduleMinutes  = flag.Int("schedule-minutes", 2, "how long BenchmarkScheduleCost measures")
)

// The rounds repeat every minute, which is the shortest period of a schedule. Schedules fire in the first
// firingRounds. The next round counts as firing too, so that background work can finish, and the others are idle.
const (
	scheduleRound   = 4 * time.Second
	roundsPerMinute = int(time.Minute / scheduleRound)
	firingRounds    = 10
)

const firedQueue, firedMetric = "fired", "holdfast_scheduler_fired_total"

// scheduleUsage is the work that a node did, and the resources it used, over a set of rounds.
type scheduleUsage struct {
	elapsed, cpu                           time.Duration
	fired, entries, snapshots, collections float64

	// These omit the rounds in which the node wrote a snapshot.
	quietCPU    time.Duration
	quietBursts int
}

// String describes the background work.
func (u scheduleUsage) String() string {
	return fmt.Sprintf("%.0f garbage collections and %.0f snapshots in %.0f s", u.collections, u.snapshots, u.elapsed.Seconds())
}

// BenchmarkScheduleCost compares three separate nodes: an empty one, a small one, and a large one with ten times as
// many schedules. The small and the large node take turns firing the same number of schedules. It reports totals
// rather than medians, which would omit the occasional garbage collection and snapshot.
func BenchmarkScheduleCost(b *testing.B) {
	const empty, small, large = 0, 1, 2
	origin, sizes := time.Now().Truncate(time.Second), []int{0, *pendingSchedules / 10, *pendingSchedules}
	var nodes []*fault.Node
	for i, size := range sizes {
		node := newNode(b, b.TempDir())
		restart(b, node)
		createSchedules(b, node, size, sizes[small], origin.Add(time.Duration(i/large)*scheduleRound/2))
		nodes = append(nodes, node)
	}
	for _, node := range nodes { // discard the messages of schedules that fired during setup
		_, err := newSQSClient(node).PurgeQueue(b.Context(), &sqs.PurgeQueueInput{QueueUrl: new(queueURL + firedQueue)})
		testenv.Must(b, err)
	}
	heap := (liveHeap(b, nodes[large]) - liveHeap(b, nodes[empty])) / float64(sizes[large])

	for b.Loop() {
		firing, idle := measureRounds(b, nodes, origin)
		cost := func(i int) float64 { return turn.Microseconds(firing[i].cpu-firing[empty].cpu) / firing[i].fired }
		quietCost := func(i int) float64 {
			bursts := float64(firing[i].quietBursts)
			baseline := turn.Microseconds(firing[empty].cpu) / float64(*scheduleMinutes*firingRounds)
			return (turn.Microseconds(firing[i].quietCPU)/bursts - baseline) / float64(sizes[small]/firingRounds)
		}
		for i, size := range sizes {
			fmt.Printf("%d schedules, idle: %.2f%% of a core, %.0f log entries, %v\n",
				size, 100*idle[i].cpu.Seconds()/idle[i].elapsed.Seconds(), idle[i].entries, idle[i])
			if i == empty {
				continue
			}
			fmt.Printf("%d schedules, firing: %.1f CPU µs for each of %.0f, %v\n", size, cost(i), firing[i].fired, firing[i])
			fmt.Printf("%d schedules, firing without snapshots: %.1f CPU µs for each, in %d bursts\n", size, quietCost(i), firing[i].quietBursts)
			if want := float64(*scheduleMinutes * sizes[small]); firing[i].fired != want || idle[i].fired > 0 {
				b.Errorf("the node fell behind: %.0f of %.0f schedules fired in time, and %.0f in idle rounds", firing[i].fired, want, idle[i].fired)
			}
		}
		b.ReportMetric(0, "ns/op")
		b.ReportMetric(cost(large)/cost(small), "firing-cost-ratio")
		b.ReportMetric(quietCost(large)/quietCost(small), "ratio-without-snapshots")
		b.ReportMetric(heap, "heap-B/schedule")
	}
}

// createSchedules creates n schedules whose names are in random order. The recurring ones are spread evenly among
// them, and fire every minute, in the firing rounds that begin at first. The others are not due for a day or more.
func createSchedules(b *testing.B, node *fault.Node, n, recurring int, first time.Time) {
	const connections = 64
	_, err := newSQSClient(node).CreateQueue(b.Context(), &sqs.CreateQueueInput{QueueName: new(firedQueue)})
	testenv.Must(b, err)
	target := fmt.Sprintf(`{"Arn":%q,"RoleArn":"arn:aws:iam::000000000000:role/any","Input":%q}`,
		queueARN+firedQueue, strings.Repeat("x", *scheduleInput))
	// Use fasthttp, because the SDK would use more CPU time than the node.
	client := &fasthttp.Client{}
	defer client.CloseIdleConnections()
	create := func(i int) error {
		timing := first.Add(24*time.Hour + time.Duration(i)*time.Second).UTC().Format(`"at(2006-01-02T15:04:05)"`)
		if stride := n / recurring; i%stride == 0 && i/stride < recurring {
			timing = fmt.Sprintf(`"rate(1 minute)","StartDate":%d`, first.Add(time.Duration(i/stride%firingRounds)*scheduleRound).Unix())
		}
		request, response := fasthttp.AcquireRequest(), fasthttp.AcquireResponse()
		defer fasthttp.ReleaseRequest(request)
		defer fasthttp.ReleaseResponse(response)
		request.Header.SetMethod(http.MethodPost)
		request.Header.SetContentType("application/json")
		request.SetRequestURI(fmt.Sprintf("%s/schedules/%.18x", node.Endpoint(), sha256.Sum256([]byte(strconv.Itoa(i)))))
		request.SetBodyString(`{"ScheduleExpression":` + timing + `,"FlexibleTimeWindow":{"Mode":"OFF"},"Target":` + target + `}`)
		if err := client.Do(request, response); err != nil || response.StatusCode() == http.StatusOK {
			return err
		}
		return fmt.Errorf("CreateSchedule: status %d: %s", response.StatusCode(), response.Body())
	}
	for done := 0; done < n; done += recurring {
		start, end := time.Now(), min(done+recurring, n)
		var creators sync.WaitGroup
		for c := range connections {
			creators.Go(func() {
				for i := done + c; i < end && !b.Failed(); i += connections {
					if err := create(i); err != nil {
						b.Error(err)
					}
				}
			})
		}
		if creators.Wait(); b.Failed() {
			b.FailNow()
		}
		fmt.Printf("created %d of %d schedules, %.0f/s\n", end, n, float64(end-done)/time.Since(start).Seconds())
	}
}

// measureRounds returns each node's totals over the firing rounds and over the idle rounds.
func measureRounds(b *testing.B, nodes []*fault.Node, origin time.Time) (firing, idle []scheduleUsage) {
	firing, idle = make([]scheduleUsage, len(nodes)), make([]scheduleUsage, len(nodes))
	origin = origin.Add(-scheduleRound / 8) // a round begins shortly before its first schedules are due
	first, rounds := int(time.Since(origin)/scheduleRound)+1, *scheduleMinutes*roundsPerMinute
	untilRound := func(r int) time.Duration { return time.Until(origin.Add(time.Duration(first+r) * scheduleRound)) }
	isIdle := func(r int) bool { return (first+r)%roundsPerMinute > firingRounds }
	time.Sleep(untilRound(0))
	pids, before, snapshots := make([]int, len(nodes)), make([]string, len(nodes)), make([]string, len(nodes))
	for i, node := range nodes {
		pids[i], before[i], snapshots[i] = node.PID(), adminText(b, node, "/metrics"), snapshotNames(b, node)
	}
	for r := range rounds {
		usage, err := turn.Idle(b.Context(), pids, untilRound(r+1))
		testenv.Must(b, err)
		kind, totals := "firing", firing
		if isIdle(r) {
			kind, totals = "idle", idle
		}
		fmt.Printf("round %d of %d, %s: CPU time %v, other processes %.0f%%\n", r+1, rounds, kind, usage.CPU, 100*usage.Others)
		for i, node := range nodes {
			total := &totals[i]
			total.elapsed += usage.Elapsed
			total.cpu += usage.CPU[i]
			if names := snapshotNames(b, node); names != snapshots[i] || strings.Contains(names, ".tmp") {
				snapshots[i] = names
			} else {
				total.quietCPU += usage.CPU[i]
				if (first+r)%roundsPerMinute < firingRounds {
					total.quietBursts++
				}
			}
			if r+1 < rounds && isIdle(r+1) == isIdle(r) {
				continue // scrape metrics rarely, because scraping creates garbage on the node
			}
			after := adminText(b, node, "/metrics")
			increase := func(name string) float64 { return sampleValue(b, after, name) - sampleValue(b, before[i], name) }
			total.fired += increase(firedMetric)
			total.entries += increase("holdfast_raft_entries_total")
			total.snapshots += increase("holdfast_raft_snapshots_total")
			total.collections += increase("go_gc_duration_seconds_count")
			before[i] = after
		}
	}
	return firing, idle
}

// snapshotNames lists a node's snapshots. The name of an unfinished one ends in .tmp.
func snapshotNames(b *testing.B, node *fault.Node) string {
	paths, err := fs.Glob(os.DirFS(node.DataDir()), "snapshots/*")
	testenv.Must(b, err)
	return strings.Join(paths, " ")
}

// liveHeap collects a node's garbage, and returns the size of its heap without the bodies that await a snapshot.
func liveHeap(b *testing.B, node *fault.Node) float64 {
	adminText(b, node, "/debug/pprof/heap?gc=1")
	metrics := adminText(b, node, "/metrics")
	return sampleValue(b, metrics, "go_memstats_heap_alloc_bytes") - sampleValue(b, metrics, "holdfast_pending_body_bytes")
}

func adminText(b testing.TB, node *fault.Node, path string) string {
	body, err := turn.Holdfast{Admins: []string{node.Admin()}}.Get(b.Context(), 0, path)
	testenv.Must(b, err)
	return string(body)
}

// sampleValue returns the first sample of a metric.
func sampleValue(b *testing.B, metrics, name string) float64 {
	sample := regexp.MustCompile(`\n` + name + `(?:\{.*\})? (\S+)`).FindStringSubmatch(metrics)
	if sample == nil {
		if name != firedMetric { // absent until a schedule has fired
			b.Fatalf("the node has no metric %s", name)
		}
		return 0
	}
	value, err := strconv.ParseFloat(sample[1], 64)
	testenv.Must(b, err)
	return value
}
