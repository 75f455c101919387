package delivery

import (
	"crypto/tls"
	"errors"
	"net"
	"strings"
	"unicode"
)

// Result is the outcome of a delivery attempt.
type Result struct {
	Class  Class
	Cause  Cause
	Status int // HTTP status or SMTP reply code; 0 if there was no response
	// Detail is the error text or the beginning of the response, as one printable line of at most MaxDetail bytes. It
	// is empty after a success.
	Detail string
}

// MaxDetail is the maximum length of Result.Detail, in bytes.
const MaxDetail = 256

// Class determines whether a delivery is retried (SNS developer guide, "Message delivery retries").
type Class uint8

// The classes of results.
const (
	Delivered Class = iota + 1
	Retryable       // what AWS calls a server-side error
	Permanent       // what AWS calls a client-side error
)

// Cause is the reason why an attempt ended. Its values are suitable as metric labels.
type Cause string

// The causes of results.
const (
	Answered       Cause = "answered" // the endpoint responded; see Result.Status
	TimedOut       Cause = "timeout"
	Unresolved     Cause = "dns"
	Unreachable    Cause = "connection"
	TLSFailed      Cause = "tls"
	AddressRefused Cause = "address_refused"
	BadEndpoint    Cause = "bad_endpoint"
	NotConfigured  Cause = "not_configured" // unknown function, no SMTP relay, or invalid Rules
	HandlerFailed  Cause = "handler_error"  // the function was reached, and its handler threw or timed out
)

// failure classifies an attempt that got no response.
func failure(err error) Result {
	if refused, ok := errors.AsType[*refusedError](err); ok {
		return Result{Class: Permanent, Cause: AddressRefused, Detail: excerpt(refused.Error())}
	}
	return Result{Class: Retryable, Cause: causeOf(err), Detail: excerpt(err.Error())}
}

func causeOf(err error) Cause {
	var (
		lookup      *net.DNSError
		certificate *tls.CertificateVerificationError
		notTLS      tls.RecordHeaderError
		network     net.Error
	)
	switch {
	case errors.As(err, &lookup):
		return Unresolved
	case errors.As(err, &certificate), errors.As(err, &notTLS):
		return TLSFailed
	case errors.As(err, &network) && network.Timeout():
		return TimedOut
	}
	return Unreachable
}

// excerpt turns untrusted text into one printable line of at most MaxDetail bytes, safe for a log or a terminal.
func excerpt(text string) string {
	words := strings.FieldsFunc(text, func(r rune) bool { return r == ' ' || !unicode.IsPrint(r) })
	text = strings.Join(words, " ")
	return strings.ToValidUTF8(text[:min(len(text), MaxDetail)], "")
}
