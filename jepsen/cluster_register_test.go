package jepsen_test

import (
	"context"
	"net/http"
	"os"
	"path/filepath"
	"sync"
	"time"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/checker"
	"holdfast.internal/jepsen/fault"
	"holdfast.internal/jepsen/history"
	"holdfast.internal/jepsen/workload"
)

// register uses a queue tag as a linearizable register. The tag is written and read through all nodes while a test
// injects faults, and the operations go to a separate history.
type register struct {
	c        *trio
	queue    workload.Queue
	recorder *history.Recorder
	stop     func() // stops the load and waits for outstanding calls
}

// driveRegister starts writing and reading the register, and returns once reads have seen its value change.
func (c *trio) driveRegister() *register {
	t := c.t
	t.Helper()
	file, err := os.Create(filepath.Join(t.ArtifactDir(), "register.jsonl"))
	testenv.Must(t, err)
	t.Cleanup(func() { file.Close() })
	r := &register{c: c, queue: createQueue(t, c.unrecorded(c.leader()), "register", "30"), recorder: history.NewRecorder(file)}
	load := workload.Register{Queue: r.queue, Pause: 50 * time.Millisecond}
	for _, n := range c.Nodes() {
		client := c.client(n)
		client.Recorder = r.recorder
		load.Clients = append(load.Clients, *client)
	}
	ctx, cancel := context.WithCancel(t.Context())
	var driving sync.WaitGroup
	driving.Go(func() { load.Drive(ctx) })
	r.stop = func() {
		cancel()
		driving.Wait()
	}
	t.Cleanup(r.stop)
	awaitTrue(t, "a third value of the register", func() bool { values, _ := r.reads(); return values >= 3 })
	return r
}

// reads returns the number of distinct values read, and the number of reads that failed.
func (r *register) reads() (values, failed int) {
	seen := map[string]bool{}
	for _, o := range r.recorder.Operations() {
		switch {
		case o.Kind != history.ReadTag:
		case o.Outcome == history.OK:
			seen[o.Value] = true
		case o.Status > http.StatusOK:
			failed++
		}
	}
	return len(seen), failed
}

// expectNoResponse stops the load, and checks that a read through n, which has no quorum, fails with 503.
func (r *register) expectNoResponse(n *fault.Node) {
	t := r.c.t
	t.Helper()
	go r.stop() // in parallel, because its last calls block as long as the read below
	if o := r.c.unrecorded(n).ReadTag(t.Context(), r.queue); o.Status != http.StatusServiceUnavailable || o.Outcome != history.Fail {
		t.Errorf("a read without a majority: got status %d, outcome %s, want 503 and not-applied", o.Status, o.Outcome)
	}
}

// judge stops the load and checks the register's history for consistency violations.
func (r *register) judge() {
	t := r.c.t
	t.Helper()
	r.stop()
	testenv.Must(t, r.recorder.Err())
	operations := r.recorder.Operations()
	values, failed := r.reads()
	t.Logf("register: %d calls, %d values read, %d reads failed", len(operations), values, failed)
	if violations := checker.CheckRegister(operations); len(violations) > 0 {
		t.Errorf("register: %d violations, the first: %v", len(violations), violations[:min(len(violations), 5)])
	}
}
