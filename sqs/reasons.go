package sqs

// Reason identifies the rule that a request violates. The values are stored and replicated, so they must never change.
// Package httpapi/words has the message text for each reason.
type Reason string

// Error reasons that apply to any request.
const (
	ReasonMissingParameter     Reason = "MissingParameter"
	ReasonAccessDenied         Reason = "AccessDenied"
	ReasonMaxResultsRange      Reason = "MaxResultsRange"
	ReasonTokenNeedsMaxResults Reason = "TokenNeedsMaxResults"
	ReasonBadNextToken         Reason = "BadNextToken"
	ReasonPanicked             Reason = "Panicked"
)

// Error reasons for actions on queues.
const (
	ReasonNoSuchQueue      Reason = "NoSuchQueue"
	ReasonNoQueueName      Reason = "NoQueueName"
	ReasonEmptyQueueName   Reason = "EmptyQueueName"
	ReasonBadQueueName     Reason = "BadQueueName"
	ReasonBadFIFOQueueName Reason = "BadFIFOQueueName"
	ReasonQueueExists      Reason = "QueueExists"
	ReasonDeletedRecently  Reason = "DeletedRecently"
	ReasonPurgeInProgress  Reason = "PurgeInProgress"
	ReasonQueueDamaged     Reason = "QueueDamaged"
)

// Error reasons for queue attributes.
const (
	ReasonUnknownAttribute          Reason = "UnknownAttribute"
	ReasonBadAttributeValue         Reason = "BadAttributeValue"
	ReasonAttributeNeedsFIFO        Reason = "AttributeNeedsFIFO"
	ReasonTwoEncryptions            Reason = "TwoEncryptions"
	ReasonThroughputNeedsGroupScope Reason = "ThroughputNeedsGroupScope"
	ReasonQueueTypeFixed            Reason = "QueueTypeFixed"
)

// Error reasons for storage quotas.
const (
	ReasonQueueFull   Reason = "QueueFull"   // arguments: account, queue, quota
	ReasonAccountFull Reason = "AccountFull" // arguments: account, quota
)

// Error reasons for the limit on queues, and for tags.
const (
	ReasonTooManyQueues      Reason = "TooManyQueues"
	ReasonTooManyTags        Reason = "TooManyTags"
	ReasonTagKeyReserved     Reason = "TagKeyReserved"
	ReasonTagKeyCharacters   Reason = "TagKeyCharacters"
	ReasonTagKeyLength       Reason = "TagKeyLength"
	ReasonTagValueCharacters Reason = "TagValueCharacters"
	ReasonTagValueLength     Reason = "TagValueLength"
)

// Error reasons for redrive policies.
const (
	ReasonRedriveMalformed     Reason = "RedriveMalformed"
	ReasonRedriveMissingMember Reason = "RedriveMissingMember"
	ReasonRedriveUnknownMember Reason = "RedriveUnknownMember"
	ReasonRedriveCountRange    Reason = "RedriveCountRange"
	ReasonRedriveBadARN        Reason = "RedriveBadARN"
	ReasonRedriveNotAQueue     Reason = "RedriveNotAQueue"
	ReasonRedriveOtherOwner    Reason = "RedriveOtherOwner"
	ReasonRedriveNoTarget      Reason = "RedriveNoTarget"
	ReasonRedriveOtherType     Reason = "RedriveOtherType"
	ReasonRedriveNotAllowed    Reason = "RedriveNotAllowed"
	ReasonAllowMalformed       Reason = "AllowMalformed"
	ReasonAllowNeedsSources    Reason = "AllowNeedsSources"
	ReasonAllowNeedsByQueue    Reason = "AllowNeedsByQueue"
	ReasonAllowTooManySources  Reason = "AllowTooManySources"
)

