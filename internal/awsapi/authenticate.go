package httpapi

import (
	"errors"
	"log/slog"
	"strings"
	"time"

	"github.com/valyala/fasthttp"

	"holdfast.internal/raftfsm"
	"holdfast.internal/sigv4"
)

var errUnknownKey = &sqsWireError{Code: codeUnrecognizedClient, Message: "The security token included in the request is invalid."}

const (
	errOpenToNetwork notServedError = "This node rejects all requests because it listens on a network address while authentication is disabled. " +
		"Set access to enforce, or start the node with --insecure."
	errSealedSecret notServedError = "This node lacks the master key needed to verify the request. Try another node, or check --master-key-file."
)

// enforced reports whether the request has to be verified, and allowed by a policy.
func (r *request) enforced() bool { return r.settings.Access == raftfsm.PoliciesEnforce }

// authenticate finds out who calls, by the state as it is now. A request without a signature is
// nobody's, and not refused for that; a signature that is there has to be right.
func (r *request) authenticate() error {
	r.caller = caller{account: r.settings.Account}
	switch {
	case !r.enforced() && r.server.config.NeverOpen:
		return errOpenToNetwork
	case r.call != nil:
		return r.adoptPrincipal()
	case r.enforced():
		return r.verify()
	}
	r.caller = r.claimedCaller()
	r.noticeRegion()
	return nil
}

func (r *request) verify() error {
	signature := &r.verifier.signature
	if err := signature.Parse(r.signedPart()); err != nil {
		return r.signatureRefusal(err)
	}
	if !signature.Present() {
		return r.checkNoOlderSignature()
	}
	s := r.server
	if root := s.config.RootKey.ID; s.rootKey != nil && string(signature.KeyID) == root {
		return r.verifyAs(caller{account: r.settings.Account, signed: true, keyID: root}, s.rootKey)
	}
	identities := s.broker.Identities()
	user, key := identities.Key(string(signature.KeyID))
	if key == nil || !key.Active {
		return errUnknownKey
	}
	secret, err := s.keys.open(s.broker.Keyring(), identities, key)
	if err != nil {
		return errSealedSecret // readiness has the details
	}
	if err := r.verifyAs(caller{account: user.Account, signed: true, keyID: key.ID, user: user, identities: identities}, secret); err != nil {
		return err
	}
	s.broker.NoteKeyUse(key, r.service())
	return nil
}

// verifyAs makes holder the caller if the request is signed with key.
func (r *request) verifyAs(holder caller, key *sigv4.Key) error {
	v, service := &r.verifier, r.service()
	now := v.verified // a signature does not expire while its request waits
	if now.IsZero() {
		now = time.UnixMilli(int64(r.server.broker.Now()))
	}
	region := r.signingRegion(service)
	if err := v.signature.Verify(&v.request, key, sigv4.Expected{Region: region, Service: service, Now: now}); err != nil {
		if r.signedRegion() != region {
			r.noteOtherRegion(r.signedRegion())
		}
		return r.signatureRefusal(err)
	}
	r.caller, v.verified = holder, now
	return nil
}

// checkNoOlderSignature refuses versions 2 and 3, whose senders do not mean to be nobody.
func (r *request) checkNoOlderSignature() error {
	switch {
	case r.version2Key() == nil && r.http.Request.Header.Peek("X-Amzn-Authorization") == nil:
		return nil
	case r.service() == serviceSQS:
		return &sqsWireError{Code: codeInvalidSecurity, Message: "All requests to this queue must use HTTPS and SigV4."}
	}
	return &sqsWireError{Code: codeInvalidSecurity, Message: "Requests must be signed with SigV4."}
}

// signatureRefusal is the answer to an error of sigv4. It helps to find a proxy that is to blame.
func (r *request) signatureRefusal(err error) error {
	refusal, ok := errors.AsType[*sigv4.Error](err)
	switch {
	case !ok:
		return err
	case refusal.Kind == sigv4.Incomplete:
		return &sqsWireError{Code: codeIncompleteSignature, Message: refusal.Message}
	case refusal.Hosts != nil:
		r.http.Response.Header.Set(headerSignedHost, strings.Join(refusal.Hosts, ", "))
		if log, v := r.server.config.Logger, &r.verifier; log.Enabled(r.server.context, slog.LevelDebug) {
			log.Debug("signature does not match", "request_id", string(r.id[:]), "canonical_request", v.signature.Describe(&v.request))
		}
	}
	return &sqsWireError{Code: codeInvalidSignature, Message: refusal.Message}
}

// verifier is the memory in which a request is verified.
type verifier struct {
	request   sigv4.Request
	signature sigv4.Signature
	verified  time.Time // when the signature was first found good
}

func (v *verifier) release() {
	v.request, v.verified = sigv4.Request{Aliases: v.request.Aliases}, time.Time{}
	v.signature.Reset()
}

// signedPart describes the request by the same path, query and body that its action is read from.
func (r *request) signedPart() *sigv4.Request {
	h, uri, part := &r.http.Request.Header, r.http.URI(), &r.verifier.request
	part.Method, part.Host, part.Header = h.Method(), h.Host(), signedHeader{h}
	part.Path, part.Query, part.Body = uri.PathOriginal(), uri.QueryString(), r.http.PostBody()
	if part.Aliases == nil { // a method value is an allocation
		part.Aliases = r.aliases
	}
	return part
}

type signedHeader struct{ *fasthttp.RequestHeader }

func (h signedHeader) Values(key string) [][]byte {
	h.DisableNormalizing() // key is normal, and making it so again takes longer than finding it
	defer h.EnableNormalizing()
	return h.PeekAll(key)
}
