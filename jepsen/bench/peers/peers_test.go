package main

import (
	"encoding/xml"
	"errors"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"holdfast.internal/jepsen/bench/turn"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func contains(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("want %q in:\n%s", part, text)
		}
	}
}

var other = broker{id: "other", name: "A & B"}

// second returns the sample of a one-second measurement.
func second(round, messages int, busy float64, p99 time.Duration) sample {
	return sample{
		Result: turn.Result{Usage: turn.Usage{Elapsed: time.Second, Busy: busy, Own: time.Second / 10}, Messages: messages, P50: p99 / 2, P99: p99},
		round:  round, sync: 90 * time.Microsecond, brokerCPU: time.Second / 2, idleCPU: time.Second / 50,
	}
}

func TestTableAndPictureShowMedians(t *testing.T) {
	c := &comparison{options: options{sizes: []int{1}}, failures: []error{errors.New("refused")}}
	for round, messages := range []int{9000, 1000, 2000} {
		c.add(1, sendWork, holdfast, second(round, messages, 0.9, 0))
		c.add(1, sendWork, other, second(round, messages/2, 0.4, 0))
	}
	contains(t, c.table(),
		"| Holdfast | 2000 | 1000 to 9000 (3) |  | 250.0 | 50.0 | 90 | 90 |",
		"| A & B | 1000 † | 500 to 4500 (3) | 2.00 (2.00 to 2.00) | 500.0 | 100.0 | 40 | 90 |",
		"used 2.0 % of a core", `Failed: "refused"`)
	must(t, xml.Unmarshal([]byte(c.picture()), new(struct{})))
	contains(t, c.picture(), `width="190"`, `width="95"`, ">1000 †<")
}

func TestRatioPairsTurnsOfTheSameRound(t *testing.T) {
	c := &comparison{}
	for round, messages := range []int{9000, 1000, 2000} {
		c.add(1, sendWork, holdfast, second(round, messages, 0.9, 0))
		if round > 0 {
			c.add(1, sendWork, other, second(round, messages/4, 0.9, 0))
		}
	}
	contains(t, c.table(), "| 4.00 (4.00 to 4.00) |")
}

func TestLatencyIsMeasuredAtHalfOfTheReferenceRate(t *testing.T) {
	c := &comparison{options: options{sizes: []int{1}}}
	rabbit := broker{id: rabbitID, name: "RabbitMQ"}
	c.add(1, pipelineWork, holdfast, second(0, 9000, 0.9, 0))
	p := c.add(1, pipelineWork, other, second(0, 600, 0.9, 0))
	if w := p.latencyWork(); w.offered != 300 || w.reference != other.name {
		t.Errorf("without RabbitMQ: got %+v, want half of the slowest broker's 600", w)
	}
	for round, messages := range []int{3000, 4000, 2000} {
		c.add(1, pipelineWork, rabbit, second(round, messages, 0.9, 0))
	}
	w := p.latencyWork()
	c.add(1, w, holdfast, second(0, 2000, 0.3, 4*time.Millisecond))
	c.add(1, w, rabbit, second(0, 1990, 0.6, 16*time.Millisecond))
	c.add(1, w, other, second(0, 600, 0.9, 4*time.Second))
	contains(t, c.table(), "2000 messages/s, half of the highest rate of RabbitMQ",
		"| RabbitMQ | 1990 | 8.0 | 0.25 | 16.0 | 0.25 | 60 |", "| A & B | 600 ‡ | 2000.0 |  | 4000.0 |  |")
	contains(t, c.picture(), "p99 latency at 2000/s", `width="47"`, ">16.0 ms<", ">4000.0 ms ‡<")
}

func TestOnlySelectsWorkloads(t *testing.T) {
	for only, want := range map[string][]work{"send": {sendWork}, "latency,send": {sendWork, pipelineWork}} {
		o, err := parse([]string{"-only", only})
		if err != nil || !slices.Equal(o.works, want) || o.latency != (only != "send") {
			t.Errorf("-only %s: got %v, latency %t, error %v; want %v", only, o.works, o.latency, err, want)
		}
	}
	if o, err := parse(nil); err != nil || !slices.Equal(o.works, works) || !o.latency {
		t.Errorf("by default: got %v, latency %t, error %v; want all workloads", o.works, o.latency, err)
	}
	if _, err := parse([]string{"-only", "send,sned"}); err == nil {
		t.Error("an unknown workload was accepted")
	}
}

func TestSiteTellsOfABrokerThatEndsAndLeavesNoData(t *testing.T) {
	t.Chdir(t.TempDir())
	s, err := newSite(options{out: t.TempDir()}, "other", 1)
	must(t, err)
	must(t, s.spawn(nil, "sleep", "3600"))
	must(t, s.spawn(nil, "sh", "-c", "exit 3"))
	err = s.await(t.Context(), func() error { return errors.New("not ready") })
	contains(t, err.Error(), "exit status 3", "other-1.log")
	must(t, s.close())
	if left, _ := os.ReadDir("."); len(left) > 0 {
		t.Errorf("got %v, want nothing left", left)
	}
}
