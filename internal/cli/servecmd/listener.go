package servecmd

import (
	"errors"
	"log/slog"
	"net"
	"net/netip"
	"syscall"
	"time"
)

const (
	// acceptAgain is the delay before a failed Accept is retried.
	acceptAgain = 100 * time.Millisecond

	// acceptRemind is the minimum interval between log messages about failed Accept calls.
	acceptRemind = time.Minute
)

// maxConnections returns the connection limit of the API port: at most three quarters of the process's file
// descriptors. The rest are left for the Raft log, peers and the admin port, because the node exits if it cannot open
// the next log segment.
func maxConnections() int {
	const most = 100_000
	var limit syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit); err != nil {
		return most
	}
	return int(min(limit.Cur/4*3, most))
}

// retryingListener retries Accept when file descriptors or memory run out. A server stops at the first Accept error, so
// a client could otherwise shut down the node by opening many connections.
type retryingListener struct {
	net.Listener
	log  *slog.Logger
	said time.Time // time of the last logged failure; needs no lock, as only one goroutine calls Accept
}

// Accept implements net.Listener.
func (l *retryingListener) Accept() (net.Conn, error) {
	for {
		conn, err := l.Listener.Accept()
		if !isPassing(err) {
			return conn, err
		}
		if now := time.Now(); now.Sub(l.said) >= acceptRemind {
			l.log.Error("failed to accept connections", "address", l.Addr().String(), "err", err)
			l.said = now
		}
		time.Sleep(acceptAgain)
	}
}

// isPassing reports whether an Accept error is transient, rather than a failure of the listener itself.
func isPassing(err error) bool {
	for _, passing := range []error{
		syscall.EMFILE, syscall.ENFILE, syscall.ENOBUFS, syscall.ENOMEM, syscall.ECONNABORTED,
	} {
		if errors.Is(err, passing) {
			return true
		}
	}
	return false
}

// portURL returns the URL of a listener. Clients cannot connect to a wildcard address, so it is replaced by 127.0.0.1,
// which works at least from this machine.
func portURL(scheme string, address net.Addr) string {
	text := address.String()
	if at, err := netip.ParseAddrPort(text); err == nil && at.Addr().IsUnspecified() {
		text = netip.AddrPortFrom(netip.AddrFrom4([4]byte{127, 0, 0, 1}), at.Port()).String()
	}
	return scheme + "://" + text
}
