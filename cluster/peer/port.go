package peer

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

const (
	// dialTimeout limits both the TCP connect and how long a call waits for a link. The second limit is needed because
	// a paused process still accepts connections but never completes the handshake.
	dialTimeout  = time.Second
	helloTimeout = 5 * time.Second // limit for the TLS handshake and the hello, on both sides
	stallTimeout = 5 * time.Second // limit for one write, and for silence in the middle of a frame
	redialAfter  = 50 * time.Millisecond
)

// keepAlive configures TCP keep-alive, which closes connections to unreachable machines.
var keepAlive = net.KeepAliveConfig{Enable: true, Idle: 3 * time.Second, Interval: time.Second, Count: 3}

// Request methods. The number of a removed method is never reused; 6 is unassigned.
const (
	MethodPing      byte = 1
	MethodBootstrap byte = 2 // the only method served before both nodes belong to a cluster
	MethodPropose   byte = 3
	MethodReceive   byte = 4
	MethodBody      byte = 5
	MethodTurn      byte = 7
	MethodReads     byte = 8
	MethodTerm      byte = 9
	MethodMembers   byte = 10
	MethodLeave     byte = 11
	MethodReport    byte = 12
	MethodContents  byte = 13

	MethodLeaderQuery byte = 14
	MethodLocalCounts byte = 15
)

// Config configures a Port.
type Config struct {
	// Name is this node's name. With TLS, the node's certificate must list it as a DNS name.
	Name string
	// Advertise is the host:port at which the other nodes reach this port.
	// Default: the address of the listener.
	Advertise string
	// ClusterID returns the ID of the node's cluster, or "" before bootstrap. It is called for each connection, and the
	// ID is limited to 255 bytes.
	ClusterID func() string
	// Gate, if not nil, makes the final decision on connections between members.
	Gate Gate
	// Claimed, if not nil, is called when this node has no cluster and a member of a cluster dials it as a fellow
	// member.
	Claimed func(by, cluster string)
	// Supersedes, if not nil, reports whether this node's cluster has taken over from the one with that ID. Members of
	// that cluster are told so when they dial this node.
	Supersedes func(cluster string) bool
	// Superseded, if not nil, is called when a node that this node has dialed as a fellow member proves its name and
	// responds that its cluster, successor, has taken over.
	Superseded func(from, successor string)
	// Credentials secures incoming and outgoing connections. If it is nil, connections are unencrypted, and the node
	// names and cluster ID in a handshake are trusted without proof.
	Credentials *Credentials
	// Logger receives messages for operators. By default, they are discarded.
	Logger *slog.Logger
	// Now is the clock for deadlines and certificate validity. The default is time.Now.
	Now func() time.Time
	// Dial opens a connection. Tests set it to use networks other than TCP. The default is TCP with keep-alive.
	Dial func(ctx context.Context, address string) (net.Conn, error)
}

// Handler serves a request from the named node. Each call runs in its own goroutine and may block; responses are sent
// in the order in which handlers return. ctx ends when the caller cancels or its connection breaks, and the response is
// then discarded. The handler may retain request. It must not modify the response after returning it, and the response
// is limited to MaxFrame bytes.
type Handler func(ctx context.Context, from string, request []byte) []byte

// Port is a node's peer port: the listener, the accepted connections, and the outgoing connections to other nodes. It
// is safe for concurrent use.
type Port struct {
	config   Config
	listener net.Listener
	log      *slog.Logger
	refusals refusals
	handlers [256]Handler
	buffered atomic.Int64 // total size of the incoming requests that are being handled

	ctx  context.Context // canceled when the port closes
	stop context.CancelFunc
	done sync.WaitGroup // tracks the goroutines that serve connections

	maxBytes    int           // maxRunningBytes, unless a test overrides it
	dialTimeout time.Duration // the dialTimeout constant, unless a test overrides it

	mu        sync.Mutex
	closed    bool
	conns     map[net.Conn]string    // open connections, with the remote node's name ("" if unknown)
	strangers []net.Conn             // accepted connections whose hello is not yet read, oldest first
	format1   map[string]bool        // names of the nodes whose last hello used format 1
	layers    map[byte]*raftLayer    // keyed by Raft group
	links     map[linkName]*linkSlot // outgoing request connections
}

// unacknowledged is how long sent data may go without a TCP acknowledgment before the connection is closed. Without
// this limit, retransmissions back off during a partition, and the connection stays silent for as long again afterward.
const unacknowledged = 3 * time.Second

// limitSilence sets a socket's TCP retransmission timeout to the unacknowledged constant.
func limitSilence(_, _ string, conn syscall.RawConn) error {
	var err error
	controlErr := conn.Control(func(fd uintptr) {
		err = syscall.SetsockoptInt(int(fd), syscall.IPPROTO_TCP, retransmitOption, int(unacknowledged/retransmitUnit))
	})
	return errors.Join(controlErr, err)
}

// limitingListener calls limitSilence for each connection: on macOS they do not inherit the
// option from the listener.
type limitingListener struct{ *net.TCPListener }

