package sns

import (
	"strconv"
	"strings"
)

// validURL reports whether rest, the part of an endpoint after the scheme, can be used in an HTTP request. Unlike AWS,
// it allows underscores in the host, because container host names have them.
func validURL(rest string) bool {
	if strings.ContainsFunc(rest, func(r rune) bool { return r <= ' ' || r == 0x7f }) {
		return false
	}
	rest, fragment, _ := strings.Cut(rest, "#")
	rest, _, _ = strings.Cut(rest, "?")
	authority, _, _ := strings.Cut(rest, "/")
	at := strings.LastIndexByte(authority, '@')
	user, host := authority[:at+1], authority[at+1:]
	return validEscapes(rest) && validEscapes(fragment) && consistsOf(user, "-._~!$&'()*+,;=:%@") && validHost(host)
}

// validHost validates a host name or IP address with an optional port.
func validHost(host string) bool {
	if colon := strings.LastIndexByte(host, ':'); colon > strings.LastIndexByte(host, ']') {
		port := host[colon+1:]
		if n, err := strconv.ParseUint(port, 10, 16); port != "" && (err != nil || n == 0) {
			return false
		}
		host = host[:colon]
	}
	if literal, ok := strings.CutPrefix(host, "["); ok {
		literal, closed := strings.CutSuffix(literal, "]")
		last := strings.LastIndexByte(literal, ':') + 1
		if _, dotted := parseV4(literal[last:]); dotted {
			literal = literal[:last] + "0:0" // an embedded IPv4 address counts as two groups
		}
		_, valid := parseV6(literal)
		return closed && valid
	}
	return host != "" && consistsOf(host, ".-_")
}

// validEscapes reports whether two hexadecimal digits follow each percent sign.
func validEscapes(text string) bool {
	for _, after := range strings.Split(text, "%")[1:] {
		if len(after) < 2 || strings.Trim(after[:2], hexDigits+"ABCDEF") != "" {
			return false
		}
	}
	return true
}

// consistsOf reports whether text contains only ASCII letters, digits and the characters in marks.
func consistsOf(text, marks string) bool {
	return !strings.ContainsFunc(text, func(r rune) bool { return !isAlphanumeric(r) && !strings.ContainsRune(marks, r) })
}
