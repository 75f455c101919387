package awsapi

import (
	"bufio"
	"context"
	"log/slog"
	"net"
	"net/http"
	"runtime/debug"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/valyala/fasthttp"

	"holdfast.internal/httpapi/audit"
	"holdfast.internal/httpapi/proxies"
	"holdfast.internal/httpapi/verdicts"
	"holdfast.internal/internal/cluster/metricstore"
	"holdfast.internal/internal/httpapi/budget"
	"holdfast.internal/internal/httpapi/rolesession"
	"holdfast.internal/internal/lib/redact"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sigv4"
	"holdfast.internal/sqs"
)

// Config has the fields of httpapi.Config of the same names, with the defaults applied.
type Config struct {
	Services       []*Service
	Registry       *raftfsm.Registry
	Metrics        *metricstore.Store
	Logger         *slog.Logger
	TrustedProxies proxies.Trusted
	RootKey        sigv4.Credentials
	NeverOpen      bool
	NodeName       string
	MaxBodies      int
	Observe        func(action string, status int, d time.Duration)
	OverQuota      func(account, quota string)
	UnsentSMS      func(now sqs.Time)
	Audit          *audit.Log
	CORSOrigins    []string
	Now            func() time.Time
	NewID          func() [16]byte
	// Alive returns a function that reports whether the connection's client is still connected.
	Alive func(net.Conn) func() bool
}

// Server serves the requests that an HTTP server hands to it. Its methods may be called concurrently.
type Server struct {
	broker  Broker
	config  Config
	context context.Context // shared by all requests

	requests sync.Pool // pool of *Request
	large    sync.Pool // separate pool of *Request with large buffers, so that long polls do not hold them
	budgets  budgets
	callers  verdicts.Callers
	verdicts verdicts.Cache
	regions  otherRegions
	rootKey  *sigv4.Key // nil if no root key is configured
	keys     openedKeys
	sessions rolesession.Cache
	draining atomic.Bool
	common   atomic.Pointer[commonHeaders]

	// One receive per queue waits for the response budget at a time, and one bulk request per account is
	// parsed at a time, so that neither can crowd out the others.
	receivers   turns[sqs.QueueKey]
	bulkParsers turns[string]
	writers     turns[raftfsm.ResourceKey] // see Request.LockResource

	rates         rates // rate limits of signed requests, by account
	unsignedRates rates // rate limits of unsigned requests, by the resource's account
	sessionRates  rates // rate limits of requests for sessions, by caller
	warnings      rates // see Request.MayWarn
	verifications rates // rate limits of Action.OwnCredential, by client address, once its denials are used up
	denials       rates // rate limits of denied requests, by client address
	warnedOfPages atomic.Pointer[time.Time]
}

// New returns a server in front of broker. Its requests are canceled when ctx ends.
func New(ctx context.Context, broker Broker, c Config) *Server {
	s := &Server{broker: broker, config: c, context: ctx, budgets: newBudgets(c.MaxBodies)}
	s.keys.byID = map[string]openedKey{}
	s.denials.burst, s.sessionRates.burst = deniedBurst, sessionBurst
	if c.RootKey.ID != "" {
		s.rootKey = sigv4.NewKey(c.RootKey.Secret)
	}
	s.requests.New = func() any { return &Request{Config: &s.config, State: broker, server: s} }
	s.large.New = s.requests.New
	return s
}

// Drain makes every later response close its connection.
func (s *Server) Drain() { s.draining.Store(true) }

// Serve serves a request whose body has been read. The caller must release the returned memory lease, if any.
func (s *Server) Serve(ctx *fasthttp.RequestCtx) *budget.Lease { return s.serveAction(ctx, nil) }

// Reject responds with an error to a request whose body was not read. route comes from RouteUnparsed, or is zero if not
// even the headers were read.
func (s *Server) Reject(ctx *fasthttp.RequestCtx, route Route, err error) {
	if route.service == nil {
		route = Route{service: s.config.Services[0], format: queryXML{}}
	}
	r := s.requests.Get().(*Request)
	r.begin(ctx, route)
	r.fail(err)
	r.finish()
	r.release()
	s.requests.Put(r)
}

// serveAction implements Serve and Call. c is nil for a request from the network.
func (s *Server) serveAction(ctx *fasthttp.RequestCtx, c *call) *budget.Lease {
	large := len(ctx.PostBody()) >= freeBody
	r := s.pool(large).Get().(*Request)
	r.call, r.large = c, large
	route := s.route(&ctx.Request.Header)
	r.begin(ctx, route)
	s.run(r, route)
	r.finish()
	r.chargeResponse()
	response := r.response
	r.release()
	s.pool(r.large).Put(r)
	return response
}

func (s *Server) pool(large bool) *sync.Pool {
	if large {
		return &s.large
	}
	return &s.requests
}

// run executes a request. A panic fails only that request; all connections stay open.
func (s *Server) run(r *Request, route Route) {
	defer func() {
		if p := recover(); p != nil {
			s.config.Logger.Error("request panicked", "action", r.Action.Name, "panic", redact.Panic(p), "stack", string(debug.Stack()))
			r.fail(Internal.With(""))
		}
	}()
	if err := r.serve(route); err != nil {
		r.fail(err)
	}
}

// commonHeaders caches the headers shared by all responses within one second.
type commonHeaders struct {
	second sqs.Time
	header fasthttp.ResponseHeader
}

// SetCommonHeaders initializes the headers of a response. Date is cluster time, because clients use it to correct their
// clock skew when they sign.
func (s *Server) SetCommonHeaders(h *fasthttp.ResponseHeader) {
	second := s.broker.Now() / 1000
	common := s.common.Load()
	if common == nil || common.second != second {
		common = s.newCommonHeaders(second, h)
		s.common.Store(common)
	}
	common.header.CopyTo(h)
	if s.draining.Load() {
		h.SetConnectionClose()
	}
}

// newCommonHeaders builds the headers for one second, with the options of h. fasthttp sets its own Date and accepts a
// different one only in headers that it has parsed, so the Date is parsed from text.
func (s *Server) newCommonHeaders(second sqs.Time, h *fasthttp.ResponseHeader) *commonHeaders {
	c := &commonHeaders{second: second}
	h.CopyTo(&c.header)
	c.header.DisableNormalizing()
	text := "HTTP/1.1 200 OK\r\nContent-Length: 0\r\nDate: " + time.Unix(int64(second), 0).UTC().Format(http.TimeFormat) + "\r\n\r\n"
	if err := c.header.Read(bufio.NewReader(strings.NewReader(text))); err != nil {
		panic("awsapi: read common headers: " + err.Error())
	}
	c.header.SetProtocol(nil) // otherwise every status line would say "OK"
	c.header.SetStatusMessage(nil)
	if s.config.NodeName != "" {
		c.header.Set("x-holdfast-node", s.config.NodeName)
	}
	return c
}
