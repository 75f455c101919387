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

// statusOf is 200 for nil, and 500 for an error that is no refusal.
func statusOf(err error) int {
	if err == nil {
		return http.StatusOK
	}
	if refusal, ok := errors.AsType[*admin.RouteError](err); ok {
		return refusal.Status
	}
	return http.StatusInternalServerError
}

// noSuchPage forgives a slash at the end.
func noSuchPage(v *request) error {
	if path, ok := strings.CutSuffix(v.path(), "/"); ok && v.request.Method == http.MethodGet {
		return v.redirect(path)
	}
	return errNoPage
}

// failure is the dot of error.html.
type failure struct {
	admin.RouteError
	QueuePath string // may be empty
}

// queueToReturnTo is the page of the queue that the visit is about, unless that would fail likewise.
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

// fail shows an error.
func (v *request) fail(err error) {
	refusal, ok := errors.AsType[*admin.RouteError](err)
	if !ok {
		v.server.Logger.Error("console page failed", "page", v.request.Pattern, "err", err)
		refusal = &admin.RouteError{Status: http.StatusInternalServerError, Text: "the page could not be rendered; see the node's log for the cause"}
	}
	shown := *refusal
	shown.OutcomeUnknown = shown.OutcomeUnknown && v.request.Method == http.MethodPost
	if v.polled() {
		err = v.sendJSON(shown.Status, shown)
	} else {
		data := failure{shown, v.queueToReturnTo(shown.Status)}
		err = v.render(view{Template: "error.html", Title: http.StatusText(shown.Status), Status: shown.Status, Data: data})
	}
	if err != nil {
		http.Error(v.w, shown.Text, shown.Status)
	}
}
