package console

import (
	"errors"
	"fmt"
	"mime"
	"net/http"
	"strconv"
	"strings"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/httpapi/adminhttp"
	"holdfast.internal/trouble"
)

// maxForm limits the size of a form. It fits the largest message with every byte escaped.
const maxForm = 4 << 20

// request is one HTTP request from a browser.
type request struct {
	server      *server
	w           http.ResponseWriter
	httpRequest *http.Request
	session     *admin.Session // nil until the request is authenticated
	refreshed   bool           // see needsFresh
	banner      banner
}

var errReadOnly = refusef(http.StatusForbidden, "the console is read-only (--console read)")

// get calls a GET admin route. It works even if the node is not ready, in which case the page shows a warning.
func (v *request) get(path string, out any) error {
	_, err := v.call(http.MethodGet, path, nil, out)
	return err
}

// getPage is like get for a paginated list of queues or topics, and also returns the total and the next cursor.
func (v *request) getPage(path string, out any) (total int, next string, err error) {
	header, err := v.call(http.MethodGet, path, nil, out)
	if err != nil {
		return 0, "", err
	}
	if total, err = strconv.Atoi(header.Get(admin.HeaderTotal)); err != nil {
		return 0, "", fmt.Errorf("read length of list: %w", err)
	}
	return total, header.Get(admin.HeaderNext), nil
}

// call calls an admin route as the signed-in user. It allows changes only while serving a POST, because no other
// request has passed the origin (CSRF) check.
func (v *request) call(method, path string, in, out any) (http.Header, error) {
	switch {
	case method == http.MethodGet:
		path = evenIfStale(path)
	case v.server.Mode != Full:
		return nil, errReadOnly
	case v.httpRequest.Method != http.MethodPost:
		return nil, refusef(http.StatusMethodNotAllowed, "changes require a POST request")
	}
	return v.session.Call(method, path, in, out)
}

// ask calls a POST route that changes nothing.
func (v *request) ask(path string, in, out any) error {
	_, err := v.session.Call(http.MethodPost, evenIfStale(path), in, out)
	return err
}

// may returns nil if the user may call a route, and otherwise the reason why not.
func (v *request) may(method, path string) error {
	if method != http.MethodGet && v.server.Mode != Full {
		return errReadOnly
	}
	return v.session.May(method, path)
}

// pass streams the response of a GET admin route directly to the browser.
func (v *request) pass(path string) error { return v.session.Stream(v.w, evenIfStale(path)) }

func evenIfStale(path string) string { return withParameter(path, "stale=true") }

// polled reports whether the request is a poll from the page's script, which wants live values in JSON, not HTML.
func (v *request) polled() bool { return v.httpRequest.Header.Get("Accept") == "application/json" }

// needsFresh returns the value for a route's fresh parameter. A page load may follow a change, so its first such call
// has the node examine its state again. Later calls and polls share that result.
func (v *request) needsFresh() bool {
	needed := !v.polled() && !v.refreshed
	v.refreshed = true
	return needed
}

// path returns the escaped request path without the /console prefix.
func (v *request) path() string { return strings.TrimPrefix(v.httpRequest.URL.EscapedPath(), prefix) }

// depth returns how many directory levels the page is below the console's root.
func (v *request) depth() int { return strings.Count(v.path(), "/") - 1 }

// adminArgument returns the URL of the admin port, quoted for a shell.
func (v *request) adminArgument() string {
	return trouble.CommandLine(v.server.Port.Approach(v.httpRequest).AdminURL)
}

// redirect sends a relative redirect to a console page. http.Redirect would make the location absolute.
func (v *request) redirect(path string) error {
	v.w.Header().Set("Location", relative(v.depth(), path))
	v.w.WriteHeader(http.StatusSeeOther)
	return nil
}

func (v *request) parseForm(limit int64) error {
	const form = "application/x-www-form-urlencoded"
	r := v.httpRequest
	if kind, _, _ := mime.ParseMediaType(r.Header.Get("Content-Type")); kind != form {
		return refusef(http.StatusUnsupportedMediaType, "the Content-Type must be %s", form)
	}
	r.Body = http.MaxBytesReader(v.w, r.Body, limit)
	err := r.ParseForm()
	if _, ok := errors.AsType[*http.MaxBytesError](err); ok {
		return refusef(http.StatusRequestEntityTooLarge, "the form is larger than %s", size(limit))
	}
	if errors.Is(err, adminhttp.ErrBusy) {
		return refusef(http.StatusServiceUnavailable, "%v", err)
	}
	if err != nil {
		return refusef(http.StatusBadRequest, "the form is malformed: %v", err)
	}
	return nil
}
