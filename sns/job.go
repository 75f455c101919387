package sns

import (
	"cmp"
	"slices"

	"holdfast.internal/internal/pure/sorted"
)

// Job is a message on its way to an endpoint that has to be called. It has no
// pointers, so that the garbage collector passes over pages of them.
type Job struct {
	Number    uint64 // rises within its topic
	Body      uint64 // number of the record of a publish; 0 in a confirmation
	CreatedAt Time
	DueAt     Time   // of the next attempt
	Attempts  uint32 // that have failed
	size      uint32 // bytes that the publish counts
	Status    uint16 // of the last answer; 0: there was none
	Kind      JobKind
	Shape     Shape // as the subscription asked for when the job was made
}

// JobKind is the type of the message that a job delivers.
type JobKind uint8

// The kinds of jobs.
const (
	Notification JobKind = iota + 1
	SubscriptionConfirmation
	UnsubscribeConfirmation
)

// String is the Type in an envelope.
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

// jobsVersion is the state version from which endpoints are called.
const jobsVersion = 2

// jobLimits bound the number of jobs.
type jobLimits struct{ total, perSubscription int }

// jobTable holds the jobs of one topic.
type jobTable struct {
	ids           map[SubscriptionID]*Outbox
	outboxes      sorted.List[*Outbox]       // by id
	departed      sorted.List[*subscription] // that a token can restore, by the time when it ends
	past          pastConfirmations
	count         int // jobs
	notifications int // of those, the ones that are no confirmations
	lastJob       uint64
	counters      [Lambda + 1]JobCounters // by protocol
}

// jobTable returns the table of the topic, which is made when it is first needed.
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

// enqueue makes a job of a publish, or a dead letter if there is no room for one.
func (s *State) enqueue(at *Moment, t *topic, sub *subscription, f *fanOut) {
	f.store(at)
	o, j := t.openOutbox(sub.id), Job{Kind: Notification, Body: f.body, size: uint32(f.size), Shape: sub.shape(), DueAt: s.now}
	// A target's messages are rejected or wait before they get here.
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

// failPermanently sends the message of a job that is in no outbox to the dead-letter queue, or
// counts it as lost. It returns the steps of Outlet.Deliver.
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

// leaveJobs ends the jobs and redrives of a topic at once. Its outboxes are left to
// sweepOutboxes.
func (s *State) leaveJobs(t *topic) {
	if t.jobs != nil {
		s.jobs -= t.jobs.count
		t.jobs.notifications = 0
		s.recount(t)
		s.redrives = slices.DeleteFunc(s.redrives, func(o *Outbox) bool { return o.topic == t })
	}
}

// sweepOutboxes forgets outboxes after leaveJobs, and returns how many. The table goes
// with the last.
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

// damageJobs gives up the jobs of a damaged topic, and counts them in the topic that
// takes its place.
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
