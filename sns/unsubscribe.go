package sns

// Unsubscribe removes a subscription. It succeeds if the subscription does not exist.
type Unsubscribe struct {
	Topic        TopicKey
	Subscription SubscriptionID
	Signed       bool // the caller is authenticated and belongs to the owner's account
}

// Target implements Command.
func (c Unsubscribe) Target() TopicKey { return c.Topic }

func (c Unsubscribe) apply(s *State, _ Moment) (Result, *Error) {
	t, sub, err := s.found(c.Topic, c.Subscription)
	if err != nil {
		if err.Code == NotFound {
			return Done{}, nil
		}
		return nil, err
	}
	switch {
	case sub.pending():
		return nil, Invalid(ReasonUnsubscribePending)
	case !c.Signed && sub.authenticated:
		return nil, Refuse(AuthorizationError, ReasonUnsubscribeUnsigned)
	}
	s.drop(t, sub)
	return Done{}, nil
}

// drop permanently removes a subscription, with its pending deliveries, replay and tokens.
func (s *State) drop(t *topic, sub *subscription) {
	if n := t.awaitedBy(sub); n > 0 {
		s.addEvent(Event{Kind: JobsDropped, Topic: t.key, Subscription: sub.id, Jobs: n, SourceARN: sub.sourceARN()})
	}
	s.closeOutbox(t, sub.id)
	s.dropReplay(t, sub.id)
	s.remove(t, sub)
	s.forgetTokens(sub)
	t.counters.Deleted++
}