// Error reasons for access policies.
const (
	ReasonBadLabel             Reason = "BadLabel"
	ReasonLabelExists          Reason = "LabelExists"
	ReasonNoSuchLabel          Reason = "NoSuchLabel"
	ReasonNoPolicy             Reason = "NoPolicy"
	ReasonBadPrincipal         Reason = "BadPrincipal"
	ReasonOwnerOnlyAction      Reason = "OwnerOnlyAction"
	ReasonUnknownAction        Reason = "UnknownAction"
	ReasonTooManyStatements    Reason = "TooManyStatements"
	ReasonUnknownPolicyAction  Reason = "UnknownPolicyAction"
	ReasonTooManyPolicyActions Reason = "TooManyPolicyActions"
	ReasonTooManyActions       Reason = "TooManyActions"
	ReasonTooManyPrincipals    Reason = "TooManyPrincipals"
	ReasonPolicyTooLong        Reason = "PolicyTooLong"
	ReasonPolicyContended      Reason = "PolicyContended"

	ReasonTooManyPolicyStatements Reason = "TooManyPolicyStatements"
	ReasonTooManyPolicyPrincipals Reason = "TooManyPolicyPrincipals"
	ReasonTooManyPolicyConditions Reason = "TooManyPolicyConditions"
	ReasonPolicyTooLarge          Reason = "PolicyTooLarge"
	ReasonPolicyValue             Reason = "PolicyValue"
	ReasonDocumentTooLong         Reason = "DocumentTooLong"
)

// Error reasons for batch requests.
const (
	ReasonEmptyBatch      Reason = "EmptyBatch"
	ReasonTooManyEntries  Reason = "TooManyEntries"
	ReasonBatchTooLong    Reason = "BatchTooLong"
	ReasonBadEntryID      Reason = "BadEntryID"
	ReasonRepeatedEntryID Reason = "RepeatedEntryID"
)

// Error reasons for sends.
const (
	ReasonMessageTooLong         Reason = "MessageTooLong"
	ReasonBodyCharacters         Reason = "BodyCharacters"
	ReasonDelayRange             Reason = "DelayRange"
	ReasonDelayOnFIFO            Reason = "DelayOnFIFO"
	ReasonNeedsGroupID           Reason = "NeedsGroupID"
	ReasonNeedsDeduplicationID   Reason = "NeedsDeduplicationID"
	ReasonDeduplicationNeedsFIFO Reason = "DeduplicationNeedsFIFO"
	ReasonBadID                  Reason = "BadID"
	ReasonBadIDInEntry           Reason = "BadIDInEntry"
	ReasonEntryForOtherType      Reason = "EntryForOtherType"
)

// Error reasons for message attributes.
const (
	ReasonTooManyAttributes        Reason = "TooManyAttributes"
	ReasonAttributeRepeated        Reason = "AttributeRepeated"
	ReasonAttributeNameEmpty       Reason = "AttributeNameEmpty"
	ReasonAttributeNameTooLong     Reason = "AttributeNameTooLong"
	ReasonAttributeNameReserved    Reason = "AttributeNameReserved"
	ReasonAttributeNameLeadingDot  Reason = "AttributeNameLeadingDot"
	ReasonAttributeNameTrailingDot Reason = "AttributeNameTrailingDot"
	ReasonAttributeNameDoubleDot   Reason = "AttributeNameDoubleDot"
	ReasonAttributeNameCharacter   Reason = "AttributeNameCharacter"
	ReasonAttributeTypeEmpty       Reason = "AttributeTypeEmpty"
	ReasonAttributeTypeUnknown     Reason = "AttributeTypeUnknown"
	ReasonAttributeValueEmpty      Reason = "AttributeValueEmpty"
	ReasonAttributeWrongField      Reason = "AttributeWrongField"
	ReasonAttributeNotANumber      Reason = "AttributeNotANumber"
	ReasonAttributeValueCharacters Reason = "AttributeValueCharacters"
	ReasonAttributeListValue       Reason = "AttributeListValue"
	ReasonAttributeTwoValues       Reason = "AttributeTwoValues"
	ReasonSystemAttributeUnknown   Reason = "SystemAttributeUnknown"
	ReasonSystemAttributeRepeated  Reason = "SystemAttributeRepeated"
	ReasonSystemAttributeType      Reason = "SystemAttributeType"
	ReasonSystemAttributeEmpty     Reason = "SystemAttributeEmpty"
	ReasonSystemAttributeTooLong   Reason = "SystemAttributeTooLong"
)

