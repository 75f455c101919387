package sns

import "holdfast.internal/internal/pure/jsonscan"

// Reason identifies the rule that a request violates. Its values are stored and replicated, and must never change.
// Package httpapi/words has the message template of each, which shows the arguments that it takes.
type Reason string

// Reasons about any request.
const (
	ReasonBadParameter     Reason = "BadParameter"
	ReasonMissingParameter Reason = "MissingParameter"
	ReasonShortARN         Reason = "ShortARN"
	ReasonMemberTooLong    Reason = "MemberTooLong"
	ReasonMemberEmpty      Reason = "MemberEmpty"
	ReasonMemberMissing    Reason = "MemberMissing"
	ReasonUnsigned         Reason = "Unsigned"
	ReasonNotAuthorized    Reason = "NotAuthorized"
	ReasonThrottled        Reason = "Throttled"
	ReasonPanicked         Reason = "Panicked"
)

// Reasons about topics and their tags.
const (
	ReasonNoSuchTopic       Reason = "NoSuchTopic"
	ReasonNoSuchResource    Reason = "NoSuchResource"
	ReasonBadTopicName      Reason = "BadTopicName"
	ReasonTopicExists       Reason = "TopicExists"
	ReasonTopicHasOtherTags Reason = "TopicHasOtherTags"
	ReasonTopicDamaged      Reason = "TopicDamaged"
	ReasonTagKeyRepeated    Reason = "TagKeyRepeated"
	ReasonTagCharacters     Reason = "TagCharacters"
	ReasonTagKeyReserved    Reason = "TagKeyReserved"
	ReasonTooManyTopics     Reason = "TooManyTopics"
	ReasonTooManyTags       Reason = "TooManyTags"
)

// Reasons about storage quotas.
const (
	ReasonAccountFull      Reason = "AccountFull"      // arguments: account, quota
	ReasonQueueFull        Reason = "QueueFull"        // arguments: account, queue
	ReasonForeignQueueFull Reason = "ForeignQueueFull" // argument: an account other than the full queue's
)

// Reasons about the attributes of topics and subscriptions.
const (
	ReasonNotABoolean                Reason = "NotABoolean"
	ReasonNotAChoice                 Reason = "NotAChoice"
	ReasonUnknownAttribute           Reason = "UnknownAttribute"
	ReasonValueTooLong               Reason = "ValueTooLong"
	ReasonSampleRateRange            Reason = "SampleRateRange"
	ReasonMaximumSizeRange           Reason = "MaximumSizeRange"
	ReasonSizeLimitedBySubscriptions Reason = "SizeLimitedBySubscriptions"
	ReasonRawUnsupported             Reason = "RawUnsupported"
	ReasonProtectionOnFIFO           Reason = "ProtectionOnFIFO"
	ReasonProtectionMalformed        Reason = "ProtectionMalformed"
	ReasonProtectionDirection        Reason = "ProtectionDirection"
)

// Reasons about archives and replays.
const (
	ReasonDocumentMalformed     Reason = "DocumentMalformed"
	ReasonArchiveNeedsRetention Reason = "ArchiveNeedsRetention"
	ReasonArchiveRetentionRange Reason = "ArchiveRetentionRange"
	ReasonTopicHasArchive       Reason = "TopicHasArchive"
	ReasonReplayPointType       Reason = "ReplayPointType"
	ReasonReplayUnknownMember   Reason = "ReplayUnknownMember"
	ReasonReplayPoint           Reason = "ReplayPoint"
	ReasonReplayPending         Reason = "ReplayPending"
	ReasonReplayNeedsArchive    Reason = "ReplayNeedsArchive"
	ReasonTooManyReplays        Reason = "TooManyReplays"
)

// Reasons about access policies.
const (
	ReasonPolicyEmpty       Reason = "PolicyEmpty"
	ReasonPolicyMalformed   Reason = "PolicyMalformed"
	ReasonPolicyTooLong     Reason = "PolicyTooLong"
	ReasonPolicyValue       Reason = "PolicyValue"
	ReasonBadPrincipal      Reason = "BadPrincipal"
	ReasonTooManyStatements Reason = "TooManyStatements"
	ReasonTooManyPrincipals Reason = "TooManyPrincipals"
	ReasonNotOneResource    Reason = "NotOneResource"
	ReasonRepeatedSid       Reason = "RepeatedSid"
	ReasonActionOutOfScope  Reason = "ActionOutOfScope"
	ReasonLabelExists       Reason = "LabelExists"
	ReasonBadAccount        Reason = "BadAccount"
)

