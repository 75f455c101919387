package sns

import (
	"cmp"
	"strings"
)

// subscription is one receiver of a topic. It never changes: whoever changes one
// makes a copy and puts it in place (State.replace), so that a Frozen may refer to
// it. A million of them should fit into a small machine, so what few have is in
// more.
type subscription struct {
	id            SubscriptionID
	number        uint64 // order among the receivers of the topic; 0 while it is unconfirmed
	endpoint      string
	principal     string // ARN of whoever subscribed
	owner         string // account
	more          *more  // nil: nothing of it
	protocol      Protocol
	raw           bool // RawMessageDelivery
	authenticated bool // ConfirmationWasAuthenticated
}

// more is what few subscriptions have. It never changes either.
type more struct {
	attributes attributes // that were set, RawMessageDelivery left out
	filter     *FilterPolicy
	target     *targetState        // in an internal topic
	redrive    QueueARN            // of the RedrivePolicy; zero: none
	tokens     []confirmationToken // of an unconfirmed one, and of one that was
	expires    Time                // when an unconfirmed one is dropped
}

// confirmationToken is one that may confirm the subscription.
type confirmationToken struct {
	token Token
	until Time
}

// byEndpoint is the order of lists (AWS recording test_list_subscriptions).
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

// extra is a copy of what is in more, for a change.
func (s *subscription) extra() more {
	if s.more == nil {
		return more{}
	}
	return *s.more
}

// value is the canonical text of an attribute, with the default of those that have
// one.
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

// add puts a subscription of a topic into all lists.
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

// remove takes a subscription out of them.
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

// replace puts a changed copy in the place of a subscription.
func (s *State) replace(t *topic, sub, changed *subscription) {
	s.remove(t, sub)
	s.add(t, changed)
}

// found returns a subscription of a topic.
func (s *State) found(key TopicKey, id SubscriptionID) (*topic, *subscription, *Error) {
	return foundIn(s.topics[key], id)
}

// foundAny is found for commands that manage deliveries, which also work on targets.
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
