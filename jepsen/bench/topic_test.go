package bench

import (
	"slices"
	"strings"
	"testing"
)

func TestFanoutDeliversACopyToEachConsumersQueue(t *testing.T) {
	for _, raw := range []bool{false, true} {
		f, endpoint := newFakeSQS(t)
		p, err := NewFanout(t.Context(), Options{Endpoints: []string{endpoint}, Connections: 1, Queues: 3}, 2, raw)
		if err != nil {
			t.Fatal(err)
		}
		if err := p.Producers[0](t.Context(), 30); err != nil || len(p.Consumers) != 6 {
			t.Fatalf("raw %t: got %d consumers, error %v; want 6", raw, len(p.Consumers), err)
		}
		for _, i := range []int{0, 4, 2} { // one consumer of each queue
			var ids []uint64
			n, err := p.Consumers[i](t.Context(), func(id uint64) { ids = append(ids, id) })
			if want := []uint64{30, 31, 32, 33, 34, 35, 36, 37, 38, 39}; err != nil || n != 10 || !slices.Equal(ids, want) {
				t.Errorf("raw %t, consumer %d: got %d acknowledged, IDs %v, error %v; want 10 and %v", raw, i, n, ids, err, want)
			}
		}
		p.Close()
		f.mu.Lock()
		if f.raw != raw || len(f.queues) > 0 {
			t.Errorf("raw %t: got raw %t, and %d queues left", raw, f.raw, len(f.queues))
		}
		f.mu.Unlock()
	}
}

func TestTopicCycleFailsIfTheEnvelopeIsMissing(t *testing.T) {
	f, endpoint := newFakeSQS(t)
	load, err := NewLoad(t.Context(), Options{Endpoints: []string{endpoint}, Connections: 1}, phaseTopicCycle)
	if err != nil {
		t.Fatal(err)
	}
	defer load.Close()
	f.mu.Lock()
	f.raw = true
	f.mu.Unlock()
	if _, err := load.Steps[0](t.Context()); err == nil || !strings.Contains(err.Error(), "without an ID") {
		t.Errorf("got %v, want an error about the message", err)
	}
}
