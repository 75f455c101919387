package awsapi

import (
	"bytes"
	"cmp"
	"context"
	"log/slog"
	"net/netip"
	"strconv"
	"time"

	"github.com/valyala/fasthttp"

	"holdfast.internal/httpapi/awsjson"
	"holdfast.internal/httpapi/awsquery"
	"holdfast.internal/httpapi/wire"
	"holdfast.internal/internal/httpapi/awscbor"
	"holdfast.internal/internal/httpapi/budget"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sigv4"
)

// Request is one call of an API action. Requests are pooled, so nothing may refer to a Request or to the buffers of its
// HTTP field after the action has returned. Services must not change its fields.
type Request struct {
	Config *Config
	State  State

	HTTP     *fasthttp.RequestCtx
	Settings raftfsm.Settings
	Service  *Service
	Action   *Action // unknownAction until the action is identified
	Format   Format
	Caller   Caller
	In       wire.Input // nil if the request was not parsed
	Out      Output

	server *Server
	call   *call // nil unless the request came through Server.Call
	id     [36]byte
	began  time.Time
	index  uint64 // index of the log entry that determined the response; 0 if none

	credential sigv4.Credential // as claimed by the request, unverified; nil if absent
	verifier   verifier

	otherRegion string // a region other than the cluster's, from an ARN or the signature; empty if none

	decision decision
	guard    raftfsm.Guarded // holds the preconditions of the authorization decision
	waited   time.Duration   // time that earlier attempts spent waiting for messages
	unlock   func()          // set by LockResource

	counted bool // already counted against the account's rate quota
	trail   trail

	records arena

	large    bool          // the body or its parsed form is large enough to need a memory lease
	parsed   *budget.Lease // memory lease for the parsed request; nil if not needed
	response *budget.Lease // memory lease for the response, which outlives the request; nil if not needed

	bulk         bool   // the body is parsed by parseBulk
	decompressed []byte // nil unless the body is compressed

	document  awsjson.Document
	form      awsquery.Form
	json      awsjson.Writer
	xml       awsquery.Writer
	queryJSON awsjson.QueryWriter
	cbor      awscbor.Writer
}

// unknownAction is the placeholder for Request.Action until the action is identified.
var unknownAction = new(Action)

// Context returns a context that is canceled when the server aborts all its requests.
func (r *Request) Context() context.Context { return r.server.context }

// Buffer returns an empty slice with capacity for n bytes, for a body that is given to Do. It is valid until the
// action returns.
func (r *Request) Buffer(n int) []byte { return r.records.take(n) }

// Header names, in the HTTP server's canonical spelling, and common header values.
var (
	headerTarget          = []byte("X-Amz-Target")
	headerContentType     = []byte("Content-Type")
	headerContentEncoding = []byte("Content-Encoding")
	headerAuthorization   = []byte("Authorization")
	headerTrace           = []byte("X-Amzn-Trace-Id")

	jsonMediaPrefix = []byte("application/x-amz-json-")
	formMedia       = []byte("application/x-www-form-urlencoded")

	identityEncoding = []byte("identity")
)

// begin initializes the request and sets the headers that every response has.
func (r *Request) begin(ctx *fasthttp.RequestCtx, route Route) {
	r.HTTP, r.Service, r.Format, r.Action = ctx, route.service, route.format, unknownAction
	r.server.SetCommonHeaders(&ctx.Response.Header)
	r.Settings = r.server.broker.Settings()
	wire.AppendUUID(r.id[:0], r.Config.NewID())
	if r.Config.Observe != nil {
		r.began = r.Config.Now()
	}
	r.credential = headerCredential(&ctx.Request.Header)
}

// serve parses and executes the request.
func (r *Request) serve(route Route) error {
	if r.IsQuery() && isJSONAsForm(&r.HTTP.Request) {
		r.Format = JSON{}
	}
	if r.Settings.ClusterID == "" {
		if err := r.server.broker.AwaitFormed(r.server.context); err != nil {
			return err
		}
		r.Settings = r.server.broker.Settings()
	}
	unreadable, err := r.parse(route)
	if err != nil {
		return err
	}
	if unreadable == nil && r.Action.ReadOnly {
		return r.carryOutRead()
	}
	return r.carryOut(unreadable)
}

// parse reads the request and charges its memory to the budget. The caller reports err immediately, but reports
// unreadable (a malformed request) only after authentication.
func (r *Request) parse(route Route) (unreadable, err error) {
	encoding := r.HTTP.Request.Header.PeekCanonical(headerContentEncoding)
	if bytes.EqualFold(encoding, identityEncoding) {
		encoding = nil
	}
	if r.large || len(encoding) > 0 {
		if service := r.bulkService(); service != nil {
			r.Service = service
			return r.parseBulk(route, encoding)
		}
	}
	if len(encoding) > 0 {
		r.Service = r.server.RouteUnparsed(&r.HTTP.Request.Header).service
		return nil, UnsupportedMedia.With("")
	}
	if r.large {
		if err := r.checkRateUnparsed(route); err != nil {
			return nil, err
		}
	}
	size, unreadable := r.read(route)
	return unreadable, r.chargeParsed(size)
}

// beginUnparsed prepares a request for authentication before its body is parsed.
func (r *Request) beginUnparsed(route Route) {
	r.Action = cmp.Or(route.action, unknownAction)
	if r.IsQuery() {
		r.form.Reset()
		r.In = r.form.Root() // In is never nil for a Query request
	}
}

