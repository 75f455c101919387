package words

import (
	"fmt"
	"strings"

	"holdfast.internal/sns"
)

// SNS returns the client-facing message for an SNS error. e.Where supplies the placeholders {attributes}, {document}
// and {position}. The position, if any, is appended to every message, so a template that also contains {position}
// prints it twice, as AWS does (AWS recording test_sns_filter_policy).
func SNS(e *sns.Error) string {
	text, ok := snsTexts[e.Reason]
	if !ok {
		return unknown(string(e.Reason), e.Args)
	}
	named := map[string]string{"document": string(e.Where.Document), "position": positionOf(e)}
	if e.Where.Attributes { // AWS recording test_create_subscriptions_with_attributes
		named["attributes"] = "Attributes Reason: "
	}
	text = fill(text+"{position}", e.Args, named)
	if e.Bounded && len(text) > sns.MaxArg { // cut here, so that no text follows an argument that may have been truncated
		return strings.ToValidUTF8(text[:sns.MaxArg], "")
	}
	return text
}

// positionOf formats the line and column of an error, or returns "" if it has none.
func positionOf(e *sns.Error) string {
	if e.Where.Column <= 0 {
		return ""
	}
	return fmt.Sprintf(position, e.Where.Line, e.Where.Column)
}

// Violations returns the message of a ValidationError, which lists all the violations found.
func Violations(found []*sns.Error) string {
	texts := make([]string, len(found))
	for i, e := range found {
		texts[i] = SNS(e)
	}
	return JoinViolations(texts)
}

// JoinViolations is like Violations, but takes formatted messages from any service.
func JoinViolations(texts []string) string {
	if len(texts) == 1 {
		return "1 validation error detected: " + texts[0]
	}
	return fmt.Sprintf("%d validation errors detected: %s", len(texts), strings.Join(texts, "; "))
}

const position = "\n at [Source: REDACTED (`StreamReadFeature.INCLUDE_SOURCE_IN_LOCATION` disabled); line: %d, column: %d]"

// Prefixes that several messages share.
const (
	invalid    = "Invalid parameter: {attributes}"
	delivery   = invalid + "DeliveryPolicy: "
	filter     = invalid + "FilterPolicy: "
	syntax     = invalid + "{document}: failed to parse JSON. "
	unexpected = syntax + "Unexpected character ('{0}' (code {1}))"
)

