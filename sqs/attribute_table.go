package sqs

import "strconv"

// The settable attributes of a queue (SQS API reference, SetQueueAttributes).
const (
	ContentBasedDeduplication     AttributeName = "ContentBasedDeduplication"
	DeduplicationScope            AttributeName = "DeduplicationScope"
	DelaySeconds                  AttributeName = "DelaySeconds"
	FifoQueue                     AttributeName = "FifoQueue"
	FifoThroughputLimit           AttributeName = "FifoThroughputLimit"
	KmsDataKeyReusePeriodSeconds  AttributeName = "KmsDataKeyReusePeriodSeconds"
	KmsMasterKeyID                AttributeName = "KmsMasterKeyId"
	MaximumMessageSize            AttributeName = "MaximumMessageSize"
	MessageRetentionPeriod        AttributeName = "MessageRetentionPeriod"
	Policy                        AttributeName = "Policy"
	ReceiveMessageWaitTimeSeconds AttributeName = "ReceiveMessageWaitTimeSeconds"
	RedriveAllowPolicyAttribute   AttributeName = "RedriveAllowPolicy"
	RedrivePolicyAttribute        AttributeName = "RedrivePolicy"
	SqsManagedSseEnabled          AttributeName = "SqsManagedSseEnabled"
	VisibilityTimeout             AttributeName = "VisibilityTimeout"
)

// InFlightLimit lowers Rules.InFlightLimit for one queue. A value of 0 has no effect. AWS has no such attribute.
const InFlightLimit AttributeName = "InFlightLimit"

// The attributes that control delivery. AWS has no such attributes.
const (
	// PausedUntil makes receives return no messages until the given time, in seconds since the Unix epoch, or
	// "forever". 0 resumes the queue.
	PausedUntil AttributeName = "PausedUntil"
	// ParkAfterReceives parks (stops delivering) a FIFO group whose first message was received this many times. 0
	// disables parking.
	ParkAfterReceives AttributeName = "ParkAfterReceives"
)

// The read-only attributes of a queue (SQS API reference, GetQueueAttributes).
const (
	ApproximateNumberOfMessages           AttributeName = "ApproximateNumberOfMessages"
	ApproximateNumberOfMessagesDelayed    AttributeName = "ApproximateNumberOfMessagesDelayed"
	ApproximateNumberOfMessagesNotVisible AttributeName = "ApproximateNumberOfMessagesNotVisible"
	CreatedTimestamp                      AttributeName = "CreatedTimestamp"
	LastModifiedTimestamp                 AttributeName = "LastModifiedTimestamp"
	QueueArn                              AttributeName = "QueueArn"
)

// settings holds the parsed values of a queue's settable attributes.
type settings struct {
	delay, retention, wait, visibility int32  // seconds
	maxSize                            int32  // bytes
	keyReuse                           int32  // seconds; reported only while kmsKey is set
	inFlight                           int32  // InFlightLimit in messages; reported only while set
	pausedUntil                        uint32 // seconds since the epoch, or pauseForever; see pauseEnd
	parkAfter                          int16  // ParkAfterReceives; an int32 would make every queue larger
	managedSSE                         bool
	fifo                               bool // never changes
	contentBased                       bool // ContentBasedDeduplication; this and the next two fields are FIFO only
	scopedByGroup                      bool // DeduplicationScope is messageGroup
	limitedByGroup                     bool // FifoThroughputLimit is perMessageGroupId
	legacyPolicy, policyPredatesDeny   bool // which earlier evaluation rules apply to policy; see package semantics
	kmsKey                             string
	policy                             string
	redriveText                        string // empty: no RedrivePolicy
	redrive                            RedrivePolicy
	allowText                          string              // empty: no RedriveAllowPolicy
	allow                              *RedriveAllowPolicy // nil without a RedriveAllowPolicy, as in most queues
}

// attributeRule defines one settable attribute: its validation, default, storage and visibility.
type attributeRule struct {
	name    AttributeName
	since   uint32 // state version that introduced the attribute; 0: all versions
	fifo    bool   // valid only for FIFO queues
	initial string // default for a new queue; empty: the field's zero value
	value   attributeValue
	changed func(*settings, *Attribute) *Error // applies side effects after the attribute is set; may be nil
	hidden  func(*settings) bool               // reports whether GetQueueAttributes omits the attribute; may be nil
}

