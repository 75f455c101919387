package nemesis

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/fault"
)

// symptom reports whether a fault's effect on a node is visible from outside.
type symptom func(context.Context, *fault.Node) bool

func down(_ context.Context, n *fault.Node) bool { return !n.Running() }

func inProc(file, text string) symptom {
	return func(_ context.Context, n *fault.Node) bool {
		return contains(fmt.Sprintf("/proc/%d/%s", n.PID(), file), text)
	}
}

func stopped(ctx context.Context, n *fault.Node) bool {
	if runtime.GOOS == "linux" {
		return inProc("status", "(stopped)")(ctx, n)
	}
	state, _ := exec.CommandContext(ctx, "ps", "-o", "state=", "-p", fmt.Sprint(n.PID())).Output()
	return strings.Contains(string(state), "T")
}

func inStatus(shows func(fault.Status) bool) symptom {
	return func(ctx context.Context, n *fault.Node) bool {
		s, err := n.Status(ctx)
		return err == nil && shows(s)
	}
}

func onAnyNode(c *Cluster, shows symptom) symptom {
	return func(ctx context.Context, _ *fault.Node) bool {
		return slices.ContainsFunc(c.Nodes(), func(n *fault.Node) bool { return shows(ctx, n) })
	}
}

var unready = inStatus(func(s fault.Status) bool { return !s.Ready })

// interrupt injects a one-hour fault and cancels its context as soon as the symptom appears.
func interrupt(t *testing.T, c *Cluster, name string, role Role, shows symptom) (hit *fault.Node) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), timeout)
	defer cancel()
	c.options.OnFault = func(e Event) {
		if !e.End {
			hit = c.Nodes()[slices.IndexFunc(c.Nodes(), func(n *fault.Node) bool { return c.Name(n) == e.Nodes[0] })]
			go func() {
				defer cancel()
				_ = await(ctx, func() bool { return shows(ctx, hit) })
			}()
		}
	}
	if err := c.Execute(ctx, Step{Fault: name, Role: role, Hold: time.Hour}); !errors.Is(err, context.Canceled) {
		t.Fatalf("%s did not show: %v", name, err)
	}
	return hit
}

func TestFaultsShowAndHeal(t *testing.T) {
	tests := map[Mode][]struct {
		fault string
		role  Role
		shows symptom
	}{
		Loopback: {
			{"pause", Follower, stopped},
			{"cut", Follower, unready},
			{"member-replace", Follower, unready},
			{"poll-flood", Leader, inStatus(func(s fault.Status) bool { return s.Groups[0].ParkedPolls > 100 })},
		},
		Netns: {
			{"clock-signature", Follower, inStatus(func(s fault.Status) bool { return s.Time.WallOffset > 1e6 })},
			{"starve", Follower, inProc("cgroup", "holdfast-fault-")},
			{"cut", Follower, unready},
			{"power", Follower, down},
		},
	}
	for mode, tests := range tests {
		t.Run(string(mode), func(t *testing.T) {
			o := options(t, mode)
			lacks, c := reasons(t.Context(), o), start(t, o)
			for _, test := range tests {
				t.Run(test.fault, func(t *testing.T) {
					if lacks[test.fault] != "" {
						t.Skip(lacks[test.fault])
					}
					if test.role == Leader { // leadership can move on a busy machine, and the symptom moves with it
						test.shows = onAnyNode(c, test.shows)
					}
					n := interrupt(t, c, test.fault, test.role, test.shows)
					testenv.Must(t, c.Heal(t.Context()))
					testenv.Must(t, c.mustRecover(t.Context(), func(ctx context.Context) error {
						return await(ctx, func() bool { return !test.shows(ctx, n) })
					}))
				})
			}
		})
	}
}

func TestPlainMemberOfAnEncryptedClusterIsReplaced(t *testing.T) {
	testenv.RequireAll(t)
	o := options(t, Loopback)
	o.EncryptedNodes = 2
	c := start(t, o)
	n := c.Nodes()
	testenv.Must(t, c.Replace(t.Context(), n[2], n[0]))
	for i, want := range []bool{true, true, false} {
		if s, err := n[i].Status(t.Context()); err != nil || s.Encrypted != want {
			t.Errorf("n%d: got encrypted %v, %v; want %v", i+1, s.Encrypted, err, want)
		}
	}
}

