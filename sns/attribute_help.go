package sns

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
