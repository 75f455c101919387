package work_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/smithy-go"

	"holdfast.internal/work"
)

var errExpiredToken = &smithy.GenericAPIError{Code: "ExpiredToken", Fault: smithy.FaultClient}

func TestDeleteIsRetriedWhileTheSessionIsRenewed(t *testing.T) {
	for _, code := range []string{"ExpiredToken", "InvalidClientTokenId"} {
		inBubble(t, "q", 0, func(f *fixture) {
			f.send("m")
			rejections := 2
			f.intercept = func(_ context.Context, input any, send func() error) error {
				if _, ok := input.(*sqs.DeleteMessageBatchInput); ok && rejections > 0 {
					rejections--
					return &smithy.GenericAPIError{Code: code, Fault: smithy.FaultClient}
				}
				return send()
			}
			expect(f, code, f.runFor(5*time.Second, work.Options{}, returns(nil)), work.Stats{Received: 1, Succeeded: 1})
			expect(f, "counts", f.counts(), counts{})
		})
	}
}

func TestWorkerExitsIfItsSessionIsNotRenewed(t *testing.T) {
	inBubble(t, "q", 0, func(f *fixture) {
		failRequests[sqs.ReceiveMessageInput](f, errExpiredToken)
		expect(f, "expired", errors.Is(f.worker(work.Options{}, returns(nil)).Run(f.Context()), errExpiredToken), true)
	})
}
