package adminclient

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/httpapi/awsclient"
)

// MaxResponseSize bounds what is read from an admin port.
const MaxResponseSize = 64 << 20

// ReadTimeout is how long a look at a node may take.
const ReadTimeout = 10 * time.Second

// ErrSilent says that a node has not answered in time.
var ErrSilent = errors.New("does not respond")

// URL accepts an admin port as a URL or, as serve takes it, HOST:PORT. Of a list it takes the
// first address; see WithFailover for the others.
func URL(address string) string {
	address, _, _ = strings.Cut(address, ",")
	address = strings.TrimSpace(address)
	if !strings.Contains(address, "://") {
		address = "http://" + address
	}
	return strings.TrimSuffix(address, "/")
}

// Call does one request on an admin port and decodes the JSON response into answer, unless
// that is nil. The body of a POST is JSON. An error response becomes an error with the server's
// text. The timeout applies to each address that is tried.
func Call(ctx context.Context, method, url string, body io.Reader, timeout time.Duration, result any) error {
	request, err := http.NewRequestWithContext(ctx, method, url, body)
	if err != nil {
		return fmt.Errorf("address %s: %w", url, err)
	}
	if method == http.MethodPost {
		request.Header.Set("Content-Type", "application/json")
	}
	return WithFailover(request, func(request *http.Request) error { return CallNode(request, timeout, result) })
}

// Send is Call for a caller that reads the response itself.
func Send(request *http.Request) (response *http.Response, err error) {
	err = WithFailover(request, func(request *http.Request) error {
		if response, err = sendToNode(request); err != nil { //nolint:bodyclose // returned to the caller
			return err
		}
		if request.Method != http.MethodGet || response.StatusCode != http.StatusServiceUnavailable {
			return nil
		}
		defer response.Body.Close() //nolint:errcheck // only read
		data, _ := io.ReadAll(io.LimitReader(response.Body, MaxResponseSize))
		return &StatusError{ResponseError(response, data), response.StatusCode}
	})
	if err != nil {
		return nil, err
	}
	return response, nil
}

// CallNode is Call for one node, without failover.
func CallNode(request *http.Request, timeout time.Duration, result any) error {
	ctx, cancel := context.WithTimeout(request.Context(), timeout)
	defer cancel()
	response, err := sendToNode(request.WithContext(ctx))
	if err != nil {
		return err
	}
	defer response.Body.Close() //nolint:errcheck // read to its end, or abandoned
	data, err := io.ReadAll(io.LimitReader(response.Body, MaxResponseSize))
	if err != nil {
		return unreached(request, err)
	}
	if response.StatusCode >= 400 {
		return &StatusError{ResponseError(response, data), response.StatusCode}
	}
	if result == nil {
		return nil
	}
	if err := json.Unmarshal(data, result); err != nil {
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
		return fmt.Errorf("the node at %s %w", request.URL.Host, ErrSilent)
	}
	return fmt.Errorf("the node at %s %w; it may still carry out the request", request.URL.Host, ErrSilent)
}

// StatusError is a refusal with its HTTP status.
type StatusError struct {
	error
	status int
}

// HasStatus reports whether Call was answered with that status.
func HasStatus(err error, status int) bool {
	refused, ok := errors.AsType[*StatusError](err)
	return ok && refused.status == status
}

// olderUnknownRoute is how nodes up to state version 4 reject a path that they do not have.
const olderUnknownRoute = "there is nothing here"

// ResponseError returns the error that a response with the body data reports.
func ResponseError(response *http.Response, data []byte) error {
	if response.Header.Get("x-holdfast-node") != "" {
		return errors.New("this is the API port; set --admin to the admin port (4567 by default)")
	}
	var problem struct{ Error string }
	if json.Unmarshal(data, &problem) == nil && problem.Error != "" {
		if problem.Error == olderUnknownRoute {
			return errors.New(awsclient.OlderNode)
		}
		return fmt.Errorf("%s", problem.Error)
	}
	return fmt.Errorf("the node responded with %s", response.Status)
}

// WithoutUser keeps the password for a proxy out of queries and printed commands.
func WithoutUser(address string) string {
	u, err := url.Parse(address)
	if err != nil {
		return address
	}
	u.User = nil
	return u.String()
}

// QueueTimeout is how long a change may take, and a look at move tasks: they are log
// entries, and may have to wait for a leader.
const QueueTimeout = 30 * time.Second

// AccountOr is the account that was given, or that of the user who signs, or the cluster's own.
func AccountOr(out *cmdutil.Console, address, account string, stale StaleFlag) (string, error) {
	if account != "" {
		return account, nil
	}
	var caller admin.Caller
	err := Call(out.Ctx, http.MethodGet, URL(address)+"/caller"+stale.Query(url.Values{}), nil, ReadTimeout, &caller)
	if !HasStatus(err, http.StatusNotFound) {
		return caller.Account, err
	}
	settings, err := ReadSettings(out, address, stale) // of an older version
	return settings["account"], err
}

// QueueURL returns the URL of a queue on an admin port.
func QueueURL(address, account, name string) string {
	return URL(address) + "/queues/" + url.PathEscape(account) + "/" + url.PathEscape(name)
}

// SettingTimeout is how long a change may take: it is a log entry, and may
// have to wait for a leader.
const SettingTimeout = 30 * time.Second

// ReadSettings reads the settings in force from an admin port.
func ReadSettings(out *cmdutil.Console, admin string, stale StaleFlag) (settings map[string]string, err error) {
	target := URL(admin) + "/settings" + stale.Query(url.Values{})
	err = Call(out.Ctx, http.MethodGet, target, nil, ReadTimeout, &settings)
	return settings, err
}
