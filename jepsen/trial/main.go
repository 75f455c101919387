// Command trial runs three Holdfast nodes on this machine behind a load balancer that tracks their readiness (make
// cluster). It is for experimenting with node failures, and stops all nodes when it is interrupted. With -roll, it asks
// the running instance to perform a rolling restart (make rolling).
package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"holdfast.internal/internal/lib/orphan"
	"holdfast.internal/jepsen/balance"
)

// stopTimeout is how long a node may take to exit.
const stopTimeout = 10 * time.Second

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	binary := flag.String("binary", "bin/holdfast", "`path` of the holdfast binary")
	data := flag.String("data", "holdfast-cluster", "`directory` for data and logs")
	listen := flag.String("listen", "127.0.0.1:4566", "`HOST:PORT` of the load balancer for the API")
	admin := flag.String("admin", "127.0.0.1:4567", "`HOST:PORT` of the load balancer for the admin ports")
	base := flag.Int("base", 4570, "base `port`: node N uses base+N for the API, base+10+N for admin and base+20+N for peers")
	insecure := flag.Bool("insecure", false, "allow non-loopback addresses, although authentication is disabled")
	roll := flag.Bool("roll", false, "restart the nodes of the running cluster one at a time")
	flag.Parse()
	t := trial{binary: *binary, data: *data, listen: *listen, adminListen: *admin, base: *base, insecure: *insecure}
	if err := t.check(); err != nil {
		_, _ = fmt.Fprintln(os.Stderr, "make cluster:", err)
		os.Exit(2)
	}
	var err error
	if *roll {
		err = t.askToRoll(ctx, os.Stdout)
	} else {
		err = t.run(ctx)
	}
	if err != nil {
		_, _ = fmt.Fprintln(os.Stderr, "make cluster:", err)
		os.Exit(1)
	}
}

// trial is a local three-node cluster with its load balancers.
type trial struct {
	binary, data        string
	listen, adminListen string
	base                int
	insecure            bool

	starting *sync.Mutex    // held while starting nodes; guards children
	children map[int]*child // most recent process of each node
}

// child is a process of a node.
type child struct {
	ended   chan struct{} // closed when the process has exited
	drained atomic.Bool   // set while the node is being drained, so its exit is expected
}

// check rejects invalid ports, and non-loopback listen addresses unless -insecure is set.
func (t *trial) check() error {
	if last := t.base + 20 + nodes; t.base < 0 || last > 65535 {
		return fmt.Errorf("-base %d: expected 0 to %d", t.base, 65535-20-nodes)
	}
	for _, port := range []struct{ flag, address string }{{"-listen", t.listen}, {"-admin", t.adminListen}} {
		host, _, err := net.SplitHostPort(port.address)
		if err != nil {
			return fmt.Errorf("%s %q: expected HOST:PORT", port.flag, port.address)
		}
		if ip := net.ParseIP(host); !t.insecure && host != "localhost" && !ip.IsLoopback() {
			return fmt.Errorf("%s %s is open to the network and authentication is disabled: use a loopback address or pass -insecure",
				port.flag, port.address)
		}
	}
	return nil
}

const nodes = 3

func (t *trial) api(i int) string   { return fmt.Sprintf("127.0.0.1:%d", t.base+i) }
func (t *trial) admin(i int) string { return fmt.Sprintf("127.0.0.1:%d", t.base+10+i) }
func (t *trial) peer(i int) string  { return fmt.Sprintf("127.0.0.1:%d", t.base+20+i) }

// run runs the nodes and the load balancers until ctx is done.
func (t *trial) run(ctx context.Context) error {
	if err := os.MkdirAll(t.data, 0o700); err != nil {
		return err
	}
	ln, err := net.Listen("tcp", t.listen)
	if err != nil {
		return fmt.Errorf("open the load balancer's port: %w; stop the process that uses it, or choose another address with ARGS='-listen HOST:PORT'", err)
	}
	adminListener, err := net.Listen("tcp", t.adminListen)
	if err != nil {
		return fmt.Errorf("open the load balancer's admin port: %w; stop the process that uses it, or choose another address with ARGS='-admin HOST:PORT'", err)
	}
	balancer, admins, err := t.balancers()
	if err != nil {
		return err
	}
	t.starting, t.children = new(sync.Mutex), map[int]*child{}
	ctx, cancel := context.WithCancel(ctx)
	defer t.awaitChildren()
	defer cancel()
	for i := 1; i <= nodes; i++ {
		if err := t.startNode(ctx, i); err != nil {
			return err
		}
	}
	mux := http.NewServeMux()
	mux.Handle("/", admins)
	mux.Handle("PUT "+rollPath, t.serveRoll(ctx)) // PUT, because a web page cannot send it without a CORS preflight
	defer serve(ln, balancer)()
	defer serve(adminListener, mux)()
	t.explain()
	balancer.Watch(ctx, t.announce)
	t.awaitChildren() // keep the balancers up for the nodes' final responses
	return nil
}

