package work_test

import (
	"context"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/sqs"

	"holdfast.internal/work"
)

// lateTransport reads the EOF of a ReceiveMessage request body only after the SDK has begun to read the response, as
// net/http can with a fast server. net/http drops the response if that late read fails.
type lateTransport struct {
	aws.HTTPClient
	t *testing.T
}

func (l lateTransport) Do(request *http.Request) (*http.Response, error) {
	requestBody := request.Body
	response, err := l.HTTPClient.Do(request)
	if err == nil && strings.HasSuffix(request.Header.Get("X-Amz-Target"), "ReceiveMessage") {
		l.t.Cleanup(func() {
			if _, err := io.Copy(io.Discard, requestBody); err != nil {
				l.t.Errorf("the transport would drop the response: %v", err)
			}
		})
	}
	return response, err
}

func succeed(context.Context, *work.Message) error { return nil }

func TestReceiveSurvivesAnEarlyResponse(t *testing.T) {
	inBubble(t, "q", 0, func(f *fixture) {
		f.send("a")
		client := sqs.New(f.SQS.Options(), func(o *sqs.Options) { o.HTTPClient = lateTransport{o.HTTPClient, f.T} })
		if err := work.New(client, f.queue, succeed, work.Options{UntilEmpty: true}).Run(f.Context()); err != nil {
			f.Fatal(err)
		}
	})
}
