package admin

import (
	"crypto/rand"
	"crypto/sha256"
	"crypto/subtle"
	"errors"
	"net/http"
	"strings"

	"holdfast.internal/httpapi/proxies"
)

// Approach holds the facts about a request and the cluster that may be shown before sign-in.
type Approach struct {
	ClusterID string
	AdminURL  string
	TLS       bool
	Private   bool // the browser uses TLS or loopback, so secrets are not exposed to a network
}

// Approach describes how a request reached the admin port.
func (p *Port) Approach(r *http.Request) Approach {
	tls, first := p.server.cameByTLS(r), proxies.First(r.Header.Get("X-Forwarded-For"))
	loopback := isLoopback(hostName(r.Host)) && isLoopback(first)
	return Approach{ClusterID: p.server.Node.Settings().ClusterID, AdminURL: p.server.adminURL(r), TLS: tls, Private: tls || loopback}
}

// SignIn exchanges an access key ID and its secret for a session ticket. Any error is a *RouteError.
func (p *Port) SignIn(r *http.Request, keyID, secret string) (ticket string, err error) {
	s := p.server
	return s.signIn(r, func() (credential, error) {
		if !p.Approach(r).Private {
			return credential{}, refusef(http.StatusForbidden, "signing in with a secret access key requires HTTPS or a loopback connection")
		}
		holder, err := s.keyCredential(r.Context(), keyID, "")
		given, right := sha256.Sum256([]byte(secret)), sha256.Sum256([]byte(holder.secret))
		if errors.Is(err, errUnknownKey) || err == nil && subtle.ConstantTimeCompare(given[:], right[:]) == 0 {
			err = refusef(http.StatusUnauthorized, "the access key is unknown or disabled, or the secret is wrong")
		}
		return holder, err
	})
}

// ErrOtherNode is returned for a sign-in code that another process issued. Only the issuing process knows whether the
// code has been used.
var ErrOtherNode = errors.New("this sign-in link was created by another node, or before the node restarted")

// Redeem exchanges a code from POST /sign-in-codes for a session ticket. Any error is ErrOtherNode or a *RouteError.
func (p *Port) Redeem(r *http.Request, code string) (ticket string, err error) {
	s := p.server
	if !strings.HasPrefix(code, s.codePrefix) {
		return "", ErrOtherNode
	}
	return s.signIn(r, func() (credential, error) {
		c, ok := s.codes.take(code, s.Node.Now())
		if !ok {
			return credential{}, refusef(http.StatusUnauthorized, "this sign-in link has expired or was already used: run holdfast console for a new link")
		}
		return s.credentialOf(r.Context(), c)
	})
}

func (s *server) signIn(r *http.Request, prove func() (credential, error)) (string, error) {
	const event = "ConsoleLogin" // CloudTrail's name for this event
	if _, err := s.screen(r, false); err != nil {
		return "", s.conclude(r, event, caller{}, err)
	}
	address := s.clientAddress(r)
	if !s.attempts.begin(address, s.Node.Now()) {
		return "", s.conclude(r, event, caller{}, refusef(http.StatusTooManyRequests, "too many failed sign-in attempts: try again in a minute"))
	}
	holder, err := prove()
	if refusal := asRefusal(err); refusal == nil || refusal.status != http.StatusUnauthorized {
		s.attempts.forgive(address)
	}
	if err != nil {
		return "", s.conclude(r, event, caller{keyID: holder.caller.keyID}, err)
	}
	s.noteKeyUse(holder.caller)
	return s.newTicket(holder), s.conclude(r, event, holder.caller, nil)
}

// SignInCode is the response to POST /sign-in-codes.
type SignInCode struct {
	Code string `json:"code"` // single-use and valid for a minute; empty if the caller needs no credentials
}

func (s *server) postSignInCode(w http.ResponseWriter, r *http.Request) {
	c := callerOf(r)
	if s.NoConsole {
		s.refuse(w, http.StatusConflict, "the console is disabled: this node was started with --console off")
		return
	}
	if c.trusted {
		s.respond(w, SignInCode{})
		return
	}
	if _, err := s.credentialOf(r.Context(), c.claim()); err != nil {
		s.fail(w, err)
		return
	}
	code := s.codePrefix + rand.Text()
	if !s.codes.add(code, c.claim(), s.Node.Now()) {
		s.refuse(w, http.StatusTooManyRequests, "you have too many unused sign-in links: try again in a minute")
		return
	}
	s.respond(w, SignInCode{code})
}
