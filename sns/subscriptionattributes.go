package sns

import (
	"errors"
	"slices"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/unicode15"
)

// GetSubscriptionAttributes reads all attributes of a subscription.
type GetSubscriptionAttributes struct {
	Topic        TopicKey
	Subscription SubscriptionID
}

// GetSubscriptionAttributesResult describes a subscription. SubscriptionAttributesIn converts it to the API's attribute
// map.
type GetSubscriptionAttributesResult struct {
	ListedSubscription
	Principal     string
	Authenticated bool        // the ConfirmationWasAuthenticated attribute
	Attributes    []Attribute // attributes that were set, plus ReplayStatus, sorted by name
	TopicPolicy   string      // the topic's DeliveryPolicy, needed to compute EffectiveDeliveryPolicy
}

// Target implements Command.
func (c GetSubscriptionAttributes) Target() TopicKey { return c.Topic }

func (GetSubscriptionAttributes) readOnly() {}

func (GetSubscriptionAttributesResult) snsResult() {}

func (c GetSubscriptionAttributes) apply(s *State, at Moment) (Result, *Error) {
	t, sub, err := s.found(c.Topic, c.Subscription)
	if err != nil {
		return nil, err
	}
	r := GetSubscriptionAttributesResult{
		ListedSubscription: t.listed(sub), Principal: sub.principal, Authenticated: sub.authenticated,
		Attributes: sub.extra().attributes.with(RawMessageDelivery, sub.value(RawMessageDelivery)),
	}
	r.Attributes = t.withReplayStatus(r.Attributes, sub.id, at.Now)
	if sub.protocol == HTTP || sub.protocol == HTTPS {
		r.TopicPolicy = t.attributes.value(DeliveryPolicy)
	}
	return r, nil
}

// SetSubscriptionAttributes sets one attribute. What an empty Value means
// depends on the attribute.
type SetSubscriptionAttributes struct {
	Topic        TopicKey
	Subscription SubscriptionID
	Attribute    Attribute
	Reset        bool // the request had no value, so the attribute is reset to its default
}

// Target implements Command.
func (c SetSubscriptionAttributes) Target() TopicKey { return c.Topic }

func (c SetSubscriptionAttributes) apply(s *State, at Moment) (Result, *Error) {
	t, sub, err := s.found(c.Topic, c.Subscription)
	if err != nil {
		return nil, err
	}
	changed := *sub
	if c.Reset {
		c.Attribute.Value = resetValue(c.Attribute.Name)
	}
	if err := changed.change(t, c.Attribute); err != nil {
		return nil, err
	}
	if err := s.checkFilters(t, sub, &changed); err != nil {
		return nil, err
	}
	if c.Attribute.Name == ReplayPolicy {
		if err := s.checkReplay(at.Version, t, &changed, sub.pending()); err != nil {
			return nil, err
		}
		s.followReplayPolicy(&at, t, &changed)
	}
	if changed.extra().filter != sub.extra().filter {
		t.refilterReplay(sub.id)
	}
	s.replace(t, sub, &changed)
	return Done{}, nil
}

// The values of FilterPolicyScope.
const (
	scopeAttributes = "MessageAttributes"
	scopeBody       = "MessageBody"
)

// subscriptionNames are the subscription attributes that clients can set.
var subscriptionNames = []AttributeName{
	DeliveryPolicy, FilterPolicyAttribute, FilterPolicyScope, RawMessageDelivery, RedrivePolicy, ReplayPolicy, SubscriptionRoleArn,
}

// ValidateSubscriptionAttributes rejects unknown attribute names. Values are validated during apply, because their
// validity depends on the state.
func ValidateSubscriptionAttributes(given []Attribute) *Error {
	for _, a := range given {
		if !slices.Contains(subscriptionNames, a.Name) {
			return Invalid(ReasonBadParameter, a.Name).InAttributes()
		}
	}
	return nil
}

// changeAll sets the attributes of a new subscription. It applies FilterPolicyScope first, regardless of the order in
// the request, because parsing the filter policy depends on it.
func (s *subscription) changeAll(t *topic, given []Attribute) *Error {
	for _, first := range []bool{true, false} {
		for _, a := range given {
			if (a.Name == FilterPolicyScope) != first {
				continue
			}
			if err := ValidateSubscriptionAttributes([]Attribute{a}); err != nil {
				return err
			}
			if err := s.change(t, a); err != nil {
				return err.InAttributes()
			}
		}
	}
	return nil
}

