// Package redact removes secrets and personal data from endpoints and panics, for logs, findings and audit events.
package redact

import (
	"fmt"
	"net/url"
	"regexp"
	"runtime"
	"strings"

	"holdfast.internal/internal/pure/arns"
)

// Mask is the placeholder for redacted text.
const Mask = "****"

// Endpoint returns an ARN unchanged, and only the scheme and host of a URL, because webhooks keep their secret in the
// path or query. It returns Mask for an email address or phone number, and for a URL with an @ after the host, because
// the apparent host may then contain the start of a password.
func Endpoint(endpoint string) string {
	if _, ok := arns.Parse(endpoint); ok {
		return endpoint
	}
	u, err := url.Parse(endpoint)
	if err != nil || u.Host == "" || strings.Contains(u.Path+u.RawQuery+u.Fragment, "@") {
		return Mask
	}
	return u.Scheme + "://" + u.Host
}

var (
	urlInText = regexp.MustCompile(`(?i)(?:https?|smtps?)://[^\s"\x00]*[^\s"\x00:,;.')]`)
	// maskedUser matches the user info of a URL whose password is already masked, as in settings.
	maskedUser = regexp.MustCompile(`://[^/:@]*:\*{4}@`)
	// nextInList matches the start of the next item in a list such as a=URL,b=URL. Other commas belong to the URL.
	nextInList = regexp.MustCompile(`(?i),[\w.-]+=https?://`)
)

// URLs reduces each URL in a text to its scheme and host, followed by Mask if anything was removed.
func URLs(text string) string {
	if !strings.Contains(text, "://") {
		return text
	}
	text = urlInText.ReplaceAllStringFunc(nextInList.ReplaceAllString(text, "\x00$0"), func(whole string) string {
		switch short := Endpoint(whole); short {
		case Mask:
			return Mask
		case strings.TrimSuffix(maskedUser.ReplaceAllString(whole, "://"), "/"):
			return whole
		default:
			return short + "/" + Mask
		}
	})
	return strings.ReplaceAll(text, "\x00", "")
}

// PublicError marks an error as free of secrets and message content, for use as the value of a panic.
type PublicError struct{ Err error }

func (p PublicError) Error() string { return p.Err.Error() }
func (p PublicError) Unwrap() error { return p.Err }

// Panic describes the value of a panic. A runtime error holds only types and numbers. Any other value
// but PublicError can hold message content, so only its type is kept; the stack shows where it came from.
func Panic(value any) string {
	switch value.(type) {
	case runtime.Error, PublicError:
		return fmt.Sprint(value)
	}
	return fmt.Sprintf("%s (%T)", Mask, value)
}
