package fault

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"
)

const cgroupRoot = "/sys/fs/cgroup"

// Restraint is the restriction that a Cgroup imposes on its processes.
type Restraint struct {
	controller string
	v1, v2     cgroupSetting
}

type cgroupSetting struct{ file, on, off string }

var (
	// Starved limits the processes to 5% of one CPU.
	Starved = CPUQuota(5)
	// Frozen suspends the processes without a signal. They may be unable to exit until Cgroup.Close.
	Frozen = Restraint{"freezer", cgroupSetting{"freezer.state", "FROZEN", "THAWED"}, cgroupSetting{"cgroup.freeze", "1", "0"}}
)

// CPUQuota limits the processes to a percentage of one CPU.
func CPUQuota(percent int) Restraint {
	quota := strconv.Itoa(percent * 1000) // microseconds of the kernel's default period of 100 ms
	return Restraint{"cpu", cgroupSetting{"cpu.cfs_quota_us", quota, "-1"}, cgroupSetting{"cpu.max", quota, "max"}}
}

// Cgroup is a control group nested in this process's own cgroup, so that the parent's limits still apply.
type Cgroup struct {
	dir     string
	setting cgroupSetting
}

// NewCgroup creates an empty cgroup. If that is not possible, the error wraps ErrUnavailable. The caller must Close the
// cgroup.
func NewCgroup(r Restraint) (*Cgroup, error) {
	parent, setting, err := r.locate()
	g := &Cgroup{setting: setting}
	if err == nil {
		g.dir, err = os.MkdirTemp(parent, "holdfast-fault-")
	}
	if err == nil {
		if err = writeControl(g.dir, setting.file, setting.on); err != nil {
			err = errors.Join(err, os.Remove(g.dir))
		}
	}
	if err != nil {
		return nil, fmt.Errorf("create %s cgroup: %w: %w", r.controller, ErrUnavailable, err)
	}
	return g, nil
}

// locate finds this process's cgroup in the controller's v1 hierarchy or, failing that, in the unified v2 hierarchy.
func (r Restraint) locate() (dir string, s cgroupSetting, err error) {
	text, err := os.ReadFile("/proc/self/cgroup")
	if err != nil {
		return "", s, err
	}
	for line := range strings.Lines(string(text)) {
		_, rest, _ := strings.Cut(strings.TrimSpace(line), ":")
		controllers, path, _ := strings.Cut(rest, ":")
		if slices.Contains(strings.Split(controllers, ","), r.controller) {
			return filepath.Join(cgroupRoot, r.controller, path), r.v1, nil
		}
		if controllers == "" {
			dir = filepath.Join(cgroupRoot, path)
		}
	}
	if dir == "" {
		return "", s, errors.New("no such controller")
	}
	return dir, r.v2, nil
}

// Add moves the process of a node into the group.
func (g *Cgroup) Add(n *Node) error {
	if !n.Running() {
		return fmt.Errorf("move node to cgroup: %w", os.ErrProcessDone)
	}
	return g.AddProcess(n.PID())
}

// AddProcess moves a process into the group.
func (g *Cgroup) AddProcess(pid int) error {
	return writeControl(g.dir, "cgroup.procs", strconv.Itoa(pid))
}

// Close lifts the restriction, moves the processes to the parent cgroup and removes the group.
func (g *Cgroup) Close() error {
	lifted := writeControl(g.dir, g.setting.file, g.setting.off)
	pids, err := os.ReadFile(filepath.Join(g.dir, "cgroup.procs"))
	for pid := range strings.FieldsSeq(string(pids)) {
		if moved := writeControl(filepath.Dir(g.dir), "cgroup.procs", pid); !errors.Is(moved, syscall.ESRCH) {
			err = errors.Join(err, moved)
		}
	}
	return errors.Join(lifted, err, whileBusy(func() error { return os.Remove(g.dir) }))
}

// whileBusy retries f for up to 10 seconds while it returns EBUSY. A process that is exiting or starting can briefly
// keep a cgroup or file system busy.
func whileBusy(f func() error) error {
	for end := time.Now().Add(10 * time.Second); ; time.Sleep(statusPoll) {
		if err := f(); !errors.Is(err, syscall.EBUSY) || time.Now().After(end) {
			return err
		}
	}
}

func writeControl(dir, file, value string) error {
	f, err := os.OpenFile(filepath.Join(dir, file), os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	_, err = f.WriteString(value)
	return errors.Join(err, f.Close())
}
