package adminclient

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptrace"
	"net/url"
	"reflect"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/alecthomas/kong"
)

// adminList holds the addresses in --admin of a command that any member can serve.
type adminList struct {
	urls    []string
	current atomic.Int64 // index of the address that the next request tries first
}

type adminListKey struct{}

// ClusterCommand is implemented by the commands that any member can serve.
type ClusterCommand interface{ adminAddresses() string }

func (n OneNode) adminAddresses() string { return n.Admin }

// WithAdminList lets the requests of a cluster-wide command fail over between the addresses in --admin.
func WithAdminList(ctx context.Context, selected *kong.Node) context.Context {
	command, ok := reflect.TypeAssert[ClusterCommand](selected.Target)
	if !ok {
		return ctx
	}
	list := &adminList{}
	for i, address := range strings.Split(command.adminAddresses(), ",") {
		if (i == 0 || strings.TrimSpace(address) != "") && !slices.Contains(list.urls, URL(address)) {
			list.urls = append(list.urls, URL(address))
		}
	}
	if len(list.urls) < 2 {
		return ctx
	}
	return context.WithValue(ctx, adminListKey{}, list)
}

// CurrentAdmin returns the URL of the --admin address that responded last, for use in printed links and commands.
func CurrentAdmin(ctx context.Context, addresses string) string {
	if list, ok := ctx.Value(adminListKey{}).(*adminList); ok {
		return list.urls[list.current.Load()]
	}
	return URL(addresses)
}

// WithFailover calls attempt with the request, and retries at the next --admin address as long as a retry is safe and
// may succeed. The request's URL may use any of the addresses.
func WithFailover(request *http.Request, attempt func(*http.Request) error) error {
	list, _ := request.Context().Value(adminListKey{}).(*adminList)
	route, ok := list.route(request.URL)
	if !ok {
		return attempt(request)
	}
	var failures []error
	first := int(list.current.Load())
	for i := range list.urls {
		index := (first + i) % len(list.urls)
		var connected atomic.Bool
		trace := &httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) { connected.Store(true) }}
		next, err := readdress(httptrace.WithClientTrace(request.Context(), trace), request, list.urls[index]+route)
		if err != nil {
			return err
		}
		err = attempt(next)
		if err == nil || request.Context().Err() != nil || connected.Load() && !mayRepeat(request, err) {
			list.current.Store(int64(index))
			return err
		}
		failures = append(failures, fmt.Errorf("%s: %w", next.URL.Host, err))
	}
	return fmt.Errorf("no address in --admin could serve the request:\n%w", errors.Join(failures...))
}

// mayRepeat reports whether a request that failed after reaching a node may be retried on another node. Writes are
// never retried, because the first node may have applied them.
func mayRepeat(request *http.Request, err error) bool {
	response, responded := errors.AsType[*StatusError](err)
	return request.Method == http.MethodGet && (!responded || response.status == http.StatusServiceUnavailable)
}

// route returns the path and query of target, relative to the listed address that target starts with.
func (l *adminList) route(target *url.URL) (route string, found bool) {
	if l == nil {
		return "", false
	}
	for _, address := range l.urls {
		base, err := url.Parse(address)
		if err != nil {
			continue
		}
		// Behind a proxy, one address can be a prefix of another.
		if rest, ok := strings.CutPrefix(target.String(), base.String()+"/"); ok && (!found || len(rest) < len(route)) {
			route, found = "/"+rest, true
		}
	}
	return route, found
}

// readdress returns a copy of an unsigned request with its URL set to target.
func readdress(ctx context.Context, request *http.Request, target string) (*http.Request, error) {
	u, err := url.Parse(target)
	if err != nil {
		return nil, fmt.Errorf("--admin: %w", err)
	}
	next := request.Clone(ctx)
	next.URL, next.Host = u, u.Host
	if request.GetBody != nil {
		if next.Body, err = request.GetBody(); err != nil {
			return nil, fmt.Errorf("copy request body: %w", err)
		}
	}
	return next, nil
}
