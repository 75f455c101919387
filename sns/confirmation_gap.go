package sns

import (
	"cmp"
	"crypto/sha256"
	"slices"

	"holdfast.internal/internal/pure/sorted"
	"holdfast.internal/pure/fields"
)

// endpointDigest is a hash of a protocol and an endpoint. The endpoint itself is not kept, because it may contain a
// password, which must not outlive its subscription.
type endpointDigest [sha256.Size]byte

func (s *subscription) digest() endpointDigest {
	return sha256.Sum256(append([]byte{byte(s.protocol)}, s.endpoint...))
}

// pastConfirmation records when the last confirmation was sent to a subscription that has since been removed.
type pastConfirmation struct {
	endpoint endpointDigest
	sentAt   Time
}

// pastConfirmations enforces confirmationGap for endpoints that unsubscribe from a topic and subscribe again.
type pastConfirmations struct{ byEndpoint, byAge sorted.List[pastConfirmation] }

func newPastConfirmations() (p pastConfirmations) {
	byEndpoint := func(a, b pastConfirmation) int { return slices.Compare(a.endpoint[:], b.endpoint[:]) }
	p.byEndpoint = sorted.New(byEndpoint)
	p.byAge = sorted.New(func(a, b pastConfirmation) int { return cmp.Or(cmp.Compare(a.sentAt, b.sentAt), byEndpoint(a, b)) })
	return p
}

// sentAt returns when a confirmation was last sent to the endpoint of sub, or 0 if there is no record.
func (p *pastConfirmations) sentAt(sub *subscription) Time {
	c, _ := p.byEndpoint.Find(pastConfirmation{endpoint: sub.digest()})
	return c.sentAt
}

// keep records the last confirmation of an outbox that is being closed. It also drops up to two expired records, so the
// list never grows beyond what the busiest minute added.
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

// pastConfirmations encodes a topic's past confirmations, or decodes them into the topic being restored.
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
