package workload

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/smithy-go"

	"holdfast.internal/jepsen/history"
)

// setPaused pauses a queue indefinitely, or resumes it.
func (c *Client) setPaused(ctx context.Context, q Queue, paused bool) history.Operation {
	operation, until := history.Operation{Kind: history.Resume, Queue: q.Name}, "0"
	if paused {
		operation.Kind, until = history.Pause, "forever"
	}
	return c.recordSQS(ctx, operation, func(ctx context.Context, api *sqs.Client, _ *history.Operation) error {
		_, err := api.SetQueueAttributes(ctx, &sqs.SetQueueAttributesInput{QueueUrl: &q.URL, Attributes: map[string]string{"PausedUntil": until}})
		return err
	})
}

// control defers a message or parks its group, by calling ChangeMessageVisibility with kind as a receipt handle prefix.
func (c *Client) control(ctx context.Context, kind history.Kind, q Queue, m history.Delivery, visibility time.Duration) {
	operation := history.Operation{Kind: kind, Queue: q.Name, Handle: m.Handle, Group: m.Group, Visibility: visibility}
	c.recordSQS(ctx, operation, func(ctx context.Context, api *sqs.Client, _ *history.Operation) error {
		_, err := api.ChangeMessageVisibility(ctx, &sqs.ChangeMessageVisibilityInput{
			QueueUrl: &q.URL, ReceiptHandle: new(string(kind) + ":" + m.Handle), VisibilityTimeout: wholeSeconds(visibility),
		})
		return err
	})
}

// operate parks or unparks a group through the admin port. The kind is also the name of the route.
// The client must not use the load balancer, which serves only the API.
func (c *Client) operate(ctx context.Context, kind history.Kind, q Queue, group string) history.Operation {
	return c.record([]history.Operation{{Kind: kind, Queue: q.Name, Group: group}}, func(invoked []history.Operation) {
		c.do(ctx, 0, func(ctx context.Context, config aws.Config) error {
			queueURL, err := url.Parse(q.URL) // its path is /ACCOUNT/NAME
			if err != nil {
				return err
			}
			route := c.router.chosen.Admin + "/queues" + queueURL.Path + "/" + string(kind)
			return callREST(ctx, config.HTTPClient, http.MethodPost, route, map[string]string{"group": group}, nil)
		}).put(&invoked[0])
	})[0]
}

// callREST makes an unsigned request with a JSON body, and decodes the response into out unless that is nil.
func callREST(ctx context.Context, client aws.HTTPClient, method, url string, in, out any) error {
	body, err := json.Marshal(in)
	if err != nil {
		return err
	}
	request, err := http.NewRequestWithContext(ctx, method, url, bytes.NewReader(body))
	if err != nil {
		return err
	}
	request.Header.Set("Content-Type", "application/json")
	response, err := client.Do(request)
	if err != nil {
		return err
	}
	defer func() { _ = response.Body.Close() }()
	switch body, err = io.ReadAll(io.LimitReader(response.Body, maxResponse)); {
	case err != nil:
		return err
	case response.StatusCode >= http.StatusMultipleChoices:
		return &smithy.GenericAPIError{Code: fmt.Sprintf("%.200s", bytes.TrimSpace(body))}
	case out == nil:
		return nil
	}
	return json.Unmarshal(body, out)
}
