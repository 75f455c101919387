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
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/policy"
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
		if r.MayWarn("unverified web identity") { // forgeries must not crowd out the lines about verified tokens
			cause := err.Error()
			if who.provider == nil && errors.Is(err, oidc.ErrSignature) {
				cause = "the role's account has no OIDC provider for the token's issuer"
			}
			r.Config.Logger.Warn("rejected a web identity", "account", s.account, "cause", cause)
		}
		return who, webTokenError(err, s.account)
	}
	provider := who.provider.ARNIn(r.Settings.Partition)
	role := s.resource(r.Settings.Partition)
	if verdict := role.DecideWebIdentity(provider, who.Subject, who.Audiences, r.Facts()); !verdict.Allowed() {
		if r.MayWarn("web identity of " + s.account) {
			r.Config.Logger.Warn("rejected a web identity", "role", s.arn, "provider", provider, "subject", who.Subject, "cause", denialCause(r, role, verdict))
		}
		return who, awsapi.AccessDenied.With(fmt.Sprintf("Not authorized to perform sts:AssumeRoleWithWebIdentity. "+
			"The role must exist, and its trust policy must allow the Federated principal %s with the subject %q.", provider, who.Subject))
	}
	return who, nil
}

// denialCause is only for the operator, because it reveals whether the role exists, and parts of its trust policy.
func denialCause(r *request, role *policy.Resource, verdict policy.Verdict) string {
	at := policy.Placement{Scope: arns.Scope{Partition: r.Settings.Partition, Region: r.Settings.Region}, Account: role.Account}
	switch mistakes := append(role.Policy.Warnings(), role.Policy.WarningsAt(at)...); {
	case role.Policy == nil:
		return "the role does not exist"
	case verdict.Reason == policy.ResourceDeny:
		return fmt.Sprintf("statement %d of the trust policy denies the token", verdict.Statement)
	case len(mistakes) > 0:
		return "the trust policy does not allow the token; " + mistakes[0]
	}
	return "no statement of the trust policy allows this provider with conditions that the token meets"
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
func webTokenError(err error, account string) error {
	if e, ok := errors.AsType[*oidc.DiscoveryError](err); ok {
		return errNoIssuerKeys.With(e.Error())
	}
	message := strings.ToUpper(err.Error()[:1]) + err.Error()[1:] + "."
	switch {
	case errors.Is(err, oidc.ErrExpired):
		return errExpiredToken.With(message)
	case errors.Is(err, oidc.ErrSignature):
		message += " Check the account in RoleArn, and compare the token's iss and kid with the output of holdfast oidc list --account " + account +
			". If keys are found by discovery, a new one can take a minute to work."
	case errors.Is(err, oidc.ErrAudience):
		message += " Request a token for a client ID that holdfast oidc list shows, or add its aud with aws iam add-client-id-to-open-id-connect-provider."
	}
	return errInvalidToken.With(message)
}