// attributeRules lists all settable attributes in snapshot order, so a new attribute must be appended and must set
// since. The initial values come from the AWS recording test_set_queue_attributes_default_values.
var attributeRules = []attributeRule{
	{name: DelaySeconds, value: number[int32]{0, 900, func(s *settings) *int32 { return &s.delay }}},
	{name: MessageRetentionPeriod, initial: "345600", value: number[int32]{60, 1_209_600, func(s *settings) *int32 { return &s.retention }}},
	{name: ReceiveMessageWaitTimeSeconds, value: number[int32]{0, 20, func(s *settings) *int32 { return &s.wait }}},
	{name: VisibilityTimeout, initial: "30", value: number[int32]{0, 43_200, func(s *settings) *int32 { return &s.visibility }}},
	{
		name: MaximumMessageSize, initial: strconv.Itoa(MaxMessageSize),
		value: number[int32]{1024, MaxMessageSize, func(s *settings) *int32 { return &s.maxSize }},
	},
	{
		name: KmsDataKeyReusePeriodSeconds, initial: strconv.Itoa(defaultKeyReuse),
		value:  number[int32]{60, 86_400, func(s *settings) *int32 { return &s.keyReuse }},
		hidden: func(s *settings) bool { return s.kmsKey == "" },
	},
	{name: SqsManagedSseEnabled, initial: "true", value: boolean{func(s *settings) *bool { return &s.managedSSE }}, changed: managedSSEChanged},
	{name: FifoQueue, fifo: true, value: boolean{func(s *settings) *bool { return &s.fifo }}, changed: staysFIFO},
	{name: ContentBasedDeduplication, fifo: true, value: boolean{func(s *settings) *bool { return &s.contentBased }}},
	{name: DeduplicationScope, fifo: true, value: choice{"queue", "messageGroup", func(s *settings) *bool { return &s.scopedByGroup }}},
	{name: FifoThroughputLimit, fifo: true, value: choice{"perQueue", "perMessageGroupId", func(s *settings) *bool { return &s.limitedByGroup }}},
	{name: KmsMasterKeyID, value: freeText{document{func(s *settings) *string { return &s.kmsKey }}}, changed: kmsKeyChanged},
	{name: Policy, value: document{func(s *settings) *string { return &s.policy }}},
	{name: RedrivePolicyAttribute, value: redriveValue{}},
	{name: RedriveAllowPolicyAttribute, value: redriveAllowValue{}},
	{
		name: InFlightLimit, since: 2,
		value:  number[int32]{0, 1_000_000, func(s *settings) *int32 { return &s.inFlight }},
		hidden: func(s *settings) bool { return s.inFlight == 0 },
	},
	{name: PausedUntil, since: ControlsVersion, value: pauseValue{}, hidden: func(s *settings) bool { return s.pausedUntil == 0 }},
	{
		name: ParkAfterReceives, since: ControlsVersion, fifo: true,
		value:  number[int16]{0, 1000, func(s *settings) *int16 { return &s.parkAfter }},
		hidden: func(s *settings) bool { return s.parkAfter == 0 },
	},
}

// defaultKeyReuse is the default of KmsDataKeyReusePeriodSeconds.
const defaultKeyReuse = 300

// kmsKeyChanged turns SQS-managed encryption off when a KMS key is set. Removing the key does not turn it back on (AWS
// recording test_set_queue_attributes_default_values).
func kmsKeyChanged(s *settings, _ *Attribute) *Error {
	if s.kmsKey == "" {
		s.keyReuse = defaultKeyReuse
	} else {
		s.managedSSE = false
	}
	return nil
}

func managedSSEChanged(s *settings, a *Attribute) *Error {
	if a.Value != "true" && a.Value != "false" { // reject values that match only by Unicode case folding, such as "falſe"
		return InvalidValue(a.Name)
	}
	if s.managedSSE && s.kmsKey != "" {
		s.kmsKey, s.keyReuse = "", defaultKeyReuse
	}
	return nil
}

func staysFIFO(s *settings, _ *Attribute) *Error {
	if !s.fifo {
		return fixedType()
	}
	return nil
}
