package work

import (
	"errors"
	"math/rand/v2"
	"net/http"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/aws/retry"
	"github.com/aws/smithy-go"
)

// requestTimeout limits a request, in addition to the wait of a long poll.
const requestTimeout = 10 * time.Second

// fullJitter returns a random duration in (0, min(limit, base × 2^(attempt−1))].
func fullJitter(base, limit time.Duration, attempt int) time.Duration {
	if doublings := attempt - 1; base <= limit>>doublings {
		limit = base << doublings
	}
	return 1 + rand.N(limit)
}

// isRejection reports whether the server has rejected a request for a reason that a retry will not
// change. Throttling is not such a reason, although AWS reports it with status 400 or 403.
func isRejection(err error) bool {
	if err == nil || retry.IsErrorRetryables(retry.DefaultRetryables).IsErrorRetryable(err) == aws.TrueTernary {
		return false
	}
	var response interface{ HTTPStatusCode() int }
	if errors.As(err, &response) {
		status := response.HTTPStatusCode()
		return status/100 == 4 && status != http.StatusRequestTimeout && status != http.StatusTooManyRequests
	}
	api, ok := errors.AsType[smithy.APIError](err)
	return ok && api.ErrorFault() == smithy.FaultClient
}

// maxExpiredAttempts limits the attempts of a request that fails because its session has expired or was revoked. A client
// that renews its credentials may do so a moment after the broker has ended them. Other clients never recover.
const maxExpiredAttempts = 6

func isEndedSession(err error) bool {
	return hasCode(err, "ExpiredToken") || hasCode(err, "ExpiredTokenException") || hasCode(err, "InvalidClientTokenId")
}

// isPlainNotFound reports whether the response was a 404 without an SQS error code.
func isPlainNotFound(err error) bool {
	var response interface{ HTTPStatusCode() int }
	return errors.As(err, &response) && response.HTTPStatusCode() == http.StatusNotFound && hasCode(err, "UnknownError")
}

// hasCode reports whether err is an API error with that code.
func hasCode(err error, code string) bool {
	api, ok := errors.AsType[smithy.APIError](err)
	return ok && api.ErrorCode() == code
}