// Accept implements net.Listener.
func (l limitingListener) Accept() (net.Conn, error) {
	conn, err := l.AcceptTCP()
	if err != nil {
		return nil, err
	}
	if raw, err := conn.SyscallConn(); err == nil {
		_ = limitSilence("", "", raw) // fails if the connection is already reset, which its first read reports
	}
	return conn, nil
}

// ListenTCP listens on addr, a host:port, for use with New. Port 0 picks a free port.
func ListenTCP(addr string) (net.Listener, error) {
	lc := net.ListenConfig{KeepAliveConfig: keepAlive}
	ln, err := lc.Listen(context.Background(), "tcp", addr)
	if err != nil {
		return nil, fmt.Errorf("open peer port: %w", err)
	}
	return limitingListener{ln.(*net.TCPListener)}, nil
}

// New returns a Port that accepts connections from ln. Closing the Port closes ln.
func New(ln net.Listener, c Config) *Port {
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	if c.Now == nil {
		c.Now = time.Now //nolint:forbidigo // the default of the injected clock
	}
	if c.Dial == nil {
		d := &net.Dialer{KeepAliveConfig: keepAlive, Control: limitSilence}
		c.Dial = func(ctx context.Context, address string) (net.Conn, error) {
			return d.DialContext(ctx, "tcp", address)
		}
	}
	ctx, stop := context.WithCancel(context.Background())
	return &Port{
		config: c, listener: ln, log: c.Logger, refusals: refusals{log: c.Logger, now: c.Now},
		ctx: ctx, stop: stop, maxBytes: maxRunningBytes, dialTimeout: dialTimeout,
		conns:   map[net.Conn]string{},
		format1: map[string]bool{},
		layers:  map[byte]*raftLayer{},
		links:   map[linkName]*linkSlot{},
	}
}

// Addr returns the listener's address.
func (p *Port) Addr() net.Addr { return p.listener.Addr() }

// Self returns this node's name and the address at which other nodes reach it.
func (p *Port) Self() Target {
	if p.config.Advertise != "" {
		return Target{p.config.Name, p.config.Advertise}
	}
	return Target{p.config.Name, p.listener.Addr().String()}
}

// Handle registers the handler for a method. All handlers must be registered before Serve is called.
func (p *Port) Handle(method byte, h Handler) { p.handlers[method] = h }

// Serve accepts connections until Close is called, and then returns nil.
func (p *Port) Serve() error {
	for {
		conn, err := p.listener.Accept()
		if err != nil {
			if p.ctx.Err() != nil {
				return nil
			}
			return fmt.Errorf("accept on peer port: %w", err)
		}
		if p.track(conn) {
			p.queue(conn)
			p.spawn(func() { p.welcome(conn) })
		}
	}
}

// closeConnections immediately closes all incoming and outgoing connections. The port keeps listening, so a caller that
// is shutting down must also call Close.
func (p *Port) closeConnections() { p.closeIf(func(string) bool { return true }) }

// CloseConnectionsOf closes all connections to and from the named node.
func (p *Port) CloseConnectionsOf(name string) {
	p.closeIf(func(at string) bool { return at == name })
}

func (p *Port) closeIf(chosen func(name string) bool) {
	p.mu.Lock()
	var conns []net.Conn
	for conn, name := range p.conns {
		if chosen(name) {
			conns = append(conns, conn)
		}
	}
	p.mu.Unlock()
	for _, conn := range conns {
		_ = closeNow(conn)
	}
}

// closeNow closes a connection without sending the TLS close_notify alert, which can block if the peer is not reading.
func closeNow(conn net.Conn) error {
	if t, ok := conn.(*tls.Conn); ok {
		return t.NetConn().Close()
	}
	return conn.Close()
}

// Close calls Abort and waits for the port's goroutines to exit. It cancels running handlers but does not wait for
// them.
func (p *Port) Close() error {
	err := p.Abort()
	p.done.Wait()
	return err
}

// Abort closes the listener and all connections without waiting. Afterward, the port neither accepts nor dials.
func (p *Port) Abort() error {
	p.mu.Lock()
	again := p.closed
	p.closed = true
	layers := p.layers
	p.layers = map[byte]*raftLayer{}
	p.mu.Unlock()
	if again {
		return nil
	}
	p.stop()
	err := p.listener.Close()
	for _, l := range layers {
		l.end()
	}
	p.closeConnections()
	if errors.Is(err, net.ErrClosed) {
		return nil
	}
	return err
}

// spawn runs f in a goroutine that Close waits for. If the port is closed, it returns false without running f.
func (p *Port) spawn(f func()) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.closed {
		return false
	}
	p.done.Go(f)
	return true
}

// track registers an open connection. If the port is closed, it closes conn and returns false.
func (p *Port) track(conn net.Conn) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.closed {
		_ = conn.Close()
		return false
	}
	p.conns[conn] = ""
	return true
}

// replace tracks conn, which may be a TLS wrapper of inner, instead of inner, and records the remote node's name.
func (p *Port) replace(inner, conn net.Conn, name string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.conns, inner)
	p.conns[conn] = name
}

// drop closes a connection and stops tracking it.
func (p *Port) drop(conn net.Conn) error {
	p.mu.Lock()
	delete(p.conns, conn)
	p.mu.Unlock()
	return closeNow(conn)
}
