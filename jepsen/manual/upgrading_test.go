package manual_test

import (
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"strings"
	"sync"
	"syscall"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/fault"
	"holdfast.internal/jepsen/manual"
)

// serviceManager is a shell stub for ssh and systemctl. The nodes that it starts exit when the code block ends.
const serviceManager = `
ssh() {
  test "${*:2}" = "systemctl restart holdfast"
  local flags="FLAGS_$1"
  command holdfast serve ${!flags} > "$1.log" 2>&1 &
}
`

func TestUpgrading(t *testing.T) {
	p := open(t, "upgrading.md")
	names := []string{"n1", "n2", "n3"}
	for i, name := range names {
		flags := fmt.Sprintf("--node %s --data %[1]s --listen 10.0.0.%d:4566 --admin 10.0.0.%[2]d:4567 --insecure-peers "+
			"--cluster n1=10.0.0.1:4568,n2=10.0.0.2:4568,n3=10.0.0.3:4568", name, i+1)
		p.Shell(fmt.Sprintf("FLAGS_%s='%s'\nholdfast serve %[2]s", name, flags))
	}
	for _, name := range names {
		p.Server(name).AwaitReady()
	}
	p.Replace("restart() {", serviceManager+"restart() {")
	testenv.Contains(t, p.Run("holdfast drain"), "n1 has stopped", "n2 has stopped", "n3 has stopped")
	for _, name := range names {
		if code := p.Server(name).Wait(); code != 0 {
			t.Errorf("%s: got exit code %d after its drain", name, code)
		}
	}

	program := startTrial(t, p)
	testenv.Contains(t, p.Run("make rolling"), "n1 has stopped\nn1 is ready\n", "n2 has stopped\nn2 is ready\n", "n3 has stopped\nn3 is ready\n")
	testenv.Contains(t, p.Run("settings get"), "state-version-limit is "+p.Shell("holdfast settings get state-version"))
	testenv.Contains(t, p.Run("limit 0"), "state-version-limit is 0")

	// A binary that cannot serve takes down only one node, which the next rolling restart brings back first.
	install(t, program, `[ "$1" != serve ] &&`)
	said, code := p.Try("make rolling")
	if code == 0 || !strings.Contains(said, "n1 exited") || strings.Contains(said, "n2 has stopped") {
		t.Errorf("a roll of a broken program: got exit code %d and:\n%s", code, said)
	}
	install(t, program, "")
	testenv.Contains(t, p.Shell("make rolling"), "n1 is ready\n", "n3 has stopped\nn3 is ready\n")
}

// install writes a script at path that runs the broker if the shell condition holds.
func install(t *testing.T, path, condition string) {
	t.Helper()
	testenv.Must(t, os.WriteFile(path, fmt.Appendf(nil, "#!/bin/sh\n%s exec %q \"$@\"\n", condition, broker(t)), 0o700))
}

// startTrial runs `make cluster` in the page's directory. It returns the path of the broker binary.
func startTrial(t *testing.T, p *manual.Page) (program string) {
	t.Helper()
	program = checkOut(t, p)
	args := fmt.Sprintf("-listen %s -admin %s -base %d", p.Address("127.0.0.1:4566"), p.Address("127.0.0.1:4567"), freeTrialBase(t))
	p.Shell("ARGS='" + args + "'")

	trial := exec.CommandContext(t.Context(), "make", "cluster", "GO=true", "ARGS="+args)
	trial.Dir, trial.Env = p.Path(""), []string{"PATH=" + os.Getenv("PATH"), "HOLDFAST_DISK_RESERVE=1MiB"}
	trial.Stdout, trial.Stderr, trial.SysProcAttr = t.Output(), t.Output(), fault.ProcessAttributes()
	trial.Cancel = func() error { return trial.Process.Signal(syscall.SIGTERM) }
	testenv.Must(t, trial.Start())
	t.Cleanup(func() { _ = trial.Wait() })
	p.Await("the trial", func() bool {
		_, code := p.Try("holdfast status")
		return code == 0
	})
	return program
}

// trialPorts keeps parallel tests from choosing the same ports, which look free until the nodes have started.
var trialPorts = struct {
	sync.Mutex
	last int // last port allocated
}{last: 20000 + rand.IntN(10000)}

// freeTrialBase returns the base of a range of free ports for a local cluster, below the kernel's ephemeral range.
func freeTrialBase(t *testing.T) int {
	t.Helper()
	const span = 23
	trialPorts.Lock()
	defer trialPorts.Unlock()
	base := trialPorts.last
	for port := base + 1; port < 32768; port++ {
		listener, err := net.Listen("tcp", fmt.Sprint("127.0.0.1:", port))
		if err != nil {
			base = port
			continue
		}
		testenv.Must(t, listener.Close())
		if port == base+span {
			trialPorts.last = port
			return base
		}
	}
	t.Fatal("no free ports")
	return 0
}