// Reasons about subscriptions.
const (
	ReasonNoSuchSubscription         Reason = "NoSuchSubscription"
	ReasonSubscriptionExists         Reason = "SubscriptionExists"
	ReasonTooManySubscriptions       Reason = "TooManySubscriptions"
	ReasonSubscriptionsLimitedBySize Reason = "SubscriptionsLimitedBySize"
	ReasonMalformedToken             Reason = "MalformedToken"
	ReasonAlreadyConfirmed           Reason = "AlreadyConfirmed"
	ReasonUnsubscribePending         Reason = "UnsubscribePending"
	ReasonUnsubscribeUnsigned        Reason = "UnsubscribeUnsigned"
)

// Reasons about endpoints.
const (
	ReasonUnknownProtocol     Reason = "UnknownProtocol"
	ReasonProtocolUnsupported Reason = "ProtocolUnsupported"
	ReasonProtocolOnFIFO      Reason = "ProtocolOnFIFO"
	ReasonEndpointScheme      Reason = "EndpointScheme"
	ReasonBadURL              Reason = "BadURL"
	ReasonBadEmail            Reason = "BadEmail"
	ReasonBadSMSEndpoint      Reason = "BadSMSEndpoint"
	ReasonBadQueueARN         Reason = "BadQueueARN"
	ReasonFIFOQueueOnStandard Reason = "FIFOQueueOnStandard"
	ReasonBadApplicationARN   Reason = "BadApplicationARN"
	ReasonNoSuchApplication   Reason = "NoSuchApplication"
)

// Reasons about redrive policies.
const (
	ReasonRedriveTooLong       Reason = "RedriveTooLong"
	ReasonRedriveMalformed     Reason = "RedriveMalformed"
	ReasonRedriveUnknownMember Reason = "RedriveUnknownMember"
	ReasonRedriveBadARN        Reason = "RedriveBadARN"
	ReasonRedriveNeedsFIFO     Reason = "RedriveNeedsFIFO"
	ReasonRedriveNeedsStandard Reason = "RedriveNeedsStandard"
)

// Reasons about delivery policies.
const (
	ReasonDeliveryProtocol      Reason = "DeliveryProtocol"
	ReasonDeliveryMalformed     Reason = "DeliveryMalformed"
	ReasonDeliveryUnknownMember Reason = "DeliveryUnknownMember"
	ReasonDeliveryMissingMember Reason = "DeliveryMissingMember"
	ReasonDeliveryNotAnObject   Reason = "DeliveryNotAnObject"
	ReasonDeliveryNotAnInteger  Reason = "DeliveryNotAnInteger"
	ReasonDeliveryTooSmall      Reason = "DeliveryTooSmall"
	ReasonDeliveryTooLarge      Reason = "DeliveryTooLarge"
	ReasonDeliveryContentType   Reason = "DeliveryContentType"
	ReasonDeliveryOverrides     Reason = "DeliveryOverrides"
	ReasonDeliveryDelayOrder    Reason = "DeliveryDelayOrder"
	ReasonDeliveryTooFewRetries Reason = "DeliveryTooFewRetries"
	ReasonDeliveryBackoff       Reason = "DeliveryBackoff"
	ReasonDeliveryRetryTime     Reason = "DeliveryRetryTime"
)

// Reasons about filter policies.
const (
	ReasonBadFilterScope    Reason = "BadFilterScope"
	ReasonTooManyFilters    Reason = "TooManyFilters"
	ReasonFilterTooLong     Reason = "FilterTooLong"
	ReasonFilterTooComplex  Reason = "FilterTooComplex"
	ReasonFilterTooManyKeys Reason = "FilterTooManyKeys"
	ReasonFilterNested      Reason = "FilterNested"
	ReasonFilterNotAnObject Reason = "FilterNotAnObject"
	ReasonFilterEmptyObject Reason = "FilterEmptyObject"
	ReasonFilterEmptyArray  Reason = "FilterEmptyArray"
	ReasonFilterBadMember   Reason = "FilterBadMember"
	ReasonFilterBadValue    Reason = "FilterBadValue"
)

