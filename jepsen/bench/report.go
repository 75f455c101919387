package bench

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"runtime"
	"time"
)

// Report holds the results of a run. Its JSON encoding is the output of `holdfast bench --json`.
type Report struct {
	Version string     `json:"version"`
	Host    Host       `json:"host"`
	Nodes   int        `json:"nodes"` // number of nodes that received load
	Runs    []Measured `json:"runs"`
	Aims    []Aim      `json:"aims,omitempty"`
}

// Host describes the machine that runs the load generator.
type Host struct {
	Cores int `json:"cores"`
}

// Measured holds the results of one phase. When it is compared with the echo server, the rates and the ratio are
// medians over the rounds, and all other fields aggregate all rounds.
type Measured struct {
	Phase        string  `json:"phase"`
	Protocol     string  `json:"protocol"`
	Client       string  `json:"client"`
	Connections  int     `json:"connections"`
	Body         int     `json:"body"`
	Batch        int     `json:"batch"`
	Queues       int     `json:"queues"`
	Groups       int     `json:"groups,omitempty"`
	Seconds      float64 `json:"seconds"`
	Messages     uint64  `json:"messages"`
	Rate         float64 `json:"rate"`          // messages per second
	RequestsRate float64 `json:"requests_rate"` // requests per second
	P50          float64 `json:"p50_us"`
	P99          float64 `json:"p99_us"`
	Max          float64 `json:"max_us"`
	Errors       uint64  `json:"errors"`
	FirstError   string  `json:"first_error,omitempty"`
	FloorRate    float64 `json:"floor_rate"` // echo server's messages per second; 0 if not measured
	Ratio        float64 `json:"ratio"`      // broker throughput divided by the echo server's; 0 if not measured
	Rounds       int     `json:"rounds"`
	CommitP50    float64 `json:"commit_p50_us,omitempty"` // median send latency in phase wake
	ClientCPU    float64 `json:"client_cpu_us,omitempty"` // load generator's CPU time per request
	ServerCPU    float64 `json:"server_cpu_us,omitempty"` // node's CPU time per request, if Run started the node
	FloorCPU     float64 `json:"floor_cpu_us,omitempty"`  // CPU time per request of load generator plus echo server
}

// Aim is one of the project's performance targets, together with the measured result.
type Aim struct {
	Work     string `json:"work"`
	Aim      string `json:"aim"`
	Measured string `json:"measured"`
	Met      bool   `json:"met"`
}

func newReport(o Options) Report {
	return Report{Version: o.Version, Host: Host{Cores: runtime.NumCPU()}, Nodes: max(len(o.Endpoints), 1), Runs: []Measured{}}
}

// summary combines the measurements of one phase.
func (o Options) summary(phase string, measured []*measurement) Measured {
	if phase == phaseBatch {
		phase, o.Batch = phaseSend, maxBatch
	}
	var all measurement
	var rates, requestRates []float64
	for _, m := range measured {
		all.add(&m.tally)
		all.elapsed += m.elapsed
		all.clientCPU += m.clientCPU
		all.serverCPU += m.serverCPU
		rates = append(rates, m.rate())
		requestRates = append(requestRates, float64(m.requests)/m.elapsed.Seconds())
	}
	r := Measured{
		Phase: phase, Protocol: o.Protocol, Client: o.Client, Connections: o.Connections, Body: o.Body, Batch: o.Batch,
		Queues: o.Queues, Groups: o.Groups, Seconds: all.elapsed.Seconds(), Messages: all.messages,
		Rate: median(rates), RequestsRate: median(requestRates), Rounds: len(measured),
		P50: microseconds(all.latency.quantile(0.5)), P99: microseconds(all.latency.quantile(0.99)), Max: microseconds(all.latency.max),
		Errors: all.errors, CommitP50: microseconds(all.commit.quantile(0.5)),
		ClientCPU: all.perRequest(all.clientCPU), ServerCPU: all.perRequest(all.serverCPU),
	}
	if phase == phaseWake {
		r.Connections, r.Queues = 2, 1
	}
	if all.first != nil {
		r.FirstError = all.first.Error()
	}
	return r
}

func microseconds(d time.Duration) float64 { return float64(d) / float64(time.Microsecond) }

// goals holds the project's throughput targets. They are ratios to the echo server's throughput, so that they apply on
// any machine. Zero means no target.
type goals struct {
	nodes string
	send  float64 // SendMessage rate, as a fraction of the echo server's
	batch float64 // messages sent in batches of ten, per SendMessage request to the echo server
	cycle float64 // send, receive and delete rate, as a fraction of the echo server's
	read  float64 // GetQueueAttributes and ListQueues rate, as a fraction of the echo server's
}

// goalsFor returns the targets for the given number of nodes. The cluster targets assume three nodes on the load
// generator's machine: 50,000 messages/s in batches where the echo server handles 40,000 requests/s.
func goalsFor(nodes int) goals {
	switch nodes {
	case 1:
		return goals{nodes: "one node", send: 0.6, batch: 2.5, cycle: 0.6, read: 0.85}
	case 3:
		return goals{nodes: "three nodes", send: 0.37, batch: 1.25, read: 0.5}
	}
	return goals{nodes: fmt.Sprintf("%d nodes", nodes), send: 0.37, batch: 1.25, read: 0.5}
}

