package console

import (
	"cmp"
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/url"
	"strconv"

	"holdfast.internal/httpapi/admin"
)

// A change to a queue takes three requests: a GET shows what it would do, a POST of that page's form performs it, and a
// GET shows the outcome. The POST reads nothing first. It passes what the page showed to the admin route as
// preconditions, which the state machine checks atomically with the change.

// confirmation is the data shared by all pages that ask the user to confirm a change.
type confirmation struct {
	Queue   admin.QueueDetails
	Key     string // random part of the idempotency key; new for each page load
	Denied  error  // why the user may not make the change
	Problem error  // why the previous submission was rejected
}

// prepare loads the data for a page that asks for confirmation before calling route.
func (v *request) prepare(method, route string) (confirmation, error) {
	c := confirmation{Key: rand.Text(), Denied: v.may(method, route)}
	if err := v.get(v.queueRef().Path(), &c.Queue); err != nil {
		return c, err
	}
	if seen := v.httpRequest.FormValue("incarnation"); seen != "" && seen != strconv.FormatUint(c.Queue.Incarnation, 10) {
		return c, refusef(http.StatusConflict, "the queue was deleted and recreated after this page was loaded")
	}
	return c, nil
}

// renderWrite renders a page about a change, with the HTTP status that corresponds to problem.
func (v *request) renderWrite(template, title string, data any, problem error) error {
	page := v.queueRef().subview(template, title, data)
	page.Status = statusOf(problem)
	return v.render(page)
}

// formKey returns a form's idempotency key, which is the same for both requests of a double click. It hashes all
// fields, not just the random one, because a user who goes back, edits and resubmits intends a new change.
func formKey(form url.Values) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(form.Encode()))) }

// keptKey returns the random part of the idempotency key for a form. It stays the same when the form is shown again,
// even after a rejection, because an earlier attempt may have had an unknown outcome.
func (v *request) keptKey() string { return cmp.Or(v.httpRequest.PostForm.Get("key"), rand.Text()) }

// write calls a route with the form's idempotency key and preconditions, and returns the index of its log entry.
func (v *request) write(method, route string, in, out any) (index string, err error) {
	form := v.httpRequest.PostForm
	conditions := url.Values{"key": {formKey(form)}, "incarnation": {form.Get("incarnation")}}
	header, err := v.call(method, withParameter(route, conditions.Encode()), in, out)
	return header.Get(admin.IndexHeader), err
}
