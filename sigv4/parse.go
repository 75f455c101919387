package sigv4

import (
	"bytes"
	"crypto/sha256"
	"strconv"
	"strings"
	"time"
)

const (
	algorithm  = "AWS4-HMAC-SHA256"
	terminator = "aws4_request"
	dayLayout  = "20060102"
	timeLayout = dayLayout + "T150405Z"

	maxExpires = 7 * 24 * 60 * 60 // maximum lifetime of a presigned URL, in seconds
)

var (
	errAlgorithm = incomplete("Unsupported AWS 'algorithm': sign with " + algorithm + ".")
	errTwice     = incomplete("Only one signature is allowed: one Authorization header, or the X-Amz-Signature query parameter.")
)

// Signature is the parsed signature of one request, and aliases that request's memory. It can be reused for another
// request, but is not safe for concurrent use.
type Signature struct {
	Credential Credential
	KeyID      []byte

	names   []byte        // names of the signed headers, separated by semicolons
	value   []byte        // the client's signature, in hex
	stamp   []byte        // signing time, in timeLayout
	expires time.Duration // lifetime of a presigned URL; 0 for other requests
	query   []parameter

	// headers holds the canonical lines of the signed headers. The value of Host is left out, and belongs at offset
	// hostAt.
	headers []byte
	hostAt  int

	bodyHash [sha256.Size]byte
	scratch  []byte

	// These caches survive Reset, because the next request is likely to come in the same second and from the same SDK.
	time      time.Time
	timeStamp string // the time field, formatted in timeLayout
	lists     headerLists
}

// Present reports whether the request is signed. Call it after Parse has succeeded.
func (s *Signature) Present() bool { return len(s.Credential) > 0 }

// Reset clears everything that refers to the request, and keeps the buffers and caches.
func (s *Signature) Reset() {
	*s = Signature{headers: s.headers[:0], scratch: s.scratch[:0], time: s.time, timeStamp: s.timeStamp, lists: s.lists}
}

// Parse reads the signature of r. An unsigned request is not an error.
func (s *Signature) Parse(r *Request) (err error) {
	s.Reset()
	s.query = parseQuery(r.Query)
	presigned := s.parameter("X-Amz-Algorithm") != nil || s.parameter("X-Amz-Credential") != nil || s.parameter(signatureParameter) != nil
	var timeHeader string
	switch authorization := r.Header.Values(headerAuthorization); {
	case len(authorization) == 0 && !presigned:
		return nil
	case len(authorization) == 0:
		err = s.parsePresigned()
	case len(authorization) > 1 || presigned:
		err = errTwice
	default:
		timeHeader, err = s.parseAuthorization(authorization[0], r.Header)
	}
	if err != nil {
		return err
	}
	if bytes.Count(s.Credential, []byte("/")) != 4 {
		return incomplete("Credential must have exactly 5 slash-delimited elements, e.g. keyid/date/region/service/term.")
	}
	s.KeyID = s.Credential.KeyID()
	if err := s.parseTime(); err != nil {
		return err
	}
	list := s.lists.of(s.names)
	if err := list.check(r.Header, timeHeader); err != nil {
		return err
	}
	return s.readHeaders(r, list)
}

// parseAuthorization parses the Authorization header, and returns the name of the header that holds the signing time.
// Unlike AWS, it does not echo a header of another scheme in its error, because that header may contain a password.
func (s *Signature) parseAuthorization(authorization []byte, h Header) (timeHeader string, err error) {
	scheme, parts, _ := bytes.Cut(authorization, []byte(" "))
	if string(scheme) == algorithm {
		err = s.parseParts(parts)
	} else if bytes.HasPrefix(scheme, []byte("AWS4-")) {
		err = errAlgorithm
	}
	if err != nil {
		return "", err
	}
	for _, timeHeader = range []string{headerAmzDate, headerDate} {
		if values := h.Values(timeHeader); len(values) > 0 {
			s.stamp = values[0]
			break
		}
	}
	var missing []string
	require := func(part []byte, what string) {
		if len(part) == 0 {
			missing = append(missing, "Authorization header requires "+what+".")
		}
	}
	require(s.Credential, "'Credential' parameter")
	require(s.value, "'Signature' parameter")
	require(s.names, "'SignedHeaders' parameter")
	require(s.stamp, "existence of either a 'X-Amz-Date' or a 'Date' header")
	if missing != nil {
		return "", incomplete(strings.Join(missing, " "))
	}
	return timeHeader, nil
}

func (s *Signature) parseParts(parts []byte) error {
	for len(parts) > 0 {
		var part []byte
		part, parts, _ = bytes.Cut(parts, []byte(","))
		name, value, ok := bytes.Cut(bytes.TrimSpace(part), []byte("="))
		if !ok && len(name) > 0 {
			return incomplete("'" + string(name) + "' not a valid key=value pair (missing equal-sign) in Authorization header.")
		}
		switch string(name) {
		case "Credential":
			s.Credential = value
		case "SignedHeaders":
			s.names = value
		case "Signature":
			s.value = value
		}
	}
	return nil
}

func (s *Signature) parsePresigned() error {
	var missing []string
	require := func(name string) []byte {
		value := s.parameter(name)
		if len(value) == 0 {
			missing = append(missing, "AWS query-string parameters must include '"+name+"'.")
		}
		return value
	}
	scheme := require("X-Amz-Algorithm")
	s.Credential, s.value = require("X-Amz-Credential"), require(signatureParameter)
	s.names, s.stamp = require("X-Amz-SignedHeaders"), require("X-Amz-Date")
	seconds, err := strconv.Atoi(string(require("X-Amz-Expires")))
	switch {
	case missing != nil:
		return incomplete(strings.Join(missing, " "))
	case string(scheme) != algorithm:
		return errAlgorithm
	case err != nil || seconds < 1 || seconds > maxExpires:
		return incomplete("X-Amz-Expires must be a number of seconds from 1 to " + strconv.Itoa(maxExpires) + ".")
	}
	s.expires = time.Duration(seconds) * time.Second
	return nil
}

// parameter returns the first value of a query parameter, or nil if it is absent.
func (s *Signature) parameter(name string) []byte {
	for _, p := range s.query {
		if p.decoded.name == name {
			return []byte(p.decoded.value)
		}
	}
	return nil
}

func (s *Signature) parseTime() error {
	if string(s.stamp) == s.timeStamp {
		return nil
	}
	for _, layout := range []string{timeLayout, time.RFC1123Z, time.RFC1123} { // botocore's Date header ends in -0000
		if t, err := time.ParseInLocation(layout, string(s.stamp), time.UTC); err == nil {
			s.time, s.timeStamp = t.Truncate(time.Second), stamp(t)
			s.stamp = []byte(s.timeStamp)
			return nil
		}
	}
	return incomplete("Date must be in ISO-8601 'basic format'. Got '" + string(s.stamp) + "'.")
}

func stamp(t time.Time) string { return t.UTC().Format(timeLayout) }
