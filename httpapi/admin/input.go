package admin

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"strconv"
)

// maxBody bounds the body of a signed request, and of one about identities.
const maxBody = 1 << 20

func readBody(r *http.Request) ([]byte, error) {
	limit := maxBody
	if v, ok := r.Context().Value(visitKey{}).(*visit); ok {
		limit = max(limit, v.route.rule.maxBody)
	}
	body, err := io.ReadAll(io.LimitReader(r.Body, int64(limit)+1))
	switch {
	case err != nil:
		return nil, refusef(http.StatusBadRequest, "cannot read the request body: %v", err)
	case len(body) > limit:
		return nil, refusef(http.StatusRequestEntityTooLarge, "the request is larger than %d MiB", limit>>20)
	}
	return body, nil
}

// decodeBody takes an empty body for the zero value.
func decodeBody[T any](r *http.Request) (value T, err error) {
	body, err := readBody(r)
	if err != nil || len(body) == 0 {
		return value, err
	}
	decoder := json.NewDecoder(bytes.NewReader(body))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&value); err != nil {
		return value, refusef(http.StatusBadRequest, "invalid request body: %v", err)
	}
	return value, nil
}

// readSwitches reads a query that has nothing but these: a misspelt dry run must not be a real one.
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