// aims compares the results with the targets. It omits phases that did not run or have no target.
func (r Report) aims() []Aim {
	g := goalsFor(r.Nodes)
	var aims []Aim
	single := 0.0 // the echo server's SendMessage requests per second
	for _, m := range r.Runs {
		switch {
		case m.Phase == phaseSend && m.Batch == 1 && m.Ratio > 0:
			single = m.FloorRate
			aims = append(aims, g.ratioAim("SendMessage", m, g.send))
		case m.Phase == phaseSend && m.Batch == maxBatch && single > 0:
			perEcho := m.Rate / single
			aims = append(aims, Aim{
				g.work("SendMessageBatch × 10", m), fmt.Sprintf("≥ %v messages per echo server request", g.batch),
				fmt.Sprintf("%.2f (%.0f/s; echo server %.0f/s)", perEcho, m.Rate, single), perEcho >= g.batch,
			})
		case m.Phase == phaseCycle && m.Ratio > 0 && g.cycle > 0:
			aims = append(aims, g.ratioAim("send + receive + delete", m, g.cycle))
		case m.Phase == phaseAttributes && m.Ratio > 0:
			aims = append(aims, g.ratioAim("GetQueueAttributes", m, g.read))
		case m.Phase == phaseList && m.Ratio > 0:
			aims = append(aims, g.ratioAim("ListQueues", m, g.read))
		case m.Phase == phaseWake:
			aims = append(aims, Aim{
				"long-poll wake, p50", "≤ one commit + 1 ms",
				fmt.Sprintf("%.2f ms; a commit takes %.2f ms", m.P50/1000, m.CommitP50/1000), m.P50 <= m.CommitP50+1000,
			})
		}
	}
	return aims
}

func (g goals) work(name string, m Measured) string {
	return fmt.Sprintf("%s, %s, %d connections", name, g.nodes, m.Connections)
}

func (g goals) ratioAim(name string, m Measured, goal float64) Aim {
	return Aim{g.work(name, m), fmt.Sprintf("≥ %v of the echo server's throughput", goal), fmt.Sprintf("%.2f", m.Ratio), m.Ratio >= goal}
}

// save writes the report as JSON.
func (r Report) save(path string) error { return saveJSON(path, r) }

func saveJSON(path string, report any) error {
	b, err := json.MarshalIndent(report, "", " ")
	if err != nil {
		return fmt.Errorf("encode report: %w", err)
	}
	if err := os.WriteFile(path, append(b, '\n'), 0o644); err != nil {
		return fmt.Errorf("save report: %w", err)
	}
	return nil
}

// table writes the report as text, a row at a time.
type table struct {
	out io.Writer
	err error
}

func newTable(out io.Writer) *table {
	t := &table{out: out}
	t.write("%-10s %-5s %-8s %5s %5s %9s %9s %9s %9s %9s %6s %9s %6s   %s\n",
		"phase", "proto", "client", "conns", "batch", "msg/s", "req/s", "p50 ms", "p99 ms", "max ms", "errors", "floor/s", "ratio", "CPU µs per request: client + node (floor)")
	return t
}

func (t *table) write(format string, arguments ...any) {
	if t.err == nil {
		_, t.err = fmt.Fprintf(t.out, format, arguments...)
	}
}

func (t *table) row(r Measured) {
	floor, ratio, floorCPU := "-", "-", "-"
	if r.Ratio > 0 {
		floor, ratio = fmt.Sprintf("%.0f", r.FloorRate), fmt.Sprintf("%.2f", r.Ratio)
	}
	if r.FloorCPU > 0 {
		floorCPU = fmt.Sprintf("%.1f", r.FloorCPU)
	}
	nodeCPU := "?" // unknown for nodes that the benchmark did not start
	if r.ServerCPU > 0 {
		nodeCPU = fmt.Sprintf("%.1f", r.ServerCPU)
	}
	t.write("%-10s %-5s %-8s %5d %5d %9.0f %9.0f %9.3f %9.3f %9.3f %6d %9s %6s   %.1f + %s (%s)\n",
		r.Phase, r.Protocol, r.Client, r.Connections, r.Batch, r.Rate, r.RequestsRate, r.P50/1000, r.P99/1000, r.Max/1000,
		r.Errors, floor, ratio, r.ClientCPU, nodeCPU, floorCPU)
	if r.FirstError != "" {
		t.write("       first error: %s\n", r.FirstError)
	}
}

func (t *table) aims(aims []Aim) {
	if len(aims) == 0 {
		return
	}
	t.write("\n%-50s %-45s %-45s %s\n", "workload", "target", "measured", "met")
	for _, a := range aims {
		met := "no"
		if a.Met {
			met = "yes"
		}
		t.write("%-50s %-45s %-45s %s\n", a.Work, a.Aim, a.Measured, met)
	}
}
