package admin

import (
	"errors"
	"fmt"
	"net/http"

	"holdfast.internal/cluster/keyring"
	"holdfast.internal/httpapi/identityfile"
	"holdfast.internal/httpapi/words"
	"holdfast.internal/iam"
	"holdfast.internal/internal/httpapi/adminhttp"
)

// refusalError is an error that carries the HTTP status to respond with.
type refusalError struct {
	status int
	text   string
}

func (e *refusalError) Error() string { return e.text }

func refusef(status int, format string, args ...any) error {
	return &refusalError{status, fmt.Sprintf(format, args...)}
}

// fail writes an error response. An error that asRefusal does not recognize is reported as cluster unavailability.
func (s *server) fail(w http.ResponseWriter, err error) {
	refusal := asRefusal(err)
	if refusal == nil {
		s.refuseCondition(w, err)
		return
	}
	switch refusal.status {
	case http.StatusUnauthorized:
		w.Header().Set("WWW-Authenticate", `Bearer realm="holdfast"`)
		w.Header().Set("Date", s.now().Format(http.TimeFormat)) // lets the client correct its clock skew
	case http.StatusServiceUnavailable:
		w.Header().Set("x-holdfast-outcome", "not-applied")
		w.Header().Set("Retry-After", "1")
	}
	s.refuse(w, refusal.status, refusal.text)
}

func asRefusal(err error) *refusalError {
	if e, ok := errors.AsType[*iam.Error](err); ok {
		switch e.Code {
		case iam.NoSuchEntity:
			return &refusalError{http.StatusNotFound, words.IAM(e)}
		case iam.ValidationError, iam.InvalidInput:
			return &refusalError{http.StatusBadRequest, words.IAM(e)}
		case iam.ServiceFailure:
			return &refusalError{http.StatusInternalServerError, words.IAM(e)}
		}
		return &refusalError{http.StatusConflict, words.IAM(e)}
	}
	if e, ok := errors.AsType[*identityfile.RefusedError](err); ok {
		return &refusalError{http.StatusBadRequest, "nothing applied: " + e.Why}
	}
	if e, ok := errors.AsType[*keyring.MissingError](err); ok {
		return &refusalError{http.StatusServiceUnavailable, e.Error()}
	}
	if errors.Is(err, adminhttp.ErrBusy) {
		return &refusalError{http.StatusServiceUnavailable, err.Error()}
	}
	refusal, _ := errors.AsType[*refusalError](err)
	return refusal
}
