package fault

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"holdfast.internal/internal/lib/orphan"
)

// ErrNotReady means that a node started but did not become ready in time.
var ErrNotReady = errors.New("timed out waiting for the node to become ready")

// ErrEnded means that a node exited on its own before it was ready.
var ErrEnded = errors.New("node exited before it was ready")

// ErrUnavailable means that a fault cannot be injected on this machine. The wrapping error gives the reason.
var ErrUnavailable = errors.New("fault not available on this machine")

// readyPoll is the interval at which a starting node is polled for readiness.
const readyPoll = 5 * time.Millisecond

// Options configures a Node.
type Options struct {
	Binary       string         // path of the holdfast binary
	DataDir      string         // value of the --data flag
	Flags        []string       // extra flags for `holdfast serve`
	Wrapper      []string       // a command that execs the binary, such as nohup; nil for none
	Env          []string       // extra environment variables, as KEY=VALUE
	Output       io.Writer      // receives a copy of the process's output; may be nil
	ReadyTimeout time.Duration  // how long a start may take; default 2 min
	Host         *Host          // virtual host on which the process runs; nil for this machine
	Client       *Host          // virtual host from which the node is probed; nil for this machine
	Detached     bool           // shields the node from Ctrl-C and from inherited HOLDFAST_ variables
	OnExit       func(code int) // called on each exit not requested by Kill or Terminate; may be nil
}

// Node is one broker, across restarts of its process. Its methods are safe for concurrent use, except that calls that
// start or stop the process must not overlap.
type Node struct {
	options Options
	encrypt bool
	output  tail
	http    *http.Client

	mu       sync.Mutex
	endpoint string // URL of the API port; unchanged across restarts
	admin    string
	process  *process // most recent process; nil before the first start
}

// process is one run of the binary.
type process struct {
	cmd      *exec.Cmd
	ended    chan struct{} // closed when the process has exited
	signaled atomic.Bool   // set when the process is sent SIGKILL or SIGTERM
}

// NewNode returns a node that has not been started. Start it with Launch or Restart.
func NewNode(o Options) *Node {
	if o.ReadyTimeout == 0 {
		o.ReadyTimeout = 2 * time.Minute
	}
	n := &Node{options: o, http: http.DefaultClient}
	if o.Client != nil {
		n.http = &http.Client{Transport: &http.Transport{DialContext: o.Client.Dial}}
	}
	return n
}

// Start runs a new node on ports chosen by the kernel and waits until it is ready. If the node does not become ready,
// its process has exited by the time Start returns. The node also dies when the calling process exits.
func Start(ctx context.Context, o Options) (*Node, error) {
	n := NewNode(o)
	if err := n.Restart(ctx); err != nil {
		return nil, err
	}
	return n, nil
}

// Restart starts the process again with the same data and ports, and waits until it is ready. If the node does not
// become ready, its process has exited by the time Restart returns, and the error wraps ErrEnded or ErrNotReady and
// includes the tail of the output.
func (n *Node) Restart(ctx context.Context) error {
	if err := n.Launch(ctx); err != nil {
		return err
	}
	return n.AwaitReady(ctx)
}

// Launch starts the process and waits until it listens, but not until it is ready. The process must not be running.
func (n *Node) Launch(ctx context.Context) error {
	if n.Running() {
		return fmt.Errorf("launch node in %s: it is already running", n.options.DataDir)
	}
	ctx, cancel := context.WithTimeout(ctx, n.options.ReadyTimeout)
	defer cancel()
	p, announced, err := n.spawn()
	if err != nil {
		return err
	}
	n.mu.Lock()
	n.process = p
	n.mu.Unlock()
	select {
	case a, ok := <-announced:
		if ok {
			n.mu.Lock()
			n.endpoint, n.admin = a.API, a.Admin
			n.mu.Unlock()
			return nil
		}
		<-p.ended
		return n.startError(ErrEnded)
	case <-ctx.Done():
		return errors.Join(n.startError(ErrNotReady), n.Kill())
	}
}

// SetBinary sets the binary to run from the next start. It must not overlap with calls that start or stop the process.
func (n *Node) SetBinary(path string) { n.options.Binary = path }

