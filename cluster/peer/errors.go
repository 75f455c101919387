package peer

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
)

// ErrNotSent means that a request was definitely not executed: either no part of it left this process, or the remote
// node rejected it before a handler saw it.
var ErrNotSent = errors.New("request not sent")

// ErrBroken means that a request was at least partly sent but got no response, because the connection broke or the
// caller canceled. The request may have been executed.
var ErrBroken = errors.New("connection broken")

// ErrRefused means that a connection's handshake was rejected: the two nodes are not in the same cluster, or one is not
// the node that it claims to be. A call that fails with it also wraps ErrNotSent.
var ErrRefused = errors.New("connection rejected by the other node")

// refusedError is an ErrRefused that carries the remote node's handshake response.
type refusedError struct {
	verdict  verdict
	response helloResponse
}

func (e *refusedError) Error() string {
	return fmt.Sprintf("%s: %s (%s)", ErrRefused, e.verdict, e.response.who())
}

// Is makes errors.Is match ErrRefused.
func (e *refusedError) Is(target error) bool { return target == ErrRefused }

// OtherCluster reports whether err means that the remote node is not in this node's cluster. If so, id is the remote
// node's cluster ID, or "" if it has none.
func OtherCluster(err error) (id string, other bool) {
	var refused *refusedError
	if !errors.As(err, &refused) || refused.verdict != refusedCluster && refused.verdict != refusedUnformed {
		return "", false
	}
	return refused.response.cluster, true
}

// Misfit reports whether a call failed because the remote node uses format 1 or the Gate rejected its position.
func Misfit(err error) bool { return errors.Is(err, errFormat1) || errors.As(err, &gateError{}) }

// ErrClosed means that the port was closed.
var ErrClosed = errors.New("peer port closed")

// errStillDialling means that a call stopped waiting for a slow dial, which continues in the background.
var errStillDialling = errors.New("connection is still being established")

// errTooLarge means that a frame's payload exceeds MaxFrame.
var errTooLarge = errors.New("frame too large")

// Reason returns a short explanation of a failed call for operators, or "" if err has no known cause. The text does not
// vary between retries.
func Reason(err error) string {
	var (
		network *net.OpError
		refused *refusedError
		gate    gateError
		unknown x509.UnknownAuthorityError
		invalid x509.CertificateInvalidError
		host    x509.HostnameError
		record  tls.RecordHeaderError
	)
	switch {
	case errors.As(err, &gate):
		return gate.Error()
	case errors.Is(err, errFormat1):
		return errFormat1.Error()
	case errors.As(err, &refused) && refused.verdict == refusedPosition:
		return "" // the local Gate accepted the same two positions, so one of them was just outdated
	case errors.As(err, &refused):
		return refused.Error()
	case errors.As(err, &unknown):
		return "its certificate is not signed by a CA that this node trusts"
	case errors.As(err, &invalid) && invalid.Reason == x509.Expired:
		return "its certificate has expired or is not valid yet"
	case errors.As(err, &host):
		return "its certificate was issued for a different name"
	case errors.As(err, &record):
		return "it does not use TLS"
	case errors.Is(err, errNotAPeer):
		return errNotAPeer.Error()
	case errors.As(err, &network) && network.Op == "remote error":
		return "it rejects this node's certificate: " + network.Err.Error()
	case errors.As(err, &network) && network.Op == "dial":
		return network.Err.Error()
	}
	return ""
}
