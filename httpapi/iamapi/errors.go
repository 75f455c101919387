package iamapi

import (
	"net/http"

	"holdfast.internal/iam"
)

const (
	malformedPolicy iam.Code = "MalformedPolicyDocument"
	unavailable     iam.Code = "ServiceUnavailable"
)

// Error is an IAM error that is detected without proposing a Raft log entry.
type Error struct {
	Code    iam.Code
	Message string
}

func (e *Error) Error() string { return string(e.Code) + ": " + e.Message }

// ErrorCode returns the Code.
func (e *Error) ErrorCode() string { return string(e.Code) }

// Status returns the HTTP status for an error code (IAM API reference, the errors of each action).
func Status(code iam.Code) int {
	switch code {
	case iam.NoSuchEntity:
		return http.StatusNotFound
	case iam.EntityAlreadyExists, iam.DeleteConflict, iam.LimitExceeded, iam.ConcurrentModification:
		return http.StatusConflict
	case unavailable:
		return http.StatusServiceUnavailable
	case iam.ServiceFailure:
		return http.StatusInternalServerError
	}
	return http.StatusBadRequest
}
