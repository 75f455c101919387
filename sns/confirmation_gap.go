package sns

import (
	"cmp"
	"crypto/sha256"
	"slices"

	"holdfast.internal/internal/pure/sorted"
	"holdfast.internal/pure/fields"
)

// endpointDigest stands for a protocol and an endpoint, whose password must not outlive its
// subscription.
type endpointDigest [sha256.Size]byte

func (s *subscription) digest() endpointDigest {
	return sha256.Sum256(append([]byte{byte(s.protocol)}, s.endpoint...))
}

// pastConfirmation is the last one that a subscription was sent before it went.
type pastConfirmation struct {
	endpoint endpointDigest
	sentAt   Time
}

// pastConfirmations keep confirmationGap for an endpoint that subscribes to a topic anew.
type pastConfirmations struct{ byEndpoint, byAge sorted.List[pastConfirmation] }

func newPastConfirmations() (p pastConfirmations) {
	byEndpoint := func(a, b pastConfirmation) int { return slices.Compare(a.endpoint[:], b.endpoint[:]) }
	p.byEndpoint = sorted.New(byEndpoint)
	p.byAge = sorted.New(func(a, b pastConfirmation) int { return cmp.Or(cmp.Compare(a.sentAt, b.sentAt), byEndpoint(a, b)) })
	return p
}

// sentAt is 0 for an endpoint of which nothing is kept.
func (p *pastConfirmations) sentAt(sub *subscription) Time {
	c, _ := p.byEndpoint.Find(pastConfirmation{endpoint: sub.digest()})
	return c.sentAt
}

// keep takes note of an outbox that closes. It forgets up to two notes whose gap is over, so
// there are never more than the busiest minute has left.
func (p *pastConfirmations) keep(now Time, o *Outbox) {
	for range 2 {
		if c, ok := p.byAge.First(); ok && c.sentAt.WindowEnd(confirmationGap) <= now {
			p.byAge.Remove(c)
			p.byEndpoint.Remove(c)
		}
	}
	if sent := o.confirmation.sentAt; sent != 0 && now < sent.WindowEnd(confirmationGap) {
		p.set(pastConfirmation{endpoint: o.subscription().digest(), sentAt: sent})
	}
}

func (p *pastConfirmations) set(c pastConfirmation) {
	if older, ok := p.byEndpoint.Find(c); ok {
		p.byAge.Remove(older)
	}
	p.byEndpoint.Set(c)
	p.byAge.Set(c)
}

// pastConfirmations writes those of a topic, or reads them into the topic at hand.
func (w *topicWalk) pastConfirmations(f *fields.Walk, byEndpoint *sorted.List[pastConfirmation]) {
	var last []byte
	fields.Stream(f, byEndpoint.Len(), byEndpoint.All, func(c pastConfirmation) pastConfirmation {
		f.Fixed(c.endpoint[:])
		c.sentAt = c.sentAt.Walk(f)
		return c
	}, func(c pastConfirmation) {
		f.Check(slices.Compare(last, c.endpoint[:]) < 0, "past confirmations are not in order")
		last = c.endpoint[:]
		w.thawed.jobs.past.set(c)
	})
}
