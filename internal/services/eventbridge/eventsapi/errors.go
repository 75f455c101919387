package eventsapi

import (
	"fmt"
	"net/http"
	"strings"

	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/services/eventbridge/events"
)

var (
	errValidation     = awsapi.Error{Code: "ValidationException", Status: http.StatusBadRequest}
	errInvalidPattern = awsapi.Error{Code: "InvalidEventPatternException", Status: http.StatusBadRequest}
	errInvalidToken   = awsapi.Error{Code: "InvalidToken", Status: http.StatusBadRequest}
	errNotFound       = awsapi.Error{Code: "ResourceNotFoundException", Status: http.StatusBadRequest}
	errAlreadyExists  = awsapi.Error{Code: "ResourceAlreadyExistsException", Status: http.StatusBadRequest}
	errLimitExceeded  = awsapi.Error{Code: "LimitExceededException", Status: http.StatusBadRequest}
)

func validationError(format string, args ...any) error {
	return errValidation.With(fmt.Sprintf(format, args...))
}

// limitExceeded returns a LimitExceededException with AWS's message, followed by a sentence that states the limit.
func limitExceeded(format string, limit int) *awsapi.Error {
	return errLimitExceeded.With("The requested resource exceeds the maximum number allowed. " + fmt.Sprintf(format, limit))
}

// stateErrors maps state machine error codes to API errors. An unlisted code is reported as an internal error.
var stateErrors = map[string]*awsapi.Error{
	events.BusNotFound:    errNotFound.With("Event bus {bus} does not exist."),
	events.RuleNotFound:   errNotFound.With("Rule {rule} does not exist on EventBus {bus}."),
	events.BusExists:      errAlreadyExists.With("Event bus {bus} already exists."),
	events.IsDefaultBus:   errValidation.With("Cannot delete event bus default."),
	events.BusHasRules:    errValidation.With("EventBus can't be deleted since it has rules."),
	events.RuleHasTargets: errValidation.With("Rule can't be deleted since it has targets."),
	events.TooManyTags:    errValidation.With(fmt.Sprintf("An event bus or a rule can have at most %d tags.", events.MaxTags)),
	events.TooManyBuses:   limitExceeded("An account can have at most %d event buses besides the default bus.", events.MaxBuses),
	events.TooManyRules:   limitExceeded("An event bus can have at most %d rules.", events.MaxRules),
	events.TooManyTargets: limitExceeded("A rule can have at most %d targets.", events.MaxTargets),
	events.TooMuchMemory:  limitExceeded("The rules and targets of an account can take at most %d MiB of memory.", events.MaxMemory>>20),
}

func errorOfCode(code string) awsapi.Error { return *stateErrors[code] }

func errorMessage(r *awsapi.Request, err awsapi.ServiceError) (string, bool) {
	e, ok := stateErrors[err.ErrorCode()]
	if !ok {
		return "", false
	}
	s, _ := inputOf(r).subject()
	return strings.NewReplacer("{bus}", s.Bus.Name, "{rule}", s.Name).Replace(e.Message), true
}
