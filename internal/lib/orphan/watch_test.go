package orphan

import (
	"os"
	"os/exec"
	"strconv"
	"syscall"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
)

const childVariable = "ORPHAN_TEST_CHILD"

func startChild(t *testing.T) *exec.Cmd {
	t.Helper()
	child := exec.CommandContext(t.Context(), "sleep", "120")
	testenv.Must(t, child.Start())
	return child
}

func expectEndBy(t *testing.T, child *exec.Cmd, want syscall.Signal) {
	t.Helper()
	child.Wait()
	if got := child.ProcessState.Sys().(syscall.WaitStatus).Signal(); got != want {
		t.Errorf("got %v, want the signal %q", child.ProcessState, want)
	}
}

func TestSignalIsSentWhenTheCallerIsKilled(t *testing.T) {
	if pid, err := strconv.Atoi(os.Getenv(childVariable)); err == nil {
		release, err := startWatcher(pid, syscall.SIGTERM)
		testenv.Must(t, err)
		defer release()
		testenv.Must(t, syscall.Kill(-os.Getpid(), syscall.SIGKILL)) // signal the whole process group, as a terminal does
		select {}
	}
	child := startChild(t)
	caller := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$")
	caller.Env = append(caller.Environ(), childVariable+"="+strconv.Itoa(child.Process.Pid))
	caller.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	testenv.Must(t, caller.Start())
	expectEndBy(t, caller, syscall.SIGKILL)
	expectEndBy(t, child, syscall.SIGTERM)
}

func TestNoSignalIsSentAfterRelease(t *testing.T) {
	child := startChild(t)
	release, err := startWatcher(child.Process.Pid, syscall.SIGKILL)
	testenv.Must(t, err)
	release()
	testenv.Must(t, child.Process.Signal(syscall.SIGTERM))
	expectEndBy(t, child, syscall.SIGTERM)
}
