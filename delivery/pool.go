package delivery

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"io"
	"net/http"
	"net/http/httptrace"
	"net/url"
	"strings"
	"sync/atomic"
	"time"
)

const (
	maxIdleConnections = 1024 // in total and per host, since one host may serve many endpoints
	idleTimeout        = 30 * time.Second
)

// pool sends POST requests over HTTP/1.1, as AWS does. It avoids http.Client, which would follow redirects and send the
// URL's credentials before the server asks for them.
type pool struct {
	kept    *http.Transport
	fresh   *http.Transport // opens a new connection for each request
	proxied bool
}

func newPool(g *guard, roots *x509.CertPool, proxy *url.URL) *pool {
	kept := &http.Transport{
		Proxy:                  http.ProxyURL(proxy), // ignore the proxy environment variables, which can differ between nodes
		DialContext:            g.dial,
		TLSClientConfig:        &tls.Config{RootCAs: roots},
		TLSHandshakeTimeout:    g.timeout,
		DisableCompression:     true,
		MaxIdleConns:           maxIdleConnections,
		MaxIdleConnsPerHost:    maxIdleConnections,
		IdleConnTimeout:        idleTimeout,
		MaxResponseHeaderBytes: maxResponse,
	}
	fresh := kept.Clone()
	fresh.DisableKeepAlives = true
	return &pool{kept: kept, fresh: fresh, proxied: proxy != nil}
}

// post sends body, and sends it again with the URL's credentials if a 401 response asks for them. It returns the header
// of the last response. The body of a 2xx response is passed to read, or discarded if read is nil.
func (p *pool) post(ctx context.Context, to *url.URL, header http.Header, body []byte, read func(*http.Response)) (Result, http.Header) {
	request := &http.Request{
		Method:        http.MethodPost,
		URL:           p.target(*to),
		Header:        header,
		ContentLength: int64(len(body)),
		GetBody: func() (io.ReadCloser, error) {
			if len(body) == 0 {
				return http.NoBody, nil // net/http would send any other empty body with chunked encoding
			}
			return io.NopCloser(bytes.NewReader(body)), nil
		},
	}
	result, responded := p.exchange(ctx, request, read)
	if to.User == nil || result.Status != http.StatusUnauthorized && result.Status != http.StatusForbidden {
		return result, responded
	}
	request = request.Clone(ctx)
	if result.Status == http.StatusForbidden || !authorize(request, to.User, responded) {
		result.Detail = excerpt(missingChallenge + " " + result.Detail)
		return result, responded
	}
	return p.exchange(ctx, request, read)
}

// target returns u without credentials, arranged so that the path is sent exactly as written. Otherwise net/url would
// re-encode a path that contains a character such as |.
func (p *pool) target(u url.URL) *url.URL {
	u.User = nil
	if u.RawPath != "" && u.RawPath != u.EscapedPath() && isPrintableASCII(u.RawPath) {
		u.Opaque = u.RawPath
		if p.proxied && u.Scheme == "http" || strings.HasPrefix(u.RawPath, "//") {
			u.Opaque = "//" + u.Host + u.RawPath
		}
	}
	return &u
}

func (p *pool) exchange(ctx context.Context, request *http.Request, read func(*http.Response)) (Result, http.Header) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	response, err := p.roundTrip(ctx, request)
	if err != nil {
		return failure(err), nil
	}
	defer func() { _ = response.Body.Close() }()
	if read != nil && classOf(response.StatusCode) == Delivered {
		read(response)
		return Result{Class: Delivered, Cause: Answered, Status: response.StatusCode}, response.Header
	}
	if response.ContentLength != 0 {
		defer time.AfterFunc(bodyTimeout, cancel).Stop()
	}
	return readResponse(response), response.Header
}

// roundTrip sends a request, and retries once on a new connection if a reused connection breaks before any response:
// the server may have closed it as idle. net/http does this for requests marked idempotent, but tries every idle
// connection, so a message that crashes its handler would be posted once per connection.
func (p *pool) roundTrip(ctx context.Context, request *http.Request) (*http.Response, error) {
	var reused, responded atomic.Bool
	first := request.WithContext(httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{
		GotConn:              func(c httptrace.GotConnInfo) { reused.Store(c.Reused) },
		GotFirstResponseByte: func() { responded.Store(true) },
	}))
	first.Body, _ = request.GetBody() // never fails
	response, err := p.kept.RoundTrip(first)
	if err == nil || !reused.Load() || responded.Load() || ctx.Err() != nil {
		return response, err
	}
	second := request.Clone(ctx)
	second.Header.Del("Connection")
	second.Body, _ = request.GetBody()
	return p.fresh.RoundTrip(second)
}
