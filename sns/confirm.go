package sns

// ConfirmSubscription confirms the subscription that the token is of, whatever
// the topic, or restores it after UnsubscribeByLink.
type ConfirmSubscription struct {
	Topic TopicKey
	Token Token
	// Signed says that the caller is known. AuthenticateOnUnsubscribe is what a
	// signed caller asks for.
	Signed                    bool
	AuthenticateOnUnsubscribe bool
}

// ConfirmSubscriptionResult tells which subscription was confirmed.
type ConfirmSubscriptionResult struct {
	Topic        TopicKey
	Subscription SubscriptionID
}

// Target implements Command.
func (c ConfirmSubscription) Target() TopicKey { return c.Topic }

func (ConfirmSubscriptionResult) snsResult() {}

// apply goes by the token alone: the topic of the request may be
// another one (AWS recording test_sns_confirm_subscription_wrong_token). To confirm
// again is no error, unless it was made a matter of authentication before.
func (c ConfirmSubscription) apply(s *State, _ Moment) (Result, *Error) {
	known, ok := s.tokens[c.Token]
	if !ok || known.until <= s.now {
		return nil, Invalid(ReasonBadParameter, "Token")
	}
	o := s.Outbox(SubscriptionKey{Topic: known.topic, ID: known.subscription})
	if o != nil && o.departed != nil {
		if err := s.restore(o); err != nil {
			return nil, err
		}
	}
	t, sub, err := s.found(known.topic, known.subscription)
	switch {
	case err != nil && err.Code == NotFound: // its topic was deleted
		return nil, Invalid(ReasonBadParameter, "Token")
	case err != nil:
		return nil, err
	}
	result := ConfirmSubscriptionResult{Topic: known.topic, Subscription: sub.id}
	authenticated := c.Signed && c.AuthenticateOnUnsubscribe
	switch {
	case sub.pending():
		confirmed := *sub
		t.lastNumber++
		confirmed.number = t.lastNumber
		confirmed.authenticated = authenticated
		s.replace(t, sub, &confirmed)
		if o != nil {
			s.dropConfirmation(o)
		}
	case sub.authenticated && !c.Signed:
		return nil, Refuse(AuthorizationError, ReasonAlreadyConfirmed)
	case authenticated && !sub.authenticated:
		changed := *sub
		changed.authenticated = true
		s.replace(t, sub, &changed)
	}
	return result, nil
}

// dropUnconfirmed drops the subscriptions that nobody confirmed in time.
func (s *State) dropUnconfirmed(t *topic, left *int) {
	for *left > 0 && t.unconfirmed.Len() > 0 {
		sub, _ := t.unconfirmed.First()
		if sub.more.expires > s.now {
			return
		}
		*left--
		s.closeOutbox(t, sub.id)
		s.remove(t, sub)
		s.forgetTokens(sub)
	}
}

// confirmation is what a token is good for.
type confirmation struct {
	topic        TopicKey
	subscription SubscriptionID
	until        Time
}

// forgetTokens makes the tokens of a subscription useless.
func (s *State) forgetTokens(sub *subscription) {
	if sub.more == nil {
		return
	}
	for _, t := range sub.more.tokens {
		if s.tokens[t.token].subscription == sub.id {
			delete(s.tokens, t.token)
		}
	}
}
