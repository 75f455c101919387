package admin

import (
	"io"
	"maps"
	"net/http"

	"holdfast.internal/httpapi"
	"holdfast.internal/internal/httpapi/adminapi"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/raftfsm"
)

// API serves AWS requests in-process. *httpapi.Server implements it.
type API interface {
	Call(r *http.Request, as httpapi.Principal) (*http.Response, error)
}

// maxAWSBody matches the API port's body limit: escaping can make a message of 1 MiB six times as long.
const maxAWSBody = 7 << 20

// awsCallers is the rule for POST /aws/{account}. It leaves authorization to the AWS API. Stream is set so that a long
// poll returns no messages if the caller's token was revoked during the wait.
var awsCallers = adminapi.Rule{Target: pathAccount, Stream: true, MaxBody: maxAWSBody}

// postAWS forwards an AWS request to the API on behalf of the admin port's caller.
func (s *server) postAWS(w http.ResponseWriter, r *http.Request) {
	response, err := s.callAPI(r)
	if err != nil {
		s.fail(w, err)
		return
	}
	defer response.Body.Close()  //nolint:errcheck // an in-memory reader
	requestOf(r).recorded = true // the API has already written an audit event
	maps.Copy(w.Header(), response.Header)
	w.WriteHeader(response.StatusCode)
	if _, err := io.Copy(w, response.Body); err != nil {
		s.Logger.Debug("admin client disconnected", "err", err)
	}
}

func (s *server) callAPI(r *http.Request) (*http.Response, error) {
	// SNS requests are forms, which any web page may post. A page cannot add these headers without a CORS preflight.
	if r.Header.Get("X-Amz-Target") == "" && r.Header.Get("Amz-Sdk-Invocation-Id") == "" {
		return nil, refusef(http.StatusBadRequest, "an X-Amz-Target or Amz-Sdk-Invocation-Id header is required")
	}
	principal, err := s.principal(r)
	if err != nil {
		return nil, err
	}
	return s.API.Call(r, principal)
}

// principal describes the caller to the API. An operator acts as the root of the account in the path.
func (s *server) principal(r *http.Request) (httpapi.Principal, error) {
	c, settings := callerOf(r), s.Node.Settings()
	p := httpapi.Principal{
		Account: r.PathValue("account"), Identity: c.auditIdentity(settings.Partition, settings.Account),
		SourceIP: s.clientAddress(r), Secure: s.cameByTLS(r), APIURL: s.apiURL(r),
	}
	enforced := settings.Access == raftfsm.PoliciesEnforce
	switch {
	case c.user != nil:
		p.KeyID, p.UserID = c.keyID, c.user.ID
		if c.session != nil {
			p.SessionToken = c.session.Credentials.Token
		}
		if !enforced { // the API checks no policies in this mode, but the admin port always does
			requestOf(r).denial = s.permitUser(r, c, pathAccount(r, ""), adminapi.ActionAdmin)
			return p, requestOf(r).denial
		}
	case !arns.IsAccountID(p.Account):
		return p, refusef(http.StatusBadRequest, "invalid account ID %.64q: expected 12 digits", p.Account)
	case enforced && p.Account != settings.Account:
		identities, err := s.Node.CurrentIdentities(r.Context())
		if err != nil {
			return p, err
		}
		if identities.Account(p.Account) == nil {
			return p, refusef(http.StatusBadRequest, "account %s does not exist", p.Account)
		}
	}
	return p, nil
}

// Do runs a request of an AWS SDK client as the session's caller. See internal/httpapi/awsclient.
func (s *Session) Do(in *http.Request) (*http.Response, error) {
	r, response := s.adopt(in), newReply()
	s.port.ServeHTTP(response, r)
	return &http.Response{
		StatusCode: response.status, Header: response.header, Request: in,
		Body: io.NopCloser(&response.body), ContentLength: int64(response.body.Len()),
	}, nil
}
