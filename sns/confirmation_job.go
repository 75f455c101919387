package sns

// confirmationState is what an outbox keeps of its confirmations. While its subscription
// is pending or departed it has one job at most, which carries the newest token.
type confirmationState struct {
	sentAt           Time // when the last attempt ended; 0: there was none
	signatureVersion byte // of the topic when the job was made
}

// sendConfirmation makes the job of a confirmation, in place of an older one. A queue needs
// no job.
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

// dropConfirmation ends the job of a pending subscription, if it has one. One that is due
// counts as sent: an endpoint may confirm before it answers, and that attempt finds no job.
func (s *State) dropConfirmation(o *Outbox) {
	if j, ok := o.jobs.First(); ok {
		s.removeJob(o, j)
		if j.DueAt <= s.now {
			o.confirmation.sentAt = s.now
		}
	}
}

// confirmAgain answers a Subscribe to a pending subscription with one more confirmation,
// unless one is on its way. Then, and when there are too many tokens, the newest is renewed:
// however often a controller subscribes, no token that was sent ends before its time.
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