// change sets one attribute of a subscription that is not in any index. After an error, the caller must discard the
// subscription.
func (s *subscription) change(t *topic, a Attribute) *Error {
	switch a.Name {
	case RawMessageDelivery:
		return s.changeRaw(a.Value)
	case FilterPolicyScope:
		return s.changeScope(a.Value)
	case FilterPolicyAttribute:
		return s.changeFilter(a.Value, s.value(FilterPolicyScope))
	case RedrivePolicy:
		return s.changeRedrive(t, a.Value)
	case DeliveryPolicy:
		return s.changeDeliveryPolicy(a.Value)
	case ReplayPolicy:
		return s.changeReplay(a.Value)
	case SubscriptionRoleArn:
		if len(a.Value) > maxReference {
			return tooLong(a.Name)
		}
		s.put(a.Name, a.Value)
		return nil
	}
	return Invalid(ReasonBadParameter, "AttributeName")
}

// resetValue returns the value that resets an attribute to its default. For most attributes that is "", but AWS rejects
// an empty RedrivePolicy, so Terraform removes one by omitting the value.
func resetValue(name AttributeName) string {
	switch name {
	case RawMessageDelivery:
		return "false"
	case FilterPolicyScope:
		return scopeAttributes
	case RedrivePolicy, ReplayPolicy:
		return emptyDocument
	}
	return ""
}

// put stores the text of an attribute.
func (s *subscription) put(name AttributeName, value string) {
	m := s.extra()
	m.attributes = m.attributes.with(name, value)
	s.more = &m
}

func (s *subscription) changeRaw(value string) *Error {
	lower := unicode15.ToLower(value)
	switch {
	case lower != "true" && lower != "false":
		return Invalid(ReasonNotABoolean, RawMessageDelivery, value)
	case lower == "true" && !s.protocol.raw():
		return Invalid(ReasonRawUnsupported, s.protocol.String())
	}
	s.raw = lower == "true"
	return nil
}

func (s *subscription) changeScope(value string) *Error {
	if value != scopeAttributes && value != scopeBody {
		return Invalid(ReasonBadFilterScope, value)
	}
	if policy := s.value(FilterPolicyAttribute); policy != "" {
		if err := s.changeFilter(policy, value); err != nil {
			return err
		}
	}
	s.put(FilterPolicyScope, value)
	return nil
}

// changeFilter sets the filter policy. An empty policy removes it (AWS recording
// test_set_subscription_filter_policy_scope).
func (s *subscription) changeFilter(value, scope string) *Error {
	m := s.extra()
	m.filter = nil
	if EmptyFilterPolicy(value) {
		value = ""
	}
	if value != "" {
		filter, err := ParseFilterPolicy(value, scopeOf(scope))
		if refusal, ok := errors.AsType[*Error](err); ok {
			return refusal
		}
		m.filter = filter
	}
	m.attributes = m.attributes.with(FilterPolicyAttribute, value)
	s.more = &m
	return nil
}

func scopeOf(name string) FilterScope {
	if name == scopeBody {
		return MessageBodyScope
	}
	return MessageAttributesScope
}

const emptyDocument = "{}"

// isEmptyDocument reports whether text is an empty JSON object.
func isEmptyDocument(text string) bool { return text != "" && EmptyFilterPolicy(text) }

func (s *subscription) changeDeliveryPolicy(value string) *Error {
	if value == "" {
		s.put(DeliveryPolicy, "")
		return nil
	}
	if s.protocol != HTTP && s.protocol != HTTPS {
		return Invalid(ReasonDeliveryProtocol, s.protocol.String())
	}
	text, err := canonicalSubscriptionDeliveryPolicy(value)
	if err != nil {
		return err
	}
	s.put(DeliveryPolicy, text)
	return nil
}

// SubscriptionAttributesIn returns the attribute map of a GetSubscriptionAttributes response, sorted by name.
func SubscriptionAttributesIn(scope arns.Scope, fallback HTTPPolicy, r GetSubscriptionAttributesResult) []Attribute {
	set := attributes(r.Attributes)
	arn := scope.Topic(r.Topic)
	for _, a := range []Attribute{
		{"SubscriptionArn", string(AppendSubscriptionARN(nil, arn, r.Subscription))},
		{"TopicArn", arn},
		{"Protocol", r.Protocol.String()},
		{"Endpoint", MaskedEndpoint(r.Protocol, r.Endpoint)},
		{"Owner", r.Owner},
		{"SubscriptionPrincipal", r.Principal},
		{"PendingConfirmation", boolText(r.Pending)},
		{"ConfirmationWasAuthenticated", boolText(r.Authenticated)},
	} {
		set = set.with(a.Name, a.Value)
	}
	switch {
	case set.value(FilterPolicyAttribute) == "":
		set = set.with(FilterPolicyScope, "")
	case set.value(FilterPolicyScope) == "":
		set = set.with(FilterPolicyScope, scopeAttributes)
	}
	if r.Protocol == HTTP || r.Protocol == HTTPS {
		set = set.with("EffectiveDeliveryPolicy", effectiveSubscriptionDeliveryPolicy(set.value(DeliveryPolicy), r.TopicPolicy, fallback))
	}
	return set
}

func boolText(b bool) string {
	if b {
		return "true"
	}
	return "false"
}