// Reasons about the operators of filter policies.
const (
	ReasonNoOperator            Reason = "NoOperator"
	ReasonUnknownOperator       Reason = "UnknownOperator"
	ReasonTwoOperators          Reason = "TwoOperators"
	ReasonNoNestedOperator      Reason = "NoNestedOperator"
	ReasonUnknownNestedOperator Reason = "UnknownNestedOperator"
	ReasonPatternNotAString     Reason = "PatternNotAString"
	ReasonExistsNotABoolean     Reason = "ExistsNotABoolean"
	ReasonWildcardDoubleStar    Reason = "WildcardDoubleStar"
	ReasonWildcardEscape        Reason = "WildcardEscape"
	ReasonCIDRSlash             Reason = "CIDRSlash"
	ReasonCIDRMaskNotAnInteger  Reason = "CIDRMaskNotAnInteger"
	ReasonCIDRMaskNegative      Reason = "CIDRMaskNegative"
	ReasonCIDRBadAddress        Reason = "CIDRBadAddress"
	ReasonCIDRNotAnAddress      Reason = "CIDRNotAnAddress"
	ReasonCIDRMaskV4            Reason = "CIDRMaskV4"
	ReasonCIDRMaskV6            Reason = "CIDRMaskV6"
	ReasonNumericNotAnArray     Reason = "NumericNotAnArray"
	ReasonNumericBadMember      Reason = "NumericBadMember"
	ReasonTooManyElements       Reason = "TooManyElements"
	ReasonNumericOperator       Reason = "NumericOperator"
	ReasonNumericNotANumber     Reason = "NumericNotANumber"
	ReasonNumericInexact        Reason = "NumericInexact"
	ReasonRangeBadMember        Reason = "RangeBadMember"
	ReasonRangeOperator         Reason = "RangeOperator"
	ReasonRangeTooManyTerms     Reason = "RangeTooManyTerms"
	ReasonRangeEmpty            Reason = "RangeEmpty"
	ReasonAnythingButValue      Reason = "AnythingButValue"
	ReasonAnythingButListValue  Reason = "AnythingButListValue"
	ReasonAnythingButMixed      Reason = "AnythingButMixed"
	ReasonAnythingButNoOperator Reason = "AnythingButNoOperator"
	ReasonAnythingButAffix      Reason = "AnythingButAffix"
	ReasonAnythingButEmptyAffix Reason = "AnythingButEmptyAffix"
	ReasonAnythingButIgnoreCase Reason = "AnythingButIgnoreCase"
)

// Reasons about the syntax of JSON.
const (
	ReasonJSONNoColon          Reason = jsonscan.ReasonJSONNoColon
	ReasonJSONNoName           Reason = jsonscan.ReasonJSONNoName
	ReasonJSONNoValue          Reason = jsonscan.ReasonJSONNoValue
	ReasonJSONNoCommaInObject  Reason = jsonscan.ReasonJSONNoCommaInObject
	ReasonJSONNoCommaInArray   Reason = jsonscan.ReasonJSONNoCommaInArray
	ReasonJSONUnknownToken     Reason = jsonscan.ReasonJSONUnknownToken
	ReasonJSONTrailing         Reason = jsonscan.ReasonJSONTrailing
	ReasonJSONTooDeep          Reason = jsonscan.ReasonJSONTooDeep
	ReasonJSONControlCharacter Reason = jsonscan.ReasonJSONControlCharacter
	ReasonJSONBadEscape        Reason = jsonscan.ReasonJSONBadEscape
	ReasonJSONNoHexDigit       Reason = jsonscan.ReasonJSONNoHexDigit
	ReasonJSONNoDigit          Reason = jsonscan.ReasonJSONNoDigit
	ReasonJSONLeadingZero      Reason = jsonscan.ReasonJSONLeadingZero
	ReasonJSONNoFraction       Reason = jsonscan.ReasonJSONNoFraction
	ReasonJSONNoExponent       Reason = jsonscan.ReasonJSONNoExponent
	ReasonJSONUnclosed         Reason = jsonscan.ReasonJSONUnclosed
	ReasonJSONEndsInName       Reason = jsonscan.ReasonJSONEndsInName
	ReasonJSONEndsInString     Reason = jsonscan.ReasonJSONEndsInString
	ReasonJSONEndsInEscape     Reason = jsonscan.ReasonJSONEndsInEscape
	ReasonJSONEndsInNumber     Reason = jsonscan.ReasonJSONEndsInNumber
)

