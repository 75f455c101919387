package sns

import (
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/unicode15"
)

// GetTopicAttributes reads all attributes of a topic.
type GetTopicAttributes struct{ Topic TopicKey }

// GetTopicAttributesResult holds a topic's attributes. TopicAttributesIn converts it to the API's attribute map.
type GetTopicAttributesResult struct {
	Attributes                  []Attribute // attributes that were set, plus BeginningArchiveTime, sorted by name
	Confirmed, Pending, Deleted int         // subscription counts
}

// Target implements Command.
func (c GetTopicAttributes) Target() TopicKey { return c.Topic }

func (GetTopicAttributes) readOnly() {}

func (GetTopicAttributesResult) snsResult() {}

func (c GetTopicAttributes) apply(s *State, at Moment) (Result, *Error) {
	t := s.topics[c.Topic]
	if t == nil {
		return nil, NoSuchTopic()
	}
	return GetTopicAttributesResult{
		Attributes: t.withArchiveTime(slices.Clone(t.attributes), at.Now),
		Confirmed:  t.receivers.Len(),
		Pending:    t.unconfirmed.Len(),
		Deleted:    int(t.counters.Deleted),
	}, nil
}

// SetTopicAttributes sets one attribute; an empty Value resets it.
type SetTopicAttributes struct {
	Topic     TopicKey
	Attribute Attribute // must come from CanonicalTopicAttribute
}

// Target implements Command.
func (c SetTopicAttributes) Target() TopicKey { return c.Topic }

func (c SetTopicAttributes) apply(s *State, at Moment) (Result, *Error) {
	t, err := s.sound(c.Topic)
	if err != nil {
		return nil, err
	}
	changed := t.attributes.with(c.Attribute.Name, c.Attribute.Value)
	settings := changed.topicSettings()
	if settings.maxSize > MaxMessageSize && !t.takesLarge() {
		return nil, Invalid(ReasonSizeLimitedBySubscriptions)
	}
	t.attributes, t.settings = changed, settings
	if c.Attribute.Name == Policy {
		t.notePolicySet(at.Version)
	}
	s.followArchivePolicy(t)
	return Done{}, nil
}

// takesLarge reports whether the topic may have a MaximumMessageSize above
// MaxMessageSize.
func (t *topic) takesLarge() bool {
	if t.directory.Len() > MaxFIFOSubscriptions {
		return false
	}
	for sub := range t.directory.All {
		if !sub.protocol.takesLarge() {
			return false
		}
	}
	return true
}

func (p Protocol) takesLarge() bool { return p == SQS || p == Lambda || p == Firehose }

// topicRule defines how one topic attribute is validated.
type topicRule struct {
	name AttributeName
	once bool // can be set only by CreateTopic
	fifo bool // valid only for FIFO topics
	// canonical validates a value and returns the text to store.
	canonical func(value string) (string, *Error)
}

// topicRules lists the topic attributes that can be set, sorted by name.
var topicRules = []topicRule{
	{name: ArchivePolicy, fifo: true, canonical: canonicalArchivePolicy},
	{name: ContentBasedDeduplication, fifo: true, canonical: booleanOf(ContentBasedDeduplication)},
	{name: DeliveryPolicy, canonical: canonicalTopicDeliveryPolicy},
	{name: DisplayName, canonical: canonicalDisplayName},
	{name: FifoThroughputScope, fifo: true, canonical: oneOf(FifoThroughputScope, "Topic", "MessageGroup")},
	{name: FifoTopic, once: true, canonical: booleanOf(FifoTopic)},
	{name: KmsMasterKeyID, canonical: referenceOf(KmsMasterKeyID)},
	{name: MaximumMessageSize, canonical: canonicalMaximumSize},
	{name: Policy, canonical: boundedPolicy},
	{name: SignatureVersion, canonical: oneOf(SignatureVersion, "1", "2")},
	{name: TracingConfig, canonical: oneOf(TracingConfig, "PassThrough", "Active")},
}

// feedbackProtocols and feedbackKinds make up the names of the attributes for
// delivery status logging.
var (
	feedbackProtocols = []string{"Application", "Firehose", "HTTP", "Lambda", "SQS"}
	feedbackKinds     = []string{"SuccessFeedbackRoleArn", "SuccessFeedbackSampleRate", "FailureFeedbackRoleArn"}
)

func topicRuleOf(name AttributeName) (topicRule, bool) {
	for i := range topicRules {
		if topicRules[i].name == name {
			return topicRules[i], true
		}
	}
	for _, p := range feedbackProtocols {
		kind, ok := strings.CutPrefix(string(name), p)
		if !ok || !slices.Contains(feedbackKinds, kind) {
			continue
		}
		if kind == "SuccessFeedbackSampleRate" {
			return topicRule{name: name, canonical: sampleRateOf(name)}, true
		}
		return topicRule{name: name, canonical: referenceOf(name)}, true
	}
	return topicRule{}, false
}

// WantsFIFO reports whether the attributes of a CreateTopic ask for a FIFO topic.
func WantsFIFO(given []Attribute) bool {
	return slices.ContainsFunc(given, func(a Attribute) bool { return a.Name == FifoTopic && unicode15.EqualFold(a.Value, "true") })
}

// CanonicalTopicAttributes checks the attributes of a CreateTopic and sorts them.
// It returns values in the form in which they are stored.
func CanonicalTopicAttributes(given []Attribute) ([]Attribute, *Error) {
	fifo := WantsFIFO(given)
	list := slices.Clone(given)
	SortAttributes(list)
	for i := range list {
		rule, ok := topicRuleOf(list[i].Name)
		if !ok {
			return nil, Invalid(ReasonUnknownAttribute, list[i].Name).InAttributes()
		}
		if rule.fifo && !fifo {
			return nil, Invalid(ReasonBadParameter, list[i].Name).InAttributes()
		}
		text, err := rule.text(list[i].Value)
		if err != nil {
			return nil, err.InAttributes()
		}
		list[i].Value = text
	}
	return list, nil
}

