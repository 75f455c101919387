package importer

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/aws/ratelimit"
	"github.com/aws/aws-sdk-go-v2/aws/retry"
	"github.com/aws/aws-sdk-go-v2/credentials"
	"github.com/aws/aws-sdk-go-v2/service/sns"
	"github.com/aws/aws-sdk-go-v2/service/sqs"
	smithyhttp "github.com/aws/smithy-go/transport/http"

	"holdfast.internal/export"
	"holdfast.internal/internal/lib/sdkhttp"
	"holdfast.internal/internal/pure/arns"
)

// Retry limits for each request, chosen so that the retries outlast a leader election.
const (
	attemptTimeout = 30 * time.Second
	maxAttempts    = 8
	maxBackoff     = 2 * time.Second
)

// placeholderKey is the access key used when no credentials are set. It is not an account ID, so the broker maps it to
// its own account.
const placeholderKey = "holdfast-import"

// ParseEndpoint parses the address of a broker's API port, given as a URL or HOST:PORT, and returns a URL. It rejects
// AWS host names, because the credentials in the environment might be valid for real AWS too.
func ParseEndpoint(text string) (string, error) {
	address := strings.TrimSpace(text)
	if !strings.Contains(address, "://") {
		address = "http://" + address
	}
	u, err := url.Parse(address)
	if err != nil || u.Hostname() == "" || u.Scheme != "http" && u.Scheme != "https" {
		return "", fmt.Errorf("%q: expected a URL such as http://127.0.0.1:4566", text)
	}
	if arns.IsAWSHost(strings.ToLower(u.Hostname())) {
		return "", fmt.Errorf("%q is an AWS host name; to reach a broker that runs on AWS, use its IP address or your own domain", text)
	}
	return u.String(), nil
}

// target is the broker that receives the import. Its SDK clients are configured explicitly: they read no AWS profile
// and never contact the instance metadata service.
type target struct {
	renaming
	endpoint      string
	signingRegion string
	http          *http.Client
	keys          map[string]aws.CredentialsProvider // keyed by exported account ID
	clients       map[string]clients                 // keyed by exported account ID
}

// clients holds the SDK clients that act as one account.
type clients struct {
	sqs *sqs.Client
	sns *sns.Client
}

func newTarget(c Config, source *export.Header) (*target, error) {
	region := cmp.Or(c.Getenv("AWS_REGION"), c.Getenv("AWS_DEFAULT_REGION"), source.Region)
	transport := http.DefaultTransport.(*http.Transport).Clone()
	transport.TLSClientConfig = &tls.Config{RootCAs: c.RootCAs}
	t := &target{
		renaming: newRenaming(arns.Scope{Partition: arns.Partition(source.Partition), Region: source.Region}, region), endpoint: c.Endpoint, signingRegion: region,
		http: &http.Client{
			Transport: transport, Timeout: attemptTimeout,
			CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		},
		keys:    map[string]aws.CredentialsProvider{source.Account: credentials.NewStaticCredentialsProvider(placeholderKey, placeholderKey, "")},
		clients: map[string]clients{},
	}
	id, secret := c.Getenv("AWS_ACCESS_KEY_ID"), c.Getenv("AWS_SECRET_ACCESS_KEY")
	if (id == "") != (secret == "") {
		return nil, errors.New("set both AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or neither")
	}
	if id != "" {
		t.keys[cmp.Or(c.OnlyAccount, source.Account)] = credentials.NewStaticCredentialsProvider(id, secret, c.Getenv("AWS_SESSION_TOKEN"))
	}
	return t, nil
}

// as returns the clients for an exported account. If there are no credentials for the account, its ID is used as the
// access key, which selects that account on a broker that does not verify signatures.
func (t *target) as(account string) clients {
	if c, ok := t.clients[account]; ok {
		return c
	}
	key, ok := t.keys[account]
	if !ok {
		key = credentials.NewStaticCredentialsProvider(account, placeholderKey, "")
	}
	retryer := retry.NewStandard(func(o *retry.StandardOptions) {
		o.MaxAttempts, o.MaxBackoff, o.RateLimiter = maxAttempts, maxBackoff, ratelimit.None
		o.Retryables = append([]retry.IsErrorRetryable{retry.IsErrorRetryableFunc(untrustedIsFinal)}, o.Retryables...)
	})
	c := clients{
		sqs.New(sqs.Options{BaseEndpoint: &t.endpoint, Region: t.signingRegion, Credentials: key, HTTPClient: sdkhttp.PlainBodies{Client: t.http}, Retryer: retryer}),
		sns.New(sns.Options{BaseEndpoint: &t.endpoint, Region: t.signingRegion, Credentials: key, HTTPClient: sdkhttp.PlainBodies{Client: t.http}, Retryer: retryer},
			sns.WithAPIOptions(markImport)),
	}
	t.clients[account] = c
	return c
}

// untrustedIsFinal stops retries after a certificate from an unknown CA, which waiting does not fix.
func untrustedIsFinal(err error) aws.Ternary {
	if _, untrusted := errors.AsType[x509.UnknownAuthorityError](err); untrusted {
		return aws.FalseTernary
	}
	return aws.UnknownTernary
}

// markImport adds export.ImportHeader to a request. SQS calls use it only when necessary, because the header requires
// additional permissions in SQS.
var markImport = smithyhttp.SetHeaderValue(export.ImportHeader, "true")
