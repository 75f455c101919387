package sns

import (
	"bytes"
	"cmp"
	"maps"
	"slices"
)

// Damage marks a topic after a panic in one of its commands. It is inspected and
// deleted afterwards, and nothing else. What it held may contradict itself, so its
// lists are built anew from its subscriptions, and archive, jobs and publishes that wait are given
// up. Damage takes time for every subscription: it is the only change of a State
// that does. An internal topic is not marked, because its owner could not delete it: it is back in
// service at once.
func (s *State) Damage(key TopicKey) {
	t := s.anyTopic(key)
	if t == nil {
		return
	}
	s.dropFanOuts(t)
	s.dropArchive(t)
	s.schedule.Remove(t)
	s.dropHoldings(t)
	known := slices.SortedFunc(maps.Values(t.ids), func(a, b *subscription) int { return bytes.Compare(a.id[:], b.id[:]) })
	whole := newTopic(t.header)
	var paused []SubscriptionID
	if t.isInternal() {
		whole.jobTable().lastJob = t.jobTable().lastJob
		for o := range t.jobs.outboxes.All {
			if o.paused {
				paused = append(paused, o.id)
			}
		}
	}
	s.damageJobs(t, whole)
	s.clearUsage(t)
	for _, sub := range known {
		_, placed := whole.directory.Find(sub)
		_, numbered := whole.receivers.Find(sub)
		expiring := sub.more != nil && sub.more.expires != 0
		if placed || sub.pending() && !expiring || !sub.pending() && (numbered || sub.number > t.lastNumber) {
			s.forgetTokens(sub)
			continue
		}
		s.add(whole, sub)
	}
	for _, id := range paused {
		if whole.ids[id] != nil {
			whole.openOutbox(id).paused = true
		}
	}
	whole.damaged = !t.isInternal()
	s.insert(whole)
	s.reschedule(whole)
}

// Recover is Damage that also tells the owner of an internal topic which targets have lost their
// pending deliveries. It returns the result of DamageEvents.
func (s *State) Recover(at Moment, key TopicKey) []Event {
	events := s.DamageEvents(key)
	s.Damage(key)
	s.working = TopicKey{}
	if t := s.internal[key]; t != nil {
		for _, sub := range slices.Collect(t.directory.All) {
			s.drainTarget(&at, t, sub.id)
		}
	}
	return events
}

// DamageEvents returns the event for the deliveries that Damage would drop, if there are any.
func (s *State) DamageEvents(key TopicKey) []Event {
	if t := s.anyTopic(key); t != nil && t.queuedDeliveries() > 0 {
		return []Event{{Kind: TopicDamaged, Topic: key, Jobs: t.queuedDeliveries()}}
	}
	return nil
}

// Concerned is the topic that a command changes or looks into: of a
// ConfirmSubscription that of the token, whatever topic it names. It is zero if there
// is no such token. Of a ReportAttempts that panicked it is the topic that it was at, and
// of a delivery to a target the destination of its nested publish.
func (s *State) Concerned(c Command) TopicKey {
	if confirm, ok := c.(ConfirmSubscription); ok {
		return s.tokens[confirm.Token].topic
	}
	if _, ok := c.(ReportAttempts); ok {
		return s.working
	}
	switch c.(type) { //nolint:gochecksumtype // the others publish nothing nested
	case PublishEvents, DeliverToTargets, RedriveStep:
		return cmp.Or(s.working, c.Target())
	}
	return c.Target()
}

// Working tells at which topic Pulse was when it panicked; false when it was at
// none.
func (s *State) Working() (TopicKey, bool) { return s.working, s.working != TopicKey{} }
