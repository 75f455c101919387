package console

import (
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/url"
	"strconv"

	"holdfast.internal/httpapi/admin"
)

// A change to a queue takes three requests: a GET shows what it would do, the POST of that page's
// form does it, and a GET tells the outcome. The POST looks at nothing first. It hands what the
// page showed to the route, as conditions that the state decides in one step with the change.

// confirmation is what all pages have that ask before a change.
type confirmation struct {
	Queue   admin.QueueDetails
	Key     string // new for each page
	Denied  error  // why the visitor may not
	Problem error  // why the form has come back
}

// prepare begins the page that asks before a route is called.
func (v *request) prepare(method, route string) (confirmation, error) {
	c := confirmation{Key: rand.Text(), Denied: v.may(method, route)}
	if err := v.get(v.queueRef().Path(), &c.Queue); err != nil {
		return c, err
	}
	if seen := v.request.FormValue("incarnation"); seen != "" && seen != strconv.FormatUint(c.Queue.Incarnation, 10) {
		return c, refusef(http.StatusConflict, "the queue was deleted and recreated after this page was loaded")
	}
	return c, nil
}

// renderWrite shows a page about a change, with the status of its problem.
func (v *request) renderWrite(template, title string, data any, problem error) error {
	page := v.queueRef().subview(template, title, data)
	page.Status = statusOf(problem)
	return v.render(page)
}

// formKey is the same for both requests of a double click. It covers all fields beside the random
// one: who goes back, edits the form and sends it again means another change.
func formKey(form url.Values) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(form.Encode()))) }

// write calls a route under the conditions of the form, and returns the index of its log entry.
func (v *request) write(method, route string, in, out any) (index string, err error) {
	form := v.request.PostForm
	conditions := url.Values{"key": {formKey(form)}, "incarnation": {form.Get("incarnation")}}
	header, err := v.call(method, withParameter(route, conditions.Encode()), in, out)
	return header.Get(admin.IndexHeader), err
}
