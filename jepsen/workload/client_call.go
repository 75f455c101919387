package workload

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	v4 "github.com/aws/aws-sdk-go-v2/aws/signer/v4"
	"github.com/aws/smithy-go"
)

// maxResponse is the maximum number of bytes read from a response body.
const maxResponse = 16 << 20

// Call invokes any SQS action with in as the JSON request, and does not record it. Errors are of type *RefusedError.
func (c *Client) Call(ctx context.Context, action string, in, out any) error {
	return c.callJSON(ctx, sqsAPI, action, in, out).err(action)
}

// jsonAPI is a service that speaks the AWS JSON protocol.
type jsonAPI struct{ signingName, target, version string }

var (
	sqsAPI    = jsonAPI{"sqs", "AmazonSQS", "1.0"}
	eventsAPI = jsonAPI{"events", "AWSEvents", "1.1"}
)

func (c *Client) callJSON(ctx context.Context, api jsonAPI, action string, in, out any) response {
	return c.do(ctx, 0, func(ctx context.Context, config aws.Config) error {
		request, err := api.request(ctx, config, action, in)
		if err != nil {
			return err
		}
		resp, err := config.HTTPClient.Do(request)
		if err != nil {
			return err
		}
		defer func() { _ = resp.Body.Close() }()
		return readJSON(resp, out)
	})
}

func (api jsonAPI) request(ctx context.Context, config aws.Config, action string, in any) (*http.Request, error) {
	body, err := json.Marshal(in)
	if err != nil {
		return nil, err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, *config.BaseEndpoint, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	request.Header.Set("Content-Type", "application/x-amz-json-"+api.version)
	request.Header.Set("X-Amz-Target", api.target+"."+action)
	if config.Credentials == nil {
		return request, nil
	}
	credentials, err := config.Credentials.Retrieve(ctx)
	if err != nil {
		return nil, err
	}
	sum := sha256.Sum256(body)
	return request, v4.NewSigner().SignHTTP(ctx, credentials, request, hex.EncodeToString(sum[:]), api.signingName, config.Region, time.Now())
}

func readJSON(response *http.Response, out any) error {
	body, err := io.ReadAll(io.LimitReader(response.Body, maxResponse))
	if err != nil {
		return err
	}
	if response.StatusCode == http.StatusOK {
		if out == nil || len(body) == 0 {
			return nil
		}
		return json.Unmarshal(body, out)
	}
	var failure struct {
		Type string `json:"__type"`
	}
	if err := json.Unmarshal(body, &failure); err != nil {
		return err
	}
	return &smithy.GenericAPIError{Code: failure.Type[strings.LastIndexByte(failure.Type, '#')+1:]}
}
