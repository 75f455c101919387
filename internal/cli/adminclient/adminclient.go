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

// MaxResponseSize is the maximum number of bytes read from an admin port response.
const MaxResponseSize = 64 << 20

// ReadTimeout is the timeout for read-only requests to a node.
const ReadTimeout = 10 * time.Second

// ErrSilent indicates that a node did not respond in time.
var ErrSilent = errors.New("does not respond")

// URL converts an admin address, given as a URL or as HOST:PORT, to a base URL. If address is a comma-separated list,
// URL uses the first element; see WithFailover for the others.
func URL(address string) string {
	address, _, _ = strings.Cut(address, ",")
	address = strings.TrimSpace(address)
	if !strings.Contains(address, "://") {
		address = "http://" + address
	}
	return strings.TrimSuffix(address, "/")
}

// Call sends one request to an admin port and decodes the JSON response into result, unless result is nil. The body of
// a POST must be JSON. An error response is returned as an error with the server's message. The timeout applies
// separately to each address that is tried.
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

// Send sends a request with failover, like Call, but returns the response for the caller to read and close.
func Send(request *http.Request) (response *http.Response, err error) {
	err = WithFailover(request, func(request *http.Request) error {
		if response, err = sendToNode(request); err != nil { //nolint:bodyclose // returned to the caller
			return err
		}
		if request.Method != http.MethodGet || response.StatusCode != http.StatusServiceUnavailable {
			return nil
		}
		defer response.Body.Close() //nolint:errcheck // read-only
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
	defer response.Body.Close() //nolint:errcheck // the body is only read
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

// unreached turns a transport error into an error that explains why the request got no response.
func unreached(request *http.Request, err error) error {
	if !errors.Is(err, context.DeadlineExceeded) {
		return fmt.Errorf("cannot reach the node: %w", err)
	}
	if request.Method == http.MethodGet {
		return fmt.Errorf("the node at %s %w", request.URL.Host, ErrSilent)
	}
	return fmt.Errorf("the node at %s %w; it may still carry out the request", request.URL.Host, ErrSilent)
}

// StatusError is an error response from a node, with its HTTP status.
type StatusError struct {
	error
	status int
}

// HasStatus reports whether err is a StatusError with the given HTTP status.
func HasStatus(err error, status int) bool {
	refused, ok := errors.AsType[*StatusError](err)
	return ok && refused.status == status
}

// olderUnknownRoute is the error message that nodes up to state version 4 return for an unknown path.
const olderUnknownRoute = "there is nothing here"

// ResponseError converts an error response, whose body is data, into an error.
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

// WithoutUser strips the user info from a URL, to keep a proxy password out of query strings and printed commands.
func WithoutUser(address string) string {
	u, err := url.Parse(address)
	if err != nil {
		return address
	}
	u.User = nil
	return u.String()
}

// QueueTimeout is the timeout for changing a queue and for listing move tasks. Both go through the Raft log and may
// have to wait for a leader.
const QueueTimeout = 30 * time.Second

// AccountOr returns account if set, else the account of the signing user, else the cluster's default account.
func AccountOr(out *cmdutil.Console, address, account string, stale StaleFlag) (string, error) {
	if account != "" {
		return account, nil
	}
	var caller admin.Caller
	err := Call(out.Ctx, http.MethodGet, URL(address)+"/caller"+stale.Query(url.Values{}), nil, ReadTimeout, &caller)
	if !HasStatus(err, http.StatusNotFound) {
		return caller.Account, err
	}
	settings, err := ReadSettings(out, address, stale) // older nodes have no /caller route
	return settings["account"], err
}

// QueueURL returns the URL of a queue on an admin port.
func QueueURL(address, account, name string) string {
	return URL(address) + "/queues/" + url.PathEscape(account) + "/" + url.PathEscape(name)
}

// SettingTimeout is the timeout for changing a setting, which goes through the Raft log and may wait for a leader.
const SettingTimeout = 30 * time.Second

// ReadSettings fetches the current cluster settings from an admin port.
func ReadSettings(out *cmdutil.Console, admin string, stale StaleFlag) (settings map[string]string, err error) {
	target := URL(admin) + "/settings" + stale.Query(url.Values{})
	err = Call(out.Ctx, http.MethodGet, target, nil, ReadTimeout, &settings)
	return settings, err
}
