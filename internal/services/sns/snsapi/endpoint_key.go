package snsapi

import (
	"cmp"
	"net/netip"
	"net/url"
	"path"
	"regexp"
	"strings"

	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
)

// normalForms returns the normalized spellings of an endpoint, for the condition key policy.NormalEndpoints.
func normalForms(settings *raftfsm.Settings, account string, protocol sns.Protocol, endpoint string) []string {
	switch protocol {
	case sns.SQS:
		return []string{settings.Partition.Normalize(endpoint)}
	case sns.Lambda:
		return awsapi.FunctionARNs(settings, cmp.Or(account, settings.Account), endpoint)
	case sns.HTTP, sns.HTTPS:
		if u, err := url.Parse(endpoint); err == nil {
			return []string{normalizeURL(u)}
		}
	case sns.Email, sns.EmailJSON:
		return []string{strings.ToLower(endpoint)}
	case sns.SMS:
		if number, ok := sns.PhoneNumber(endpoint); ok {
			return []string{number}
		}
	}
	return nil
}

var defaultPorts = map[string]string{"http": "80", "https": "443"}

// normalizeURL follows RFC 3986, section 6.2, and also drops the credentials and the fragment.
func normalizeURL(u *url.URL) string {
	host := strings.TrimSuffix(strings.ToLower(u.Hostname()), ".")
	if address, err := netip.ParseAddr(host); err == nil {
		if host = address.Unmap().String(); address.Unmap().Is6() {
			host = "[" + host + "]"
		}
	}
	if port := strings.TrimLeft(u.Port(), "0"); port != "" && port != defaultPorts[u.Scheme] {
		host += ":" + port
	}
	escaped := percentEncoded.ReplaceAllStringFunc(u.EscapedPath(), normalizeEscape)
	cleaned := path.Clean(cmp.Or(escaped, "/"))
	if cleaned != "/" && strings.HasSuffix(escaped, "/") {
		cleaned += "/"
	}
	if u.RawQuery != "" {
		cleaned += "?" + u.RawQuery
	}
	return u.Scheme + "://" + host + cleaned
}

var percentEncoded = regexp.MustCompile(`%[[:xdigit:]]{2}`)

// normalizeEscape decodes a percent-encoded unreserved character. Other escapes stay encoded: %2F is not a separator.
func normalizeEscape(escape string) string {
	if decoded, err := url.PathUnescape(escape); err == nil && url.QueryEscape(decoded) == decoded {
		return decoded
	}
	return strings.ToUpper(escape)
}
