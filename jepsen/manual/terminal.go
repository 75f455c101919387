package manual

import "syscall"

// Terminal is a block of one command that runs until it is interrupted.
type Terminal struct{ shell *shell }

// Start starts the next block, which must contain the words, and does not wait for its end.
func (p *Page) Start(words string) *Terminal {
	p.t.Helper()
	return p.Background(p.Take(words))
}

// Background is Start for a command of the test's own.
func (p *Page) Background(command string) *Terminal {
	p.t.Helper()
	shell := p.start("exec " + p.localize(command))
	p.t.Cleanup(func() {
		if p.t.Failed() {
			p.t.Logf("%s\n%s", shell.script, shell.output())
		}
	})
	return &Terminal{shell}
}

// Output is what the command has written so far.
func (t *Terminal) Output() string { return t.shell.output() }

// Stop ends the command, and waits for that. It sends SIGTERM, since tests that were
// started in the background pass on that SIGINT is ignored.
func (t *Terminal) Stop() {
	_ = t.shell.command.Process.Signal(syscall.SIGTERM) // it may be gone already
	t.shell.wait()
}
