package cluster

import (
	"log/slog"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestDiskIsNear(t *testing.T) {
	for _, test := range []struct {
		stored, free int64 // in GiB; the disk reserve is 1 GiB
		want         bool
	}{{0, 2, false}, {0, 1, true}, {0, 0, true}, {79, 22, false}, {81, 20, true}} {
		if got := isDiskNear(test.stored<<30, test.free<<30, 1<<30); got != test.want {
			t.Errorf("%+v: got %v", test, got)
		}
	}
}

func TestWarningComesWhileSendsAreTaken(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, free := startOnDisks(t)
		for i := range free {
			if got := c.list[i].Status().Near; len(got) > 0 {
				t.Errorf("got %v with ample room", got)
			}
			free[i].Store(testReserve * 3 / 2)
		}
		time.Sleep(time.Second)
		if s := c.list[0].Status(); !slices.Equal(s.Near, []string{HeldForDisk}) || len(s.Held) > 0 {
			t.Errorf("got near %v and held %v, want only the warning of the disk", s.Near, s.Held)
		}
		sendMany(t, c.list[0], queue, "taken", 1)
	})
}

func TestWarningDoesNotFlicker(t *testing.T) {
	var log logBuffer
	var now time.Duration
	g := &gauges{memory: 1000, log: slog.New(slog.NewTextHandler(&log, nil)), elapsed: func() time.Duration { return now }}
	for _, step := range []struct {
		after               time.Duration
		heap                int64
		stands              bool
		warnings, allClears int // cumulative numbers of log lines
	}{
		{0, 800, false, 0, 0},
		{time.Second, 801, true, 1, 0},
		{nearHold - 1, 500, true, 1, 0},
		{time.Second, 900, true, 1, 0},
		{nearRepeat, 900, true, 2, 0},
		{nearHold, 500, false, 2, 1},
		{nearHold, 500, false, 2, 1},
	} {
		now += step.after
		near := g.warnOfLimits(reading{heap: step.heap})
		if said := log.String(); slices.Contains(near, HeldForMemory) != step.stands ||
			strings.Count(said, "memory is running out") != step.warnings || strings.Count(said, "memory is sufficient") != step.allClears {
			t.Fatalf("%+v: got %v and\n%s", step, near, said)
		}
	}
}