// Reasons about publishing.
const (
	ReasonNoTarget               Reason = "NoTarget"
	ReasonTwoTargets             Reason = "TwoTargets"
	ReasonNoSuchTarget           Reason = "NoSuchTarget"
	ReasonEmptyMessage           Reason = "EmptyMessage"
	ReasonMessageTooLong         Reason = "MessageTooLong"
	ReasonStructureMalformed     Reason = "StructureMalformed"
	ReasonStructureNoDefault     Reason = "StructureNoDefault"
	ReasonBadID                  Reason = "BadID"
	ReasonNeedsGroupID           Reason = "NeedsGroupID"
	ReasonNeedsDeduplicationID   Reason = "NeedsDeduplicationID"
	ReasonDeduplicationNeedsFIFO Reason = "DeduplicationNeedsFIFO"
)

// Reasons about batches.
const (
	ReasonEmptyBatch       Reason = "EmptyBatch"
	ReasonTooManyEntries   Reason = "TooManyEntries"
	ReasonBatchTooLong     Reason = "BatchTooLong"
	ReasonRepeatedEntryID  Reason = "RepeatedEntryID"
	ReasonEntryIDCharacter Reason = "EntryIDCharacter"
	ReasonEntryIDTooLong   Reason = "EntryIDTooLong"
)

// Reasons about the attributes of messages.
const (
	ReasonAttributeTypeUnknown     Reason = "AttributeTypeUnknown"
	ReasonAttributeWrongField      Reason = "AttributeWrongField"
	ReasonAttributeValueEmpty      Reason = "AttributeValueEmpty"
	ReasonAttributeNotANumber      Reason = "AttributeNotANumber"
	ReasonAttributeBadValue        Reason = "AttributeBadValue"
	ReasonAttributeNameCharacter   Reason = "AttributeNameCharacter"
	ReasonAttributeNameTooLong     Reason = "AttributeNameTooLong"
	ReasonAttributeNameLeadingDot  Reason = "AttributeNameLeadingDot"
	ReasonAttributeNameTrailingDot Reason = "AttributeNameTrailingDot"
	ReasonAttributeNameDoubleDot   Reason = "AttributeNameDoubleDot"
)

// Reasons about functions, jobs and redrives.
const (
	ReasonBadFunctionARN    Reason = "BadFunctionARN"
	ReasonForeignFunction   Reason = "ForeignFunction"
	ReasonUnknownFunction   Reason = "UnknownFunction"
	ReasonNoSuchJob         Reason = "NoSuchJob"
	ReasonProtocolHasNoJobs Reason = "ProtocolHasNoJobs"
	ReasonTargetHasNoJobs   Reason = "TargetHasNoJobs"
	ReasonNoRedrive         Reason = "NoRedrive"
	ReasonRedriveFromLive   Reason = "RedriveFromLive"
	ReasonRedrivePending    Reason = "RedrivePending"
	ReasonNoDeadLetterQueue Reason = "NoDeadLetterQueue"
	ReasonTooManyRedrives   Reason = "TooManyRedrives"
)

// Reasons about the limits of event patterns. Syntax errors in patterns use the filter policy reasons.
const (
	ReasonEventPatternTooLong  Reason = "EventPatternTooLong"
	ReasonEventPatternKeys     Reason = "EventPatternKeys"
	ReasonEventPatternBranches Reason = "EventPatternBranches"
	ReasonEventPatternStars    Reason = "EventPatternStars"

	// ReasonEventPatternNestedAffix replaces ReasonAnythingButAffix if the operand is an object, because EventBridge
	// has a different error message for that case.
	ReasonEventPatternNestedAffix Reason = "EventPatternNestedAffix"
)

// Reasons about SMS and mobile push.
const (
	ReasonPushUnsupported     Reason = "PushUnsupported"
	ReasonSMSUnsupported      Reason = "SMSUnsupported"
	ReasonBadPhoneNumber      Reason = "BadPhoneNumber"
	ReasonBadPhoneTarget      Reason = "BadPhoneTarget"
	ReasonUnknownSMSAttribute Reason = "UnknownSMSAttribute"
	ReasonBadSMSAttribute     Reason = "BadSMSAttribute"
	ReasonSMSSampleRateRange  Reason = "SMSSampleRateRange"
)
