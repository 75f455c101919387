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

// InFlightLimit lowers Rules.InFlightLimit for one queue; 0 does not. (Not in AWS.)
const InFlightLimit AttributeName = "InFlightLimit"

// The attributes that control delivery. (Not in AWS.)
const (
	// PausedUntil makes receives find nothing until a time in seconds since the Unix epoch, or
	// "forever". 0 resumes the queue.
	PausedUntil AttributeName = "PausedUntil"
	// ParkAfterReceives parks a FIFO group whose head was received that often; 0 never does.
	ParkAfterReceives AttributeName = "ParkAfterReceives"
)

// The attributes of a queue that can only be read (SQS API reference,
// GetQueueAttributes).
const (
	ApproximateNumberOfMessages           AttributeName = "ApproximateNumberOfMessages"
	ApproximateNumberOfMessagesDelayed    AttributeName = "ApproximateNumberOfMessagesDelayed"
	ApproximateNumberOfMessagesNotVisible AttributeName = "ApproximateNumberOfMessagesNotVisible"
	CreatedTimestamp                      AttributeName = "CreatedTimestamp"
	LastModifiedTimestamp                 AttributeName = "LastModifiedTimestamp"
	QueueArn                              AttributeName = "QueueArn"
)

// settings are the attributes of a queue that can be set.
type settings struct {
	delay, retention, wait, visibility int32  // seconds
	maxSize                            int32  // bytes
	keyReuse                           int32  // seconds; shown only while there is a key
	inFlight                           int32  // messages; shown only while it is set
	pausedUntil                        uint32 // seconds since the epoch, or pauseForever; see pauseEnd
	parkAfter                          int16  // receives; an int32 would make every queue larger
	managedSSE                         bool
	fifo                               bool // never changes
	contentBased                       bool // FIFO only, as are the next two
	scopedByGroup                      bool // DeduplicationScope is messageGroup
	limitedByGroup                     bool // FifoThroughputLimit is perMessageGroupId
	legacyPolicy, policyPredatesDeny   bool // see package semantics
	kmsKey                             string
	policy                             string
	redriveText                        string // empty: no RedrivePolicy
	redrive                            RedrivePolicy
	allowText                          string              // empty: no RedriveAllowPolicy
	allow                              *RedriveAllowPolicy // nil without one, as in most queues
}

// attributeRule is all that there is to say about one settable attribute.
type attributeRule struct {
	name    AttributeName
	since   uint32 // the state version that brings it; 0: it is in all
	fifo    bool   // of FIFO queues only
	initial string // its value in a new queue; empty: the zero value of its field
	value   attributeValue
	changed func(*settings, *Attribute) *Error // what else follows when it is set; may be nil
	hidden  func(*settings) bool               // from GetQueueAttributes; may be nil
}

// attributeRules has all settable attributes, in the order in which a snapshot holds
// them: a new one comes last, with since. Initial values are those of the AWS recording
// test_set_queue_attributes_default_values.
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

// kmsKeyChanged goes from one encryption to the other. Without a key the queue stays as
// unencrypted as it was with it (AWS recording test_set_queue_attributes_default_values).
func kmsKeyChanged(s *settings, _ *Attribute) *Error {
	if s.kmsKey == "" {
		s.keyReuse = defaultKeyReuse
	} else {
		s.managedSSE = false
	}
	return nil
}

func managedSSEChanged(s *settings, a *Attribute) *Error {
	if a.Value != "true" && a.Value != "false" { // what only folds to them, as with a long s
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
