package sns

// ConfirmSubscription confirms the subscription that Token belongs to, regardless of Topic, or restores that
// subscription after UnsubscribeByLink.
type ConfirmSubscription struct {
	Topic TopicKey
	Token Token
	// Signed is set if the request was authenticated. AuthenticateOnUnsubscribe takes effect only in that case.
	Signed                    bool
	AuthenticateOnUnsubscribe bool
}

// ConfirmSubscriptionResult identifies the subscription that was confirmed.
type ConfirmSubscriptionResult struct {
	Topic        TopicKey
	Subscription SubscriptionID
}

// Target implements Command.
func (c ConfirmSubscription) Target() TopicKey { return c.Topic }

func (ConfirmSubscriptionResult) snsResult() {}

// apply finds the subscription by token alone, so the request may name a different topic (AWS recording
// test_sns_confirm_subscription_wrong_token). Confirming again succeeds, unless the request is unsigned and the
// subscription requires authentication.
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
	case err != nil && err.Code == NotFound: // the subscription's topic was deleted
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

// dropUnconfirmed removes the subscriptions that were not confirmed in time.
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

// confirmation records which subscription a token confirms, and when the token expires.
type confirmation struct {
	topic        TopicKey
	subscription SubscriptionID
	until        Time
}

// forgetTokens invalidates the confirmation tokens of a subscription.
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
