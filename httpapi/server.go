package httpapi

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"net"
	"net/http"
	"time"

	"github.com/valyala/fasthttp"

	"holdfast.internal/httpapi/audit"
	"holdfast.internal/httpapi/proxies"
	"holdfast.internal/httpapi/wire"
	"holdfast.internal/internal/cluster/metricstore"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/httpapi/budget"
	"holdfast.internal/internal/httpapi/servercert"
	"holdfast.internal/internal/services/iam/identityapi"
	"holdfast.internal/internal/services/sns/snsapi"
	"holdfast.internal/internal/services/sqs/sqsapi"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sigv4"
	"holdfast.internal/sqs"
)

// Config configures a Server. Zero values are replaced by defaults in New.
type Config struct {
	// Services are the AWS APIs to serve. The first one responds to requests that no service
	// recognizes. Default: SQS, SNS, IAM and STS.
	Services []*awsapi.Service
	// Registry is that of the broker. Default: SQS, SNS and IAM.
	Registry *raftfsm.Registry
	// Metrics is the broker's metric history, for the Services that read it. The default ones do not.
	Metrics *metricstore.Store
	// Logger gets faults as errors and requests as debug records. Default:
	// discarded.
	Logger *slog.Logger
	// TrustedProxies are the peers whose X-Forwarded-* headers count in the
	// queue URLs that are answered, in signatures and in aws:SecureTransport. Default: none.
	TrustedProxies proxies.Trusted
	// RootKey signs as the root of the cluster's own account. Default: there is none.
	RootKey sigv4.Credentials
	// NeverOpen has nothing served while access is open: the port is open to a network.
	NeverOpen bool
	// NodeName is said in the x-holdfast-node header. Default: no header.
	NodeName string
	// MaxBody is the largest request body on the wire, in bytes. Default 7 MiB:
	// 1 MiB of text can be six times as long when it is escaped.
	MaxBody int
	// MaxBodies is the memory budget, in bytes, for large requests, and separately for large
	// responses. Small requests get another quarter of it. Default 256 MiB.
	MaxBodies int
	// ReadTimeout is how long a request may take to come in, from its first
	// byte to its last. Default 30 s.
	ReadTimeout time.Duration
	// WriteTimeout is how long a client may take to read a response. Default
	// 60 s.
	WriteTimeout time.Duration
	// IdleTimeout is how long a connection may be without a request. Default
	// 120 s.
	IdleTimeout time.Duration
	// MaxConnections is the most connections at a time; a further one replaces
	// an inactive one or gets a 503. Default 100,000.
	MaxConnections int
	// CertFile and KeyFile, PEM files, make the API https.
	CertFile, KeyFile string
	// Observe, if it is there, is told of every action that was answered: its
	// name ("" if there is no such action), the HTTP status, and the time from
	// the whole request to the response.
	Observe func(action string, status int, d time.Duration)
	// OverQuota, if it is there, is told of every request that a quota of an account
	// has refused: "queues", "topics", "rate" or "storage".
	OverQuota func(account, quota string)
	// UnsentSMS, which may be nil, is told of every publish to a phone number.
	UnsentSMS func(now sqs.Time)
	// Audit is the audit log. Default: none.
	Audit *audit.Log
	// CORSOrigins are those whose web pages may call the API, as browsers spell them;
	// "*" stands for all. Default: none.
	CORSOrigins []string
	// ConsoleURL is the address of the console for a browser that has opened this port
	// at a host, given without the port. Default: there is no console.
	ConsoleURL func(host string) string
	// IsVoter tells /health/ready?voter whether a node that is ready has its vote. Default: it has.
	IsVoter func() bool
	// Resources reports the progress of the resources file to the health checks. Default: there is no file.
	Resources func() ResourcesState
	// Now is the clock for Observe, MaxConnections and rate limits. Default time.Now.
	Now func() time.Time
	// NewID makes the ids of messages and requests. Default: random ones.
	NewID func() [16]byte
}

