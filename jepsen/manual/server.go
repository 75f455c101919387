package manual

import (
	"encoding/json"
	"net/http"
	"strings"
	"syscall"
)

// Server is a `holdfast serve` process that a page has started. It must log in JSON, which is the default. Its log is
// printed if the test fails.
type Server struct {
	API, Admin string // URLs of the API and admin ports

	page    *Page
	command string
	shell   *shell
}

// Server returns the most recently started server with the given node name. A server's default name is n1.
func (p *Page) Server(node string) *Server {
	p.t.Helper()
	if p.servers[node] == nil {
		p.t.Fatalf("%s: no node %s was started", p.file, node)
	}
	return p.servers[node]
}

// launch runs the command and reports whether the server started listening before it exited.
func (s *Server) launch() (listens bool) {
	t := s.page.t
	t.Helper()
	shell := s.page.start("exec " + s.command)
	s.shell = shell
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("%s\n%s", s.command, shell.output())
		}
	})
	s.page.Await("the start of "+s.command, func() bool {
		ended := !shell.running()
		listens = s.register()
		return listens || ended
	})
	return listens
}

// register records the node's name and ports from its "listening" log line, and reports whether that line was found.
func (s *Server) register() bool {
	for line := range strings.Lines(s.Output()) {
		var told struct{ Msg, Node, API, Admin string }
		if json.Unmarshal([]byte(line), &told) == nil && told.Msg == "listening" {
			s.API, s.Admin, s.page.servers[told.Node] = told.API, told.Admin, s
			return true
		}
	}
	return false
}

// Start restarts a server that has exited, and waits until it listens.
func (s *Server) Start() {
	s.page.t.Helper()
	if !s.launch() {
		s.page.t.Fatalf("%s: ended with exit code %d", s.command, s.Wait())
	}
}

// AwaitReady waits until the node's status reports it as ready.
func (s *Server) AwaitReady() {
	s.page.t.Helper()
	client := http.Client{Timeout: timeout}
	s.page.Await("the readiness of "+s.command, func() bool {
		if !s.shell.running() {
			s.page.t.Fatalf("%s: ended with exit code %d", s.command, s.Wait())
		}
		response, err := client.Get(s.Admin + "/status")
		if err != nil {
			return false
		}
		defer response.Body.Close() //nolint:errcheck // read-only
		var status struct{ Ready bool }
		return json.NewDecoder(response.Body).Decode(&status) == nil && status.Ready
	})
}

// Stop sends SIGTERM and returns the exit code.
func (s *Server) Stop() int { return s.end(syscall.SIGTERM) }

// Kill sends SIGKILL and waits until the process has exited.
func (s *Server) Kill() { s.end(syscall.SIGKILL) }

func (s *Server) end(signal syscall.Signal) int {
	_ = s.shell.command.Process.Signal(signal) // the process may have exited already
	return s.Wait()
}

// Wait waits for the process to exit and returns its exit code.
func (s *Server) Wait() int { return s.shell.wait() }

// PID returns the process ID.
func (s *Server) PID() int { return s.shell.command.Process.Pid }

// Output returns what the process has written since its last start.
func (s *Server) Output() string { return s.shell.output() }
