package resources

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"

	"holdfast.internal/internal/lib/yamlfile"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/policy"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// The longest key and value of a topic's tag, in characters.
const (
	maxTagKey   = 128
	maxTagValue = 256
)

var (
	topicKeys = append(sns.SettableTopicAttributes(), "subscriptions", "tags")

	subscriptionKeys = []string{
		"queue", "function", "protocol", "endpoint", "deadLetter",
		"DeliveryPolicy", "FilterPolicy", "FilterPolicyScope", "RawMessageDelivery", "RedrivePolicy", "SubscriptionRoleArn",
	}
)

func (p *parser) parseTopic(declaration entry) {
	if p.isUnderIndented(declaration, "topic", topicKeys) {
		return
	}
	name := declaration.key
	t := &topic{name: name, resource: resource{"topic " + name, declaration.line, map[string]string{}}}
	if sns.ValidateTopicName(name, sns.IsFIFO(name)) != nil {
		p.failf(t.line, "invalid topic name %s: use 1 to %d letters, digits, hyphens and underscores; the name of a FIFO topic ends in .fifo",
			quote(name), sns.MaxTopicName)
		return
	}
	p.file.topics, p.topics[name] = append(p.file.topics, t), true
	for _, e := range p.entries(declaration.value, t.label, "{subscriptions: [{queue: orders}]}") {
		switch e.key {
		case "subscriptions":
			p.parseSubscriptions(e, t)
		case "tags":
			t.tags = p.parseTags(e, t.label, sns.MaxTags, checkTopicTag)
		case string(sns.FifoTopic):
			p.checkFIFOFlag(e, t.label, sns.IsFIFO(name))
		default:
			p.parseTopicAttribute(e, t)
		}
	}
}

func checkTopicTag(key, value string) error {
	tag := sns.Tag{Key: key, Value: value}
	switch {
	case key == "" || utf8.RuneCountInString(key) > maxTagKey || utf8.RuneCountInString(value) > maxTagValue:
		return fmt.Errorf("a key has 1 to %d characters, and a value at most %d", maxTagKey, maxTagValue)
	case !tag.Valid():
		return sns.Invalid(sns.ReasonTagCharacters)
	}
	return asError(sns.SortTags([]sns.Tag{tag}))
}

func (p *parser) parseTopicAttribute(e entry, t *topic) {
	name := sns.AttributeName(e.key)
	switch known, fifoOnly := sns.TopicAttributeKind(name); {
	case !known:
		p.unknownKey(e, t.label, topicKeys)
		return
	case fifoOnly && !sns.IsFIFO(t.name):
		p.failf(e.line, "%s: %s is only valid for a FIFO topic, whose name ends in .fifo", t.label, e.key)
		return
	}
	text, ok := p.value(e, t.label)
	if !ok {
		return
	}
	a, invalid := sns.CanonicalTopicAttribute(sns.TopicKey{Name: t.name}, sns.Attribute{Name: name, Value: text})
	err := asError(invalid)
	if err == nil && name == sns.Policy {
		err = checkTopicPolicy(a.Value)
	}
	if err != nil {
		p.failf(e.line, "%s: invalid %s: %s", t.label, e.key, explainValue(text, err))
	}
	if name == sns.ContentBasedDeduplication && a.Value == "" {
		a.Value = "false" // the API reports this default as "false"
	}
	t.attributes[e.key] = a.Value
}

func checkTopicPolicy(text string) error {
	if _, err := policy.Parse(text); err != nil { // gives a more detailed error than the API's check
		return err
	}
	return errors.Join(asError(policy.CheckTopic(text)), asError(policy.CheckNewForTopic(text, false)))
}

func (p *parser) parseSubscriptions(list entry, t *topic) {
	lines := map[string]int{}
	for _, item := range p.items(list, t.label, "[{queue: orders}]") {
		s := p.parseSubscription(item, t)
		if s == nil {
			continue
		}
		key := s.protocol.String() + " " + s.label
		if first, repeated := lines[key]; repeated {
			p.failf(s.line, "%s is already declared on line %d", s.label, first)
		}
		lines[key] = s.line
		p.file.subscriptions = append(p.file.subscriptions, s)
	}
}

