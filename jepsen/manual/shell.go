package manual

import (
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"time"

	"holdfast.internal/jepsen/fault"
)

// Script prefixes that carry variables, functions and the working directory from one shell to the next in a file.
const (
	loadState = `set -aeuo pipefail; if [ -e "$MANUAL_STATE" ]; then . "$MANUAL_STATE"; cd "$PWD"; fi` + "\n"
	saveState = `trap 'unset SHLVL; { export -p; declare -f; } > "$MANUAL_STATE"' EXIT` + "\n"
)

// scriptTimeout is how long a script may run. One block can start the AWS CLI six times, at up to three seconds of CPU
// time each, and may get only 5% of a core while other tests run.
const scriptTimeout = 10 * time.Minute

// shell is a bash process in its own process group. The group is killed when bash exits.
type shell struct {
	page    *Page
	script  string
	command *exec.Cmd
	log     string
	ended   chan struct{}
}

// start runs a script in the background. The script is killed when the test ends.
func (p *Page) start(script string) *shell {
	p.t.Helper()
	log, err := os.CreateTemp(p.scratch, "output-")
	p.must(err)
	defer log.Close() //nolint:errcheck // the shell writes to its own copy
	command := exec.CommandContext(p.t.Context(), "bash", "-c", loadState+script)
	command.Dir, command.Env, command.Stdout, command.Stderr = p.root, p.environment(), log, log
	command.SysProcAttr = fault.ProcessAttributes()
	command.SysProcAttr.Setpgid = true
	p.must(command.Start())
	s := &shell{page: p, script: script, command: command, log: log.Name(), ended: make(chan struct{})}
	go func() {
		defer close(s.ended)
		_ = command.Wait()                                      // shell.wait returns the exit code
		_ = syscall.Kill(-command.Process.Pid, syscall.SIGKILL) // kill leftover children; usually there are none
	}()
	p.t.Cleanup(func() { <-s.ended })
	return s
}

// environment returns the variables for a shell. It inherits only PATH, and replaces the default ports with the test's.
func (p *Page) environment() []string {
	api := p.Address("127.0.0.1:4566")
	return []string{
		"PATH=" + p.scratch + string(os.PathListSeparator) + os.Getenv("PATH"),
		"HOME=" + p.root,
		"MANUAL_STATE=" + filepath.Join(p.scratch, "state"),
		"HOLDFAST_LISTEN=" + api,
		"HOLDFAST_ADMIN=" + p.Address("127.0.0.1:4567"),
		"HOLDFAST_ENDPOINT=http://" + api,
		"HOLDFAST_DISK_RESERVE=1MiB",
		"AWS_ENDPOINT_URL=http://" + api,
		"AWS_EC2_METADATA_DISABLED=true",
	}
}

func (s *shell) running() bool {
	select {
	case <-s.ended:
		return false
	default:
		return true
	}
}

// wait waits for the shell and returns its exit code, or -1 if a signal killed it.
func (s *shell) wait() int {
	s.page.t.Helper()
	select {
	case <-s.ended:
	case <-time.After(scriptTimeout):
		s.page.t.Fatalf("%s: no end after %v:\n%s\n%s", s.page.file, scriptTimeout, s.script, s.output())
	}
	return s.command.ProcessState.ExitCode()
}

func (s *shell) output() string {
	text, err := os.ReadFile(s.log)
	s.page.must(err)
	return string(text)
}
