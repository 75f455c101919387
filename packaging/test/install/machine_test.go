//go:build linux

package install_test

import (
	"bufio"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/packaging/tool"
)

// timeout is how long a script may take at low priority on a busy machine.
const timeout = 10 * time.Minute

// prelude starts every script. `await PID URL` waits until URL responds, and fails if process PID exits.
const prelude = `
trap 'echo "failed: $BASH_COMMAND" >&2' ERR
await() { until curl -sf -o /dev/null "$2"; do kill -0 "$1" || return; sleep 0.1; done; }
`

// machine is a copy-on-write sandbox of the host, with its own processes and only a loopback network. Its scripts start
// in a directory that contains dist/.
type machine struct {
	t           *testing.T
	pid         int
	environment []string
}

// newMachine starts a sandbox with the given tools. It is stopped when the test ends.
func newMachine(t *testing.T, tools ...string) *machine {
	t.Helper()
	packages := dist(t)
	goEnv := strings.Split(bash(t, ".", "go env GOCACHE GOMODCACHE GOROOT"), "\n")
	cache, modules, goRoot := goEnv[0], goEnv[1], goEnv[2]
	toolDir, err := filepath.EvalSymlinks(filepath.Join(tool.Checkout(t), ".tools"))
	testenv.Must(t, err)

	m := &machine{t: t, pid: boot(t, cache, shared, toolDir, modules, goRoot), environment: []string{
		"HOME=/home/tester", "PATH=/home/tester/bin:" + goRoot + "/bin:/usr/sbin:/usr/bin:/sbin:/bin:" + os.Getenv("PATH"),
		"GOCACHE=" + cache, "GOMODCACHE=" + modules, "GOPROXY=off",
		"AWS_EC2_METADATA_DISABLED=true", "HOLDFAST_DISK_RESERVE=1MiB",
	}}
	if _, err := exec.LookPath("curl"); err != nil {
		tool.Missing(t, "needs curl: %v", err)
	}
	m.run(`ln -s "$1" dist`, packages)
	for _, name := range tools {
		m.provide(name)
	}
	return m
}

// boot creates new namespaces and returns the PID of their init process.
func boot(t *testing.T, directories ...string) (pid int) {
	t.Helper()
	var complaints strings.Builder
	command := exec.CommandContext(t.Context(), "testdata/boot", append([]string{t.TempDir()}, directories...)...)
	command.Stderr = &complaints
	// With Unshareflags, unlike Cloneflags, Go makes all mounts private.
	command.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWPID | syscall.CLONE_NEWNET, Unshareflags: syscall.CLONE_NEWNS}
	_, err := command.StdinPipe() // the pipe closes even if this process is killed
	testenv.Must(t, err)
	stdout, err := command.StdoutPipe()
	testenv.Must(t, err)
	if err := command.Start(); err != nil {
		tool.Missing(t, "cannot make namespaces, which takes root: %v", err)
	}
	if !bufio.NewScanner(stdout).Scan() {
		tool.Missing(t, "cannot make a view of this machine: %v\n%s", command.Wait(), &complaints)
	}
	t.Cleanup(func() { command.Wait() })
	return command.Process.Pid
}

// try runs a script and returns its output. Any background process that it starts must redirect its own output.
func (m *machine) try(script string, args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(m.t.Context(), timeout)
	defer cancel()
	command := exec.CommandContext(ctx, "nsenter", append([]string{
		"--target", strconv.Itoa(m.pid), "--mount", "--net", "--pid", "--root", "--wd",
		"bash", "-euo", "pipefail", "-c", prelude + script, "bash",
	}, args...)...)
	command.Env, command.WaitDelay = m.environment, time.Minute
	output, err := command.CombinedOutput()
	return string(output), err
}

// run is like try, but fails the test if the script fails.
func (m *machine) run(script string, args ...string) string {
	m.t.Helper()
	output, err := m.try(script, args...)
	if err != nil {
		m.t.Fatalf("%v:\n%s\n%s", err, script, output)
	}
	return output
}

// provide puts an executable from packaging/tools on the PATH.
func (m *machine) provide(executable string) {
	m.t.Helper()
	m.run(`ln -s "$1" bin/`, tool.Path(m.t, executable))
}

// serve runs a script whose last command starts a node, and waits until the node is ready.
func (m *machine) serve(script string) {
	m.t.Helper()
	m.run(`
		bash -euc "$1" &> node.log &
		await $! http://127.0.0.1:4566/health/ready || { cat node.log; exit 1; }`, script)
}