// parseSubscription returns nil if the subscription has no valid endpoint.
func (p *parser) parseSubscription(item *yaml.Node, t *topic) *subscription {
	s := &subscription{topic: t.name, resource: resource{"subscription of " + t.name, item.Line, map[string]string{}}}
	before := len(p.problems)
	target := map[string]string{}
	var attributes []entry
	for _, e := range p.entries(yamlfile.Resolve(item), s.label, "{queue: orders}") {
		switch e.key {
		case "queue", "function", "protocol", "endpoint":
			if target[e.key], _ = p.text(e, s.label); e.key == "function" {
				p.requireDeclared(e.key, target[e.key], e.line, s.label)
			}
		case "deadLetter":
			s.deadLetter = p.parseDeadLetter(e, s.label, "{queue: events-dlq}", "queue")
		case string(sns.ReplayPolicy):
			p.failf(e.line, "%s: ReplayPolicy starts a one-time replay and cannot be declared; set it with SetSubscriptionAttributes", s.label)
		default:
			if !slices.Contains(subscriptionKeys, e.key) {
				p.unknownKey(e, s.label, subscriptionKeys)
			}
			attributes = append(attributes, e)
		}
	}
	if len(p.problems) > before || !p.parseTarget(s, target) {
		return nil
	}
	p.parseSubscriptionAttributes(s, attributes)
	return s
}

// parseTarget sets the protocol and the endpoint, and completes the label.
func (p *parser) parseTarget(s *subscription, target map[string]string) bool {
	switch {
	case target["queue"] != "" && len(target) == 1:
		s.protocol, s.queue = sns.SQS, target["queue"]
		if !sqs.ValidQueueName(s.queue) {
			p.failf(s.line, "%s: invalid queue name %s; write the name as it is declared under queues", s.label, quote(s.queue))
			return false
		}
		s.label = "subscription " + s.topic + " -> " + s.queue
	case target["function"] != "" && len(target) == 1:
		s.protocol, s.function = sns.Lambda, target["function"]
		s.label = maskPasswords("subscription " + s.topic + " -> function " + s.function)
	case target["protocol"] != "" && target["endpoint"] != "" && len(target) == 2:
		s.protocol, s.endpoint = sns.ParseProtocol(target["protocol"]), target["endpoint"]
		if s.protocol == 0 {
			p.failf(s.line, "%s: unknown protocol %s; use sqs, http, https, email, email-json, lambda or sms", s.label, quote(target["protocol"]))
			return false
		}
		s.label = "subscription " + s.topic + " -> " + sns.MaskedEndpoint(sns.HTTP, s.endpoint)
	default:
		p.failf(s.line, "%s: set either queue, function, or protocol and endpoint", s.label)
		return false
	}
	if invalid := sns.ValidateEndpoint(sns.TopicKey{Name: s.topic}, s.protocol, s.endpointIn(anyScope, anyAccount)); invalid != nil {
		hint := ""
		if s.protocol == sns.SQS && s.queue == "" && !strings.HasPrefix(s.endpoint, "arn:") {
			hint = "; to subscribe a declared queue, write {queue: NAME}"
		}
		p.failf(s.line, "%s: invalid endpoint: %s%s", s.label, explain(invalid), hint)
		return false
	}
	return true
}

func (s *subscription) endpointIn(scope arns.Scope, account string) string {
	switch {
	case s.queue != "":
		return scope.Queue(arns.Key{Account: account, Name: s.queue})
	case s.function != "":
		return scope.Function(arns.Key{Account: account, Name: s.function})
	}
	return s.endpoint
}

// parseSubscriptionAttributes checks the attributes one by one, so that an error has the line of its attribute.
func (p *parser) parseSubscriptionAttributes(s *subscription, entries []entry) {
	c := sns.Subscribe{Topic: sns.TopicKey{Name: s.topic}, Protocol: s.protocol, Endpoint: s.endpointIn(anyScope, anyAccount)}
	var scope []sns.Attribute // the FilterPolicyScope attribute, which determines the valid filter policies
	check := func(line int, key string, a sns.Attribute) string {
		c.Attributes = append(slices.Clip(scope), a)
		value, invalid := c.CanonicalValue(a.Name)
		if invalid != nil {
			p.failf(line, "%s: invalid %s: %s", s.label, key, explainValue(a.Value, invalid))
		} else if a.Name == sns.FilterPolicyScope {
			scope = c.Attributes
		}
		return value
	}
	for _, first := range []bool{true, false} {
		for _, e := range entries {
			if (e.key == string(sns.FilterPolicyScope)) != first {
				continue
			}
			if text, ok := p.value(e, s.label); ok {
				s.attributes[e.key] = check(e.line, e.key, sns.Attribute{Name: sns.AttributeName(e.key), Value: text})
			}
		}
	}
	if d := s.deadLetter; d != nil {
		check(d.line, "deadLetter", sns.Attribute{Name: sns.RedrivePolicy, Value: d.policy(anyQueueARN(d.queue))})
	}
	p.checkOneRedrivePolicy(&s.resource, s.deadLetter)
}
