package identityapi

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"holdfast.internal/iam"
	"holdfast.internal/internal/cluster/oidc"
	"holdfast.internal/internal/httpapi/awsapi"
)

const minWebToken = 4 // STS API reference, WebIdentityToken

var (
	errInvalidToken = awsapi.Error{Code: "InvalidIdentityToken", Status: http.StatusBadRequest}
	errExpiredToken = awsapi.Error{Code: "ExpiredTokenException", Status: http.StatusBadRequest}
	errNoIssuerKeys = awsapi.Error{Code: "IDPCommunicationError", Status: http.StatusBadRequest}
)

// webIdentity is a verified token that a role's trust policy admits.
type webIdentity struct {
	oidc.Identity
	provider *iam.OIDCProvider
}

// anyone is the rule of an action that needs no signature.
func anyone(*request, string) error { return nil }

// assumeRoleWithWebIdentity first decides from this node's own state, so that bad tokens can be throttled before they
// reach the leader. While access is open it verifies nothing, like AssumeRole.
func assumeRoleWithWebIdentity(r *request) error {
	text, err := readWebToken(r)
	if err != nil {
		return r.RejectCredential(err)
	}
	s, err := readSessionRequest(r)
	if err != nil {
		return r.RejectCredential(err)
	}
	var who webIdentity
	if r.Enforced() {
		if who, err = admit(r, &s, text); err != nil {
			return r.RejectCredential(err)
		}
	}
	if err := r.CountSession(s.account); err != nil {
		return err
	}
	admitted := s.identities.Revision()
	switch err := s.catchUp(r); {
	case err != nil:
		return err
	case !r.Enforced():
		return issueSession(r, s)
	case s.identities.Revision() != admitted:
		if who, err = admit(r, &s, text); err != nil {
			return r.RejectCredential(err)
		}
	}
	r.AllowByToken()
	s.provider = who.provider.Name
	if err := issueSession(r, s); err != nil {
		return err
	}
	r.Out.Text("SubjectFromWebIdentityToken", who.Subject)
	r.Out.Text("Provider", who.provider.ARNIn(r.Settings.Partition))
	r.Out.Text("Audience", who.Audiences[0])
	return nil
}

func readWebToken(r *request) (string, error) {
	token, _ := r.In.Bytes("WebIdentityToken")
	if len(token) < minWebToken || len(token) > oidc.MaxToken {
		return "", errValidation.With(fmt.Sprintf("WebIdentityToken must have %d to %d characters.", minWebToken, oidc.MaxToken))
	}
	if id, _ := r.In.Bytes("ProviderId"); len(id) > 0 {
		return "", errValidation.With("Holdfast does not support OAuth 2.0 access tokens (ProviderId). Omit the parameter, and send an OpenID Connect ID token.")
	}
	return string(token), nil
}

// admit verifies a token with a provider of the role's account, and evaluates the role's trust policy.
func admit(r *request, s *sessionRequest, text string) (who webIdentity, err error) {
	if who, err = verifyWebToken(r, s, text); err != nil {
		return who, webTokenError(err)
	}
	provider := who.provider.ARNIn(r.Settings.Partition)
	if !s.resource(r.Settings.Partition).DecideWebIdentity(provider, who.Subject, who.Audiences, r.Facts()).Allowed() {
		return who, awsapi.AccessDenied.With(fmt.Sprintf("Not authorized to perform sts:AssumeRoleWithWebIdentity. "+
			"The role must exist, and its trust policy must allow the Federated principal %s with the subject %q.", provider, who.Subject))
	}
	return who, nil
}

func verifyWebToken(r *request, s *sessionRequest, text string) (who webIdentity, err error) {
	token, err := oidc.Parse(text)
	if err != nil {
		return who, err
	}
	if who.provider = s.identities.OIDCProvider(s.account, token.Provider()); who.provider == nil {
		return who, oidc.ErrSignature
	}
	keys := who.provider.Keys
	if member, ok := r.State.(clusterMember); ok && len(keys) == 0 {
		if keys, err = member.IssuerKeys(r.Context(), who.provider, token); err != nil {
			return who, err
		}
	}
	who.Identity, err = token.Verify(keys, who.provider.ClientIDs, time.UnixMilli(int64(r.State.Now())))
	return who, err
}

// webTokenError converts an error of package oidc.
func webTokenError(err error) error {
	if e, ok := errors.AsType[*oidc.DiscoveryError](err); ok {
		return errNoIssuerKeys.With(e.Error())
	}
	message := strings.ToUpper(err.Error()[:1]) + err.Error()[1:] + "."
	switch {
	case errors.Is(err, oidc.ErrExpired):
		return errExpiredToken.With(message)
	case errors.Is(err, oidc.ErrSignature):
		message += " Compare its iss and kid with the output of holdfast oidc list."
	}
	return errInvalidToken.With(message)
}
