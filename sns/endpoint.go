package sns

import (
	"strings"

	"holdfast.internal/internal/pure/arns"
)

// ValidateEndpoint validates the protocol and endpoint of a subscription. It rejects endpoints that Holdfast cannot
// deliver to, so that messages are not accepted and then dropped. A queue does not have to exist.
func ValidateEndpoint(topic TopicKey, p Protocol, endpoint string) *Error {
	if IsFIFO(topic.Name) && p != SQS {
		return Invalid(ReasonProtocolOnFIFO, p.String())
	}
	switch p {
	case HTTP, HTTPS:
		if !strings.HasPrefix(endpoint, p.String()+"://") {
			return Invalid(ReasonEndpointScheme)
		}
		if len(endpoint) > maxURL || !validURL(endpoint[len(p.String()+"://"):]) {
			return Invalid(ReasonBadURL)
		}
	case Email, EmailJSON:
		if !validEmail(endpoint) {
			return Invalid(ReasonBadEmail)
		}
	case SQS:
		return validateQueue(topic, endpoint)
	case SMS:
		if _, ok := PhoneNumber(endpoint); !ok {
			return Invalid(ReasonBadSMSEndpoint, endpoint)
		}
	case Application:
		return validateApplication(endpoint)
	case Lambda:
		if _, ok := FunctionName(endpoint); !ok {
			return Invalid(ReasonBadFunctionARN)
		}
	case Firehose:
		return Invalid(ReasonProtocolUnsupported, p)
	default:
		return UnknownProtocol("")
	}
	return nil
}

// UnknownProtocol returns the error for an unknown protocol name.
func UnknownProtocol(name string) *Error {
	return Invalid(ReasonUnknownProtocol, name)
}

// validateQueue rejects an endpoint that is not a queue ARN, and a FIFO queue for a standard topic. For the latter,
// AWS's message contains "Invalid parameter" twice (AWS recording test_validations_for_fifo).
func validateQueue(topic TopicKey, endpoint string) *Error {
	queue, ok := queueOf(endpoint)
	if !ok || !isQueueName(queue.Name) {
		return Invalid(ReasonBadQueueARN)
	}
	if IsFIFO(queue.Name) && !IsFIFO(topic.Name) {
		return Invalid(ReasonFIFOQueueOnStandard)
	}
	return nil
}

// MaskedEndpoint returns an endpoint for display, with any password in its URL masked (SNS developer guide, "Fanout to
// HTTP/S endpoints").
func MaskedEndpoint(p Protocol, endpoint string) string {
	from, to, ok := password(p, endpoint)
	if !ok {
		return endpoint
	}
	return endpoint[:from] + "****" + endpoint[to:]
}

// password locates the password in a URL endpoint. If ok is true, the password is endpoint[from:to].
func password(p Protocol, endpoint string) (from, to int, ok bool) {
	begin := strings.Index(endpoint, "://") + len("://")
	if p != HTTP && p != HTTPS || begin < len("://") {
		return 0, 0, false
	}
	authority := endpoint[begin:]
	if end := strings.IndexAny(authority, "/?#"); end >= 0 {
		authority = authority[:end]
	}
	at := strings.LastIndexByte(authority, '@')
	if at < 0 {
		return 0, 0, false
	}
	colon := strings.IndexByte(authority[:at], ':')
	return begin + colon + 1, begin + at, colon >= 0
}

func validEmail(address string) bool {
	name, host, ok := strings.Cut(address, "@")
	return ok && name != "" && len(address) <= 256 && strings.Contains(host, ".") && !strings.Contains(host, "@") &&
		host[0] != '.' && host[len(host)-1] != '.' && !strings.ContainsAny(address, " <>\t\r\n")
}

func validateApplication(endpoint string) *Error {
	a, ok := arns.Parse(endpoint)
	if !ok || a.Service != "sns" || !strings.HasPrefix(a.Resource, "endpoint/") {
		return Invalid(ReasonBadApplicationARN, endpoint)
	}
	return Invalid(ReasonNoSuchApplication, endpoint)
}

// PhoneNumber validates a phone number and returns it without separators (AWS recordings test_subscribe_sms_endpoint,
// test_subscribe_invalid_sms).
func PhoneNumber(text string) (number string, ok bool) {
	digits := make([]byte, 0, len(text))
	separated := true // a separator must not come first or follow another separator
	for i := 0; i < len(text); i++ {
		c := text[i]
		switch {
		case c >= '0' && c <= '9':
			digits, separated = append(digits, c), false
		case c == '+' && i == 0:
			digits = append(digits, c)
		case strings.IndexByte("./-", c) >= 0 && !separated:
			separated = true
		default:
			return "", false
		}
	}
	number = string(digits)
	bare := strings.TrimPrefix(number, "+")
	return number, !separated && len(bare) >= 2 && len(bare) <= 15 && bare[0] != '0'
}
