package bench

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"time"
)

// standardClient implements the Standard client, which sends requests with net/http over one connection.
type standardClient struct {
	endpoint  endpoint
	deadline  time.Time // applies to every request; zero means no deadline
	transport http.Transport
	heads     map[string]*http.Request // cache of parsed requests, keyed by their raw headers
	response  bytes.Buffer
}

// transportBuffer holds a batch of ten 1 KiB messages. With the default of 4 KiB, net/http
// needs two system calls for it, and allocates a copy buffer for each request.
const transportBuffer = 16 << 10

func newStandardClient(endpoint endpoint) *standardClient {
	s := &standardClient{endpoint: endpoint, heads: map[string]*http.Request{}}
	s.transport = http.Transport{
		MaxConnsPerHost: 1, DisableCompression: true, TLSClientConfig: endpoint.tls.Clone(),
		ReadBufferSize: transportBuffer, WriteBufferSize: transportBuffer,
		DialContext: s.dial, ForceAttemptHTTP2: true, // a custom DialContext would otherwise disable HTTP/2
	}
	return s
}

// dial sets the deadline on the connection, which saves a context and a timer for each request.
func (s *standardClient) dial(ctx context.Context, network, address string) (net.Conn, error) {
	conn, err := (&net.Dialer{Deadline: s.deadline}).DialContext(ctx, network, address)
	if err != nil {
		return nil, err
	}
	if err := conn.SetDeadline(s.deadline); err != nil {
		return nil, errors.Join(err, conn.Close())
	}
	return conn, nil
}

// until implements client. It must be called before the connection is first used.
func (s *standardClient) until(deadline time.Time) { s.deadline = deadline }

// close implements client.
func (s *standardClient) close() { s.transport.CloseIdleConnections() }

// roundTrip implements client.
func (s *standardClient) roundTrip(ctx context.Context, request []byte) (status int, body []byte, err error) {
	r, err := s.build(request)
	if err != nil {
		return 0, nil, fmt.Errorf("build request: %w", err)
	}
	response, err := s.transport.RoundTrip(r.WithContext(ctx))
	if err != nil {
		return 0, nil, fmt.Errorf("send request: %w", err)
	}
	s.response.Reset()
	_, err = io.Copy(&s.response, response.Body)
	if err := errors.Join(err, response.Body.Close()); err != nil {
		return 0, nil, fmt.Errorf("read response: %w", err)
	}
	return response.StatusCode, s.response.Bytes(), nil
}

// build converts a serialized request to an http.Request. It caches the parsed headers, because a real client does not
// have the cost of parsing them.
func (s *standardClient) build(request []byte) (*http.Request, error) {
	head, body, _ := bytes.Cut(request, []byte("\r\n\r\n"))
	known := s.heads[string(head)]
	if known == nil {
		r, err := http.ReadRequest(bufio.NewReader(bytes.NewReader(request)))
		if err != nil {
			return nil, err
		}
		r.RequestURI, r.URL.Scheme, r.URL.Host = "", s.endpoint.Scheme, s.endpoint.Host
		s.heads[string(head)], known = r, r
	}
	r := *known
	r.Body = io.NopCloser(bytes.NewReader(body))
	if signer := s.endpoint.signer; signer != nil {
		signer.apply(&r, body)
	}
	return &r, nil
}
