package admin

import (
	"bytes"
	"encoding/json"
	"maps"
	"net/http"
)

// RouteError is the error response of a route, as returned by the methods of Session.
type RouteError struct {
	Status         int    `json:"-"`
	Text           string `json:"error"`
	OutcomeUnknown bool   `json:"-"` // the change may still be applied
}

func (e *RouteError) Error() string { return e.Text }

// reply is the http.ResponseWriter that captures the response of a route run by a Session.
type reply struct {
	header http.Header
	status int
	body   bytes.Buffer
	stream http.ResponseWriter // if not nil, a successful response is written here instead of to body
}

func newReply() *reply { return &reply{header: http.Header{}} }

func (r *reply) Header() http.Header { return r.header }

func (r *reply) WriteHeader(status int) {
	if r.status != 0 {
		return
	}
	r.status = status
	if status >= http.StatusMultipleChoices {
		r.stream = nil
	}
	if r.stream != nil {
		maps.Copy(r.stream.Header(), r.header)
		r.stream.WriteHeader(status)
	}
}

func (r *reply) Write(p []byte) (int, error) {
	if r.WriteHeader(http.StatusOK); r.stream != nil {
		return r.stream.Write(p)
	}
	return r.body.Write(p)
}

// FlushError implements flushing for http.ResponseController.
func (r *reply) FlushError() error {
	if r.WriteHeader(http.StatusOK); r.stream != nil {
		return http.NewResponseController(r.stream).Flush()
	}
	return nil
}

// Unwrap gives http.ResponseController access to the underlying ResponseWriter.
func (r *reply) Unwrap() http.ResponseWriter { return r.stream }

func (r *reply) err() error {
	switch {
	case r.status < http.StatusMultipleChoices:
		return nil
	case r.status < http.StatusBadRequest: // ServeMux redirected to a cleaned path: a name was empty, "." or ".."
		return &RouteError{Status: http.StatusNotFound, Text: nothingHere}
	}
	e := &RouteError{Status: r.status, OutcomeUnknown: r.header.Get("x-holdfast-outcome") == "unknown"}
	if json.Unmarshal(r.body.Bytes(), e) != nil {
		e.Text = http.StatusText(r.status)
	}
	return e
}
