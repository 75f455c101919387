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
	"holdfast.internal/internal/lib/bufpool"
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
	// Registry is the broker's service registry. Default: SQS, SNS and IAM.
	Registry *raftfsm.Registry
	// Metrics is the broker's metric history, for the Services that read it. The default ones do not.
	Metrics *metricstore.Store
	// Logger receives internal faults at error level and requests at debug level. Default: logs are discarded.
	Logger *slog.Logger
	// TrustedProxies are the peers whose X-Forwarded-* headers are honored when building queue URLs, verifying
	// signatures and evaluating aws:SecureTransport. Default: none.
	TrustedProxies proxies.Trusted
	// RootKey is the access key of the root user of the cluster's own account. Default: no root key.
	RootKey sigv4.Credentials
	// NeverOpen rejects all API calls while authentication is disabled. It is for a port that is exposed to a network.
	NeverOpen bool
	// NodeName is sent in the x-holdfast-node response header. Default: no header.
	NodeName string
	// MaxBody is the largest request body on the wire, in bytes. Default 7 MiB:
	// 1 MiB of text can be six times as long when it is escaped.
	MaxBody int
	// MaxBodies is the memory budget, in bytes, for large requests, and separately for large
	// responses. Small requests get another quarter of it. Default 256 MiB.
	MaxBodies int
	// ReadTimeout limits the time to receive a request, from its first byte to its last. Default 30 s.
	// An upload of a function's code gets another second for each 64 KiB.
	ReadTimeout time.Duration
	// WriteTimeout is how long a client may take to read a response. Default 60 s.
	WriteTimeout time.Duration
	// IdleTimeout is how long a connection may stay idle between requests. Default 120 s.
	IdleTimeout time.Duration
	// MaxConnections limits the number of open connections. Beyond the limit, a new connection replaces an inactive one
	// or gets a 503. Default 100,000.
	MaxConnections int
	// CertFile and KeyFile are the PEM files that enable HTTPS.
	CertFile, KeyFile string
	// Observe, if set, is called after each API call with the action name ("" for an unknown action), the HTTP status,
	// and the time from receiving the complete request to responding.
	Observe func(action string, status int, d time.Duration)
	// OverQuota, if set, is called for each request that is rejected by an account quota. The quota is "queues",
	// "topics", "rate" or "storage".
	OverQuota func(account, quota string)
	// UnsentSMS, if set, is called for each publish to a phone number.
	UnsentSMS func(now sqs.Time)
	// Audit is the audit log. Default: none.
	Audit *audit.Log
	// CORSOrigins lists the origins whose web pages may call the API, in the form that browsers send in the Origin
	// header. "*" allows all origins. Default: none.
	CORSOrigins []string
	// ConsoleURL returns the console's URL for a browser that reached the API port at host (a name without a port).
	// Default: no console.
	ConsoleURL func(host string) string
	// IsVoter reports whether this node is a Raft voter or a standby, for /health/ready?voter. Default: always true.
	IsVoter func() bool
	// Resources reports the progress of the resources file to the health checks. Default: there is no file.
	Resources func() ResourcesState
	// Now is the clock for Observe, MaxConnections and rate limits. Default time.Now.
	Now func() time.Time
	// NewID generates message IDs and request IDs. Default: random UUIDs.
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
		c.Now = time.Now //nolint:forbidigo // the default of the injected clock
	}
	if c.NewID == nil {
		c.NewID = wire.RandomUUID
	}
	return c
}

// Broker executes commands. *cluster.Node implements it.
type Broker interface {
	awsapi.Broker
	// Ready reports whether the node can serve, and if not, why.
	Ready() (bool, []string)
}

// Principal is a caller that another part of the process has already authenticated.
type Principal = awsapi.Principal

// Server serves the API port. Its methods may be called concurrently.
type Server struct {
	broker  Broker
	config  Config
	api     *awsapi.Server
	http    *fasthttp.Server
	context context.Context // context of all requests; canceled by Abort and when Shutdown returns
	cancel  context.CancelFunc

	connections connections
	heads       heads
	certificate *servercert.Certificate // nil without TLS
}

// New returns a server for broker. It fails only if the TLS certificate cannot be loaded.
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
		Concurrency:                  math.MaxInt32, // limitedListener enforces MaxConnections instead
		ReadBufferSize:               8 << 10,       // limits the request headers; each waiting long poll holds one buffer
		WriteBufferSize:              4 << 10,
		ReadTimeout:                  s.config.ReadTimeout,
		WriteTimeout:                 s.config.WriteTimeout,
		IdleTimeout:                  s.config.IdleTimeout,
		StreamRequestBody:            true,
		MaxRequestBodySize:           1, // bytes buffered before the handler streams the rest of the body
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

