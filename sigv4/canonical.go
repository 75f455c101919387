package sigv4

import (
	"bytes"
	"cmp"
	"encoding/hex"
	"net/url"
	"path"
	"slices"
	"strconv"
	"strings"
)

const signatureParameter = "X-Amz-Signature"

// target holds the parts of a canonical request that clients encode differently and that proxies may rewrite.
type target struct {
	host, path []byte // as sent, not decoded
	query      string // in canonical form
}

// appendCanonical appends the canonical request. It percent-encodes the path a second time, as all services but S3 do.
func (s *Signature) appendCanonical(buf, method []byte, t target) []byte {
	buf = append(append(buf, method...), '\n')
	if len(t.path) == 0 {
		buf = append(buf, '/')
	}
	buf = append(appendEscaped(buf, t.path, "/"), '\n')
	buf = append(append(buf, t.query...), '\n')
	buf = append(append(buf, s.headers[:s.hostAt]...), t.host...)
	buf = append(append(buf, s.headers[s.hostAt:]...), '\n')
	buf = append(append(buf, s.names...), '\n')
	return hex.AppendEncode(buf, s.bodyHash[:])
}

// Describe returns the canonical request for logging. Call it after Verify has compared signatures. It omits the values
// of headers and query parameters, which may contain tokens or messages.
func (s *Signature) Describe(r *Request) string {
	hidden := Signature{names: s.names, bodyHash: s.bodyHash, headers: []byte("host:\n"), hostAt: len("host:")}
	query := canonicalQuery(s.query, func(p parameter) pair { return pair{name: escape(p.decoded.name)} })
	return string(hidden.appendCanonical(nil, r.Method, target{r.Host, r.Path, query}))
}

// readHeaders builds the canonical lines of the signed headers in s.headers.
func (s *Signature) readHeaders(r *Request, list *headerList) error {
	buf := s.headers
	for i, name := range list.names {
		buf = append(append(buf, name...), ':')
		switch name {
		case "host":
			s.hostAt = len(buf)
		case "content-length": // computed from the body, because a proxy that uses chunked encoding drops the header
			buf = strconv.AppendInt(buf, int64(r.bodyLength()), 10)
		default:
			values := r.Header.Values(list.keys[i])
			if len(values) == 0 {
				return incomplete("'" + name + "' is named as a SignedHeader, but it does not exist in the HTTP request.")
			}
			buf = appendValues(buf, values)
		}
		buf = append(buf, '\n')
	}
	s.headers = buf
	return nil
}

// appendValues appends a header's values, comma-separated and trimmed, with each run of spaces collapsed to one.
func appendValues(buf []byte, values [][]byte) []byte {
	for i, value := range values {
		if i > 0 {
			buf = append(buf, ',')
		}
		if hasExtraSpaces(value) {
			value = bytes.Join(bytes.FieldsFunc(value, func(c rune) bool { return c == ' ' || c == '\t' }), []byte(" "))
		}
		buf = append(buf, value...)
	}
	return buf
}

func hasExtraSpaces(value []byte) bool {
	if bytes.IndexByte(value, '\t') >= 0 {
		return true
	}
	first := bytes.IndexByte(value, ' ')
	return first == 0 || first > 0 && (value[len(value)-1] == ' ' || bytes.Contains(value[first:], []byte("  ")))
}

// cleanPath removes empty and dot segments from a path. botocore and the JavaScript SDK sign the cleaned path, whereas
// the Go SDK signs the path unchanged.
func cleanPath(raw string) string {
	clean := path.Clean("/" + raw)
	if strings.HasSuffix(raw, "/") && clean != "/" {
		return clean + "/"
	}
	return clean
}

type pair struct{ name, value string }

// parameter is a URL query parameter, both as sent and decoded.
type parameter struct{ sent, decoded pair }

// encoded returns the parameter in the encoding that the SigV4 specification requires.
func (p parameter) encoded() pair { return pair{escape(p.decoded.name), escape(p.decoded.value)} }

// asSent returns the parameter as it was sent, which is what botocore signs when it is given a complete URL.
func (p parameter) asSent() pair { return p.sent }

func parseQuery(query []byte) (parameters []parameter) {
	for rest := string(query); rest != ""; {
		var piece string
		if piece, rest, _ = strings.Cut(rest, "&"); piece != "" {
			name, value, _ := strings.Cut(piece, "=")
			parameters = append(parameters, parameter{pair{name, value}, pair{unescape(name), unescape(value)}})
		}
	}
	return parameters
}

func canonicalQuery(parameters []parameter, spell func(parameter) pair) string {
	var pairs []pair
	for _, p := range parameters {
		if p.decoded.name != signatureParameter {
			pairs = append(pairs, spell(p))
		}
	}
	slices.SortFunc(pairs, func(a, b pair) int { return cmp.Or(strings.Compare(a.name, b.name), strings.Compare(a.value, b.value)) })
	pieces := make([]string, len(pairs))
	for i, p := range pairs {
		pieces[i] = p.name + "=" + p.value
	}
	return strings.Join(pieces, "&")
}

// unescape decodes a query parameter's name or value. It returns malformed text unchanged.
func unescape(text string) string {
	if decoded, err := url.QueryUnescape(text); err == nil {
		return decoded
	}
	return text
}

func escape(text string) string { return string(appendEscaped(nil, []byte(text), "")) }

// appendEscaped percent-encodes all but the unreserved characters of RFC 3986 and those in keep.
func appendEscaped(buf, text []byte, keep string) []byte {
	const digits = "0123456789ABCDEF"
	for _, c := range text {
		switch {
		case 'a' <= c && c <= 'z', 'A' <= c && c <= 'Z', '0' <= c && c <= '9', c == '-', c == '_', c == '.', c == '~',
			strings.IndexByte(keep, c) >= 0:
			buf = append(buf, c)
		default:
			buf = append(buf, '%', digits[c>>4], digits[c&15])
		}
	}
	return buf
}
