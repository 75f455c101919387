package nemesis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"syscall"
	"time"

	"holdfast.internal/jepsen/fault"
)

// Finding reports whether a fault can be injected.
type Finding struct {
	Fault  string `json:"fault"`
	Reason string `json:"reason,omitempty"` // why the fault cannot be injected; "" if it can
}

// need is a prerequisite of a fault.
type need struct {
	met    func(Options) bool                   // reports whether the options satisfy the need; nil means always
	reason string                               // explanation for when met returns false
	try    func(context.Context, Options) error // tests whether this machine satisfies the need; may be nil
}

var (
	packets = &need{met: inNetns, reason: "needs mode netns: in loopback mode, the harness proxies only the TCP streams between nodes"}
	disks   = &need{met: inNetns, reason: "needs mode netns, where each node has its own disk"}
	release = &need{met: func(o Options) bool { return o.OldBinary != "" }, reason: "needs the binary of an earlier release (--upgrade-from)"}
	members = &need{
		met:    func(o Options) bool { return o.OldBinary == "" },
		reason: "needs holdfast member, but the cluster is pinned to the state version of an earlier release",
	}
	failpoints = &need{
		met:    func(o Options) bool { return fault.CheckFailpoints(o.Binary) == nil },
		reason: "needs a binary built with -tags failpoint (--binary)",
	}
	clockRate    = &need{met: never, reason: "a node reads CLOCK_BOOTTIME by a system call, whose rate cannot be set for one process"}
	machineClock = &need{met: never, reason: "never injected: it would affect every process on the machine"}

	hosts       = &need{try: func(_ context.Context, o Options) error { return tryMode(o.Mode) }}
	clocks      = &need{try: tryClock}
	freezer     = &need{try: tryCgroup(fault.Frozen)}
	quota       = &need{try: tryCgroup(fault.Starved)}
	descriptors = &need{try: tryDescriptors}
)

func inNetns(o Options) bool { return o.Mode == Netns }

func never(Options) bool { return false }

func (n *need) allows(o Options) error {
	if n.met != nil && !n.met(o) {
		return fmt.Errorf("%s: %w", n.reason, fault.ErrUnavailable)
	}
	return nil
}

// lack returns the reason why the need is not met, or "" if it is met.
func (n *need) lack(ctx context.Context, o Options) string {
	err := n.allows(o)
	if err == nil && n.try != nil {
		err = n.try(ctx, o)
	}
	if err == nil {
		return ""
	}
	return strings.ReplaceAll(err.Error(), ": "+fault.ErrUnavailable.Error(), "")
}

// Probe reports, for each fault in the catalogue, whether it can be injected with the mode and binaries in o. It tries
// the injectors on temporary resources, which it cleans up.
func Probe(ctx context.Context, o Options) []Finding {
	lacks := map[*need]string{}
	var findings []Finding
	for _, f := range Catalogue() {
		finding := Finding{Fault: f.Name}
		for _, n := range append([]*need{hosts}, f.needs...) {
			if _, known := lacks[n]; !known {
				lacks[n] = n.lack(ctx, o)
			}
			finding.Reason = cmp.Or(finding.Reason, lacks[n])
		}
		findings = append(findings, finding)
	}
	return findings
}

// DefaultMode returns Netns if this machine supports it, and Loopback otherwise.
func DefaultMode() Mode {
	if tryMode(Netns) == nil {
		return Netns
	}
	return Loopback
}

func tryMode(m Mode) error {
	if m != Netns {
		return nil
	}
	network, err := fault.NewNetwork(1, 0)
	if err != nil {
		return err
	}
	network.Close()
	return inScratch(func(dir string) error {
		disk, err := fault.NewDisk(dir, 8<<20)
		if err != nil {
			return err
		}
		return disk.Close()
	})
}

func tryClock(ctx context.Context, o Options) error {
	return inScratch(func(dir string) error {
		n := fault.NewNode(fault.Options{Binary: o.Binary, DataDir: dir, Detached: true})
		if err := n.Launch(ctx); err != nil {
			return err
		}
		return errors.Join(n.SkewClock(time.Second), n.Kill())
	})
}

func tryCgroup(r fault.Restraint) func(context.Context, Options) error {
	return func(context.Context, Options) error {
		g, err := fault.NewCgroup(r)
		if err != nil {
			return err
		}
		return g.Close()
	}
}

func tryDescriptors(context.Context, Options) error {
	const want = idleConnections + drippingConnections + 2000 // 2000 are headroom for the workloads
	var limit syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit); err != nil {
		return fmt.Errorf("read the limit of open files: %w", err)
	}
	if limit.Cur < want {
		return fmt.Errorf("needs %d open files, and the limit is %d (ulimit -n)", want, limit.Cur)
	}
	return nil
}

func inScratch(f func(dir string) error) error {
	dir, err := os.MkdirTemp("", "holdfast-probe-")
	if err != nil {
		return err
	}
	return errors.Join(f(dir), os.RemoveAll(dir))
}
