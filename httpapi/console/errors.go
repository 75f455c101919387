package console

import (
	"errors"
	"fmt"
	"net/http"
	"strings"

	"holdfast.internal/httpapi/admin"
)

var errNoPage = refusef(http.StatusNotFound, "this page does not exist")

func refusef(status int, format string, args ...any) error {
	return &admin.RouteError{Status: status, Text: fmt.Sprintf(format, args...)}
}

// statusOf returns the HTTP status for err: 200 for nil, the status of a RouteError, and 500 otherwise.
func statusOf(err error) int {
	if err == nil {
		return http.StatusOK
	}
	if refusal, ok := errors.AsType[*admin.RouteError](err); ok {
		return refusal.Status
	}
	return http.StatusInternalServerError
}

// noSuchPage handles unknown paths. A GET with a trailing slash is redirected to the path without it.
func noSuchPage(v *request) error {
	if path, ok := strings.CutSuffix(v.path(), "/"); ok && v.httpRequest.Method == http.MethodGet {
		return v.redirect(path)
	}
	return errNoPage
}

// failure is the template data for error.html.
type failure struct {
	admin.RouteError
	QueuePath string // link back to the queue's page; may be empty

	Submitted  bool   // the request was meant to change something
	AtOverview bool   // the overview itself failed
	AfterForm  bool   // a banner reports a change, which this failure does not affect
	List, Name string // for a queue or topic that was not found: its section, and ACCOUNT/NAME
}

func (v *request) failure(shown admin.RouteError) failure {
	f := failure{
		RouteError: shown, QueuePath: v.queueToReturnTo(shown.Status),
		Submitted: v.httpRequest.Method == http.MethodPost, AtOverview: v.path() == "/", AfterForm: v.banner.Text != "",
	}
	if name := v.httpRequest.PathValue("name"); shown.Status == http.StatusNotFound && name != "" {
		if section, _, _ := strings.Cut(strings.TrimPrefix(v.path(), "/"), "/"); section == "queues" || section == "topics" {
			f.List, f.Name = section, v.httpRequest.PathValue("account")+"/"+name
		}
	}
	return f
}

// queueToReturnTo returns the path of the queue that the request concerns, for the error page to link to. It returns ""
// if there is no such queue or if its page would fail with the same status.
func (v *request) queueToReturnTo(status int) string {
	switch status {
	case http.StatusUnauthorized, http.StatusForbidden, http.StatusNotFound:
		return ""
	}
	if path := v.queueRef().Path(); strings.HasPrefix(v.path(), path+"/") {
		return path
	}
	return ""
}

// fail responds with an error page, or with a JSON error if the request is a poll.
func (v *request) fail(err error) {
	refusal, ok := errors.AsType[*admin.RouteError](err)
	if !ok {
		v.server.Logger.Error("console page failed", "page", v.httpRequest.Pattern, "err", err)
		refusal = &admin.RouteError{Status: http.StatusInternalServerError, Text: "the page could not be rendered; see the node's log for the cause"}
	}
	shown := *refusal
	shown.OutcomeUnknown = shown.OutcomeUnknown && v.httpRequest.Method == http.MethodPost
	if v.polled() {
		err = v.sendJSON(shown.Status, shown)
	} else {
		err = v.render(view{Template: "error.html", Title: http.StatusText(shown.Status), Status: shown.Status, Data: v.failure(shown)})
	}
	if err != nil {
		http.Error(v.w, shown.Text, shown.Status)
	}
}
