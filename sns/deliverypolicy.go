package sns

import (
	"slices"
	"strings"

	"holdfast.internal/internal/pure/unicode15"
)

// The default parts of a delivery policy (AWS recording test_topic_delivery_policy_crud).
const (
	defaultRequestPolicy = `{"headerContentType":"text/plain; charset=UTF-8"}`
	defaultRetryPolicy   = `{"minDelayTarget":20,"maxDelayTarget":20,"numRetries":3,"numMaxDelayRetries":0,` +
		`"numNoDelayRetries":0,"numMinDelayRetries":0,"backoffFunction":"linear"}`
)

// HTTPPolicy selects the retry policy for an HTTP subscription when neither it nor its topic defines one.
type HTTPPolicy string

// The default retry policies.
const (
	HTTPPolicyAWS   HTTPPolicy = "aws"   // 3 retries, 20 s apart
	HTTPPolicyGuide HTTPPolicy = "guide" // 50 retries: the example of the SNS developer guide
)

func (p HTTPPolicy) retryPolicy() string {
	if p == HTTPPolicyGuide {
		return `{"minDelayTarget":1,"maxDelayTarget":60,"numRetries":50,"numMaxDelayRetries":35,` +
			`"numNoDelayRetries":3,"numMinDelayRetries":2,"backoffFunction":"exponential"}`
	}
	return defaultRetryPolicy
}

// canonicalTopicDeliveryPolicy validates a topic's DeliveryPolicy, and returns it as GetTopicAttributes shows it: with
// the given members, plus disableSubscriptionOverrides.
func canonicalTopicDeliveryPolicy(value string) (string, *Error) {
	document, ok := parseMembers(value)
	if !ok {
		return "", Invalid(ReasonDeliveryMalformed)
	}
	if name, ok := document.unexpected("http"); ok {
		return "", Invalid(ReasonDeliveryUnknownMember, name)
	}
	policy, ok := parseMembers(document.value("http"))
	if !ok {
		return "", Invalid(ReasonDeliveryNotAnObject, "http")
	}
	if name, ok := policy.unexpected("defaultHealthyRetryPolicy", "defaultSicklyRetryPolicy", "defaultThrottlePolicy",
		"defaultRequestPolicy", "disableSubscriptionOverrides"); ok {
		return "", Invalid(ReasonDeliveryUnknownMember, name)
	}
	const path = "http.default"
	if err := checkPolicies(policy, "default", path+"HealthyRetryPolicy", path+"ThrottlePolicy", path+"RequestPolicy"); err != nil {
		return "", err
	}
	var b strings.Builder
	b.WriteString(`{"http":{`)
	for _, name := range []string{"defaultHealthyRetryPolicy", "defaultThrottlePolicy"} {
		if text := policy.value(name); text != "" {
			b.WriteString(`"` + name + `":` + text + `,`)
		}
	}
	b.WriteString(`"disableSubscriptionOverrides":` + policy.or("disableSubscriptionOverrides", "false"))
	if text := policy.value("defaultRequestPolicy"); text != "" {
		b.WriteString(`,"defaultRequestPolicy":` + text)
	}
	b.WriteString(`}}`)
	return b.String(), nil
}

// effectiveTopicDeliveryPolicy fills in the defaults of a canonical topic delivery policy, which may be empty.
func effectiveTopicDeliveryPolicy(text string, fallback HTTPPolicy) string {
	policy := topicPolicyOf(text)
	retry := policy.or("defaultHealthyRetryPolicy", fallback.retryPolicy())
	throttle := ""
	if t := policy.value("defaultThrottlePolicy"); t != "" {
		throttle = `"defaultThrottlePolicy":` + t + `,`
	}
	return `{"http":{"defaultHealthyRetryPolicy":` + filledRetryPolicy(retry) + `,` + throttle +
		`"disableSubscriptionOverrides":` + policy.or("disableSubscriptionOverrides", "false") +
		`,"defaultRequestPolicy":` + policy.or("defaultRequestPolicy", defaultRequestPolicy) + `}}`
}