// CanonicalTopicAttribute checks the attribute of a SetTopicAttributes, and returns it in its stored form.
func CanonicalTopicAttribute(topic TopicKey, a Attribute) (Attribute, *Error) {
	rule, ok := topicRuleOf(a.Name)
	if !ok || rule.once || rule.fifo && !IsFIFO(topic.Name) {
		return a, Invalid(ReasonBadParameter, "AttributeName")
	}
	text, err := rule.text(a.Value)
	if err != nil {
		return a, err
	}
	a.Value = text
	return a, nil
}

// text validates a value and returns the text to store. An empty value resets the attribute, except for ArchivePolicy
// (SNS API reference, ArchivePolicy) and Policy (Terraform sets the default policy rather than an empty one).
func (r *topicRule) text(value string) (string, *Error) {
	if value == "" && r.name != ArchivePolicy && r.name != Policy {
		return "", nil
	}
	if err := checkDocumentSize(r.name, value); err != nil {
		return "", err
	}
	return r.canonical(value)
}

// referenceOf returns a validator for a KMS key or IAM role. It checks only the length, as neither is ever looked up.
func referenceOf(name AttributeName) func(string) (string, *Error) {
	return func(value string) (string, *Error) {
		if len(value) > maxReference {
			return "", tooLong(name)
		}
		return value, nil
	}
}

func tooLong(name AttributeName) *Error {
	return Invalid(ReasonValueTooLong, name, maxReference)
}

func booleanOf(name AttributeName) func(string) (string, *Error) {
	return func(value string) (string, *Error) {
		text := unicode15.ToLower(value)
		if text != "true" && text != "false" {
			return "", Invalid(ReasonNotABoolean, name, value)
		}
		return text, nil
	}
}

func oneOf(name AttributeName, first, second string) func(string) (string, *Error) {
	return func(value string) (string, *Error) {
		if value != first && value != second {
			return "", Invalid(ReasonNotAChoice, name, value, first, second)
		}
		return value, nil
	}
}

func sampleRateOf(name AttributeName) func(string) (string, *Error) {
	return func(value string) (string, *Error) {
		n, err := strconv.Atoi(value)
		if err != nil || n < 0 || n > 100 {
			return "", Invalid(ReasonSampleRateRange, name, value)
		}
		return strconv.Itoa(n), nil
	}
}

func canonicalDisplayName(value string) (string, *Error) {
	if utf8.RuneCountInString(value) > 100 {
		return "", Invalid(ReasonBadParameter, DisplayName)
	}
	return value, nil
}

func canonicalMaximumSize(value string) (string, *Error) {
	n, err := strconv.Atoi(value)
	if err != nil || n < minMaximumMessageSize || n > MaxLargeMessageSize {
		return "", Invalid(ReasonMaximumSizeRange)
	}
	return strconv.Itoa(n), nil
}

// topicSettings is the parsed form of the topic attributes that affect a publish.
type topicSettings struct {
	contentBased bool
	byGroup      bool // FifoThroughputScope is MessageGroup
	version      byte // the SignatureVersion attribute
	maxSize      int32
	feedback     [SQS + 1]Feedback // delivery status logging settings, indexed by protocol
}

func (a attributes) topicSettings() topicSettings {
	s := topicSettings{
		contentBased: a.value(ContentBasedDeduplication) == "true",
		byGroup:      a.value(FifoThroughputScope) == "MessageGroup",
		version:      1,
		maxSize:      MaxMessageSize,
		feedback:     [...]Feedback{HTTP: a.feedback("HTTP"), HTTPS: a.feedback("HTTP"), Lambda: a.feedback("Lambda"), SQS: a.feedback("SQS")},
	}
	if a.value(SignatureVersion) == "2" {
		s.version = 2
	}
	if n, err := strconv.Atoi(a.value(MaximumMessageSize)); err == nil {
		s.maxSize = int32(n)
	}
	return s
}

// TopicAttributesIn returns the attribute map of a GetTopicAttributes response, sorted by name.
func TopicAttributesIn(scope arns.Scope, fallback HTTPPolicy, topic TopicKey, r GetTopicAttributesResult) []Attribute {
	set := attributes(r.Attributes)
	arn := scope.Topic(topic)
	for _, a := range []Attribute{
		{"TopicArn", arn},
		{"Owner", topic.Account},
		{"SubscriptionsConfirmed", strconv.Itoa(r.Confirmed)},
		{"SubscriptionsPending", strconv.Itoa(r.Pending)},
		{"SubscriptionsDeleted", strconv.Itoa(r.Deleted)},
		{"EffectiveDeliveryPolicy", effectiveTopicDeliveryPolicy(set.value(DeliveryPolicy), fallback)},
	} {
		set = set.with(a.Name, a.Value)
	}
	if set.value(Policy) == "" {
		set = set.with(Policy, DefaultPolicyIn(scope, topic))
	}
	if IsFIFO(topic.Name) && set.value(ContentBasedDeduplication) == "" {
		set = set.with(ContentBasedDeduplication, "false")
	}
	if i, ok := set.find(DisplayName); !ok { // DisplayName is returned even when empty
		set = slices.Insert(slices.Clone(set), i, Attribute{Name: DisplayName})
	}
	return set
}
