package awsclient

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/smithy-go"
	smithyhttp "github.com/aws/smithy-go/transport/http"

	"holdfast.internal/internal/pure/rolespec"
	"holdfast.internal/sigv4"
)

const (
	sessionLife = rolespec.DefaultSession * time.Second
	stsTimeout  = 5 * time.Second
	// renewalPause is the least time between two attempts to replace credentials that may still work.
	renewalPause = 5 * time.Second
)

// WebIdentity gets and renews the credentials of a role from an API port, with the token in a file. It is both the
// credentials provider and the HTTP client of an SDK client, because a rejected request may mean that the session was
// revoked. It sends nothing to any other address than Endpoint, provided that Client follows no redirects.
//
// It uses Fallback, and does not disclose the token, until the port rejects that key. While access is open, the role
// may be meant for AWS, and would select another account.
type WebIdentity struct {
	Client                          aws.HTTPClient
	Endpoint, Region                string
	RoleARN, SessionName, TokenFile string
	Fallback                        aws.Credentials

	mu       sync.Mutex
	enforced bool // the port has rejected Fallback
	renewed  bool // the last attempt to get credentials succeeded
	current  aws.Credentials
	// The times are by the local clock, which may differ from the cluster's.
	triedAt, renewAt, expireAt time.Time
}

// Retrieve implements aws.CredentialsProvider.
func (w *WebIdentity) Retrieve(ctx context.Context) (aws.Credentials, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	now := clientTime()
	if now.Before(w.expireAt) && (now.Before(w.renewAt) || now.Sub(w.triedAt) < renewalPause) {
		return w.current, nil
	}
	next, err := w.obtain(ctx)
	if w.triedAt, w.renewed = clientTime(), err == nil; w.renewed {
		w.current, w.renewAt, w.expireAt = next, now.Add(sessionLife/2), now.Add(sessionLife)
	} else if !now.Before(w.expireAt) {
		return next, fmt.Errorf("assume the role in AWS_ROLE_ARN: %w", err)
	}
	return w.current, nil
}

// Do implements aws.HTTPClient.
func (w *WebIdentity) Do(request *http.Request) (*http.Response, error) {
	response, err := w.Client.Do(request)
	if err == nil && response.StatusCode == http.StatusForbidden {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.renewAt = time.Time{}
		if w.renewed && strings.HasPrefix(response.Header.Get("X-Amzn-Query-Error"), "InvalidClientTokenId") {
			w.triedAt = time.Time{} // the credentials no longer work, and a worker's retries would not outlast the pause
		}
	}
	return response, err
}

func (w *WebIdentity) obtain(ctx context.Context) (aws.Credentials, error) {
	ctx, cancel := context.WithTimeout(ctx, stsTimeout)
	defer cancel()
	if !w.enforced {
		status, err := w.post(ctx, url.Values{"Action": {"GetCallerIdentity"}}, &w.Fallback, &struct{}{})
		switch {
		case status == http.StatusForbidden:
			w.enforced = true
		case status == 0 || status >= http.StatusInternalServerError:
			return aws.Credentials{}, err
		default:
			return w.Fallback, nil
		}
	}
	token, err := os.ReadFile(w.TokenFile) // Kubernetes replaces it before it expires
	if err != nil {
		return aws.Credentials{}, fmt.Errorf("read AWS_WEB_IDENTITY_TOKEN_FILE: %w", err)
	}
	var result struct {
		ID     string `xml:"Credentials>AccessKeyId"`
		Secret string `xml:"Credentials>SecretAccessKey"`
		Token  string `xml:"Credentials>SessionToken"`
	}
	_, err = w.post(ctx, url.Values{
		"Action": {"AssumeRoleWithWebIdentity"}, "RoleArn": {w.RoleARN}, "RoleSessionName": {w.SessionName},
		"WebIdentityToken": {strings.TrimSpace(string(token))},
	}, nil, &result)
	return aws.Credentials{AccessKeyID: result.ID, SecretAccessKey: result.Secret, SessionToken: result.Token}, err
}

// post calls an action of STS, unsigned if key is nil. The status is 0 if there was no response.
func (w *WebIdentity) post(ctx context.Context, form url.Values, key *aws.Credentials, out any) (status int, err error) {
	form.Set("Version", "2011-06-15")
	body := form.Encode()
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, w.Endpoint, strings.NewReader(body))
	if err != nil {
		return 0, fmt.Errorf("build request: %w", err)
	}
	request.Header.Set("Content-Type", formType)
	if key != nil {
		sigv4.Sign(request, []byte(body), sigv4.Credentials{ID: key.AccessKeyID, Secret: key.SecretAccessKey}, w.Region, "sts", clientTime())
	}
	response, err := w.Client.Do(request)
	if err != nil {
		return 0, err
	}
	defer response.Body.Close() //nolint:errcheck // the body is only read
	if response.StatusCode == http.StatusOK {
		return response.StatusCode, decodeResult(response, out)
	}
	code, message := queryError(response)
	return response.StatusCode, &smithyhttp.ResponseError{
		Response: &smithyhttp.Response{Response: response}, Err: &smithy.GenericAPIError{Code: code, Message: message},
	}
}

func clientTime() time.Time { return time.Now() } //nolint:forbidigo // a client has no cluster time
