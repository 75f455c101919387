package schedulerapi

import (
	"cmp"
	"fmt"
	"net/http"
	"strings"

	"holdfast.internal/httpapi/awsjson"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/services/eventbridge/scheduler"
)

var (
	errValidation = awsapi.Error{Code: "ValidationException", Status: http.StatusBadRequest}
	errQuota      = awsapi.Error{Code: "ServiceQuotaExceededException", Status: http.StatusPaymentRequired}
	errNotFound   = awsapi.Error{Code: "ResourceNotFoundException", Status: http.StatusNotFound}
	errConflict   = awsapi.Error{Code: "ConflictException", Status: http.StatusConflict}
	errThrottling = awsapi.Error{Code: "ThrottlingException", Status: http.StatusTooManyRequests}
)

// conditions overrides the errors that all services share with those of Scheduler's API model.
var conditions = map[awsapi.Condition]awsapi.Error{
	awsapi.Throttled:  errThrottling,
	awsapi.OverRate:   errThrottling,
	awsapi.Overloaded: errThrottling,
	awsapi.Internal:   {Code: "InternalServerException", Status: http.StatusInternalServerError},
}

func validationError(format string, args ...any) error {
	return errValidation.With(fmt.Sprintf(format, args...))
}

// stateErrors maps the state machine's error codes to API errors. Any other code is an internal error.
var stateErrors = map[string]*awsapi.Error{
	scheduler.ScheduleNotFound: errNotFound.With("Schedule {schedule} does not exist."),
	scheduler.GroupNotFound:    errNotFound.With("Schedule group {group} does not exist."),
	scheduler.ScheduleExists:   errConflict.With("Schedule {schedule} already exists."),
	scheduler.GroupExists:      errConflict.With("Schedule group {group} already exists."),
	scheduler.GroupDeleting:    errConflict.With("Schedule group {group} is being deleted."),
	scheduler.GroupIsDefault:   errValidation.With("The default schedule group cannot be deleted."),
	scheduler.TooManyTags:      errValidation.With(fmt.Sprintf("A schedule group can have at most %d tags.", scheduler.MaxTags)),
	scheduler.TooManySchedules: errQuota.With(fmt.Sprintf("The cluster has reached its limit of %d schedules.", scheduler.MaxSchedules)),
	scheduler.TooManyGroups:    errQuota.With(fmt.Sprintf("An account can have at most %d schedule groups.", scheduler.MaxGroups)),
}

func errorOfCode(code string) awsapi.Error { return *stateErrors[code] }

func errorMessage(r *awsapi.Request, err awsapi.ServiceError) (string, bool) {
	e, ok := stateErrors[err.ErrorCode()]
	if !ok {
		return "", false
	}
	key, _ := inputOf(r).subject()
	return strings.NewReplacer("{group}", key.Group.Name, "{schedule}", key.Name).Replace(e.Message), true
}

func appendError(r *awsapi.Request, buf []byte, e awsapi.Error) []byte {
	r.HTTP.Response.Header.Set("x-amzn-ErrorType", cmp.Or(strings.TrimPrefix(e.Type, awsapi.GenericTypes), e.Code))
	return append(awsjson.AppendString(append(buf, `{"Message":`...), e.Message), '}')
}
