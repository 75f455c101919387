package console

import (
	"errors"
	"net/http"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/httpapi/awsclient"
)

// api runs SQS and SNS actions as the visitor.
type api struct {
	*awsclient.Clients
	lastStatus int
}

// api returns clients for an account. Changes go through resourceForm.serve, which checks the method and the mode.
func (v *request) api(account string) *api {
	a := &api{}
	a.Clients = awsclient.New(v.session.Caller.ARNs(), account, !v.session.Caller.QueuePoliciesEnforced, func(r *http.Request) (*http.Response, error) {
		response, err := v.session.Do(r)
		if err == nil {
			a.lastStatus = response.StatusCode
		}
		return response, err
	})
	return a
}

// routeError gives the error of an action the status of the last response.
func (a *api) routeError(err error) *admin.RouteError {
	if own, ok := errors.AsType[*admin.RouteError](err); ok {
		return own
	}
	status := max(a.lastStatus, http.StatusBadRequest)
	return &admin.RouteError{Status: status, Text: awsclient.Cause(err).Error(), OutcomeUnknown: status >= http.StatusInternalServerError}
}

// mayCall returns why the visitor cannot run an action on a queue or topic, or nil. The name is empty for a new one.
func (v *request) mayCall(action, account, name string) error {
	if v.server.Mode != Full {
		return errReadOnly
	}
	return v.session.MayCall(action, account, name)
}

// action is a button that leads to a form.
type action struct {
	Label, Path string
	Primary     bool
	Denied      error // why the button is disabled
}
