package manual

import "syscall"

// Terminal is a single command that runs in the background until it is stopped.
type Terminal struct{ shell *shell }

// Start runs the next block, which must contain the string words, in the background.
func (p *Page) Start(words string) *Terminal {
	p.t.Helper()
	return p.Background(p.Take(words))
}

// Background is like Start, but runs a command supplied by the test.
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

// Output returns what the command has written so far.
func (t *Terminal) Output() string { return t.shell.output() }

// Stop terminates the command and waits for it to exit. It sends SIGTERM because tests started in the background ignore
// SIGINT, and their child processes inherit that.
func (t *Terminal) Stop() {
	_ = t.shell.command.Process.Signal(syscall.SIGTERM) // the process may have exited already
	t.shell.wait()
}