// read finds the action and parses the request. size is the memory that parsing took, in bytes.
func (r *Request) read(route Route) (size int, err error) {
	if r.IsQuery() {
		return r.readQuery()
	}
	if route.action == nil {
		return 0, UnknownOperation.With("")
	}
	r.Action = route.action
	in, size, err := r.Format.Read(r)
	if err != nil {
		return size, Malformed(err)
	}
	r.In = in
	return size, nil
}

// readQuery is read for the Query protocol, whose parameters name the service and the action.
func (r *Request) readQuery() (size int, err error) {
	r.In, size, err = r.Format.Read(r)
	if r.credential == nil {
		r.credential, _ = r.In.Bytes("X-Amz-Credential") // a presigned URL
	}
	if !r.bulk {
		r.Service = r.queryService()
	}
	if err != nil {
		return size, Malformed(err)
	}
	if r.isForXMLService() {
		return size, UnknownOperation.With("")
	}
	find := QueryAction
	if r.Service.QueryAction != nil {
		find = r.Service.QueryAction
	}
	action, err := find(r)
	r.Action = cmp.Or(action, unknownAction)
	return size, err
}

// act runs the action, which writes its response directly into the HTTP server's send buffer.
func (r *Request) act() error {
	r.beginResponse(r.HTTP.Response.SwapBody(nil)[:0])
	return r.Action.Run(r)
}

func (r *Request) beginResponse(buf []byte) {
	r.Out = r.Format.Begin(r, buf)
	r.auditResponse()
}

// ReplaceResponse makes body the successful response, discarding whatever was written to Out.
func (r *Request) ReplaceResponse(body []byte) {
	setBody(&r.HTTP.Response, append(r.dropResponse(), body...))
}

// finish completes the response and its headers. The response is a success unless fail was called.
func (r *Request) finish() {
	response := &r.HTTP.Response
	if r.Out != nil {
		setBody(response, r.endResponse())
	}
	h := &response.Header
	isCBOR := r.Format == rpcCBOR{}
	if len(h.ContentType()) == 0 && (!isCBOR || len(response.Body()) > 0) { // that protocol forbids a type without a body
		h.SetContentType(r.contentType())
	}
	if isCBOR {
		h.Set(headerProtocol, cborProtocol)
	}
	h.SetBytesV("x-amzn-RequestId", r.id[:])
	if r.index != 0 && response.StatusCode() < 500 {
		var digits [20]byte
		h.SetBytesV("x-holdfast-index", strconv.AppendUint(digits[:0], r.index, 10))
	}
	r.server.shareResponse(r.HTTP)
	r.observe(response.StatusCode())
	r.audit(response.StatusCode())
}

func (r *Request) contentType() string {
	if r.Service.JSON11 && r.Format == (JSON{}) {
		return "application/x-amz-json-1.1"
	}
	return r.Format.ContentType()
}

// keptBuffer is the largest buffer, in bytes, that a pooled request keeps.
const keptBuffer = 64 << 10

// setBody makes buf the response body. The connection reuses buf for its next response only if buf is small.
func setBody(response *fasthttp.Response, buf []byte) {
	if cap(buf) > freeBuffer {
		response.SetBodyRaw(buf)
		return
	}
	response.SwapBody(buf)
}

func (r *Request) endResponse() []byte {
	r.Out = nil
	return r.Format.End(r)
}

func (r *Request) observe(status int) {
	c := r.Config
	if c.Observe != nil {
		c.Observe(r.Action.Name, status, c.Now().Sub(r.began))
	}
	if c.Logger.Enabled(context.Background(), slog.LevelDebug) {
		c.Logger.Debug("request", "action", r.Action.Name, "status", status, "account", r.Caller.Account,
			"peer", r.HTTP.RemoteAddr().String(), "request_id", string(r.id[:]), "index", r.index)
	}
}

// dropResponse discards the response written so far, and returns its emptied buffer.
func (r *Request) dropResponse() []byte {
	if r.Out == nil {
		return r.HTTP.Response.SwapBody(nil)[:0]
	}
	return r.endResponse()[:0]
}

// release clears the per-call state so that the Request can return to the pool.
func (r *Request) release() {
	r.document.Release()
	r.form.Release()
	r.records.reset()
	r.bulk, r.decompressed = false, nil
	r.counted, r.trail = false, trail{}
	r.decision, r.waited = decision{}, 0
	r.verifier.release()
	r.credential, r.call, r.otherRegion = nil, nil, ""
	r.parsed.Release()
	r.parsed, r.response = nil, nil
	r.HTTP, r.In, r.Out, r.Action, r.Format = nil, nil, nil, nil, nil
	r.Caller, r.index, r.Settings = Caller{}, 0, raftfsm.Settings{}
}

// SourceIP returns the client address that policies and the audit log use.
func (r *Request) SourceIP() string {
	if r.call != nil {
		return r.call.SourceIP
	}
	forwardedFor := bytes.Join(r.HTTP.Request.Header.PeekAll("X-Forwarded-For"), []byte(","))
	return r.Config.TrustedProxies.Client(r.peer(), string(forwardedFor))
}

func (r *Request) fromTrustedProxy() bool { return r.Config.TrustedProxies.Contains(r.peer()) }

func (r *Request) peer() netip.Addr {
	address, _ := netip.AddrFromSlice(r.HTTP.RemoteIP())
	return address.Unmap()
}
