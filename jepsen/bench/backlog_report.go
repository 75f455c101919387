package bench

import (
	"fmt"
	"io"
	"time"
)

// Performance targets for a node with a large backlog.
const (
	backlogMemory = 1 << 30 // peak memory, in bytes
	backlogRatio  = 0.8
	backlogReady  = 10 * time.Second
	backlogWait   = 50 * time.Millisecond // longest snapshot pause, and longest call to another queue
	backlogSpace  = 5 * time.Minute
)

// BacklogReport holds the results of Backlog.
type BacklogReport struct {
	Version  string       `json:"version"`
	Host     Host         `json:"host"`
	Messages int          `json:"messages"`
	Body     int          `json:"body"`
	Runs     []BacklogRun `json:"runs"`
}

// BacklogRun holds the results of one scenario. The queue is filled, the node is restarted, the oldest messages are
// drained for a while, and the rest is removed at once.
type BacklogRun struct {
	Backlog       string   `json:"backlog"`           // scenario: "all", "half" (every second message deleted) or "expiring"
	FillRate      float64  `json:"fill_rate"`         // messages per second
	HalveRate     float64  `json:"halve_rate"`        // messages deleted per second while halving; 0 in other scenarios
	FillMemory    int64    `json:"fill_rss_bytes"`    // peak memory while filling and halving
	Pause         float64  `json:"snapshot_pause_ms"` // longest time that a snapshot blocked commands
	Files         int      `json:"segments"`          // number of segment files after the restart
	FileBytes     int64    `json:"segment_bytes"`     // total size of the segment files after the restart
	Ready         float64  `json:"ready_ms"`          // time from restart to readiness
	ReadyCPU      float64  `json:"ready_cpu_ms"`      // CPU time from restart to readiness
	Rate          float64  `json:"rate"`              // backlog messages received and deleted per second
	Reference     int      `json:"reference"`         // number of messages in the small reference queue
	ReferenceRate float64  `json:"reference_rate"`    // reference queue messages received and deleted per second
	Ratio         float64  `json:"ratio"`             // Rate divided by ReferenceRate
	ReadBytes     int64    `json:"read_bytes"`        // bytes read from disk while draining the backlog
	DrainMemory   int64    `json:"drain_rss_bytes"`   // peak memory since the restart
	Emptied       Emptying `json:"emptied"`
	Met           bool     `json:"met"` // whether all performance targets were met
}

// Emptying describes how the rest of a backlog was removed, and how that affected the latency of another queue.
type Emptying struct {
	By       string  `json:"by"`                // API action that removed the backlog
	Answer   float64 `json:"answer_ms"`         // response time of the action in By
	AloneP99 float64 `json:"others_p99_ms"`     // p99 latency of the other queue before the removal
	AloneMax float64 `json:"others_max_ms"`     // maximum latency of the other queue before the removal
	P99      float64 `json:"meanwhile_p99_ms"`  // p99 latency of the other queue until the space was freed
	Max      float64 `json:"meanwhile_max_ms"`  // maximum latency of the other queue until the space was freed
	Space    float64 `json:"space_back_s"`      // seconds until 90% of the segment bytes were freed
	Bytes    int64   `json:"space_back_bytes"`  // segment bytes freed
	Left     int64   `json:"space_kept_bytes"`  // segment bytes remaining afterwards
	Pause    float64 `json:"snapshot_pause_ms"` // longest time that a snapshot blocked commands during the removal
}

// judge sets r.Met by comparing the results with the performance targets.
func (r *BacklogRun) judge() {
	wait := milliseconds(backlogWait)
	r.Met = r.FillMemory < backlogMemory && r.DrainMemory < backlogMemory && r.Ratio >= backlogRatio &&
		r.Ready < milliseconds(backlogReady) && r.Pause < wait &&
		r.Emptied.Max < wait && r.Emptied.Pause < wait && r.Emptied.Space < backlogSpace.Seconds()
}

func (r *BacklogRun) write(out io.Writer, messages int) error {
	verdict := "met"
	if !r.Met {
		verdict = "missed"
	}
	const mib = 1 << 20
	e := &r.Emptied
	_, err := fmt.Fprintf(out, "backlog of %d (%s): filled at %.0f/s, halved at %.0f/s, peak memory %d MiB, longest snapshot pause %.1f ms\n"+
		"  restart: ready in %.0f ms (%.0f ms of CPU time), %d segments of %d MiB\n"+
		"  oldest messages received at %.0f/s, %.2f times the rate of a queue with %d messages (%.0f/s); peak memory %d MiB, %d MiB read from disk\n"+
		"  %s: took %.1f ms; latency of another queue: max %.1f ms, p99 %.1f ms (before: %.1f ms, %.1f ms); %d MiB freed after %.1f s; longest snapshot pause %.1f ms\n"+
		"  targets (memory < 1 GiB, ratio ≥ %.1f, ready < %v, pauses and other requests < %v, space freed in %v): %s\n",
		messages, r.Backlog, r.FillRate, r.HalveRate, r.FillMemory/mib, r.Pause, r.Ready, r.ReadyCPU, r.Files, r.FileBytes/mib,
		r.Rate, r.Ratio, r.Reference, r.ReferenceRate, r.DrainMemory/mib, r.ReadBytes/mib,
		e.By, e.Answer, e.Max, e.P99, e.AloneMax, e.AloneP99, e.Bytes/mib, e.Space, e.Pause,
		backlogRatio, backlogReady, backlogWait, backlogSpace, verdict)
	return err
}

func milliseconds(d time.Duration) float64 { return float64(d) / float64(time.Millisecond) }