// topicPolicyOf returns the members of the "http" object in a canonical topic delivery policy.
func topicPolicyOf(text string) members {
	document, _ := parseMembers(text)
	policy, _ := parseMembers(document.value("http"))
	return policy
}

// subscriptionPolicies lists the members of a subscription's delivery policy, in output order.
var subscriptionPolicies = []string{"healthyRetryPolicy", "sicklyRetryPolicy", "throttlePolicy", "requestPolicy", "guaranteed"}

// canonicalSubscriptionDeliveryPolicy validates a subscription's DeliveryPolicy, and returns it as
// GetSubscriptionAttributes shows it: always with all five members.
func canonicalSubscriptionDeliveryPolicy(value string) (string, *Error) {
	policy, ok := parseMembers(value)
	if !ok {
		return "", Invalid(ReasonDeliveryMalformed)
	}
	if name, ok := policy.unexpected(subscriptionPolicies...); ok {
		return "", Invalid(ReasonDeliveryUnknownMember, name)
	}
	if err := checkPolicies(policy, "", "healthyRetryPolicy", "throttlePolicy", "requestPolicy"); err != nil {
		return "", err
	}
	retry := "null"
	if raw := policy.value("healthyRetryPolicy"); raw != "" {
		retry = filledRetryPolicy(raw)
	}
	return `{"healthyRetryPolicy":` + retry + `,"sicklyRetryPolicy":null,"throttlePolicy":` + policy.or("throttlePolicy", "null") +
		`,"requestPolicy":` + policy.or("requestPolicy", "null") + `,"guaranteed":false}`, nil
}

// effectiveSubscriptionDeliveryPolicy returns the delivery policy that applies to a subscription. Each member comes
// from the subscription, else the topic, else the defaults. If the topic disables overrides, the subscription's are
// ignored.
func effectiveSubscriptionDeliveryPolicy(own, topicText string, fallback HTTPPolicy) string {
	policy, _ := parseMembers(own)
	topic := topicPolicyOf(topicText)
	if topic.value("disableSubscriptionOverrides") == "true" {
		policy = nil
	}
	retry := policy.value("healthyRetryPolicy")
	if retry == "" {
		retry = topic.or("defaultHealthyRetryPolicy", fallback.retryPolicy())
	}
	return `{"healthyRetryPolicy":` + filledRetryPolicy(retry) +
		`,"sicklyRetryPolicy":null,"throttlePolicy":` + policy.or("throttlePolicy", topic.or("defaultThrottlePolicy", "null")) +
		`,"requestPolicy":` + policy.or("requestPolicy", topic.or("defaultRequestPolicy", defaultRequestPolicy)) + `,"guaranteed":false}`
}

// filledRetryPolicy returns a retry policy with defaults for its missing members.
func filledRetryPolicy(raw string) string {
	policy, _ := parseMembers(raw)
	if policy == nil {
		return defaultRetryPolicy
	}
	return `{"minDelayTarget":` + policy.or("minDelayTarget", "20") + `,"maxDelayTarget":` + policy.or("maxDelayTarget", "20") +
		`,"numRetries":` + policy.or("numRetries", "3") + `,"numMaxDelayRetries":` + policy.or("numMaxDelayRetries", "0") +
		`,"numNoDelayRetries":` + policy.or("numNoDelayRetries", "0") + `,"numMinDelayRetries":` + policy.or("numMinDelayRetries", "0") +
		`,"backoffFunction":` + policy.or("backoffFunction", `"linear"`) + `}`
}

