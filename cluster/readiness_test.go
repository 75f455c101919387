package cluster

import (
	"fmt"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"
)

func TestDiskReason(t *testing.T) {
	const room = "the disk has 0.5 MiB free, below the reserve of 2.0 MiB: free disk space"
	full := fmt.Errorf("write state.bin: %w", syscall.ENOSPC)
	for _, test := range []struct {
		name      string
		look      reading
		installed error
		want      string
	}{
		{"room", reading{free: 3 << 20}, nil, ""},
		{"room again", reading{free: 3 << 20}, full, ""},
		{"low", reading{free: 1 << 19, lowDisk: true}, nil, room},
		{
			"full",
			reading{free: 1 << 19, lowDisk: true},
			full,
			room + "; the leader's snapshot could not be stored: write state.bin: no space left on device",
		},
		{"no answer", reading{lowDisk: true, broken: true}, nil, "free disk space cannot be determined"},
	} {
		if got := diskReason(test.look, 2<<20, test.installed); got != test.want {
			t.Errorf("%s: got %q, want %q", test.name, got, test.want)
		}
	}
}

// A member that is low on disk space keeps up with the cluster. If it falls behind, it gives its disk as a reason.
func TestLowDiskIsAReasonOfAMember(t *testing.T) {
	t.Parallel()
	c := newNodes(t, 3)
	c.configs[0].InMemory, c.configs[0].DataDir, c.configs[0].DiskReserve = nil, t.TempDir(), 1<<62
	for i := range 3 {
		c.start(i)
	}
	c.awaitReady()
	c.isolate(0)
	c.await("reasons with the disk", 30*time.Second, func() bool {
		ready, reasons := c.list[0].Ready()
		return !ready && strings.Contains(strings.Join(reasons, ", "), "below the reserve of 4398046511104.0 MiB: free disk space")
	})
}

func TestReadiness(t *testing.T) {
	var now time.Duration
	r := readiness{elapsed: func() time.Duration { return now }}
	const behind, alone = "catching up with the leader", "no leader"
	for i, step := range []struct {
		after       time.Duration
		leader, own uint64 // applied indexes at a ping response; leader is 0 if no response arrives
		want        []string
	}{
		{0, 0, 0, []string{alone, behind}},
		{0, 100, 90, []string{behind}},
		{time.Second, 150, 100, nil},              // has reached the leader's index of a second ago
		{lagGrace, 150, 140, nil},                 // lagging, but still within lagGrace
		{time.Second, 160, 141, []string{behind}}, // lagGrace has expired
		{time.Minute, 900, 500, []string{behind}}, // has reached only a minute-old index, as by a snapshot
		{time.Second, 950, 899, []string{behind}},
		{time.Second, 980, 900, nil},
		{time.Minute, 0, 980, []string{alone}}, // without a leader, the node is not lagging
		{0, 981, 981, nil},
	} {
		if now += step.after; step.leader > 0 {
			r.heard(step.leader, step.own)
		}
		if got := r.reasons(); !slices.Equal(got, step.want) {
			t.Errorf("step %d: got %q, want %q", i, got, step.want)
		}
	}
	r = readiness{elapsed: func() time.Duration { return now }}
	if r.led(); len(r.reasons()) > 0 {
		t.Errorf("a leader: got %q", r.reasons())
	}
}