var snsTexts = map[sns.Reason]string{
	// Errors that any request can cause.
	sns.ReasonBadParameter:     invalid + "{0}",
	sns.ReasonMissingParameter: invalid + "{0} Reason: no value for required parameter",
	sns.ReasonShortARN:         invalid + "{0} Reason: An ARN must have at least 6 elements, not {1}",
	sns.ReasonMemberTooLong:    "Value '{0}' at '{1}' failed to satisfy constraint: Member must have length less than or equal to {2}",
	sns.ReasonMemberEmpty:      "Value '' at '{0}' failed to satisfy constraint: Member must have length greater than or equal to 1",
	sns.ReasonMemberMissing:    "Value null at '{0}' failed to satisfy constraint: Member must not be null",
	sns.ReasonUnsigned:         "Request is missing Authentication Token",
	sns.ReasonNotAuthorized:    "User: {0} is not authorized to perform: SNS:{1} on resource: {2} because no resource-based policy allows the SNS:{1} action",
	sns.ReasonThrottled:        "Rate exceeded",
	sns.ReasonPanicked:         "We encountered an internal error. Please try again.",

	// Topics and their tags.
	sns.ReasonNoSuchTopic:       "Topic does not exist",
	sns.ReasonNoSuchResource:    "Resource does not exist",
	sns.ReasonBadTopicName:      invalid + "Topic Name",
	sns.ReasonTopicExists:       invalid + "Topic already exists with different attributes",
	sns.ReasonTopicHasOtherTags: invalid + "Tags Reason: Topic already exists with different tags",
	sns.ReasonTopicDamaged:      "The topic was damaged by an internal error. It can be inspected and deleted.",
	sns.ReasonTagKeyRepeated:    invalid + "Duplicated keys are not allowed.",
	sns.ReasonTagCharacters:     invalid + "Tags Reason: The given tag(s) contain invalid characters",
	sns.ReasonTagKeyReserved:    invalid + "Tags Reason: keys that begin with aws: are reserved",
	sns.ReasonTooManyTopics:     "Account {0} has reached its quota of topics, which is {1}",
	sns.ReasonAccountFull:       "Account {0} has reached its storage quota of {1} messages, so nothing was published. Consume or purge messages.",
	sns.ReasonQueueFull:         "The subscribed queue {0}/{1} has reached its storage quota, so nothing was published. Consume or purge it.",
	sns.ReasonForeignQueueFull:  "A subscribed queue outside account {0} has reached a storage quota, so nothing was published. The topic's owner can unsubscribe it.",
	sns.ReasonTooManyTags:       "Could not complete request: tag quota of per resource exceeded",

	// The attributes of topics and subscriptions.
	sns.ReasonNotABoolean:                invalid + "{0}: Invalid value [{1}]. Must be true or false.",
	sns.ReasonNotAChoice:                 invalid + "{0}: Invalid value [{1}]. Must be {2} or {3}.",
	sns.ReasonUnknownAttribute:           invalid + "Unknown attribute {0}",
	sns.ReasonValueTooLong:               invalid + "{0}: must be at most {1} characters long",
	sns.ReasonSampleRateRange:            invalid + "{0}: {1} value provided is not an integer between 0-100",
	sns.ReasonMaximumSizeRange:           invalid + "MaximumMessageSize: must be an integer between 1024 and 1048576",
	sns.ReasonSizeLimitedBySubscriptions: invalid + "MaximumMessageSize Reason: above 262144, at most 100 subscriptions of sqs, lambda and firehose are allowed",
	sns.ReasonDocumentMalformed:          invalid + "{0}: Unable to parse JSON",
	sns.ReasonArchiveNeedsRetention:      invalid + "ArchivePolicy: JSON is missing required fields",
	sns.ReasonArchiveRetentionRange:      invalid + "ArchivePolicy: MessageRetentionPeriod value is invalid",
	sns.ReasonTopicHasArchive:            "Invalid state: Cannot delete a topic with an ArchivePolicy",
	sns.ReasonReplayPointType:            invalid + "ReplayPolicy: Invalid PointType",
	sns.ReasonReplayUnknownMember:        invalid + "ReplayPolicy: Unexpected JSON member: {0}",
	sns.ReasonReplayPoint:                invalid + "ReplayPolicy: Invalid {0} value",
	sns.ReasonReplayPending:              invalid + "ReplayPolicy: Subscription is pending confirmation",
	sns.ReasonReplayNeedsArchive:         invalid + "ReplayPolicy: Topic does not have an ArchivePolicy",
	sns.ReasonTooManyReplays:             "Replay limit exceeded: at most {0} replays can run at a time",
	sns.ReasonRawUnsupported:             invalid + "Delivery protocol [{0}] does not support raw message delivery.",
	sns.ReasonProtectionOnFIFO:           invalid + "DataProtectionPolicy Reason: Only standard topics have data protection policies",
	sns.ReasonProtectionMalformed:        invalid + "DataProtectionPolicy Reason: Policy is not valid",
	sns.ReasonProtectionDirection:        invalid + "DataProtectionPolicy Reason: Statement DataDirection must be either Inbound or Outbound",

	// Access policies.
	sns.ReasonPolicyEmpty:       invalid + "Policy is empty",
	sns.ReasonPolicyMalformed:   invalid + "Policy Error: null",
	sns.ReasonPolicyTooLong:     invalid + "Policy Error: policy is longer than {0} bytes",
	sns.ReasonPolicyValue:       invalid + "Policy Error: {0}",
	sns.ReasonBadPrincipal:      invalid + "Policy Error: PrincipalNotFound",
	sns.ReasonTooManyStatements: invalid + "Policy Error: policy has more than {0} statements",
	sns.ReasonTooManyPrincipals: invalid + "Policy Error: policy has more than {0} principals",
	sns.ReasonNotOneResource:    invalid + "Policy statement must apply to a single resource!",
	sns.ReasonRepeatedSid:       invalid + "Every policy statement must have a unique ID",
	sns.ReasonActionOutOfScope:  invalid + "Policy statement action out of service scope!",
	sns.ReasonLabelExists:       invalid + "Statement already exists",
	sns.ReasonBadAccount:        invalid + "A provided account ID is not valid",

	// Subscriptions.
	sns.ReasonNoSuchSubscription:         "Subscription does not exist",
	sns.ReasonSubscriptionExists:         invalid + "Subscription already exists with different attributes",
	sns.ReasonTooManySubscriptions:       "Subscription limit exceeded",
	sns.ReasonSubscriptionsLimitedBySize: invalid + "Endpoint Reason: the topic's MaximumMessageSize allows at most 100 subscriptions of sqs, lambda and firehose",
	sns.ReasonMalformedToken:             "Invalid token",
	sns.ReasonAlreadyConfirmed:           "Subscription already confirmed",
	sns.ReasonUnsubscribePending:         invalid + "SubscriptionArn Reason: Cannot unsubscribe a subscription that is pending confirmation",
	sns.ReasonUnsubscribeUnsigned:        "Unsubscribe requires authentication",

	// Lambda functions, pending deliveries and redrives.
	sns.ReasonBadFunctionARN:    invalid + "Lambda endpoint ARN",
	sns.ReasonForeignFunction:   invalid + "Endpoint Reason: the function must be in the subscriber's account, {0}",
	sns.ReasonUnknownFunction:   invalid + "Endpoint Reason: Holdfast has no URL for the function {0}; the operator must run holdfast function bind NAME URL",
	sns.ReasonNoSuchJob:         "Pending delivery does not exist",
	sns.ReasonProtocolHasNoJobs: invalid + "{0} subscriptions have no pending deliveries",
	sns.ReasonTargetHasNoJobs:   invalid + "only a target that is a function has pending deliveries; to stop other deliveries, disable the rule or schedule",
	sns.ReasonNoRedrive:         invalid + "no redrive is running",
	sns.ReasonRedriveFromLive:   invalid + "the former subscription still exists; unsubscribe it first",
	sns.ReasonRedrivePending:    invalid + "the subscription is pending confirmation",
	sns.ReasonNoDeadLetterQueue: invalid + "no dead-letter queue is configured, or the queue does not exist",
	sns.ReasonTooManyRedrives:   invalid + "{0} redrives are already running",

	// Endpoints.
	sns.ReasonUnknownProtocol:     invalid + "Amazon SNS does not support this protocol string: {0}",
	sns.ReasonProtocolUnsupported: invalid + "Endpoint Reason: deliveries to {0} are not supported by Holdfast",
	sns.ReasonProtocolOnFIFO:      invalid + "Invalid protocol type: {0}",
	sns.ReasonEndpointScheme:      invalid + "Endpoint must match the specified protocol",
	sns.ReasonBadURL:              invalid + "Unreachable Endpoint",
	sns.ReasonBadEmail:            invalid + "Email address",
	sns.ReasonBadSMSEndpoint:      "Invalid SMS endpoint: {0}",
	sns.ReasonBadQueueARN:         invalid + "SQS endpoint ARN",
	sns.ReasonFIFOQueueOnStandard: invalid + "Invalid parameter: Endpoint Reason: FIFO SQS Queues can not be subscribed to standard SNS topics",
	sns.ReasonBadApplicationARN:   invalid + "Application endpoint arn invalid:{0}",
	sns.ReasonNoSuchApplication:   invalid + "Endpoint Reason: Endpoint does not exist for endpoint arn{0}",

	// Redrive policies.
	sns.ReasonRedriveTooLong:       invalid + "RedrivePolicy: must be at most {0} bytes long",
	sns.ReasonRedriveMalformed:     invalid + "RedrivePolicy: invalid JSON.",
	sns.ReasonRedriveUnknownMember: invalid + "RedrivePolicy: invalid JSON. Attribute {0} is unknown.",
	sns.ReasonRedriveBadARN:        invalid + "RedrivePolicy: deadLetterTargetArn is an invalid arn",
	sns.ReasonRedriveNeedsFIFO:     invalid + "RedrivePolicy: must use a FIFO queue as DLQ for a FIFO Subscription to a FIFO Topic.",
	sns.ReasonRedriveNeedsStandard: invalid + "RedrivePolicy: must use a standard queue as DLQ for a Subscription to a standard Topic.",

	// Delivery policies.
	sns.ReasonDeliveryProtocol:      delivery + "protocol {0} does not support a delivery policy",
	sns.ReasonDeliveryMalformed:     delivery + "failed to parse JSON.",
	sns.ReasonDeliveryUnknownMember: delivery + "Unexpected JSON member: {0}",
	sns.ReasonDeliveryMissingMember: delivery + "{0}.{1} must be specified",
	sns.ReasonDeliveryNotAnObject:   delivery + "{0} must be an object",
	sns.ReasonDeliveryNotAnInteger:  delivery + "{0}.{1} must be an integer",
	sns.ReasonDeliveryTooSmall:      delivery + "{0}.{1} must be greater than or equal to {2}",
	sns.ReasonDeliveryTooLarge:      delivery + "{0}.{1} must be less than or equal to {2}",
	sns.ReasonDeliveryContentType:   delivery + "{0}.headerContentType is invalid",
	sns.ReasonDeliveryOverrides:     delivery + "http.disableSubscriptionOverrides must be a boolean",
	sns.ReasonDeliveryDelayOrder:    delivery + "{0}.maxDelayTarget must be greater than or equal to minDelayTarget",
	sns.ReasonDeliveryTooFewRetries: delivery + "{0}.numRetries must be greater than or equal to total of numMinDelayRetries, numNoDelayRetries and numMaxDelayRetries",
	sns.ReasonDeliveryBackoff:       delivery + "{0}.backoffFunction must be one of linear, arithmetic, geometric, exponential",
	sns.ReasonDeliveryRetryTime:     delivery + "{0}: Total policy retry time cannot be greater than 3600 seconds",

	// Filter policies.
	sns.ReasonBadFilterScope:    invalid + "FilterPolicyScope: Invalid value [{0}]. Please use either MessageBody or MessageAttributes",
	sns.ReasonTooManyFilters:    "Filter policy limit exceeded for topic",
	sns.ReasonFilterTooLong:     filter + "Filter policy is too long",
	sns.ReasonFilterTooComplex:  filter + "Filter policy is too complex",
	sns.ReasonFilterTooManyKeys: filter + "Filter policy can not have more than 5 keys",
	sns.ReasonFilterNested:      "Invalid parameter: Filter policy scope MessageAttributes does not support nested filter policy",
	sns.ReasonFilterNotAnObject: filter + "Filter is not an object",
	sns.ReasonFilterEmptyObject: filter + "Empty objects are not allowed",
	sns.ReasonFilterEmptyArray:  filter + "Empty arrays are not allowed",
	sns.ReasonFilterBadMember:   filter + `"{0}" must be an object or an array`,
	sns.ReasonFilterBadValue:    filter + "Match value must be String, number, true, false, or null",

	// The operators of filter policies.
	sns.ReasonNoOperator:            filter + "Match expression name not found",
	sns.ReasonUnknownOperator:       filter + "Unrecognized match type {0}",
	sns.ReasonTwoOperators:          filter + "Only one key allowed in match expression",
	sns.ReasonNoNestedOperator:      filter + "{0} expression name not found",
	sns.ReasonUnknownNestedOperator: filter + "Unsupported {0} pattern: {1}",
	sns.ReasonPatternNotAString:     filter + "{0} match pattern must be a string",
	sns.ReasonExistsNotABoolean:     filter + "exists match pattern must be either true or false.",
	sns.ReasonWildcardDoubleStar:    filter + "Consecutive wildcard characters at pos {0}",
	sns.ReasonWildcardEscape:        filter + "Invalid escape character at pos {0}",
	sns.ReasonCIDRSlash:             filter + "Malformed CIDR, one '/' required",
	sns.ReasonCIDRMaskNotAnInteger:  filter + "Malformed CIDR, mask bits must be an integer",
	sns.ReasonCIDRMaskNegative:      filter + "Malformed CIDR, mask bits must not be negative",
	sns.ReasonCIDRBadAddress:        filter + "Invalid IP address: {0}",
	sns.ReasonCIDRNotAnAddress:      filter + "Nonstandard IP address: {0}",
	sns.ReasonCIDRMaskV4:            filter + "IPv4 mask bits must be < 32",
	sns.ReasonCIDRMaskV6:            filter + "IPv6 mask bits must be < 128",
	sns.ReasonNumericNotAnArray:     filter + "Value of numeric must be an array.",
	sns.ReasonNumericBadMember:      filter + "Invalid member in numeric match: {0}",
	sns.ReasonTooManyElements:       filter + "Too many elements in numeric expression",
	sns.ReasonNumericOperator:       filter + "Unrecognized numeric range operator: {0}",
	sns.ReasonNumericNotANumber:     filter + "Value of {0} must be numeric",
	sns.ReasonNumericInexact:        filter + "Cannot compare number : {0}",
	sns.ReasonRangeBadMember:        filter + "Bad value in numeric range: {0}",
	sns.ReasonRangeOperator:         filter + "Bad numeric range operator: {0}",
	sns.ReasonRangeTooManyTerms:     filter + "Too many terms in numeric range expression",
	sns.ReasonRangeEmpty:            filter + "Bottom must be less than top",
	sns.ReasonAnythingButValue:      filter + "Value of anything-but must be an array or single string/number value.",
	sns.ReasonAnythingButListValue:  filter + "Inside anything but list, start|null|boolean is not supported.{position}",
	sns.ReasonAnythingButMixed:      filter + "Inside anything but list, either all values are number or string, mixed type is not supported",
	sns.ReasonAnythingButNoOperator: filter + "Anything-But expression name not found",
	sns.ReasonAnythingButAffix:      filter + "prefix/suffix match pattern must be a string",
	sns.ReasonAnythingButEmptyAffix: filter + "Null prefix/suffix not allowed",
	sns.ReasonAnythingButIgnoreCase: filter + "Inside anything-but/equals-ignore-case list, number|start|null|boolean is not supported.",

	sns.ReasonEventPatternTooLong:  "Event pattern is not valid. Reason: Pattern is longer than {0} characters",
	sns.ReasonEventPatternKeys:     "Event pattern is not valid. Reason: Pattern has more than {0} keys or {1} levels",
	sns.ReasonEventPatternBranches: "Event pattern is not valid. Reason: Pattern has more than {0} combinations of $or and exists: false",
	sns.ReasonEventPatternStars:    "Event pattern is not valid. Reason: A value has more than {0} wildcard characters",

	sns.ReasonEventPatternNestedAffix: filter + "prefix/suffix match pattern must be a string",

	// The syntax of JSON.
	sns.ReasonJSONNoColon:          unexpected + ": was expecting a colon to separate field name and value",
	sns.ReasonJSONNoName:           unexpected + ": was expecting double-quote to start field name",
	sns.ReasonJSONNoValue:          unexpected + ": expected a valid value (JSON String, Number, Array, Object or token 'null', 'true' or 'false')",
	sns.ReasonJSONNoCommaInObject:  unexpected + ": was expecting comma to separate Object entries",
	sns.ReasonJSONNoCommaInArray:   unexpected + ": was expecting comma to separate Array entries",
	sns.ReasonJSONUnknownToken:     syntax + "Unrecognized token '{0}': was expecting (JSON String, Number, Array, Object or token 'null', 'true' or 'false')",
	sns.ReasonJSONTrailing:         syntax + "Trailing token found after value",
	sns.ReasonJSONTooDeep:          syntax + "Document nesting depth ({0}) exceeds the maximum allowed ({1}, from `StreamReadConstraints.getMaxNestingDepth()`)",
	sns.ReasonJSONControlCharacter: syntax + "Illegal unquoted character ((CTRL-CHAR, code {0})): has to be escaped using backslash to be included in string value",
	sns.ReasonJSONBadEscape:        syntax + "Unrecognized character escape '{0}' (code {1})",
	sns.ReasonJSONNoHexDigit:       unexpected + ": expected a hex-digit for character escape sequence",
	sns.ReasonJSONNoDigit:          unexpected + " in numeric value: expected digit (0-9) to follow minus sign, for valid numeric value",
	sns.ReasonJSONLeadingZero:      syntax + "Invalid numeric value: Leading zeroes not allowed",
	sns.ReasonJSONNoFraction:       unexpected + " in numeric value: Decimal point not followed by a digit",
	sns.ReasonJSONNoExponent:       unexpected + " in numeric value: Exponent indicator not followed by a digit",
	sns.ReasonJSONUnclosed:         syntax + "Unexpected end-of-input: expected close marker for {0}",
	sns.ReasonJSONEndsInName:       syntax + "Unexpected end-of-input in field name",
	sns.ReasonJSONEndsInString:     syntax + "Unexpected end-of-input: was expecting closing quote for a string value",
	sns.ReasonJSONEndsInEscape:     syntax + "Unexpected end-of-input in character escape sequence",
	sns.ReasonJSONEndsInNumber:     syntax + "Unexpected end-of-input in numeric value",

	// Publishing.
	sns.ReasonNoTarget:               invalid + "TopicArn or TargetArn Reason: no value for required parameter",
	sns.ReasonTwoTargets:             invalid + "Must specify exactly one of TopicArn, TargetArn, PhoneNumber",
	sns.ReasonNoSuchTarget:           invalid + "TargetArn Reason: No endpoint found for the target arn specified",
	sns.ReasonEmptyMessage:           invalid + "Empty message",
	sns.ReasonMessageTooLong:         invalid + "Message too long",
	sns.ReasonStructureMalformed:     invalid + "Message Structure - JSON message body failed to parse",
	sns.ReasonStructureNoDefault:     invalid + "Message Structure - No default entry in JSON message body",
	sns.ReasonBadID:                  invalid + "{0} Reason: The {0} can include 1 to 128 alphanumeric or punctuation characters",
	sns.ReasonNeedsGroupID:           invalid + "The MessageGroupId parameter is required for FIFO topics",
	sns.ReasonNeedsDeduplicationID:   invalid + "The topic should either have ContentBasedDeduplication enabled or MessageDeduplicationId provided explicitly",
	sns.ReasonDeduplicationNeedsFIFO: invalid + "MessageDeduplicationId Reason: The request includes MessageDeduplicationId parameter that is not valid for this topic type",

	// Batches.
	sns.ReasonEmptyBatch:       "The batch request doesn't contain any entries.",
	sns.ReasonTooManyEntries:   "The batch request contains more entries than permissible.",
	sns.ReasonBatchTooLong:     "The length of all the messages put together is more than the limit.",
	sns.ReasonRepeatedEntryID:  "Two or more batch entries in the request have the same Id.",
	sns.ReasonEntryIDCharacter: "The Id of a batch entry in the batch request contains an impermissible character: {0}",
	sns.ReasonEntryIDTooLong:   "The Id of a batch entry in the batch request is too long: {0}",

	// The attributes of messages.
	sns.ReasonAttributeTypeUnknown:     "The message attribute '{0}' has an invalid message attribute type, the set of supported type prefixes is Binary, Number, and String.",
	sns.ReasonAttributeWrongField:      "The message attribute '{0}' with type '{1}' must use field '{2}'.",
	sns.ReasonAttributeValueEmpty:      "The message attribute '{0}' must contain non-empty message attribute value for message attribute type '{1}'.",
	sns.ReasonAttributeNotANumber:      "Could not cast message attribute '{0}' value to number.",
	sns.ReasonAttributeBadValue:        "Invalid attribute value was passed in for message attribute",
	sns.ReasonAttributeNameCharacter:   "Invalid non-alphanumeric character '#x{0}' was found in the message attribute name. Can only include alphanumeric characters, hyphens, underscores, or dots.",
	sns.ReasonAttributeNameTooLong:     "Length of message attribute name must be less than 256 bytes.",
	sns.ReasonAttributeNameLeadingDot:  "Invalid message attribute name starting with character '.' was found.",
	sns.ReasonAttributeNameTrailingDot: "Invalid message attribute name ending with character '.' was found.",
	sns.ReasonAttributeNameDoubleDot:   "Message attribute name can not have successive '.' character.",

	// SMS and mobile push.
	sns.ReasonPushUnsupported:     "{0} is not supported by Holdfast (mobile push)",
	sns.ReasonSMSUnsupported:      "{0} is not supported by Holdfast (SMS)",
	sns.ReasonBadPhoneNumber:      invalid + "PhoneNumber Reason: input incorrectly formatted",
	sns.ReasonBadPhoneTarget:      invalid + "PhoneNumber Reason: {0} is not valid to publish to",
	sns.ReasonUnknownSMSAttribute: "{0} is not a valid attribute",
	sns.ReasonBadSMSAttribute:     "{0} is invalid",
	sns.ReasonSMSSampleRateRange:  "DeliveryStatusSuccessSamplingRate is not an integer between 0-100",
}
