package sns

// UnsubscribeByLink is Unsubscribe for an unauthenticated caller. The endpoint is sent a token that restores the
// subscription (SNS API reference, Unsubscribe).
type UnsubscribeByLink struct {
	Topic        TopicKey
	Subscription SubscriptionID
	Token        Token
}

// Target implements Command.
func (c UnsubscribeByLink) Target() TopicKey { return c.Topic }

func (c UnsubscribeByLink) apply(s *State, at Moment) (Result, *Error) {
	t, sub, _ := s.found(c.Topic, c.Subscription)
	result, err := Unsubscribe{Topic: c.Topic, Subscription: c.Subscription}.apply(s, at)
	if err != nil || sub == nil {
		return result, err
	}
	departed, m := *sub, sub.extra()
	m.expires = s.now.WindowEnd(TokenLife)
	m.tokens = []confirmationToken{{token: c.Token, until: m.expires}}
	if sub.protocol == SQS {
		m.attributes = m.attributes.with(ReplayPolicy, "") // Unsubscribe has dropped the replay
	}
	departed.number, departed.more = 0, &m
	o := t.openOutbox(sub.id)
	s.keepDeparted(o, &departed)
	s.schedule.Note(t, m.expires)
	s.sendConfirmation(&at, o, UnsubscribeConfirmation)
	return Done{}, nil
}

// keepDeparted retains an unsubscribed subscription outside the topic's indexes, so that its token can restore it.
func (s *State) keepDeparted(o *Outbox, sub *subscription) {
	o.departed = sub
	o.topic.jobs.departed.Set(sub)
	s.noteTokens(o.topic, sub)
}

// restore adds an unsubscribed subscription back to its topic as unconfirmed. It fails if the endpoint has meanwhile
// been subscribed to the topic again.
func (s *State) restore(o *Outbox) *Error {
	t, sub := o.topic, o.departed
	if _, taken := t.directory.Find(sub); taken {
		return Invalid(ReasonBadParameter, "Token")
	}
	if err := s.checkRoom(t, sub); err != nil {
		return err
	}
	t.jobs.departed.Remove(sub)
	o.departed = nil
	t.counters.Subscribed++
	s.add(t, sub)
	return nil
}

// nextDeparted returns the unsubscribed subscription whose restore token expires first.
func (t *topic) nextDeparted() (*subscription, bool) {
	if t.jobs == nil {
		return nil, false
	}
	return t.jobs.departed.First()
}

// dropDeparted discards the unsubscribed subscriptions whose restore tokens have expired.
func (s *State) dropDeparted(t *topic, left *int) {
	for ; *left > 0; *left-- {
		sub, ok := t.nextDeparted()
		if !ok || sub.more.expires > s.now {
			return
		}
		s.closeOutbox(t, sub.id)
	}
}