func (c Config) withDefaults() Config {
	if len(c.Services) == 0 {
		c.Services = []*awsapi.Service{sqsapi.Service(), snsapi.Service(), identityapi.IAM(), identityapi.STS()}
	}
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	if c.MaxBody == 0 {
		c.MaxBody = 7 << 20
	}
	if c.MaxBodies == 0 {
		c.MaxBodies = 256 << 20
	}
	if c.ReadTimeout == 0 {
		c.ReadTimeout = 30 * time.Second
	}
	if c.WriteTimeout == 0 {
		c.WriteTimeout = time.Minute
	}
	if c.IdleTimeout == 0 {
		c.IdleTimeout = 2 * time.Minute
	}
	if c.MaxConnections == 0 {
		c.MaxConnections = 100_000
	}
	if c.Now == nil {
		c.Now = time.Now //nolint:forbidigo // the one place where the clock comes in
	}
	if c.NewID == nil {
		c.NewID = wire.RandomUUID
	}
	return c
}

// Broker carries out commands. *cluster.Node is one.
type Broker interface {
	awsapi.Broker
	// Ready reports whether the node can serve, and if not, why.
	Ready() (bool, []string)
}

// Principal is a caller that another part of the process has already authenticated.
type Principal = awsapi.Principal

// Server is the API port. Its methods may be called concurrently.
type Server struct {
	broker  Broker
	config  Config
	api     *awsapi.Server
	http    *fasthttp.Server
	context context.Context // of all requests; ends when Shutdown gives up waiting
	cancel  context.CancelFunc

	connections connections
	heads       heads
	certificate *servercert.Certificate // nil without TLS
}

// New returns a server in front of broker. It fails only if the certificate
// cannot be read.
func New(broker Broker, c Config) (*Server, error) {
	c = c.withDefaults()
	s := &Server{broker: broker, config: c}
	if s.config.CertFile != "" {
		var err error
		if s.certificate, err = servercert.Load(c.CertFile, c.KeyFile); err != nil {
			return nil, err
		}
	}
	s.context, s.cancel = context.WithCancel(context.Background())
	s.api = awsapi.New(s.context, broker, awsapi.Config{
		Services: c.Services, Registry: c.Registry, Logger: c.Logger, TrustedProxies: c.TrustedProxies, RootKey: c.RootKey, NeverOpen: c.NeverOpen,
		NodeName: c.NodeName, MaxBodies: c.MaxBodies, Observe: c.Observe, OverQuota: c.OverQuota, UnsentSMS: c.UnsentSMS,
		Metrics: c.Metrics, Audit: c.Audit, CORSOrigins: c.CORSOrigins, Now: c.Now, NewID: c.NewID, Alive: aliveFunc,
	})
	s.http = &fasthttp.Server{
		Handler:                      s.exchange,
		ErrorHandler:                 s.handleUnreadable,
		HeaderReceived:               s.headReceived,
		ConnState:                    s.connectionChanged,
		Concurrency:                  math.MaxInt32, // limitedListener counts
		ReadBufferSize:               8 << 10,       // the longest head of a request; a parked poll holds it
		WriteBufferSize:              4 << 10,
		ReadTimeout:                  s.config.ReadTimeout,
		WriteTimeout:                 s.config.WriteTimeout,
		IdleTimeout:                  s.config.IdleTimeout,
		StreamRequestBody:            true,
		MaxRequestBodySize:           1, // what is buffered before the handler streams the rest
		DisablePreParseMultipartForm: true,
		NoDefaultServerHeader:        true,
		NoDefaultDate:                true,
		NoDefaultContentType:         true,
		CloseOnShutdown:              true,
		SecureErrorLogMessage:        true,
		Logger:                       serverLog{s.config.Logger},
	}
	return s, nil
}

// Serve answers requests that come in through ln until Shutdown, which makes it
// return nil.
func (s *Server) Serve(ln net.Listener) error {
	counted := &listener{ln, &s.connections, s.config.Now}
	if !s.connections.listen(counted) {
		return fmt.Errorf("serve %s: %w", ln.Addr(), net.ErrClosed)
	}
	ln = counted
	if s.certificate != nil {
		ln = s.certificate.Listener(ln)
	}
	if err := s.http.Serve(s.limit(ln)); err != nil {
		return fmt.Errorf("serve %s: %w", ln.Addr(), err)
	}
	return nil
}