// SetEncrypted adds --encrypt to all later starts, which then need a master key and a new or encrypted data directory.
// It must not overlap with calls that start or stop the process.
func (n *Node) SetEncrypted() { n.encrypt = true }

// announcement is what `holdfast serve --json` writes when it listens.
type announcement struct {
	API   string `json:"api"`
	Admin string `json:"admin"`
}

// spawn starts the process. The returned channel yields the process's announcement, if any, and is then closed.
func (n *Node) spawn() (*process, <-chan announcement, error) {
	line := slices.Concat(n.options.Wrapper, []string{n.options.Binary}, n.arguments())
	cmd := exec.Command(line[0], line[1:]...)
	cmd.SysProcAttr = ProcessAttributes()
	if n.options.Detached {
		detach(cmd)
	}
	cmd.Env = append(cmd.Environ(), n.options.Env...)
	stdout, stdoutWriter, err := os.Pipe()
	if err != nil {
		return nil, nil, fmt.Errorf("open pipe to node: %w", err)
	}
	cmd.Stdout = stdoutWriter
	cmd.Stderr = n.sink()
	wait := cmd.Wait
	if n.options.Host == nil {
		wait, err = orphan.Start(cmd, syscall.SIGKILL)
	} else {
		err = n.options.Host.inside(cmd.Start)
	}
	closeErr := stdoutWriter.Close()
	if err = errors.Join(err, closeErr); err != nil {
		return nil, nil, errors.Join(fmt.Errorf("start node: %w", err), stdout.Close())
	}
	p := &process{cmd: cmd, ended: make(chan struct{})}
	announced := make(chan announcement, 1)
	read := make(chan struct{})
	go func() {
		defer close(read)
		n.readStdout(stdout, announced)
	}()
	go func() {
		_ = wait() // the exit code is in ProcessState
		<-read
		if code := cmd.ProcessState.ExitCode(); n.options.OnExit != nil && (code > 0 || !p.signaled.Load()) {
			n.options.OnExit(code)
		}
		close(p.ended)
	}()
	return p, announced, nil
}

// readStdout decodes the announcement, then drains stdout until the process exits, since a full pipe would block it.
func (n *Node) readStdout(stdout io.ReadCloser, announced chan<- announcement) {
	defer func() { _ = stdout.Close() }()
	copied := io.TeeReader(stdout, n.sink())
	var a announcement
	if err := json.NewDecoder(copied).Decode(&a); err == nil {
		announced <- a
	}
	close(announced)
	_, _ = io.Copy(io.Discard, copied)
}

func (n *Node) arguments() []string {
	listen := loopbackHosts(1)[0] + ":0"
	if n.options.Host != nil {
		listen = n.options.Host.Address() + ":0"
	}
	admin := listen
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.endpoint != "" {
		listen, admin = host(n.endpoint), host(n.admin)
	}
	arguments := []string{"serve", "--json", "--data", n.options.DataDir, "--listen", listen, "--admin", admin}
	if n.encrypt {
		arguments = append(arguments, "--encrypt")
	}
	return append(arguments, n.options.Flags...)
}

// detach shields cmd from terminal signals and removes the user's HOLDFAST_ variables from its environment.
func detach(cmd *exec.Cmd) *exec.Cmd {
	cmd.SysProcAttr = cmp.Or(cmd.SysProcAttr, &syscall.SysProcAttr{})
	cmd.SysProcAttr.Setpgid = true
	cmd.Env = slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "HOLDFAST_") })
	return cmd
}

// command runs an external command and waits for it to exit.
func command(ctx context.Context, name string, arguments ...string) error {
	_, err := commandOutput(ctx, name, arguments...)
	return err
}

func commandOutput(ctx context.Context, name string, arguments ...string) (string, error) {
	output, err := detach(exec.CommandContext(ctx, name, arguments...)).CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("%s %s: %w: %s", name, strings.Join(arguments, " "), err, strings.TrimSpace(string(output)))
	}
	return strings.TrimSpace(string(output)), nil
}

func host(address string) string {
	u, err := url.Parse(address)
	if err != nil {
		return address
	}
	return u.Host
}

func (n *Node) sink() io.Writer {
	if n.options.Output == nil {
		return &n.output
	}
	return io.MultiWriter(&n.output, n.options.Output)
}

