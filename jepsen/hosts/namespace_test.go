//go:build linux

package hosts_test

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	"holdfast.internal/internal/testutil/testenv"
)

// outerMounts is the environment variable that gives an isolated test the mount namespace of its parent process.
const outerMounts = "HOSTS_TEST_OUTER_MOUNTS"

// isolated reruns the test in new mount and network namespaces, and reports whether the caller is that rerun. If it
// returns false, the rerun's result has been recorded and the caller must return.
func isolated(t *testing.T) bool {
	t.Helper()
	testenv.RequireAll(t)
	mounts, err := os.Readlink("/proc/self/ns/mnt")
	testenv.Must(t, err)
	if outer := os.Getenv(outerMounts); outer != "" && outer != mounts {
		raiseLoopback(t)
		return true
	}
	t.Parallel()
	var output strings.Builder
	cmd := exec.CommandContext(t.Context(), "/proc/self/exe", "-test.v", "-test.run=^"+t.Name()+"$")
	cmd.Env = append(os.Environ(), outerMounts+"="+mounts, "HOLDFAST_BIN="+broker(t))
	cmd.Stdout, cmd.Stderr = &output, &output
	// With Unshareflags, unlike Cloneflags, Go makes all mounts private.
	cmd.SysProcAttr = &syscall.SysProcAttr{Unshareflags: unix.CLONE_NEWNS | unix.CLONE_NEWNET, Pdeathsig: unix.SIGKILL}
	if err := cmd.Start(); err != nil {
		t.Skipf("cannot make namespaces, which takes root: %v", err)
	}
	err = cmd.Wait()
	for line := range strings.Lines(output.String()) {
		if err != nil || strings.HasPrefix(line, " ") { // indented lines are the test's own log output
			fmt.Fprint(t.Output(), line)
		}
	}
	testenv.Must(t, err)
	if strings.Contains(output.String(), "--- SKIP") {
		t.SkipNow()
	}
	return false
}

func raiseLoopback(t *testing.T) {
	t.Helper()
	socket, err := unix.Socket(unix.AF_INET, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, 0)
	testenv.Must(t, err)
	defer unix.Close(socket)
	request, err := unix.NewIfreq("lo")
	testenv.Must(t, err)
	request.SetUint16(unix.IFF_UP)
	if err := unix.IoctlIfreq(socket, unix.SIOCSIFFLAGS, request); err != nil {
		t.Skipf("cannot set up a network: %v", err)
	}
}

// mount mounts a file system until the isolated test ends. It skips the test if mounting fails.
func mount(t *testing.T, source, target, fsType string, flags uintptr, options string) {
	t.Helper()
	if os.Getenv(outerMounts) == "" {
		t.Fatal("only an isolated test may mount")
	}
	if err := unix.Mount(source, target, fsType, flags, options); err != nil {
		t.Skipf("cannot mount %s at %s: %v", source, target, err)
	}
	t.Cleanup(func() { testenv.Must(t, unix.Unmount(target, unix.MNT_DETACH)) })
}

// memoryDir returns a directory on a new tmpfs.
func memoryDir(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	mount(t, "tmpfs", dir, "tmpfs", 0, "")
	return dir
}
