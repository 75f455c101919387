package bench

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestChooseDimensions(t *testing.T) {
	chosen, err := chooseDimensions([]string{" backlog=500", "all"})
	if err != nil || len(chosen) != 7 || chosen[0].large != 500 || chosen[4].large != 30_000_000 {
		t.Errorf("got %+v, %v; want a backlog of 500, then all at their own sizes", chosen, err)
	}
	for _, name := range []string{"", "queue", "all=10", "busy=", "busy=9", "busy=1k", "body=159", "groups=1000001"} {
		if ValidateScale([]string{name}) == nil {
			t.Errorf("%q is accepted", name)
		}
	}
}

func TestGrowthIsThatOfTheSameWork(t *testing.T) {
	for perByte, want := range map[bool]string{false: " 4.00, missed", true: " 0.40 per byte"} {
		d := dimension{perByte: perByte}
		g, err := d.growth(AtSize{Size: 100, CPU: 50}, AtSize{Size: 1000, CPU: 200})
		if got := d.verdict(g.Ratio); err != nil || got != want {
			t.Errorf("got %q, %v; want %q", got, err, want)
		}
	}
}

func newScaleLoad(t *testing.T, url string, size int) *scaleLoad {
	t.Helper()
	target, err := newTarget([]string{url}, 0)
	if err != nil {
		t.Fatal(err)
	}
	o := Options{Protocol: JSON, Client: Raw, Connections: 4, Body: 100}
	l := &scaleLoad{options: o, size: size, progress: io.Discard, target: target}
	t.Cleanup(func() { closeAll(l.workers) })
	return l
}

func TestScaleLoadHasItsSize(t *testing.T) {
	type size struct{ queues, inUse, messages, connections int }
	for name, want := range map[string]size{
		"busy=30":        {30, 4, 0, 4},
		"queues=30":      {30, 1, 0, 4},
		"connections=30": {1, 1, 0, 30},
		"backlog=30":     {1, 1, 30, 4},
		"groups=30":      {1, 1, 30, 4},
	} {
		t.Run(name, func(t *testing.T) {
			chosen, err := chooseDimensions([]string{name})
			if err != nil {
				t.Fatal(err)
			}
			fake, url := newFakeSQS(t)
			l := newScaleLoad(t, url, chosen[0].large)
			if err := chosen[0].prepare(l, t.Context()); err != nil {
				t.Fatal(err)
			}
			done, err := l.run(t.Context(), 0) // a zero duration runs one operation on each connection
			if err != nil {
				t.Fatal(err)
			}
			inUse := map[string]bool{}
			for _, w := range l.workers {
				inUse[w.shape.queueURL] = true
			}
			fake.mu.Lock()
			defer fake.mu.Unlock()
			got := size{len(fake.queues), len(inUse), len(fake.queues[l.target.queues[0]]), int(done)}
			if got != want || fake.deleted != int(done) {
				t.Errorf("got %+v and %d deleted, want %+v", got, fake.deleted, want)
			}
		})
	}
}

func TestScaleLoadEndsAtARefusal(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, "the disk is full", http.StatusServiceUnavailable)
	}))
	defer server.Close()
	if err := newScaleLoad(t, server.URL, 30).busyQueues(t.Context()); err == nil || !strings.Contains(err.Error(), "the disk is full") {
		t.Errorf("got %v, want the refusal", err)
	}
}