// Serve accepts connections on ln and serves their requests. It returns nil after Shutdown.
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

// ReloadCertificate reloads the TLS certificate for new connections. On error, the old certificate stays in use.
func (s *Server) ReloadCertificate() error {
	if s.certificate == nil {
		return nil
	}
	return s.certificate.Reload()
}

// Certificate returns the TLS certificate presented to new connections, or nil if TLS is disabled.
func (s *Server) Certificate() *x509.Certificate {
	if s.certificate == nil {
		return nil
	}
	return s.certificate.Leaf()
}

// Drain makes every later response ask its client to reconnect. Clients then move to another node once this node has
// been removed from the load balancer.
func (s *Server) Drain() { s.api.Drain() }

// Shutdown stops listening, waits for in-flight requests to finish, and closes the connections. If ctx expires first,
// it aborts the remaining requests and returns ctx's error.
func (s *Server) Shutdown(ctx context.Context) error {
	s.Drain()
	defer s.cancel()
	if err := s.http.ShutdownWithContext(ctx); err != nil && !errors.Is(err, net.ErrClosed) {
		s.Abort()
		return fmt.Errorf("shut down: %w", err)
	}
	return nil
}

// Abort immediately closes all listeners and connections, so that no further response is sent. A node calls it when it
// can no longer trust its Raft log.
func (s *Server) Abort() {
	s.connections.closeAll()
	s.cancel() // only after closeAll, so that handlers woken by the cancellation cannot respond
}

// Call serves a request in-process, with the validation, authorization and audit of the API port. Of IAM and STS, it
// serves only IAM's role actions and ListPolicies. It fails only if it cannot read the request body; an API error is a
// response.
// The caller must close the response's body, which is charged to the response budget until then.
func (s *Server) Call(in *http.Request, as Principal) (*http.Response, error) {
	return s.api.Call(in, as)
}

// connectionMemory is the approximate heap use of one connection, in bytes, not counting memory leases.
const connectionMemory = 20 << 10

// BufferedBytes estimates the heap that connections, requests and responses are using.
func (s *Server) BufferedBytes() int { return s.api.Leased() + s.connections.count()*connectionMemory }

// handle serves a request whose body has been read. It returns the response's memory lease, if any, which the caller
// must release.
func (s *Server) handle(ctx *fasthttp.RequestCtx) *budget.Lease {
	if s.serveHealth(ctx) || s.serveCertificate(ctx) || s.api.ServePreflight(ctx) || s.serveGreeting(ctx) {
		return nil
	}
	return s.api.Serve(ctx)
}

// maxBody returns the body size limit for the request with header h. Imports get a higher limit, because control
// characters in an imported SNS envelope are escaped twice, which alone can fill the usual limit.
func (s *Server) maxBody(h *fasthttp.RequestHeader) int {
	if awsapi.IsImport(h) {
		return s.config.MaxBody + sqsapi.EnvelopeMargin
	}
	return s.config.MaxBody
}

// maxOnWire is like maxBody, but includes an upload, which is not kept in memory.
func (s *Server) maxOnWire(h *fasthttp.RequestHeader, route awsapi.Route) int {
	if route.HasUpload() {
		return awsapi.MaxUpload
	}
	return s.maxBody(h)
}

// exchange is the HTTP server's handler. It reads the body of a request and serves the request.
func (s *Server) exchange(ctx *fasthttp.RequestCtx) {
	c, head := connOf(ctx.Conn()), s.heads.take(&ctx.Request.Header)
	body, lease, err := s.api.ReadBody(ctx, c, head.route, s.maxBody(&ctx.Request.Header))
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
	bufpool.Put(body)
	lease.Release()
	// Give the response its own write deadline. Otherwise the HTTP server delays the response until it has also served
	// the next pipelined request, which may be a long poll.
	_ = ctx.SetWriteDeadline(time.Now().Add(s.config.WriteTimeout)) //nolint:forbidigo // sockets use the system clock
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

// serverLog logs the HTTP server's messages, which are about broken connections, at debug level.
type serverLog struct{ logger *slog.Logger }

func (l serverLog) Printf(format string, args ...any) {
	l.logger.Debug("connection failed", "err", fmt.Sprintf(format, args...))
}
