package cloudwatchapi

import (
	"errors"
	"fmt"

	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/services/cloudwatch"
)

// stateErrors maps state machine error codes to API errors. An unlisted code is reported as an internal error.
var stateErrors = map[string]*awsapi.Error{
	cloudwatch.NotFound:      errNotFound.With(""),
	cloudwatch.TooManyAlarms: errLimitExceeded.With(fmt.Sprintf("The cluster has reached its limit of %d alarms.", cloudwatch.MaxAlarms)),
	cloudwatch.TooManyTags:   errInvalidParameter.With(fmt.Sprintf("An alarm can have at most %d tags.", cloudwatch.MaxTags)),
	cloudwatch.BusFull: errThrottling.With("Nothing was changed, because the default event bus has no capacity for the event about this change. " +
		"The bus, a target of its rules, or the cluster is full. Run holdfast doctor to see which."),
	cloudwatch.TooManySeries: errLimitExceeded.With(fmt.Sprintf("The cluster has reached its limit of %d custom metrics. "+
		"Each combination of name, dimensions and unit counts until a day after its last datapoint was put.", cloudwatch.MaxSeries)),
}

func errorOfCode(code string) awsapi.Error { return *stateErrors[code] }

func errorMessage(_ *awsapi.Request, err awsapi.ServiceError) (string, bool) {
	if e, ok := stateErrors[err.ErrorCode()]; ok {
		return e.Message, true
	}
	return "", false
}

func hasCode(err error, code string) bool {
	e, ok := errors.AsType[*cloudwatch.Error](err)
	return ok && e.Code == code
}