// checkPolicies validates the retry, throttle and request policies in the delivery policy of a topic or subscription. A
// topic's member names have a prefix: "default" turns throttlePolicy into defaultThrottlePolicy.
func checkPolicies(policy members, prefix, retryPath, throttlePath, requestPath string) *Error {
	name := func(s string) string {
		if prefix == "" {
			return s
		}
		return prefix + unicode15.ToUpper(s[:1]) + s[1:]
	}
	if raw := policy.value(name("healthyRetryPolicy")); raw != "" {
		if err := checkRetryPolicy(raw, retryPath); err != nil {
			return err
		}
	}
	if raw := policy.value(name("throttlePolicy")); raw != "" {
		throttle, ok := parseMembers(raw)
		if n, isNumber := throttle.number("maxReceivesPerSecond", 1); !ok || !isNumber || n < 1 {
			return Invalid(ReasonDeliveryTooSmall, throttlePath, "maxReceivesPerSecond", 1)
		}
	}
	if raw := policy.value(name("requestPolicy")); raw != "" {
		request, ok := parseMembers(raw)
		_, other := request.unexpected("headerContentType")
		if _, isText := plain(request.value("headerContentType")); !ok || other || !isText {
			return Invalid(ReasonDeliveryContentType, requestPath)
		}
	}
	if text := policy.value("disableSubscriptionOverrides"); text != "" && text != "true" && text != "false" {
		return Invalid(ReasonDeliveryOverrides)
	}
	return nil
}

// maxRetryTime is the maximum sum of all delays in a retry policy, in seconds.
const maxRetryTime = 3600

// checkRetryPolicy checks the bounds of a retry policy (SNS developer guide, "Message
// delivery retries"; AWS recording test_topic_delivery_policy_crud).
func checkRetryPolicy(raw string, path string) *Error {
	policy, ok := parseMembers(raw)
	if !ok {
		return Invalid(ReasonDeliveryNotAnObject, path)
	}
	if name, ok := policy.unexpected("minDelayTarget", "maxDelayTarget", "numRetries", "numNoDelayRetries", "numMinDelayRetries",
		"numMaxDelayRetries", "backoffFunction"); ok {
		return Invalid(ReasonDeliveryUnknownMember, name)
	}
	var n [6]int
	for i, f := range []struct {
		name               string
		least, most, usual int
	}{
		{"minDelayTarget", 1, maxRetryTime, 20},
		{"maxDelayTarget", 1, maxRetryTime, 20},
		{"numRetries", 0, 100, 3},
		{"numNoDelayRetries", 0, 100, 0},
		{"numMinDelayRetries", 0, 100, 0},
		{"numMaxDelayRetries", 0, 100, 0},
	} {
		var isNumber bool
		n[i], isNumber = policy.number(f.name, f.usual)
		switch {
		case i < 3 && policy.value(f.name) == "":
			return Invalid(ReasonDeliveryMissingMember, path, f.name)
		case !isNumber:
			return Invalid(ReasonDeliveryNotAnInteger, path, f.name)
		case n[i] < f.least:
			return Invalid(ReasonDeliveryTooSmall, path, f.name, f.least)
		case n[i] > f.most:
			return Invalid(ReasonDeliveryTooLarge, path, f.name, f.most)
		}
	}
	least, most, retries, none, short, long := n[0], n[1], n[2], n[3], n[4], n[5]
	backoff := retries - none - short - long
	switch {
	case most < least:
		return Invalid(ReasonDeliveryDelayOrder, path)
	case backoff < 0:
		return Invalid(ReasonDeliveryTooFewRetries, path)
	}
	curve, _ := plain(policy.or("backoffFunction", `"linear"`))
	if !slices.Contains([]string{"linear", "arithmetic", "geometric", "exponential"}, curve) {
		return Invalid(ReasonDeliveryBackoff, path)
	}
	// Every backoff curve lies between the minimum and maximum delay. A linear estimate is close enough to detect the
	// policies that AWS rejects as too long.
	if short*least+long*most+backoff*(least+most)/2 > maxRetryTime {
		return Invalid(ReasonDeliveryRetryTime, path)
	}
	return nil
}