func (n *Node) startError(reason error) error {
	return fmt.Errorf("start node in %s: %w; its last output was:\n%s", n.options.DataDir, reason, n.Output())
}

// AwaitReady waits until GET /health/ready returns 200. If Options.ReadyTimeout or ctx expires first, it kills the
// process.
func (n *Node) AwaitReady(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, n.options.ReadyTimeout)
	defer cancel()
	p := n.current()
	ticker := time.NewTicker(readyPoll)
	defer ticker.Stop()
	for {
		if n.Ready(ctx) {
			return nil
		}
		select {
		case <-p.ended:
			return n.startError(ErrEnded)
		case <-ctx.Done():
			return errors.Join(n.startError(ErrNotReady), n.Kill())
		case <-ticker.C:
		}
	}
}

// Ready reports whether GET /health/ready returns 200.
func (n *Node) Ready(ctx context.Context) bool {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, n.Endpoint()+"/health/ready", nil)
	if err != nil {
		return false
	}
	request.Close = true
	response, err := n.http.Do(request)
	if err != nil {
		return false
	}
	return response.Body.Close() == nil && response.StatusCode == http.StatusOK
}

// Endpoint returns the URL of the API port, the same after every restart.
func (n *Node) Endpoint() string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.endpoint
}

// Admin returns the URL of the admin port, the same after every restart.
func (n *Node) Admin() string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.admin
}

// DataDir returns the data directory.
func (n *Node) DataDir() string { return n.options.DataDir }

// Output returns the last 64 KiB of the node's output, across restarts.
func (n *Node) Output() string { return n.output.String() }

// PID returns the ID of the most recent process, or 0 before the first start.
func (n *Node) PID() int {
	if p := n.current(); p != nil {
		return p.cmd.Process.Pid
	}
	return 0
}

// Running reports whether the process exists, even if it is paused.
func (n *Node) Running() bool {
	p := n.current()
	if p == nil {
		return false
	}
	select {
	case <-p.ended:
		return false
	default:
		return true
	}
}

func (n *Node) current() *process {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.process
}

func (n *Node) signal(s syscall.Signal) error {
	p := n.current()
	if p == nil {
		return fmt.Errorf("send %v to node: %w", s, os.ErrProcessDone)
	}
	if s == syscall.SIGKILL || s == syscall.SIGTERM {
		p.signaled.Store(true)
	}
	if err := p.cmd.Process.Signal(s); err != nil {
		return fmt.Errorf("send %v to node: %w", s, err)
	}
	return nil
}

// Kill sends SIGKILL and waits until the process has exited. It returns nil if the process had already exited.
func (n *Node) Kill() error {
	if err := n.signal(syscall.SIGKILL); err != nil && !errors.Is(err, os.ErrProcessDone) {
		return err
	}
	if p := n.current(); p != nil {
		<-p.ended
	}
	return nil
}

// Pause suspends the process with SIGSTOP until Resume is called. It returns once every thread has stopped.
func (n *Node) Pause() error {
	if err := n.signal(syscall.SIGSTOP); err != nil {
		return err
	}
	return awaitStopped(n.PID())
}

// Resume continues a paused process with SIGCONT.
func (n *Node) Resume() error { return n.signal(syscall.SIGCONT) }

// Terminate asks the process to stop, with SIGTERM, and does not wait.
func (n *Node) Terminate() error { return n.signal(syscall.SIGTERM) }

// Wait waits until the process has exited and returns its exit code, or -1 if a signal killed it.
func (n *Node) Wait(ctx context.Context) (int, error) {
	p := n.current()
	if p == nil {
		return 0, fmt.Errorf("wait for node: %w", os.ErrProcessDone)
	}
	select {
	case <-p.ended:
		return p.cmd.ProcessState.ExitCode(), nil
	case <-ctx.Done():
		return 0, fmt.Errorf("wait for node: %w", ctx.Err())
	}
}

// Stop sends SIGTERM, waits for the process and returns its exit code. If ctx is done first, the process is killed.
func (n *Node) Stop(ctx context.Context) (int, error) {
	if err := n.Terminate(); err != nil && !errors.Is(err, os.ErrProcessDone) {
		return 0, err
	}
	code, err := n.Wait(ctx)
	if err != nil {
		return 0, errors.Join(err, n.Kill())
	}
	return code, nil
}
