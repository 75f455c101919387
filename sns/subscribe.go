package sns

import (
	"slices"

	"holdfast.internal/internal/pure/binding"
)

// Subscribe creates a subscription, or returns the existing one with the same topic, protocol and endpoint.
type Subscribe struct {
	Topic        TopicKey
	Subscription SubscriptionID // ID to use if a subscription is created
	Protocol     Protocol
	Endpoint     string      // checked by ValidateEndpoint
	Attributes   []Attribute // names checked by ValidateSubscriptionAttributes
	Principal    string      // ARN of the caller
	Owner        string      // account of the caller
	Token        Token       // confirmation token to use if the subscription needs confirmation
}

// SubscribeResult identifies the created or existing subscription.
type SubscribeResult struct {
	Subscription SubscriptionID
	Pending      bool // the subscription awaits confirmation
}

// Target implements Command.
func (c Subscribe) Target() TopicKey { return c.Topic }

func (SubscribeResult) snsResult() {}

func (c Subscribe) apply(s *State, at Moment) (Result, *Error) {
	t, err := s.sound(c.Topic)
	if err != nil {
		return nil, err
	}
	fresh := &subscription{
		id: c.Subscription, protocol: c.Protocol, endpoint: c.Endpoint,
		principal: s.intern(c.Principal), owner: s.intern(c.Owner),
		needsAllow: c.Protocol == Lambda && at.Version >= binding.Version,
	}
	pending := c.Protocol.confirms() || fresh.needsConsent(&at)
	fresh.authenticated = !pending
	if err := fresh.changeAll(t, c.Attributes); err != nil {
		return nil, err
	}
	known, exists := t.directory.Find(fresh)
	// When a queue's owner subscribes it, that replaces another account's unconfirmed subscription.
	replaces := exists && known.pending() && !pending
	if exists && !replaces {
		return s.subscribeAgain(&at, t, known, fresh, c)
	}
	if err := s.checkRoom(t, fresh); err != nil {
		return nil, err
	}
	if err := s.checkReplay(at.Version, t, fresh, pending); err != nil {
		return nil, err.InAttributes()
	}
	if replaces {
		s.drop(t, known)
	}
	t.counters.Subscribed++
	if pending {
		s.await(&at, t, fresh, c.Token)
	} else {
		t.lastNumber++
		fresh.number = t.lastNumber
	}
	s.add(t, fresh)
	s.followReplayPolicy(&at, t, fresh)
	if fresh.pending() && at.Version >= jobsVersion {
		s.sendConfirmation(&at, t.openOutbox(fresh.id), SubscriptionConfirmation)
	}
	return SubscribeResult{Subscription: fresh.id, Pending: fresh.pending()}, nil
}

// await adds a confirmation token to a subscription and sets its expiry. It modifies sub, which therefore must not be
// in the topic's indexes.
func (s *State) await(at *Moment, t *topic, sub *subscription, token Token) {
	m := sub.extra()
	known := confirmationToken{token: token, until: at.Now.WindowEnd(TokenLife)}
	m.tokens = append(slices.Clone(m.tokens), known)
	m.expires = at.Now.WindowEnd(pendingLife)
	sub.more = &m
	s.tokens[token] = confirmation{topic: t.key, subscription: sub.id, until: known.until}
	s.schedule.Note(t, m.expires)
}

// maxTokens is the maximum number of confirmation tokens that are valid at once for one subscription.
const maxTokens = 10

// subscribeAgain handles a Subscribe for an endpoint that is already subscribed. Only the attributes in the command
// must match (AWS recording test_subscribe_idempotency). An unconfirmed subscription gets an additional token.
func (s *State) subscribeAgain(at *Moment, t *topic, known, fresh *subscription, c Subscribe) (Result, *Error) {
	for _, a := range c.Attributes {
		was, is := known.value(a.Name), fresh.value(a.Name)
		if at.Version >= 2 && a.Name == FilterPolicyAttribute { // policies are stored verbatim, so ignore white space
			was, is = compacted(was), compacted(is)
		}
		if was != is {
			return nil, Invalid(ReasonSubscriptionExists).InAttributes()
		}
	}
	if known.pending() && at.Version >= jobsVersion {
		s.confirmAgain(at, t, known, c.Token)
	} else if known.pending() {
		again := *known
		if m := again.extra(); len(m.tokens) == maxTokens {
			delete(s.tokens, m.tokens[0].token)
			m.tokens = m.tokens[1:]
			again.more = &m
		}
		s.remove(t, known)
		s.await(at, t, &again, c.Token)
		s.add(t, &again)
	}
	return SubscribeResult{Subscription: known.id, Pending: known.pending()}, nil
}

// checkRoom checks that the topic's quotas allow one more subscription.
func (s *State) checkRoom(t *topic, fresh *subscription) *Error {
	switch {
	case IsFIFO(t.key.Name) && t.directory.Len() >= MaxFIFOSubscriptions:
		return Refuse(SubscriptionLimitExceeded, ReasonTooManySubscriptions)
	case t.settings.maxSize > MaxMessageSize && (!fresh.protocol.takesLarge() || t.directory.Len() >= MaxFIFOSubscriptions):
		return Invalid(ReasonSubscriptionsLimitedBySize)
	}
	return s.checkFilters(t, nil, fresh)
}

// checkFilters checks the topic's filter policy quota before fresh replaces known, which may be nil.
func (s *State) checkFilters(t *topic, known, fresh *subscription) *Error {
	limit := s.rules.FilterLimit
	if limit == 0 || fresh.extra().filter == nil || known != nil && known.extra().filter != nil {
		return nil
	}
	if t.filters >= limit {
		return Refuse(FilterPolicyLimitExceeded, ReasonTooManyFilters)
	}
	return nil
}
