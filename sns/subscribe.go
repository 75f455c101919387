package sns

import "slices"

// Subscribe makes a subscription, or finds the one of the same topic,
// protocol and endpoint.
type Subscribe struct {
	Topic        TopicKey
	Subscription SubscriptionID // of a new one
	Protocol     Protocol
	Endpoint     string      // checked by ValidateEndpoint
	Attributes   []Attribute // names checked by ValidateSubscriptionAttributes
	Principal    string      // ARN of the caller
	Owner        string      // account of the caller
	Token        Token       // of a pending one's confirmation
}

// SubscribeResult tells which subscription it is.
type SubscribeResult struct {
	Subscription SubscriptionID
	Pending      bool // it waits for its confirmation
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
	}
	pending := c.Protocol.confirms() || fresh.needsConsent(&at)
	fresh.authenticated = !pending
	if err := fresh.changeAll(t, c.Attributes); err != nil {
		return nil, err
	}
	known, exists := t.directory.Find(fresh)
	// The owner of a queue is not bound by what another account has asked for it.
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

// await makes a subscription one that can be confirmed with a token. It is not in
// the lists of the topic.
func (s *State) await(at *Moment, t *topic, sub *subscription, token Token) {
	m := sub.extra()
	known := confirmationToken{token: token, until: at.Now.WindowEnd(TokenLife)}
	m.tokens = append(slices.Clone(m.tokens), known)
	m.expires = at.Now.WindowEnd(pendingLife)
	sub.more = &m
	s.tokens[token] = confirmation{topic: t.key, subscription: sub.id, until: known.until}
	s.schedule.Note(t, m.expires)
}

// maxTokens is how many confirmations of one subscription are good at a time.
const maxTokens = 10

// subscribeAgain compares what the command says, and nothing else, with the
// subscription of the same endpoint (AWS recording test_subscribe_idempotency). One
// that is unconfirmed gets one more token.
func (s *State) subscribeAgain(at *Moment, t *topic, known, fresh *subscription, c Subscribe) (Result, *Error) {
	for _, a := range c.Attributes {
		was, is := known.value(a.Name), fresh.value(a.Name)
		if at.Version >= 2 && a.Name == FilterPolicyAttribute { // stored as it was sent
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

// checkRoom checks the quotas of a topic before one more subscription.
func (s *State) checkRoom(t *topic, fresh *subscription) *Error {
	switch {
	case IsFIFO(t.key.Name) && t.directory.Len() >= MaxFIFOSubscriptions:
		return Refuse(SubscriptionLimitExceeded, ReasonTooManySubscriptions)
	case t.settings.maxSize > MaxMessageSize && (!fresh.protocol.takesLarge() || t.directory.Len() >= MaxFIFOSubscriptions):
		return Invalid(ReasonSubscriptionsLimitedBySize)
	}
	return s.checkFilters(t, nil, fresh)
}

// checkFilters checks the quota of filter policies before fresh takes the place of
// known, which may be nil.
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
