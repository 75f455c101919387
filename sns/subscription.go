package sns

import (
	"cmp"
	"strings"
)

// subscription is one subscription of a topic. It is immutable so that a Frozen can share it: to change one, modify a
// copy and call State.replace. A million subscriptions should fit on a small machine, so rarely used fields are in the
// separate struct more.
type subscription struct {
	id            SubscriptionID
	number        uint64 // position in the topic's fan-out order; 0 while unconfirmed
	endpoint      string
	principal     string // ARN of the caller that subscribed
	owner         string // account that subscribed
	more          *more  // rarely used fields; nil if none is set
	protocol      Protocol
	raw           bool // the RawMessageDelivery attribute
	authenticated bool // the ConfirmationWasAuthenticated attribute
	// needsAllow is set if a function was subscribed since functions have policies. Older subscriptions keep delivering
	// when their function is created.
	needsAllow bool
}

// more holds the rarely used fields of a subscription. Like the subscription, it is immutable.
type more struct {
	attributes attributes // attributes that were set, except RawMessageDelivery
	filter     *FilterPolicy
	target     *targetState        // set only in an internal topic
	redrive    QueueARN            // dead-letter queue from the RedrivePolicy; zero: none
	tokens     []confirmationToken // confirmation tokens; kept after the subscription is confirmed
	expires    Time                // when the subscription is deleted if still unconfirmed
}

// confirmationToken is a token that can confirm a subscription until it expires.
type confirmationToken struct {
	token Token
	until Time
}

// byEndpoint orders subscriptions as the List actions do (AWS recording test_list_subscriptions).
func byEndpoint(a, b *subscription) int {
	return cmp.Or(cmp.Compare(a.protocol, b.protocol), strings.Compare(a.endpoint, b.endpoint))
}

func (s *subscription) pending() bool { return s.number == 0 }

func (s *subscription) shape() Shape {
	if s.raw {
		return Raw
	}
	return Enveloped
}

// extra returns a copy of the rarely used fields, which the caller may modify.
func (s *subscription) extra() more {
	if s.more == nil {
		return more{}
	}
	return *s.more
}

// value returns the canonical text of an attribute, or its default if it is unset and has one.
func (s *subscription) value(name AttributeName) string {
	if name == RawMessageDelivery {
		if s.raw {
			return "true"
		}
		return "false"
	}
	value := s.extra().attributes.value(name)
	if name == FilterPolicyScope && value == "" {
		return scopeAttributes
	}
	return value
}

// add inserts a subscription into all indexes and counters.
func (s *State) add(t *topic, sub *subscription) {
	if !t.isInternal() {
		s.hold(t, sub)
	}
	if sub.extra().filter != nil {
		t.filters++
	}
	s.countSubscription(t, sub, 1)
	t.ids[sub.id] = sub
	t.directory.Set(sub)
	if sub.pending() {
		t.unconfirmed.Set(sub)
	} else {
		t.receivers.Set(sub)
		if sub.protocol.called() {
			t.called++
		}
	}
}

// remove deletes a subscription from all indexes and counters.
func (s *State) remove(t *topic, sub *subscription) {
	s.letGo(t, sub)
	if sub.extra().filter != nil {
		t.filters--
	}
	s.countSubscription(t, sub, -1)
	delete(t.ids, sub.id)
	t.directory.Remove(sub)
	if sub.pending() {
		t.unconfirmed.Remove(sub)
	} else {
		t.receivers.Remove(sub)
		if sub.protocol.called() {
			t.called--
		}
	}
}

// replace substitutes a modified copy for a subscription.
func (s *State) replace(t *topic, sub, changed *subscription) {
	s.remove(t, sub)
	s.add(t, changed)
}

// found looks up a subscription of an SNS topic. It fails if the subscription is missing or the topic is damaged.
func (s *State) found(key TopicKey, id SubscriptionID) (*topic, *subscription, *Error) {
	return foundIn(s.topics[key], id)
}

// foundAny is like found, but also finds the targets of internal topics, for commands that manage deliveries.
func (s *State) foundAny(key SubscriptionKey) (*topic, *subscription, *Error) {
	return foundIn(s.anyTopic(key.Topic), key.ID)
}

func foundIn(t *topic, id SubscriptionID) (*topic, *subscription, *Error) {
	if t == nil || t.ids[id] == nil {
		return nil, nil, NoSuchSubscription()
	}
	if t.damaged {
		return nil, nil, damagedTopic()
	}
	return t, t.ids[id], nil
}