// ReloadCertificate reads the certificate again, for connections to come. On an
// error the old one stays.
func (s *Server) ReloadCertificate() error {
	if s.certificate == nil {
		return nil
	}
	return s.certificate.Reload()
}

// Certificate is the one that is shown from now on; nil without TLS.
func (s *Server) Certificate() *x509.Certificate {
	if s.certificate == nil {
		return nil
	}
	return s.certificate.Leaf()
}

// Drain has every response from now on ask its client to connect anew, which
// leads it to another node once the port is out of the load balancer.
func (s *Server) Drain() { s.api.Drain() }

// Shutdown stops listening, lets the requests that are being carried out end,
// and closes the connections. When ctx ends before that, all that is left is
// broken off, and ctx's error returned.
func (s *Server) Shutdown(ctx context.Context) error {
	s.Drain()
	defer s.cancel()
	if err := s.http.ShutdownWithContext(ctx); err != nil && !errors.Is(err, net.ErrClosed) {
		s.Abort()
		return fmt.Errorf("shut down: %w", err)
	}
	return nil
}

// Abort closes all listeners and connections at once, so that no answer can go
// out any more. It is what a node does when it can no longer trust its log.
func (s *Server) Abort() {
	s.connections.closeAll()
	s.cancel() // afterwards: who is woken by it has nobody left to answer
}

// Call serves an SQS or SNS request in-process, with the validation, authorization and audit of the
// API port. It fails only if it cannot read the request body; an API error is a response.
// The caller must close the response's body, which is charged to the response budget until then.
func (s *Server) Call(in *http.Request, as Principal) (*http.Response, error) {
	return s.api.Call(in, as)
}

// connectionMemory is about what a connection uses of the heap without a lease, in bytes.
const connectionMemory = 20 << 10

// BufferedBytes estimates the heap that connections, requests and responses are using.
func (s *Server) BufferedBytes() int { return s.api.Leased() + s.connections.count()*connectionMemory }

// handle serves a request whose body has been read. It returns the lease of the response, if it
// has one, which the caller must release.
func (s *Server) handle(ctx *fasthttp.RequestCtx) *budget.Lease {
	if s.serveHealth(ctx) || s.serveCertificate(ctx) || s.api.ServePreflight(ctx) || s.serveGreeting(ctx) {
		return nil
	}
	return s.api.Serve(ctx)
}

// maxBody is the largest body of the request of that head. The control characters of an imported
// envelope are escaped twice, which fills the usual limit by itself.
func (s *Server) maxBody(h *fasthttp.RequestHeader) int {
	if awsapi.IsImport(h) {
		return s.config.MaxBody + sqsapi.EnvelopeMargin
	}
	return s.config.MaxBody
}

// exchange serves a request on a connection.
func (s *Server) exchange(ctx *fasthttp.RequestCtx) {
	c, head := connOf(ctx.Conn()), s.heads.take(&ctx.Request.Header)
	body, lease, err := s.api.ReadBody(ctx, c, s.maxBody(&ctx.Request.Header))
	if head.tooLarge {
		err = fasthttp.ErrBodyTooLarge
	}
	if err == nil {
		c.setBusy()
		c.holdUntilSent(s.handle(ctx), &ctx.Response)
		c.setWaiting(s.config.Now())
	} else {
		s.rejectUnreadable(ctx, head, err)
	}
	ctx.Request.ResetBody()
	awsapi.PutBuffer(body)
	lease.Release()
	// The HTTP server holds a response back for that of a pipelined request, which may be a long
	// poll, unless the response has a deadline of its own.
	_ = ctx.SetWriteDeadline(time.Now().Add(s.config.WriteTimeout)) //nolint:forbidigo // sockets go by the real clock
}

// connectionChanged is the ConnState hook of the HTTP server.
func (s *Server) connectionChanged(nc net.Conn, state fasthttp.ConnState) {
	switch state {
	case fasthttp.StateActive:
		connOf(nc).setWaiting(s.config.Now())
	case fasthttp.StateIdle:
		connOf(nc).responseSent()
	}
}

// serverLog passes on what the HTTP server has to say: connections that broke.
type serverLog struct{ logger *slog.Logger }

func (l serverLog) Printf(format string, args ...any) {
	l.logger.Debug("connection failed", "err", fmt.Sprintf(format, args...))
}
