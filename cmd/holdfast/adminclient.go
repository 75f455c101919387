package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"
)

// maxAdminAnswer bounds what is read from an admin port.
const maxAdminAnswer = 64 << 20

// lookTimeout is how long a look at a node may take.
const lookTimeout = 10 * time.Second

// errSilent says that a node has not answered in time.
var errSilent = errors.New("does not respond")

// adminURL accepts an admin port as a URL or, as serve takes it, HOST:PORT. Of a list it takes the
// first address; see withFailover for the others.
func adminURL(address string) string {
	address, _, _ = strings.Cut(address, ",")
	address = strings.TrimSpace(address)
	if !strings.Contains(address, "://") {
		address = "http://" + address
	}
	return strings.TrimSuffix(address, "/")
}

// callAdmin does one request on an admin port and decodes the JSON response into answer, unless
// that is nil. The body of a POST is JSON. An error response becomes an error with the server's
// text. The timeout applies to each address that is tried.
func callAdmin(ctx context.Context, method, url string, body io.Reader, timeout time.Duration, answer any) error {
	request, err := http.NewRequestWithContext(ctx, method, url, body)
	if err != nil {
		return fmt.Errorf("address %s: %w", url, err)
	}
	if method == http.MethodPost {
		request.Header.Set("Content-Type", "application/json")
	}
	return withFailover(request, func(request *http.Request) error { return callNode(request, timeout, answer) })
}

// sendAdmin is callAdmin for a caller that reads the response itself.
func sendAdmin(request *http.Request) (response *http.Response, err error) {
	err = withFailover(request, func(request *http.Request) error {
		if response, err = sendToNode(request); err != nil { //nolint:bodyclose // returned to the caller
			return err
		}
		if request.Method != http.MethodGet || response.StatusCode != http.StatusServiceUnavailable {
			return nil
		}
		defer response.Body.Close() //nolint:errcheck // only read
		data, _ := io.ReadAll(io.LimitReader(response.Body, maxAdminAnswer))
		return &statusError{refusal(response, data), response.StatusCode}
	})
	if err != nil {
		return nil, err
	}
	return response, nil
}

func callNode(request *http.Request, timeout time.Duration, answer any) error {
	ctx, cancel := context.WithTimeout(request.Context(), timeout)
	defer cancel()
	response, err := sendToNode(request.WithContext(ctx))
	if err != nil {
		return err
	}
	defer response.Body.Close() //nolint:errcheck // read to its end, or abandoned
	data, err := io.ReadAll(io.LimitReader(response.Body, maxAdminAnswer))
	if err != nil {
		return unreached(request, err)
	}
	if response.StatusCode >= 400 {
		return &statusError{refusal(response, data), response.StatusCode}
	}
	if answer == nil {
		return nil
	}
	if err := json.Unmarshal(data, answer); err != nil {
		return fmt.Errorf("decode response from %s: %w", request.URL.Redacted(), err)
	}
	return nil
}

// unreached says why there is no answer to the request.
func unreached(request *http.Request, err error) error {
	if !errors.Is(err, context.DeadlineExceeded) {
		return fmt.Errorf("cannot reach the node: %w", err)
	}
	if request.Method == http.MethodGet {
		return fmt.Errorf("the node at %s %w", request.URL.Host, errSilent)
	}
	return fmt.Errorf("the node at %s %w; it may still carry out the request", request.URL.Host, errSilent)
}

// statusError is a refusal with its HTTP status.
type statusError struct {
	error
	status int
}

// isRefusal reports whether callAdmin was answered with that status.
func isRefusal(err error, status int) bool {
	refused, ok := errors.AsType[*statusError](err)
	return ok && refused.status == status
}

func refusal(response *http.Response, data []byte) error {
	if response.Header.Get("x-holdfast-node") != "" {
		return errors.New("this is the API port; set --admin to the admin port (4567 by default)")
	}
	var problem struct{ Error string }
	if json.Unmarshal(data, &problem) == nil && problem.Error != "" {
		return fmt.Errorf("%s", problem.Error)
	}
	return fmt.Errorf("the node responded with %s", response.Status)
}
