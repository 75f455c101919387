package sns

import (
	"strings"

	"holdfast.internal/internal/pure/sorted"
)

// ListSubscriptions lists an account's subscriptions to topics of any account, ordered by topic, protocol and endpoint.
type ListSubscriptions struct {
	Account string
	After   SubscriptionPlace // list only subscriptions after this position
	Limit   int               // 1–MaxPage
}

// SubscriptionPlace is a pagination position in a list of subscriptions (see PlaceOf). The zero value is the start. It
// is sent to clients, so it contains only the part of the endpoint that they may see.
type SubscriptionPlace struct {
	Topic        TopicKey
	Protocol     Protocol
	Endpoint     string // truncated before the password, if any
	Subscription SubscriptionID
}

// ListSubscriptionsResult is the result of both ListSubscriptions and ListSubscriptionsByTopic.
type ListSubscriptionsResult struct {
	Subscriptions []ListedSubscription
	More          bool
}

// ListedSubscription is a subscription in a list.
type ListedSubscription struct {
	Topic        TopicKey
	Subscription SubscriptionID
	Owner        string
	Protocol     Protocol
	Endpoint     string
	Pending      bool
}

// Target implements Command.
func (c ListSubscriptions) Target() TopicKey { return TopicKey{Account: c.Account} }

func (ListSubscriptions) readOnly() {}

func (ListSubscriptionsResult) snsResult() {}

// apply selects by the subscriber's account, not by the topic's owner (SNS API reference, ListSubscriptions: "the
// requester's subscriptions").
func (c ListSubscriptions) apply(s *State, _ Moment) (Result, *Error) {
	p := page{limit: c.Limit}
	first := &holding{account: c.Account, topic: &topic{header: header{key: c.After.Topic}}}
	for h := range s.holdings.From(first) {
		if h.account != c.Account {
			break
		}
		if h.topic.deleted {
			continue
		}
		var after SubscriptionPlace
		if h.topic.key == c.After.Topic {
			after = c.After
		}
		if !p.fill(h.topic, &h.subscriptions, after) {
			break
		}
	}
	return p.result, nil
}

// ListSubscriptionsByTopic lists the subscriptions of one topic. After.Topic is ignored.
type ListSubscriptionsByTopic struct {
	Topic TopicKey
	After SubscriptionPlace
	Limit int
}

// Target implements Command.
func (c ListSubscriptionsByTopic) Target() TopicKey { return c.Topic }

func (ListSubscriptionsByTopic) readOnly() {}

func (c ListSubscriptionsByTopic) apply(s *State, _ Moment) (Result, *Error) {
	t, err := s.sound(c.Topic)
	if err != nil {
		return nil, err
	}
	p := page{limit: c.Limit}
	p.fill(t, &t.directory, c.After)
	return p.result, nil
}

func (t *topic) listed(sub *subscription) ListedSubscription {
	return ListedSubscription{
		Topic: t.key, Subscription: sub.id, Owner: sub.owner, Protocol: sub.protocol, Endpoint: sub.endpoint, Pending: sub.pending(),
	}
}

// PlaceOf returns the pagination position from which a list continues after sub.
func PlaceOf(sub ListedSubscription) SubscriptionPlace {
	p := SubscriptionPlace{Topic: sub.Topic, Protocol: sub.Protocol, Endpoint: sub.Endpoint, Subscription: sub.Subscription}
	if from, _, ok := password(sub.Protocol, sub.Endpoint); ok {
		p.Endpoint = sub.Endpoint[:from]
	}
	return p
}

// page is a page of a list of subscriptions that is being filled.
type page struct {
	result ListSubscriptionsResult
	limit  int
}

// fill appends the subscriptions in list that follow place, and reports whether listing may continue with the next
// topic. If the subscription at place was deleted, subscriptions whose URLs begin with the same "user:" or "host:" may
// be listed twice.
func (p *page) fill(t *topic, list *sorted.List[*subscription], place SubscriptionPlace) bool {
	after := &subscription{protocol: place.Protocol, endpoint: beforePassword(place.Protocol, place.Endpoint)}
	if known := t.ids[place.Subscription]; known != nil {
		after = known
	}
	for sub := range list.From(after) {
		if byEndpoint(sub, after) == 0 {
			continue
		}
		if len(p.result.Subscriptions) >= p.limit {
			p.result.More = true
			return false
		}
		p.result.Subscriptions = append(p.result.Subscriptions, t.listed(sub))
	}
	return true
}

// beforePassword truncates a URL where a password could begin. Clients control the pagination position, and could
// otherwise find a stored password by bisection. A port is removed too, because it could be a guess at a password.
func beforePassword(p Protocol, endpoint string) string {
	_, rest, _ := strings.Cut(endpoint, "://")
	if i := strings.IndexAny(rest, ":/?#"); (p == HTTP || p == HTTPS) && i >= 0 && rest[i] == ':' {
		return strings.TrimSuffix(endpoint, rest[i+1:])
	}
	return endpoint
}
