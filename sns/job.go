package sns

import (
	"cmp"
	"slices"

	"holdfast.internal/internal/pure/sorted"
)

// Job is a pending delivery to an HTTP, Lambda or email endpoint. It contains no pointers, so that the garbage
// collector does not have to scan pages of jobs.
type Job struct {
	Number    uint64 // increases with each job of the topic
	Body      uint64 // body number of the publish's record; 0 for a confirmation
	CreatedAt Time
	DueAt     Time   // when the next attempt is due
	Attempts  uint32 // number of failed attempts
	size      uint32 // accounted size of the publish, in bytes
	Status    uint16 // status code of the last response; 0 if there was none
	Kind      JobKind
	Shape     Shape // raw or enveloped, as the subscription specified when the job was created

	HandlerErrors uint8 // number of failed attempts in which a function's handler threw or timed out
}

// JobKind is the type of message that a pending delivery carries.
type JobKind uint8

// The kinds of jobs.
const (
	Notification JobKind = iota + 1
	SubscriptionConfirmation
	UnsubscribeConfirmation
)

// String returns the value of the Type field in an envelope.
func (k JobKind) String() string {
	switch k {
	case Notification:
		return "Notification"
	case SubscriptionConfirmation:
		return "SubscriptionConfirmation"
	case UnsubscribeConfirmation:
		return "UnsubscribeConfirmation"
	}
	return ""
}

// SubscriptionKey identifies a subscription in a cluster.
type SubscriptionKey struct {
	Topic TopicKey
	ID    SubscriptionID
}

// Compare orders keys by topic, then by id.
func (k SubscriptionKey) Compare(l SubscriptionKey) int {
	return cmp.Or(k.Topic.compare(l.Topic), slices.Compare(k.ID[:], l.ID[:]))
}

// jobsVersion is the state version that introduced deliveries to HTTP, Lambda and email endpoints.
const jobsVersion = 2

// jobLimits limits the number of pending deliveries.
type jobLimits struct{ total, perSubscription int }

// jobTable holds the pending deliveries of one topic.
type jobTable struct {
	ids           map[SubscriptionID]*Outbox
	outboxes      sorted.List[*Outbox]       // sorted by subscription ID
	departed      sorted.List[*subscription] // removed subscriptions that a token can still restore, sorted by expiry
	past          pastConfirmations
	count         int // number of pending deliveries
	notifications int // number of pending deliveries that are not confirmations
	lastJob       uint64
	counters      [Lambda + 1]JobCounters // indexed by protocol
}

// jobTable returns the topic's jobTable, creating it on first use.
func (t *topic) jobTable() *jobTable {
	if t.jobs == nil {
		t.jobs = &jobTable{
			ids:      make(map[SubscriptionID]*Outbox),
			outboxes: sorted.New(func(a, b *Outbox) int { return slices.Compare(a.id[:], b.id[:]) }),
			departed: sorted.New(byExpiry),
			past:     newPastConfirmations(),
		}
	}
	return t.jobs
}

// enqueue creates a pending delivery for a publish. If a limit on pending deliveries is reached, the delivery fails
// permanently instead.
func (s *State) enqueue(at *Moment, t *topic, sub *subscription, f *fanOut) {
	f.store(at)
	o, j := t.openOutbox(sub.id), Job{Kind: Notification, Body: f.body, size: uint32(f.size), Shape: sub.shape(), DueAt: s.now}
	// Messages from targets are exempt from these limits, because they are rejected or held back before they get here.
	ofTarget := t.isInternal() || f.fromTarget
	level := forAcceptedWork
	if f.urgent {
		level = forUrgent
	}
	if !ofTarget && (o.jobs.Len() >= s.jobLimits.perSubscription || s.atJobLimit(at, t.key.Account, level)) {
		f.extra += s.failPermanently(at, o, j, TooManyJobs)
	} else {
		s.addJob(o, j)
		f.copies++
	}
	if at.Version >= boundsVersion && !t.isInternal() && o.jobs.Len() >= s.jobLimits.perSubscription {
		t.noteFullOutbox(sub.id, s.jobLimits.perSubscription)
	}
}

// failPermanently sends the message of j to the dead-letter queue, or counts it as lost. The job must not be in an
// outbox. The result is the number of steps that Outlet.Deliver took.
func (s *State) failPermanently(at *Moment, o *Outbox, j Job, why Outcome) (steps int) {
	if o.topic.isInternal() {
		return s.failTarget(at, o.topic, o.subscription(), j, why)
	}
	event := Event{Kind: DeliveryFailed, Topic: o.topic.key, Subscription: o.id, Outcome: why}
	if j.Kind != Notification {
		event.Kind = ConfirmationFailed
		s.addEvent(event)
		return 0
	}
	sub, counters := o.subscription(), o.counters()
	counters.Failed++
	if queue := sub.extra().redrive; queue.Name != "" {
		var outcome Outcome
		outcome, steps = at.Outlet.Deliver(&Copy{
			Queue: queue, Topic: o.topic.key, Subscription: o.id, Protocol: sub.protocol, Shape: j.Shape, Body: j.Body, Size: int(j.size),
		})
		if outcome == Delivered {
			counters.Redriven++
			event.Kind = DeliveryRedriven
		} else {
			counters.RedriveFailed++
			event.DeadLettering = outcome
		}
	}
	s.addEvent(event)
	return steps
}

// leaveJobs abandons all pending deliveries and redrives of a topic at once. sweepOutboxes removes its outboxes later.
func (s *State) leaveJobs(t *topic) {
	if t.jobs != nil {
		s.jobs -= t.jobs.count
		t.jobs.notifications = 0
		s.recount(t)
		s.redrives = slices.DeleteFunc(s.redrives, func(o *Outbox) bool { return o.topic == t })
	}
}

// sweepOutboxes removes a limited number of outboxes after leaveJobs, and returns how many it removed. Once none are
// left, it drops the job table.
func (s *State) sweepOutboxes(t *topic, most int) (swept int) {
	for ; t.jobs != nil && swept < most; swept++ {
		o, ok := t.jobs.outboxes.First()
		if !ok {
			t.jobs = nil
			break
		}
		s.forgetOutbox(o)
	}
	return swept
}

// damageJobs discards the pending deliveries of the damaged topic t, and counts them as dropped in its replacement,
// whole.
func (s *State) damageJobs(t, whole *topic) {
	if t.jobs == nil {
		return
	}
	for o := range t.jobs.outboxes.All {
		if o.jobs.Len() > 0 && o.subscription() != nil {
			o.counters().Dropped += uint64(o.jobs.Len())
		}
	}
	whole.jobTable().counters = t.jobs.counters
	s.leaveJobs(t)
	s.sweepOutboxes(t, t.jobs.outboxes.Len())
}
