package sns

// confirmationState is an outbox's record of its confirmation messages. While the subscription is unconfirmed, or was
// unsubscribed by link, the outbox has at most one pending delivery, which carries the newest token.
type confirmationState struct {
	sentAt           Time // when the last attempt ended; 0 if there was none
	signatureVersion byte // the topic's SignatureVersion when the delivery was created
}

// sendConfirmation creates the pending delivery of a confirmation, replacing any older one. A queue instead receives
// its confirmation directly.
func (s *State) sendConfirmation(at *Moment, o *Outbox, kind JobKind) {
	if sub := o.subscription(); sub.protocol == SQS {
		s.confirmInQueue(at, o.topic, sub, kind)
		return
	}
	s.dropConfirmation(o)
	j := Job{Kind: kind, Shape: Enveloped, DueAt: s.now}
	sent := o.confirmation.sentAt
	if kind == SubscriptionConfirmation {
		sent = max(sent, o.topic.jobs.past.sentAt(o.subscription()))
	}
	if sent != 0 {
		j.DueAt = max(s.now, sent.WindowEnd(confirmationGap))
	}
	o.confirmation.signatureVersion = o.topic.settings.version
	s.addJob(o, j)
}

// dropConfirmation removes the pending confirmation of a subscription, if any. A confirmation that is due counts as
// sent, because an endpoint may confirm before it responds, and the report of that attempt then finds no delivery.
func (s *State) dropConfirmation(o *Outbox) {
	if j, ok := o.jobs.First(); ok {
		s.removeJob(o, j)
		if j.DueAt <= s.now {
			o.confirmation.sentAt = s.now
		}
	}
}

// confirmAgain handles a repeated Subscribe for an unconfirmed subscription by sending another confirmation, unless one
// is already on its way. In that case, or if there are too many tokens, it extends the newest token instead of adding
// one. No token that was sent therefore expires early, however often a client subscribes.
func (s *State) confirmAgain(at *Moment, t *topic, known *subscription, token Token) {
	o := t.openOutbox(known.id)
	j, onItsWay := o.jobs.First()
	onItsWay = onItsWay && (j.Attempts == 0 || j.DueAt <= o.confirmation.sentAt.WindowEnd(confirmationGap))
	again, m := *known, known.extra()
	again.more = &m
	for len(m.tokens) > 1 && m.tokens[0].until <= s.now {
		delete(s.tokens, m.tokens[0].token)
		m.tokens = m.tokens[1:]
	}
	if n := len(m.tokens); onItsWay || n >= maxTokens {
		token, m.tokens = m.tokens[n-1].token, m.tokens[:n-1]
	}
	s.await(at, t, &again, token)
	s.replace(t, known, &again)
	if !onItsWay {
		s.sendConfirmation(at, o, SubscriptionConfirmation)
	}
}