func TestSnapshotInstall(t *testing.T) {
	testenv.RequireAll(t) // writes more than the retained log
	o := options(t, Loopback)
	var last Event
	o.OnFault = func(e Event) { last = e }
	o.Flags = []string{"--log-level", "debug"}
	testenv.Must(t, start(t, o).Execute(t.Context(), Step{Fault: "snapshot-install", Role: Follower}))
	log := filepath.Join(o.Dir, last.Nodes[0]+".log")
	ctx, cancel := context.WithTimeout(t.Context(), timeout)
	defer cancel()
	if last.Missed || await(ctx, func() bool { return contains(log, "nstalled remote snapshot") }) != nil {
		t.Errorf("no snapshot was installed: %+v", last)
	}
}

// A process cannot be killed while it is frozen, nor while it writes to a frozen disk.
func TestCloseAfterInterruption(t *testing.T) {
	o := options(t, Netns)
	if reason := freezer.lack(t.Context(), o); reason != "" {
		t.Skip(reason)
	}
	c := start(t, o)
	var groups []byte
	interrupt(t, c, "freeze", Follower, func(_ context.Context, n *fault.Node) bool {
		groups, _ = os.ReadFile(fmt.Sprintf("/proc/%d/cgroup", n.PID()))
		return strings.Contains(string(groups), "holdfast-fault-")
	})
	interrupt(t, c, "disk-stall", Follower, func(context.Context, *fault.Node) bool { return true })
	testenv.Must(t, c.Close())
	for line := range strings.Lines(string(groups)) {
		dir := filepath.Join(strings.SplitN(strings.TrimSpace(line), ":", 3)[1:]...)
		if _, err := os.Stat(filepath.Join("/sys/fs/cgroup", dir)); err == nil && strings.Contains(dir, "holdfast-fault-") {
			t.Errorf("cgroup %s stays", dir)
		}
	}
}

func TestInterruptedStartLeavesNothing(t *testing.T) {
	for _, mode := range []Mode{Loopback, Netns} {
		t.Run(string(mode), func(t *testing.T) {
			o := options(t, mode)
			ctx, cancel := context.WithCancel(t.Context())
			cancel()
			if _, err := Start(ctx, o); !errors.Is(err, context.Canceled) {
				t.Errorf("got %v, want it canceled", err)
			}
		})
	}
}

func TestOnlyUnexplainedExitsAreTold(t *testing.T) {
	t.Setenv("HOLDFAST_LOG_LEVEL", "not for the nodes")
	o := options(t, Loopback)
	exits := make(chan Exit, 2*size)
	o.OnExit = func(e Exit) { exits <- e }
	c := start(t, o)
	n := c.Nodes()[1]
	testenv.Must(t, syscall.Kill(n.PID(), syscall.SIGKILL))
	_, err := n.Wait(t.Context())
	testenv.Must(t, errors.Join(err, c.Close()))
	if len(exits) != 1 {
		t.Fatalf("%d exits, want 1", len(exits))
	}
	if e := <-exits; e.Node != "n2" || e.Code != -1 || e.Output == "" {
		t.Errorf("got %+v", e)
	}
}

func TestWhatCannotBeInjectedIsNamedAndRefused(t *testing.T) {
	o := options(t, Loopback)
	lacks := reasons(t.Context(), o)
	for name, want := range map[string]string{"power-all": "netns", "rolling-upgrade": "earlier release", "clock-machine": "never"} {
		err := (&Cluster{options: o}).Execute(t.Context(), Step{Fault: name, Role: All})
		if !strings.Contains(lacks[name], want) || !errors.Is(err, fault.ErrUnavailable) {
			t.Errorf("%s: reason %q, error %v", name, lacks[name], err)
		}
	}
	if lacks["kill"] != "" {
		t.Errorf("kill: %s", lacks["kill"])
	}
}
