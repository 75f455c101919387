package failpoint

import (
	"fmt"
	"io"
	"io/fs"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

// armed maps each armed Point to its *action.
var armed sync.Map

type action struct {
	client  net.Conn
	wait    bool
	fail    bool
	sleep   time.Duration
	reached atomic.Bool
	over    chan struct{} // closed when the client disconnects
}

// Pass marks a failpoint that can delay the caller but cannot return an error.
func Pass(p Point) { _ = Try(p) }

// Try marks a failpoint that can delay the caller or return an injected error.
func Try(p Point) error {
	if !enabled {
		return nil
	}
	return reach(p)
}

// Listen accepts failpoint commands in the background until the process exits, if FAILPOINT_SOCKET is set.
func Listen() error {
	path := os.Getenv("FAILPOINT_SOCKET")
	if !enabled || path == "" {
		return nil
	}
	if info, err := os.Lstat(path); err == nil && info.Mode().Type() == fs.ModeSocket {
		_ = os.Remove(path) // stale socket of an earlier process; if removal fails, net.Listen reports an error
	}
	l, err := net.Listen("unix", path)
	if err != nil {
		return fmt.Errorf("listen for failpoints: %w", err)
	}
	go serve(l)
	return nil
}

func serve(l net.Listener) {
	for {
		client, err := l.Accept()
		if err != nil {
			return
		}
		go obey(client)
	}
}

// obey reads a command and keeps its point armed until the client disconnects. Invalid input closes the connection.
func obey(client net.Conn) {
	defer func() { _ = client.Close() }()
	var p Point
	var verb string
	_, err := fmt.Fscanln(client, &p, &verb)
	a := &action{client: client, wait: verb == "wait", fail: verb == "fail", over: make(chan struct{})}
	if err == nil && !a.wait && !a.fail {
		a.sleep, err = time.ParseDuration(verb)
	}
	if err != nil {
		return
	}
	armed.Store(p, a)
	a.tell()
	_, _ = io.Copy(io.Discard, client)
	armed.CompareAndDelete(p, a)
	close(a.over)
}

func (a *action) tell() { _, _ = io.WriteString(a.client, "\n") }

func reach(p Point) error {
	found, ok := armed.Load(p)
	if !ok {
		return nil
	}
	a := found.(*action)
	if !a.reached.Swap(true) {
		a.tell()
		if a.fail {
			return fmt.Errorf("failpoint %s: %w", p, syscall.EIO)
		}
	}
	if a.wait {
		<-a.over
	}
	time.Sleep(a.sleep)
	return nil
}
