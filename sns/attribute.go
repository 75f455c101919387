package sns

import (
	"slices"
	"strings"
)

// AttributeName is the AWS name of an attribute of a topic or a subscription.
type AttributeName string

// The settable topic attributes, except those for delivery status logging (SNS API reference, CreateTopic and
// SetTopicAttributes).
const (
	ArchivePolicy             AttributeName = "ArchivePolicy"
	ContentBasedDeduplication AttributeName = "ContentBasedDeduplication"
	DeliveryPolicy            AttributeName = "DeliveryPolicy" // also a subscription attribute
	DisplayName               AttributeName = "DisplayName"
	FifoThroughputScope       AttributeName = "FifoThroughputScope"
	FifoTopic                 AttributeName = "FifoTopic"
	KmsMasterKeyID            AttributeName = "KmsMasterKeyId"
	MaximumMessageSize        AttributeName = "MaximumMessageSize"
	Policy                    AttributeName = "Policy"
	SignatureVersion          AttributeName = "SignatureVersion"
	TracingConfig             AttributeName = "TracingConfig"
)

// The settable subscription attributes (SNS API reference, Subscribe).
const (
	FilterPolicyAttribute AttributeName = "FilterPolicy"
	FilterPolicyScope     AttributeName = "FilterPolicyScope"
	RawMessageDelivery    AttributeName = "RawMessageDelivery"
	RedrivePolicy         AttributeName = "RedrivePolicy"
	ReplayPolicy          AttributeName = "ReplayPolicy"
	SubscriptionRoleArn   AttributeName = "SubscriptionRoleArn"
)

// The read-only attributes that describe an archive and a replay.
const (
	BeginningArchiveTime AttributeName = "BeginningArchiveTime"
	ReplayStatus         AttributeName = "ReplayStatus"
)

// Attribute is the name and value of a topic or subscription attribute.
type Attribute struct {
	Name  AttributeName
	Value string // an empty value resets the attribute
}

// SortAttributes sorts by name.
func SortAttributes(attributes []Attribute) {
	slices.SortFunc(attributes, func(a, b Attribute) int { return strings.Compare(string(a.Name), string(b.Name)) })
}

// attributes lists the attributes set on a topic or subscription, sorted by name. It is replaced, never modified in
// place.
type attributes []Attribute

func (a attributes) find(name AttributeName) (int, bool) {
	return slices.BinarySearchFunc(a, name, func(a Attribute, n AttributeName) int { return strings.Compare(string(a.Name), string(n)) })
}

// value returns the value of an attribute, or "" if it is not set.
func (a attributes) value(name AttributeName) string {
	if i, ok := a.find(name); ok {
		return a[i].Value
	}
	return ""
}

// with returns a copy of the list with the attribute set to value. An empty value removes the attribute.
func (a attributes) with(name AttributeName, value string) attributes {
	i, ok := a.find(name)
	a = slices.Clone(a)
	switch {
	case ok && value == "":
		return slices.Delete(a, i, i+1)
	case ok:
		a[i].Value = value
	case value != "":
		a = slices.Insert(a, i, Attribute{Name: name, Value: value})
	}
	return a
}

// SettableTopicAttributes returns the names of the attributes of a topic that can be set,
// except those for delivery status logging.
func SettableTopicAttributes() []string {
	names := make([]string, len(topicRules))
	for i := range topicRules {
		names[i] = string(topicRules[i].name)
	}
	return names
}

// TopicAttributeKind reports whether a topic attribute can be set, and whether only on a FIFO topic.
func TopicAttributeKind(name AttributeName) (known, fifoOnly bool) {
	rule, known := topicRuleOf(name)
	return known, rule.fifo
}

// CanonicalValue checks the command and returns one of its attributes as GetSubscriptionAttributes would show it.
func (c Subscribe) CanonicalValue(name AttributeName) (string, *Error) {
	if err := c.Check(); err != nil {
		return "", err
	}
	scratch := subscription{protocol: c.Protocol, endpoint: c.Endpoint}
	err := scratch.changeAll(&topic{header: header{key: c.Topic}}, c.Attributes)
	return scratch.value(name), err
}
