package words

import "holdfast.internal/sqs"

// Form is the kind of response that carries an SQS error. AWS words a few errors differently depending on the form.
type Form int

// The kinds of response that can carry an SQS error.
const (
	JSON       Form = iota // the error of a request in the JSON protocol
	Query                  // the error of a request in the Query protocol
	BatchEntry             // a failed entry of a batch response, in either protocol
)

// Call holds the request details that an error message needs but that only the receiving node knows.
type Call struct {
	Form   Form
	Handle string // receipt handle as the client sent it; fills the {handle} placeholder
}

// Answer returns the error code and message to send to the client for e.
func (c Call) Answer(e *sqs.Error) (sqs.Code, string) {
	code, text := e.Code, sqsTexts[e.Reason]
	if v, ok := sqsVariants[e.Reason]; ok && v.form == c.Form {
		code, text = v.code, v.text
	}
	if text == "" {
		return code, unknown(string(e.Reason), e.Args)
	}
	return code, fill(text, e.Args, map[string]string{"handle": c.Handle})
}

// SQS returns the message of an SQS error for use outside an API response.
func SQS(e *sqs.Error) string {
	_, text := Call{}.Answer(e)
	return text
}

// sqsVariants overrides the code and the sqsTexts message of a reason in one Form. The variant for oversized messages
// comes from the AWS recordings test_send_oversized_message and test_send_batch_message_size.
var sqsVariants = map[sqs.Reason]struct {
	form Form
	code sqs.Code
	text string
}{
	sqs.ReasonNoSuchQueue:    {Query, sqs.QueueDoesNotExist, "The specified queue does not exist for this wsdl version."},
	sqs.ReasonMessageTooLong: {BatchEntry, sqs.InvalidParameterValue, "One or more parameters cannot be validated. Reason: Message must be shorter than {0} bytes."},
	sqs.ReasonHandleExpired:  {BatchEntry, sqs.ReceiptHandleIsInvalid, "The receipt handle has expired"},
	sqs.ReasonMessageGone:    {BatchEntry, sqs.ReceiptHandleIsInvalid, "Message does not exist or is not available for visibility timeout change"},
}

// Prefixes shared by several error messages.
const (
	redrive      = "Value {0} for parameter RedrivePolicy is invalid. Reason: "
	redriveAllow = "Value {0} for parameter RedriveAllowPolicy is invalid. Reason: Amazon SQS can't create the redrive allow policy. "
)

