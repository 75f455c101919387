package admin

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"os"
	"strconv"

	"holdfast.internal/internal/httpapi/adminhttp"
)

// maxBody is the largest request body, unless the route's rule has its own limit.
const maxBody = 1 << 20

// readBody returns the request body, which it reads only once, and rewinds r.Body.
func readBody(r *http.Request) (body []byte, err error) {
	v := requestOf(r)
	if v.body == nil {
		if v.body, err = readLimited(r, max(maxBody, v.route.Rule.MaxBody)); err != nil {
			return nil, err
		}
	}
	r.Body = io.NopCloser(bytes.NewReader(v.body))
	return v.body, nil
}

func readLimited(r *http.Request, limit int) (body []byte, err error) {
	if r.ContentLength <= int64(limit) {
		body, err = io.ReadAll(io.LimitReader(r.Body, int64(limit)+1))
	}
	switch {
	case errors.Is(err, adminhttp.ErrBusy):
		return nil, err
	case errors.Is(err, os.ErrDeadlineExceeded):
		return nil, refusef(http.StatusRequestTimeout, "the request body arrived too slowly; try again")
	case err != nil:
		return nil, refusef(http.StatusBadRequest, "cannot read the request body: %v", err)
	case max(r.ContentLength, int64(len(body))) > int64(limit):
		return nil, refusef(http.StatusRequestEntityTooLarge, "the request is larger than %d MiB", limit>>20)
	}
	return body, nil
}

// decodeBody decodes the JSON request body. An empty body yields the zero value.
func decodeBody[T any](r *http.Request) (value T, err error) {
	err = decodeInto(r, &value)
	return value, err
}

func decodeInto(r *http.Request, v any) error {
	body, err := readBody(r)
	if err != nil || len(body) == 0 {
		return err
	}
	decoder := json.NewDecoder(bytes.NewReader(body))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(v); err != nil {
		return refusef(http.StatusBadRequest, "invalid request body: %v", err)
	}
	return nil
}

// readSwitches parses boolean query parameters. It rejects unknown ones, so a misspelled dry-run is not a real run.
func readSwitches(r *http.Request, switches map[string]*bool) error {
	for name, values := range r.URL.Query() {
		on, err := strconv.ParseBool(values[0])
		switch {
		case switches[name] == nil:
			return refusef(http.StatusBadRequest, "unknown query parameter %q", name)
		case err != nil:
			return refusef(http.StatusBadRequest, "invalid %s %q: expected true or false", name, values[0])
		}
		*switches[name] = on
	}
	return nil
}
