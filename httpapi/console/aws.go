package console

import (
	"errors"
	"net/http"
	"slices"
	"strings"

	"github.com/aws/smithy-go"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/httpapi/awsclient"
	"holdfast.internal/trouble"
)

// api calls AWS actions as the signed-in user.
type api struct {
	*awsclient.Clients
	url        string // the beginning of this cluster's queue URLs
	lastStatus int
	inDoubt    bool // an attempt since the last success may have been applied
}

// api returns AWS clients for an account. Changes must go through resourceForm.serve, which checks the HTTP
// method and the console mode.
func (v *request) api(account string) *api {
	a := &api{url: v.session.APIURL}
	a.Clients = awsclient.New(v.session.Caller.ARNs(), account, !v.session.Caller.QueuePoliciesEnforced, func(r *http.Request) (*http.Response, error) {
		if v.hasNoLeader() { // the API would wait for one, whatever the request's deadline
			return nil, refusef(http.StatusServiceUnavailable, "this node is not ready (%s)", v.notReady())
		}
		response, err := v.session.Do(r)
		if err == nil {
			a.observe(response)
		}
		return response, err
	})
	return a
}

func (a *api) observe(response *http.Response) {
	a.lastStatus = response.StatusCode
	unknown := a.lastStatus >= http.StatusInternalServerError && response.Header.Get("x-holdfast-outcome") != "not-applied"
	a.inDoubt = unknown || a.inDoubt && a.lastStatus >= http.StatusBadRequest
}

// routeError converts the error from an AWS action into a RouteError with the HTTP status of the last response.
func (a *api) routeError(err error) *admin.RouteError {
	if own, ok := errors.AsType[*admin.RouteError](err); ok {
		return own
	}
	problem := &admin.RouteError{Status: max(a.lastStatus, http.StatusBadRequest), Text: awsclient.Cause(err).Error()}
	problem.OutcomeUnknown = a.inDoubt
	if problem.OutcomeUnknown && strings.Contains(problem.Text, "not applied") { // that is true only of the last attempt
		problem.Text = "the cluster did not confirm the request"
	}
	return problem
}

// mayCall returns nil if the user may call an action on a resource, and otherwise the reason why not. A resource
// that is about to be created has only an account.
func (v *request) mayCall(action string, on trouble.Subject) error {
	if v.server.Mode != Full {
		return errReadOnly
	}
	return v.mayRead(action, on)
}

// mayRead is mayCall for an action that changes nothing.
func (v *request) mayRead(action string, on trouble.Subject) error {
	return v.session.May(http.MethodPost, pathOf("aws", on.Account)+viewQuery{"action": action, "type": string(on.Type), "name": on.Name}.With())
}

// isMissing reports whether an API or an admin route did not find a resource.
func isMissing(err error) bool {
	return statusOf(err) == http.StatusNotFound || hasErrorCode(err, "ResourceNotFoundException")
}

func hasErrorCode(err error, codes ...string) bool {
	failure, ok := errors.AsType[smithy.APIError](err)
	return ok && slices.Contains(codes, failure.ErrorCode())
}