var sqsTexts = map[sqs.Reason]string{
	// Errors that any request can cause.
	sqs.ReasonMissingParameter:     "The request must contain the parameter {0}.",
	sqs.ReasonAccessDenied:         "Access to the resource {0}/ is denied.",
	sqs.ReasonMaxResultsRange:      "Value for parameter MaxResults is invalid. Reason: MaxResults must be an integer between 1 and 1000.",
	sqs.ReasonTokenNeedsMaxResults: "MaxResults is a mandatory parameter when you provide a value for NextToken.",
	sqs.ReasonBadNextToken:         "Invalid NextToken value. If you are passing in NextToken, you must not change the other request parameters.",
	sqs.ReasonPanicked:             "We encountered an internal error. Please try again.",

	// Queues.
	sqs.ReasonNoSuchQueue:      "The specified queue does not exist.",
	sqs.ReasonNoQueueName:      "Value for parameter QueueName is invalid. Reason: Must specify a queue name.",
	sqs.ReasonEmptyQueueName:   "Queue name cannot be empty",
	sqs.ReasonBadQueueName:     "Can only include alphanumeric characters, hyphens, or underscores. 1 to 80 in length",
	sqs.ReasonBadFIFOQueueName: "The name of a FIFO queue can only include alphanumeric characters, hyphens, or underscores, must end with .fifo suffix and be 1 to 80 in length.",
	sqs.ReasonQueueExists:      "A queue already exists with the same name and a different value for attribute {0}",
	sqs.ReasonDeletedRecently:  "You must wait {0} seconds after deleting a queue before you can create another with the same name.",
	sqs.ReasonPurgeInProgress:  "Only one PurgeQueue operation on {0} is allowed every {1} seconds.",
	sqs.ReasonQueueDamaged:     "The queue was damaged by an internal error and can only be inspected and deleted.",

	// Queue attributes.
	sqs.ReasonUnknownAttribute:          "Unknown Attribute {0}.",
	sqs.ReasonBadAttributeValue:         "Invalid value for the parameter {0}.",
	sqs.ReasonAttributeNeedsFIFO:        "You can specify the {0} only when FifoQueue is set to true.",
	sqs.ReasonTwoEncryptions:            "You can use one type of server-side encryption (SSE) at one time. You can either enable KMS SSE or SQS SSE.",
	sqs.ReasonThroughputNeedsGroupScope: "The perMessageGroupId value is allowed only when the value for DeduplicationScope is messageGroup",
	sqs.ReasonQueueTypeFixed:            "Invalid value for the parameter FifoQueue. Reason: Modifying queue type is not supported.",

	// Quotas and tags.
	sqs.ReasonTooManyQueues:      "Account {0} has reached its quota of queues, which is {1}.",
	sqs.ReasonQueueFull:          "Queue {0}/{1} has reached its storage quota of {2} messages. Consume or purge messages, and then send again.",
	sqs.ReasonAccountFull:        "Account {0} has reached its storage quota of {1} messages. Consume or purge messages, and then send again.",
	sqs.ReasonTooManyTags:        "Too many tags added for queue {0}.",
	sqs.ReasonTagKeyReserved:     "Tag keys must not begin with aws:, which is reserved for system use.",
	sqs.ReasonTagKeyCharacters:   "Tag keys may only contain unicode letters, digits, whitespace, or one of these symbols: _ . : / = + - @",
	sqs.ReasonTagKeyLength:       "Tag keys must be between 1 and 128 characters in length.",
	sqs.ReasonTagValueCharacters: "Tag values may only contain unicode letters, digits, whitespace, or one of these symbols: _ . : / = + - @",
	sqs.ReasonTagValueLength:     "Tag values must be between 0 and 256 characters in length.",

	// Redrive policies.
	sqs.ReasonRedriveMalformed:     "Invalid value for the parameter RedrivePolicy. Reason: Redrive policy is not a valid JSON map.",
	sqs.ReasonRedriveMissingMember: redrive + "Redrive policy does not contain mandatory attribute: {1}.",
	sqs.ReasonRedriveUnknownMember: redrive + "Only following attributes are supported: [maxReceiveCount, deadLetterTargetArn].",
	sqs.ReasonRedriveCountRange:    redrive + "Invalid value for maxReceiveCount: {1}, valid values are from 1 to 1000 both inclusive.",
	sqs.ReasonRedriveBadARN:        redrive + "Dead-letter target ARN should be fully qualified ARN.",
	sqs.ReasonRedriveNotAQueue:     redrive + "Only SQS queues are valid resources for deadLetterTargetArn.",
	sqs.ReasonRedriveOtherOwner:    redrive + "Dead-letter target owner should be same as the source.",
	sqs.ReasonRedriveNoTarget:      redrive + "Dead letter target does not exist.",
	sqs.ReasonRedriveOtherType:     redrive + "Dead-letter queue must be same type of queue as the source..",
	sqs.ReasonRedriveNotAllowed:    redrive + "The redrive allow policy of the dead letter target does not allow this source queue.",
	sqs.ReasonAllowMalformed:       "Invalid value for the parameter RedriveAllowPolicy. Reason: Amazon SQS can't create the redrive allow policy, as it’s in an unsupported format.",
	sqs.ReasonAllowNeedsSources:    redriveAllow + "When you specify the byQueue permission type, you must also specify one or more sourceQueueArns values.",
	sqs.ReasonAllowNeedsByQueue:    redriveAllow + "To specify one or more source queue ARNs, you must set redrivePermission to byQueue.",
	sqs.ReasonAllowTooManySources:  redriveAllow + "The maximum number of source queue ARNs you can specify is 10.",

	// Access policies.
	sqs.ReasonBadLabel:             "Value {0} for parameter Label is invalid. Reason: Can only include alphanumeric characters, hyphens, or underscores. 1 to 80 in length",
	sqs.ReasonLabelExists:          "Value {0} for parameter Label is invalid. Reason: Already exists.",
	sqs.ReasonNoSuchLabel:          "Value {0} for parameter Label is invalid. Reason: can't find label on existing policy.",
	sqs.ReasonNoPolicy:             "Value {0} for parameter Label is invalid. Reason: can't find label.",
	sqs.ReasonBadPrincipal:         "Value [{0}] for parameter PrincipalId is invalid. Reason: Unable to verify.",
	sqs.ReasonOwnerOnlyAction:      "Value SQS:{0} for parameter ActionName is invalid. Reason: Only the queue owner is allowed to invoke this action.",
	sqs.ReasonUnknownAction:        "Value SQS:{0} for parameter ActionName is invalid. Reason: Please refer to the appropriate WSDL for a list of valid actions.",
	sqs.ReasonTooManyStatements:    "{0} Statements were found, maximum allowed is {1}.",
	sqs.ReasonUnknownPolicyAction:  "Value {0} for parameter ActionName is invalid. Reason: Please refer to the appropriate WSDL for a list of valid actions.",
	sqs.ReasonTooManyPolicyActions: "{0} actions were found in a statement from the submitted policy, max allowed is {1}",
	sqs.ReasonTooManyActions:       "{0} Actions were found, maximum allowed is {1}.",
	sqs.ReasonTooManyPrincipals:    "{0} Principals were found, maximum allowed is {1}.",
	sqs.ReasonPolicyTooLong:        "{0} bytes of policy were found, maximum allowed is {1}.",
	sqs.ReasonPolicyContended:      "The policy of the queue is being modified concurrently. Try again.",

	sqs.ReasonTooManyPolicyStatements: "{0} statements were found in the submitted policy, max allowed is {1}",
	sqs.ReasonTooManyPolicyPrincipals: "Invalid value for the parameter {0} principals were found in a statement from the submitted policy, max allowed is {1}.",
	sqs.ReasonTooManyPolicyConditions: "{0} conditions were found in a statement from the submitted policy, max allowed is {1}",
	sqs.ReasonPolicyTooLarge:          "Submitted policy is over max allowed size.",
	sqs.ReasonPolicyValue:             "Invalid value for the parameter Policy. Reason: {0}.",
	sqs.ReasonDocumentTooLong:         "Invalid value for the parameter {0}. Reason: It must be at most {1} bytes long.",

	// Batches.
	sqs.ReasonEmptyBatch:      "There should be at least one {0} in the request.",
	sqs.ReasonTooManyEntries:  "Maximum number of entries per request are {0}. You have sent {1}.",
	sqs.ReasonBatchTooLong:    "Batch requests cannot be longer than {0} bytes. You have sent {1} bytes.",
	sqs.ReasonBadEntryID:      "A batch entry id can only contain alphanumeric characters, hyphens and underscores. It can be at most 80 letters long.",
	sqs.ReasonRepeatedEntryID: "Id {0} repeated.",

	// Sending messages.
	sqs.ReasonMessageTooLong:         "One or more parameters are invalid. Reason: Message must be shorter than {0} bytes.",
	sqs.ReasonBodyCharacters:         "Invalid binary character '#x{0}' was found in the message body, the set of allowed characters is #x9 | #xA | #xD | [#x20-#xD7FF] | [#xE000-#xFFFD] | [#x10000-#x10FFFF].",
	sqs.ReasonDelayRange:             "Value {0} for parameter DelaySeconds is invalid. Reason: DelaySeconds must be >= 0 and <= 900.",
	sqs.ReasonDelayOnFIFO:            "Value {0} for parameter DelaySeconds is invalid. Reason: The request include parameter that is not valid for this queue type.",
	sqs.ReasonNeedsGroupID:           "The request must contain the parameter MessageGroupId.",
	sqs.ReasonNeedsDeduplicationID:   "The queue should either have ContentBasedDeduplication enabled or MessageDeduplicationId provided explicitly",
	sqs.ReasonDeduplicationNeedsFIFO: "Value {0} for parameter MessageDeduplicationId is invalid. Reason: The request include parameter that is not valid for this queue type.",
	sqs.ReasonBadID:                  "Value {0} for parameter {1} is invalid. Reason: {1} can only include alphanumeric and punctuation characters. 1 to 128 in length.",
	sqs.ReasonBadIDInEntry:           "{0} can only include alphanumeric and punctuation characters. 1 to 128 in length",
	sqs.ReasonEntryForOtherType:      "The request include parameter that is not valid for this queue type",

	// Message attributes.
	sqs.ReasonTooManyAttributes:        "Number of message attributes [{0}] exceeds the allowed maximum [{1}].",
	sqs.ReasonAttributeRepeated:        "Message (user) attribute name '{0}' already exists.",
	sqs.ReasonAttributeNameEmpty:       "The request must contain non-empty message (user) attribute names.",
	sqs.ReasonAttributeNameTooLong:     "Message (user) attribute names must be shorter than 256 Bytes",
	sqs.ReasonAttributeNameReserved:    "You can't use message attribute names beginning with 'AWS.' or 'Amazon.'. These strings are reserved for internal use.",
	sqs.ReasonAttributeNameLeadingDot:  "Message (user) attribute name must not begin with character '.'.",
	sqs.ReasonAttributeNameTrailingDot: "Message (user) attribute name must not end with character '.'.",
	sqs.ReasonAttributeNameDoubleDot:   "Message (user) attribute name must not have successive '.' characters.",
	sqs.ReasonAttributeNameCharacter:   "Invalid non-alphanumeric character '{0}' was found in the message attribute name. Can only include alphanumeric characters, hyphens, underscores, or dots.",
	sqs.ReasonAttributeTypeEmpty:       "The message (user) attribute '{0}' must contain a non-empty message attribute type.",
	sqs.ReasonAttributeTypeUnknown:     "The type of message (user) attribute '{0}' is invalid. You must use only the following supported type prefixes: Binary, Number, String.",
	sqs.ReasonAttributeValueEmpty:      "Message (user) attribute '{0}' must contain a non-empty value of type '{1}'.",
	sqs.ReasonAttributeWrongField:      "Message (user) attribute '{0}' with type '{1}' must use field '{2}'.",
	sqs.ReasonAttributeNotANumber:      "Can't cast the value of message (user) attribute '{0}' to a number.",
	sqs.ReasonAttributeValueCharacters: "Invalid characters found in the value of message (user) attribute '{0}'. Valid unicode characters are #x9 | #xA | #xD | #x20 to #xD7FF | #xE000 to #xFFFD | #x10000 to #x10FFFF",
	sqs.ReasonAttributeListValue:       "Message attribute list values in SendMessage operation are not supported.",
	sqs.ReasonAttributeTwoValues:       "Message (user) attribute '{0}' must have a single value.",
	sqs.ReasonSystemAttributeUnknown:   "Message system attribute name '{0}' is invalid.",
	sqs.ReasonSystemAttributeRepeated:  "Message system attribute name '{0}' already exists.",
	sqs.ReasonSystemAttributeType:      "The type of message system attribute '{0}' is invalid. You must use only the following supported type: String.",
	sqs.ReasonSystemAttributeEmpty:     "Message system attribute '{0}' must contain a non-empty value of type 'String'.",
	sqs.ReasonSystemAttributeTooLong:   "Message system attribute '{0}' must not be longer than {1} bytes.",

	// Receiving and receipt handles.
	sqs.ReasonReceiveCountRange:      "Value {0} for parameter MaxNumberOfMessages is invalid. Reason: Must be between 1 and 10, if provided.",
	sqs.ReasonReceiveVisibilityRange: "Value {0} for parameter VisibilityTimeout is invalid. Reason: Must be >= 0 and <= 43200, if provided.",
	sqs.ReasonReceiveWaitRange:       "Value {0} for parameter WaitTimeSeconds is invalid. Reason: Must be >= 0 and <= 20, if provided.",
	sqs.ReasonTooManyInFlight:        "The queue has the maximum number of messages in flight, {0}.",
	sqs.ReasonBadHandle:              `The input receipt handle "{handle}" is not a valid receipt handle.`,
	sqs.ReasonHandleExpired:          "Value {handle} for parameter ReceiptHandle is invalid. Reason: The receipt handle has expired.",
	sqs.ReasonMessageGone:            "Value {handle} for parameter ReceiptHandle is invalid. Reason: Message does not exist or is not available for visibility timeout change.",
	sqs.ReasonVisibilityRange:        "Value {0} for parameter VisibilityTimeout is invalid. Reason: Must be between 0 and 43200.",
	sqs.ReasonEntryVisibilityRange:   "Value {0} for parameter VisibilityTimeout is invalid. Reason: VisibilityTimeout must be an integer between 0 and 43200.",
	sqs.ReasonHiddenTooLong:          "Value {0} for parameter VisibilityTimeout is invalid. Reason: Total VisibilityTimeout for the message is beyond the limit [43200 seconds]",

	// Move tasks.
	sqs.ReasonBadTaskARN:          "You must use this format to specify the {0}: arn:<partition>:<service>:<region>:<account-id>:<resource-id>",
	sqs.ReasonNoSuchResource:      "The resource that you specified for the {0} parameter doesn't exist.",
	sqs.ReasonNotADeadLetterQueue: "Source queue must be configured as a Dead Letter Queue.",
	sqs.ReasonMoveToItself:        "Source queue arn and destination queue arn cannot be the same.",
	sqs.ReasonMoveToOtherType:     "The source and destination queue must be of the same queue type.",
	sqs.ReasonMoveRateRange:       "Value for parameter MaxNumberOfMessagesPerSecond is invalid. Reason: You must enter a number that's between 1 and 500.",
	sqs.ReasonTaskRunning:         "There is already a task running. Only one active task is allowed for a source queue arn at a given time.",
	sqs.ReasonTooManyTasks:        "There are already {0} active tasks. No more are allowed for an account at a given time.",
	sqs.ReasonNoTaskID:            "A move task needs an id.",
	sqs.ReasonNoTaskHandle:        "The TaskHandle parameter is required.",
	sqs.ReasonBadTaskHandle:       "Value for parameter TaskHandle is invalid.",
	sqs.ReasonNoSuchTask:          "Task does not exist.",
	sqs.ReasonTaskNotActive:       "Only active tasks can be cancelled.",
	sqs.ReasonTaskMaxResultsRange: "Value for parameter MaxResults is invalid. Reason: You must enter a number that's between 1 and 10.",

	// Conditional changes, which AWS does not offer.
	sqs.ReasonQueueDeletedSince:    "The queue was deleted, and possibly recreated, after it was last read.",
	sqs.ReasonMessageLeftSince:     "Message number {0} has left the queue since it was listed.",
	sqs.ReasonMessageReceivedSince: "Message number {0} was received meanwhile.",

	// Pausing, deferral and parking, which AWS does not offer.
	sqs.ReasonBadPauseTime:           "Invalid value for the parameter PausedUntil. Reason: Must be a time in whole seconds since the Unix epoch (not milliseconds, and not a duration), a time in RFC 3339 format, forever, or 0 to resume.",
	sqs.ReasonNoDeadLetterQueue:      "The queue has no dead-letter queue.",
	sqs.ReasonDeadLetterQueueMissing: "The dead-letter queue {0} does not exist or is damaged.",
	sqs.ReasonParkNeedsFIFO:          "Only a group of a FIFO queue can be parked.",
	sqs.ReasonNoSuchGroup:            "Message group {0} has no messages.",
	sqs.ReasonGroupNotParked:         "Message group {0} is not parked.",
	sqs.ReasonHeadInFlight:           "The first message of group {0} is in flight. Try again when its visibility timeout has expired.",

	// Moving one message, which AWS does not offer.
	sqs.ReasonNoSuchMessage:    "The message is not in the queue any more.",
	sqs.ReasonMessageInFlight:  "The message is in flight: only a visible one can be moved.",
	sqs.ReasonMessageDelayed:   "The message is delayed: only a visible one can be moved.",
	sqs.ReasonMessageFarBehind: "Too many unreceived messages precede this one to reach it in one step. Each attempt makes progress, so try again.",
	sqs.ReasonNoOrigin:         "The message did not come here as a dead letter of another queue: name a destination.",
	sqs.ReasonOriginGone:       "The queue that the message came from does not exist any more: name a destination.",
}
