package awsapi

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"strings"

	"github.com/valyala/fasthttp"

	"holdfast.internal/httpapi/audit"
	"holdfast.internal/internal/httpapi/awsclient"
	"holdfast.internal/internal/httpapi/budget"
)

// Principal is a caller that another part of the process has already authenticated.
type Principal struct {
	Account string
	// KeyID and UserID identify an IAM user of the account, or with SessionToken a session of one of its roles. Without
	// any of them, the caller is the account's root.
	KeyID, UserID, SessionToken string
	// Identity names the caller in the audit log.
	Identity audit.Identity
	// SourceIP and Secure are the condition keys aws:SourceIp and aws:SecureTransport.
	SourceIP string
	Secure   bool
	// APIURL is the base of queue URLs, unless the cluster has a public URL.
	APIURL string
}

// call is the part of a request that Server.Call supplies in place of a connection and a signature.
type call struct {
	Principal
	alive func() bool
}

// callHeaders are the only headers that Call forwards. All others concern the connection, the signature or the response
// format.
var callHeaders = []string{"Content-Type", "User-Agent", "X-Amz-Target", "Amz-Sdk-Invocation-Id", "Amz-Sdk-Request", awsclient.IfPolicyHeader}

var errCallService = MalformedRequest.With("IAM and STS actions are available only on the API port, except ListPolicies and those that manage roles.")

// Call serves a request in-process; see httpapi.Server.Call.
func (s *Server) Call(in *http.Request, as Principal) (*http.Response, error) {
	var ctx fasthttp.RequestCtx
	ctx.Init(&fasthttp.Request{}, nil, nil)
	ctx.Request.Header.SetMethod(http.MethodPost)
	for _, name := range callHeaders {
		if value := in.Header.Get(name); value != "" {
			ctx.Request.Header.Set(name, value)
		}
	}
	if line := in.URL.Query().Get(awsclient.RESTParameter); line != "" {
		s.useRESTLine(&ctx.Request.Header, line)
	}
	var stream io.Reader = in.Body
	if route := s.route(&ctx.Request.Header); route.HasUpload() {
		stream = filterUpload(&ctx, route, stream, -1)
	}
	body, err := io.ReadAll(stream)
	if err != nil {
		return nil, fmt.Errorf("read request body: %w", err)
	}
	ctx.Request.SetBodyRaw(body)
	lease := s.serveAction(&ctx, &call{Principal: as, alive: func() bool { return in.Context().Err() == nil }})

	out := &http.Response{
		StatusCode: ctx.Response.StatusCode(), Header: http.Header{}, Request: in,
		Body: leasedBody{bytes.NewReader(ctx.Response.Body()), lease}, ContentLength: int64(len(ctx.Response.Body())),
	}
	for name, value := range ctx.Response.Header.All() {
		out.Header.Add(string(name), string(value))
	}
	out.Header.Set("Content-Length", fmt.Sprint(out.ContentLength))
	return out, nil
}

// useRESTLine sets the HTTP method and URI of an in-process call from line, if a REST service claims them. For other
// protocols, an in-process call is always POST /.
func (s *Server) useRESTLine(h *fasthttp.RequestHeader, line string) {
	method, target, _ := strings.Cut(line, " ")
	h.SetMethod(method)
	h.SetRequestURI(target)
	if !s.route(h).claimed {
		h.SetMethod(http.MethodPost)
		h.SetRequestURI("/")
	}
}

type leasedBody struct {
	*bytes.Reader
	lease *budget.Lease
}

func (b leasedBody) Close() error {
	b.lease.Release()
	return nil
}

// adoptPrincipal replaces authentication for an in-process call. It looks up the caller on each attempt, because the
// key or session may have been revoked in between.
func (r *Request) adoptPrincipal() (err error) {
	if r.Service.NetworkOnly && !r.Action.InProcess {
		return errCallService
	}
	if r.call.SessionToken != "" && r.Enforced() {
		r.Caller, err = r.findSession([]byte(r.call.KeyID), []byte(r.call.SessionToken))
		return err
	}
	r.Caller = Caller{Account: r.call.Account, Signed: true}
	if r.call.UserID == "" || !r.Enforced() {
		return nil
	}
	identities := r.server.broker.Identities()
	user, key := identities.Key(r.call.KeyID)
	if key == nil || !key.Active || user.ID != r.call.UserID {
		return errUnknownKey
	}
	r.Caller = Caller{Account: user.Account, Signed: true, keyID: key.ID, user: user, identities: identities}
	return nil
}

// InProcess reports whether the request came through Server.Call.
func (r *Request) InProcess() bool { return r.call != nil }

// ByOperator reports whether the request came through Server.Call from a caller that may act as any account's root.
func (r *Request) ByOperator() bool {
	return r.call != nil && r.call.SessionToken == "" && r.Caller.IsRoot()
}

// Secure reports whether the client used TLS.
func (r *Request) Secure() bool {
	if r.call != nil {
		return r.call.Secure
	}
	scheme, _ := r.sentTo()
	return scheme == "https"
}

// alive returns a function that reports whether the client still waits for the response.
func (r *Request) alive() func() bool {
	if r.call != nil {
		return r.call.alive
	}
	return r.Config.Alive(r.HTTP.Conn())
}
