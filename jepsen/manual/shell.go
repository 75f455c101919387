package manual

import (
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"time"

	"holdfast.internal/jepsen/fault"
)

// Variables, functions and the working directory pass from shell to shell through a file.
const (
	loadState = `set -aeuo pipefail; if [ -e "$MANUAL_STATE" ]; then . "$MANUAL_STATE"; cd "$PWD"; fi` + "\n"
	saveState = `trap 'unset SHLVL; { export -p; declare -f; } > "$MANUAL_STATE"' EXIT` + "\n"
)

// scriptTimeout is how long a script may run. One block can start the AWS CLI six times, which needs
// up to three seconds of CPU time each, and beside the other tests it may get a twentieth of a core.
const scriptTimeout = 10 * time.Minute

// shell is a bash in a process group of its own, which ends with it.
type shell struct {
	page    *Page
	script  string
	command *exec.Cmd
	log     string
	ended   chan struct{}
}

// start starts a script, which is killed when the test ends.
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
		_ = command.Wait()                                      // wait tells the exit code
		_ = syscall.Kill(-command.Process.Pid, syscall.SIGKILL) // mostly there is nobody left
	}()
	p.t.Cleanup(func() { <-s.ended })
	return s
}

// environment has nothing of the user's but PATH, and leads away from the default ports.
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

// wait returns the exit code; -1 if a signal ended the shell.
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
