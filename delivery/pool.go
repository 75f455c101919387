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
	maxIdleConnections = 1024 // also to one host, which may have many endpoints
	idleTimeout        = 30 * time.Second
)

// pool posts in HTTP/1.1, as AWS does. It has no http.Client, which would follow redirects and
// send credentials unasked.
type pool struct {
	kept    *http.Transport
	fresh   *http.Transport // a new connection for each request
	proxied bool
}

func newPool(g *guard, roots *x509.CertPool, proxy *url.URL) *pool {
	kept := &http.Transport{
		Proxy:                  http.ProxyURL(proxy), // never that of the environment, which is one node's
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

// post sends a body, and once more with the credentials of the URL if a 401 asks for them. It
// returns the header of the last response. The body of a 2xx is discarded unless read is set.
func (p *pool) post(ctx context.Context, to *url.URL, header http.Header, body []byte, read func(*http.Response)) (Result, http.Header) {
	request := &http.Request{
		Method:        http.MethodPost,
		URL:           p.target(*to),
		Header:        header,
		ContentLength: int64(len(body)),
		GetBody: func() (io.ReadCloser, error) {
			if len(body) == 0 {
				return http.NoBody, nil // any other would be chunked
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

// target is a URL without credentials whose path goes out as it was written. net/url would
// encode a path anew that has a character such as | in it.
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

// exchange sends a request and reads its answer.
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

// roundTrip replaces, once, a kept connection that breaks before any answer: the server may have
// closed it as idle. net/http does so for requests marked idempotent, but through all its idle
// connections, so a message that crashes its handler would be posted once for each of them.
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