func (t *trial) awaitChildren() {
	t.starting.Lock()
	defer t.starting.Unlock()
	for _, c := range t.children {
		<-c.ended
	}
}

// balancers creates the load balancers for the API ports and the admin ports.
func (t *trial) balancers() (api, admin *balance.Balancer, err error) {
	var apis, admins []string
	for i := 1; i <= nodes; i++ {
		apis, admins = append(apis, "http://"+t.api(i)), append(admins, "http://"+t.admin(i))
	}
	if api, err = balance.New(apis, balance.NewTransport()); err != nil {
		return nil, nil, err
	}
	admin, err = api.Beside(admins)
	return api, admin, err
}

// serve serves HTTP on ln in the background until the returned function is called.
func serve(ln net.Listener, handler http.Handler) (end func()) {
	server := &http.Server{Handler: handler, ReadHeaderTimeout: time.Minute}
	go func() { _ = server.Serve(ln) }()
	return func() { _ = server.Close() }
}

// arguments returns the command line of node i.
func (t *trial) arguments(i int) []string {
	var members []string
	for j := 1; j <= nodes; j++ {
		members = append(members, fmt.Sprintf("n%d=%s", j, t.peer(j)))
	}
	return []string{
		"serve", "--node", fmt.Sprintf("n%d", i), "--data", t.directory(i), "--listen", t.api(i), "--admin", t.admin(i),
		"--cluster", strings.Join(members, ","), "--insecure-peers", "--public-url", "http://" + t.listen,
	}
}

func (t *trial) directory(i int) string { return filepath.Join(t.data, fmt.Sprintf("n%d", i)) }

// startNode starts node i, which runs until ctx is done. If the node exits earlier, everything else keeps running,
// because users are meant to kill nodes.
func (t *trial) startNode(ctx context.Context, i int) error {
	output, err := os.OpenFile(t.directory(i)+".log", os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	defer func() { _ = output.Close() }()
	began, err := output.Seek(0, io.SeekEnd)
	if err != nil {
		return err
	}
	cmd := exec.CommandContext(ctx, t.binary, t.arguments(i)...)
	cmd.Stdout, cmd.Stderr = output, output
	cmd.SysProcAttr = childAttributes()
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	cmd.WaitDelay = stopTimeout
	wait, err := orphan.Start(cmd, syscall.SIGTERM)
	if err != nil {
		return fmt.Errorf("start n%d: %w", i, err)
	}
	say("n%d     process %d", i, cmd.Process.Pid)
	c := &child{ended: make(chan struct{})}
	t.children[i] = c
	go func() {
		defer close(c.ended)
		_ = wait() // the exit status is in ProcessState
		if ctx.Err() == nil && !c.drained.Load() {
			say("n%d exited (%s)%s; to restart it, run this in another terminal:\n  %s %s",
				i, cmd.ProcessState, t.reason(i, cmd.ProcessState, began), t.binary, strings.Join(t.arguments(i), " "))
		}
	}()
	return nil
}

// reason returns the last line that node i logged after the log file offset began, if the node exited with an error
// code. It returns "" if the node was killed.
func (t *trial) reason(i int, end *os.ProcessState, began int64) string {
	log, err := os.ReadFile(t.directory(i) + ".log")
	if err != nil || end.ExitCode() <= 0 || int64(len(log)) < began {
		return ""
	}
	said := strings.TrimSpace(string(log[began:]))
	if said == "" {
		return ""
	}
	return ": " + said[strings.LastIndexByte(said, '\n')+1:]
}

func (t *trial) announce(endpoint string, ready bool) {
	for i := 1; i <= nodes; i++ {
		if endpoint == "http://"+t.api(i) {
			say("n%d is %s", i, map[bool]string{true: "ready", false: "not ready"}[ready])
		}
	}
}

func (t *trial) explain() {
	var admins []string
	for i := 1; i <= nodes; i++ {
		admins = append(admins, "http://"+t.admin(i))
	}
	say(`data    %s (data directories and node logs)
api     http://%s (load balancer, round robin)
admin   http://%s (load balancer for %s queue, topic and settings)
console http://%s/console/
nodes   http://%s, http://%s, http://%s
status  %s status --admin %s
try     kill -9 a node to test failover, or run make rolling for a rolling restart. Ctrl-C stops all nodes.`,
		t.data, t.listen, t.adminListen, t.binary, t.adminListen, t.api(1), t.api(2), t.api(3), t.binary, strings.Join(admins, ","))
}

func say(format string, a ...any) { _, _ = fmt.Fprintf(os.Stdout, format+"\n", a...) }
