package workcmd

import (
	"cmp"
	"errors"
	"net/http"
	"net/url"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/aws/arn"
	"github.com/aws/aws-sdk-go-v2/credentials"
	"github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/smithy-go"

	"holdfast.internal/export/importer"
	"holdfast.internal/internal/cli/adminclient"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/httpapi/awsclient"
	"holdfast.internal/internal/lib/sdkhttp"
)

const (
	defaultEndpoint = "http://127.0.0.1:4566"
	// placeholderKey signs requests when no credentials are set. It maps to the broker's default account.
	placeholderKey = "holdfast-work"

	defaultSessionName = "holdfast-work"
)

var queueName = regexp.MustCompile(`^[\w-]+(\.fifo)?$`)

// target identifies a queue and the broker that hosts it.
type target struct {
	endpoint, queueURL, name string
	region                   string // set only if the queue was given as an ARN
}

// resolveTarget parses a queue name, URL or ARN. It sends no request, so a worker needs no GetQueueUrl permission and
// can start before its broker.
func resolveTarget(queue, endpoint string) (t target, err error) {
	t.queueURL, t.name = queue, queue // Holdfast accepts a name as a QueueUrl
	source, account := "--endpoint", ""
	if a, err := arn.Parse(queue); err == nil && a.Service == "sqs" && a.AccountID != "" {
		t.name, t.region, account = a.Resource, a.Region, a.AccountID
	} else if u, err := url.Parse(queue); err == nil && u.Host != "" {
		t.name = path.Base(u.Path)
		if endpoint == "" {
			source, endpoint = "queue URL", u.Scheme+"://"+u.Host
		}
	}
	if !queueName.MatchString(t.name) {
		return t, cmdutil.UsageError("%q is not the name, URL or ARN of a queue", queue)
	}
	if t.endpoint, err = importer.ParseEndpoint(cmp.Or(endpoint, defaultEndpoint)); err != nil {
		return t, cmdutil.UsageError("%s %w", source, err)
	}
	if account != "" {
		t.queueURL = strings.TrimSuffix(t.endpoint, "/") + "/" + account + "/" + t.name
	}
	return t, nil
}

// client returns an SQS client for the target. It reads no credentials from AWS profiles or the metadata service.
func (t target) client() (*sqs.Client, error) {
	id, secret := os.Getenv("AWS_ACCESS_KEY_ID"), os.Getenv("AWS_SECRET_ACCESS_KEY")
	if (id == "") != (secret == "") {
		return nil, cmdutil.UsageError("set both AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or neither")
	}
	httpClient := &http.Client{
		Transport:     adminclient.AWSCABundle().Client.Transport,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	key := credentials.NewStaticCredentialsProvider(cmp.Or(id, placeholderKey), cmp.Or(secret, placeholderKey), os.Getenv("AWS_SESSION_TOKEN"))
	options := sqs.Options{
		BaseEndpoint: &t.endpoint,
		Region:       cmp.Or(os.Getenv("AWS_REGION"), os.Getenv("AWS_DEFAULT_REGION"), t.region, "us-east-1"),
		Credentials:  key,
		HTTPClient:   sdkhttp.PlainBodies{Client: httpClient},
		Retryer:      aws.NopRetryer{}, // package work does its own retries
	}
	if role, file := os.Getenv("AWS_ROLE_ARN"), os.Getenv("AWS_WEB_IDENTITY_TOKEN_FILE"); id == "" && role != "" && file != "" {
		identity := &awsclient.WebIdentity{
			Client: options.HTTPClient, Endpoint: t.endpoint, Region: options.Region, Fallback: key.Value,
			RoleARN: role, SessionName: cmp.Or(os.Getenv("AWS_ROLE_SESSION_NAME"), defaultSessionName), TokenFile: file,
		}
		options.Credentials, options.HTTPClient = identity, identity
	}
	return sqs.New(options), nil
}

// isWrongIdentity reports whether a web identity's token is unreadable or was rejected, as opposed to an outage.
func isWrongIdentity(err error) bool {
	if api, ok := errors.AsType[smithy.APIError](err); ok {
		return slices.Contains([]string{"AccessDenied", "InvalidIdentityToken", "ExpiredTokenException", "ValidationError"}, api.ErrorCode())
	}
	return errors.Is(err, os.ErrNotExist) || errors.Is(err, os.ErrPermission)
}