// Error reasons for receives and receipt handles.
const (
	ReasonReceiveCountRange      Reason = "ReceiveCountRange"
	ReasonReceiveVisibilityRange Reason = "ReceiveVisibilityRange"
	ReasonReceiveWaitRange       Reason = "ReceiveWaitRange"
	ReasonTooManyInFlight        Reason = "TooManyInFlight"
	ReasonBadHandle              Reason = "BadHandle"
	ReasonHandleExpired          Reason = "HandleExpired"
	ReasonMessageGone            Reason = "MessageGone"
	ReasonVisibilityRange        Reason = "VisibilityRange"
	ReasonEntryVisibilityRange   Reason = "EntryVisibilityRange"
	ReasonHiddenTooLong          Reason = "HiddenTooLong"
)

// Error reasons for move tasks.
const (
	ReasonBadTaskARN          Reason = "BadTaskARN"
	ReasonNoSuchResource      Reason = "NoSuchResource"
	ReasonNotADeadLetterQueue Reason = "NotADeadLetterQueue"
	ReasonMoveToItself        Reason = "MoveToItself"
	ReasonMoveToOtherType     Reason = "MoveToOtherType"
	ReasonMoveRateRange       Reason = "MoveRateRange"
	ReasonTaskRunning         Reason = "TaskRunning"
	ReasonTooManyTasks        Reason = "TooManyTasks"
	ReasonNoTaskID            Reason = "NoTaskID"
	ReasonNoTaskHandle        Reason = "NoTaskHandle"
	ReasonBadTaskHandle       Reason = "BadTaskHandle"
	ReasonNoSuchTask          Reason = "NoSuchTask"
	ReasonTaskNotActive       Reason = "TaskNotActive"
	ReasonTaskMaxResultsRange Reason = "TaskMaxResultsRange"
)

// Error reasons for redriving a single message, which AWS does not offer.
const (
	ReasonNoSuchMessage    Reason = "NoSuchMessage"
	ReasonMessageInFlight  Reason = "MessageInFlight"
	ReasonMessageDelayed   Reason = "MessageDelayed"
	ReasonMessageFarBehind Reason = "MessageFarBehind"
	ReasonNoOrigin         Reason = "NoOrigin"
	ReasonOriginGone       Reason = "OriginGone"
)

// Error reasons for pausing, deferral and parking, which AWS does not offer.
const (
	ReasonBadPauseTime           Reason = "BadPauseTime"
	ReasonNoDeadLetterQueue      Reason = "NoDeadLetterQueue"
	ReasonDeadLetterQueueMissing Reason = "DeadLetterQueueMissing" // argument: queue name
	ReasonParkNeedsFIFO          Reason = "ParkNeedsFIFO"
	ReasonNoSuchGroup            Reason = "NoSuchGroup"    // argument: group ID
	ReasonGroupNotParked         Reason = "GroupNotParked" // argument: group ID
	ReasonHeadInFlight           Reason = "HeadInFlight"   // argument: group ID
)

// Error reasons of CheckSeen, for a queue or message that has changed since the caller viewed it.
const (
	ReasonQueueDeletedSince    Reason = "QueueDeletedSince"
	ReasonMessageLeftSince     Reason = "MessageLeftSince"     // argument: sequence number
	ReasonMessageReceivedSince Reason = "MessageReceivedSince" // argument: sequence number
)
