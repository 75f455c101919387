package awsapi

import (
	"errors"
	"log/slog"
	"strings"
	"time"

	"github.com/valyala/fasthttp"

	"holdfast.internal/raftfsm"
	"holdfast.internal/sigv4"
)

// ErrOpenToNetwork is returned for every request while Config.NeverOpen is set and authentication is disabled.
var ErrOpenToNetwork = Unavailable.With("This node rejects all requests because it listens on a network address while authentication is disabled. " +
	"Set access to enforce, or start the node with --insecure.")

var (
	errUnknownKey   = UnknownKey.With("")
	errSealedSecret = Unavailable.With("This node lacks the master key needed to verify the request. Try another node, or check --master-key-file.")
)

// Enforced reports whether access is enforced: signatures are verified, and a policy must allow the request.
func (r *Request) Enforced() bool { return r.Settings.Access == raftfsm.PoliciesEnforce }

// authenticate sets r.Caller from the node's current state. An unsigned request is anonymous, which is not an error
// here. If access is enforced, a signature that is present must be valid.
func (r *Request) authenticate() error {
	r.Caller = Caller{Account: r.Settings.Account}
	switch {
	case !r.Enforced() && r.Config.NeverOpen:
		return ErrOpenToNetwork
	case r.call != nil:
		return r.adoptPrincipal()
	case r.Enforced():
		return r.verify()
	}
	r.Caller = r.claimedCaller()
	r.noticeRegion()
	return nil
}

func (r *Request) verify() error {
	signature := &r.verifier.signature
	if err := signature.Parse(r.signedPart()); err != nil {
		return r.signatureRefusal(err)
	}
	if !signature.Present() {
		return r.checkNoOlderSignature()
	}
	s := r.server
	if root := s.config.RootKey.ID; s.rootKey != nil && string(signature.KeyID) == root {
		return r.verifyAs(Caller{Account: r.Settings.Account, Signed: true, keyID: root}, s.rootKey)
	}
	identities := s.broker.Identities()
	user, key := identities.Key(string(signature.KeyID))
	if key == nil {
		return r.verifySession()
	}
	if !key.Active {
		return errUnknownKey
	}
	secret, err := s.keys.open(s.broker.Keyring(), identities, key)
	if err != nil {
		return errSealedSecret // the node's readiness status reports the cause
	}
	if err := r.verifyAs(Caller{Account: user.Account, Signed: true, keyID: key.ID, user: user, identities: identities}, secret); err != nil {
		return err
	}
	s.broker.NoteKeyUse(key, r.Service.Name)
	return nil
}

// verifyAs sets r.Caller to holder if the request is signed with key.
func (r *Request) verifyAs(holder Caller, key *sigv4.Key) error {
	v := &r.verifier
	now := v.verified // reuse the first verification time, so that a retry does not find the signature expired
	if now.IsZero() {
		now = time.UnixMilli(int64(r.server.broker.Now()))
	}
	region := r.signingRegion()
	if err := v.signature.Verify(&v.request, key, sigv4.Expected{Region: region, Service: r.Service.Name, Now: now}); err != nil {
		if r.signedRegion() != region {
			r.noteOtherRegion(r.signedRegion())
		}
		return r.signatureRefusal(err)
	}
	r.Caller, v.verified = holder, now
	return nil
}

// checkNoOlderSignature rejects Signature Versions 2 and 3, rather than treat such requests as anonymous.
func (r *Request) checkNoOlderSignature() error {
	if r.version2Key() == nil && r.HTTP.Request.Header.Peek("X-Amzn-Authorization") == nil {
		return nil
	}
	return OldSignature.With("")
}

// signatureRefusal converts a sigv4 error to an API error. For a mismatch, it adds a response header and a debug log
// line that help to diagnose a proxy that altered the request.
func (r *Request) signatureRefusal(err error) error {
	refusal, ok := errors.AsType[*sigv4.Error](err)
	switch {
	case !ok:
		return err
	case refusal.Kind == sigv4.Incomplete:
		return IncompleteSignature.With(refusal.Message)
	case refusal.Hosts != nil:
		r.HTTP.Response.Header.Set(headerSignedHost, strings.Join(refusal.Hosts, ", "))
		if log, v := r.Config.Logger, &r.verifier; log.Enabled(r.server.context, slog.LevelDebug) {
			log.Debug("signature does not match", "request_id", string(r.id[:]), "canonical_request", v.signature.Describe(&v.request))
		}
	}
	return InvalidSignature.With(refusal.Message)
}

// verifier holds the reusable buffers for verifying a request's signature.
type verifier struct {
	request   sigv4.Request
	signature sigv4.Signature
	verified  time.Time // when the signature was first verified; zero before that
}

func (v *verifier) release() {
	v.request, v.verified = sigv4.Request{Aliases: v.request.Aliases}, time.Time{}
	v.signature.Reset()
}

// signedPart returns the request for SigV4 verification, using the same path, query and body that the action reads.
func (r *Request) signedPart() *sigv4.Request {
	h, uri, part := &r.HTTP.Request.Header, r.HTTP.URI(), &r.verifier.request
	part.Method, part.Host, part.Header = h.Method(), h.Host(), signedHeader{h}
	part.Path, part.Query, part.Body = uri.PathOriginal(), uri.QueryString(), r.HTTP.PostBody()
	part.Streamed = streamedBody(r.HTTP)
	if part.Aliases == nil { // set only once, because creating a method value allocates
		part.Aliases = r.aliases
	}
	return part
}

type signedHeader struct{ *fasthttp.RequestHeader }

func (h signedHeader) Values(key string) [][]byte {
	h.DisableNormalizing() // key is already canonical, and normalizing it costs more than the lookup
	defer h.EnableNormalizing()
	return h.PeekAll(key)
}
