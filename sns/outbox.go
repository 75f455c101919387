package sns

import (
	"cmp"
	"iter"

	"holdfast.internal/internal/pure/sorted"
)

// Outbox holds one subscription's pending deliveries and the health of its endpoint. Its exported methods are
// read-only, and it is valid only until the State changes.
type Outbox struct {
	outboxHeader
	topic    *topic
	redrive  redrive
	jobs     sorted.List[Job]    // pending deliveries, sorted by job number
	due      sorted.List[dueJob] // index of jobs by due time; not in snapshots
	revision uint64              // State.revision at the outbox's last touch; not in snapshots
	policy   *JobPolicy          // cached delivery policy; not in snapshots
	// redriveWaits means that the last RedriveStep made no progress. It is not in snapshots, and only determines how
	// many records the leader proposes.
	redriveWaits bool
}

// outboxHeader is an Outbox without its jobs and redrive. A shallow copy is unaffected by later changes.
type outboxHeader struct {
	id           SubscriptionID
	departed     *subscription // the subscription, if it was unsubscribed but can be restored; else nil
	paused       bool
	resumedAt    Time
	health       Health
	confirmation confirmationState
}

// Health summarizes the recent delivery failures of a subscription.
type Health struct {
	Failures     uint32 // number of consecutive retryable failures
	FailingSince Time   // time of the first of the consecutive failures
	LastFailure  Failure
}

// Failure describes a failed delivery attempt.
type Failure struct {
	At     Time   // 0 if no attempt has failed
	Status uint16 // HTTP status of the response; 0: no response
	Detail string // error description and the start of the response
}

// dueJob is an entry in an outbox's index of pending deliveries by due time.
type dueJob struct {
	at     Time
	number uint64
}

func byDue(a, b dueJob) int {
	return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(a.number, b.number))
}

func byJobNumber(a, b Job) int { return cmp.Compare(a.Number, b.Number) }

func byRevision(a, b *Outbox) int { return cmp.Compare(a.revision, b.revision) }

// Outbox returns a subscription's outbox, or nil if it has none. It is read-only.
func (s *State) Outbox(key SubscriptionKey) *Outbox {
	if t := s.anyTopic(key.Topic); t != nil {
		return t.outbox(key.ID)
	}
	return nil
}

// Revision returns a counter that increases whenever a pending delivery is created or may be attempted earlier, as
// after a resume. The counter is local to this State value and is not replicated. Revision is read-only.
func (s *State) Revision() uint64 { return s.revision }

// ChangedSince yields each subscription that raised Revision above the given value, once, with its latest revision and
// in ascending order of revision. It is read-only.
func (s *State) ChangedSince(revision uint64) iter.Seq2[uint64, SubscriptionKey] {
	return func(yield func(uint64, SubscriptionKey) bool) {
		for o := range s.changed.From(&Outbox{revision: revision + 1}) {
			if !yield(o.revision, o.key()) {
				return
			}
		}
	}
}

// Endpoint returns the subscription's protocol and endpoint, including any password in the URL.
func (o *Outbox) Endpoint() (Protocol, string) {
	sub := o.subscription()
	return sub.protocol, sub.endpoint
}

// Subscriber returns the account that owns the subscription or target.
func (o *Outbox) Subscriber() string { return cmp.Or(o.subscription().owner, o.topic.key.Account) }

// Paused reports whether an operator has paused deliveries.
func (o *Outbox) Paused() bool { return o.paused }

// ResumedAt returns when the last pause ended, or 0 if there was none.
func (o *Outbox) ResumedAt() Time { return o.resumedAt }

// Health returns a summary of the recent delivery failures.
func (o *Outbox) Health() Health { return o.health }

// ByDue yields the number and due time of each pending delivery, earliest first.
func (o *Outbox) ByDue(yield func(number uint64, at Time) bool) {
	for d := range o.due.All {
		if !yield(d.number, d.at) {
			return
		}
	}
}

// ByAge yields the pending deliveries, oldest first.
func (o *Outbox) ByAge(yield func(Job) bool) { o.jobs.All(yield) }

func (o *Outbox) key() SubscriptionKey { return SubscriptionKey{Topic: o.topic.key, ID: o.id} }

func (o *Outbox) subscription() *subscription {
	if o.departed != nil {
		return o.departed
	}
	return o.topic.ids[o.id]
}

func (o *Outbox) counters() *JobCounters { return &o.topic.jobs.counters[o.subscription().protocol] }

func (o *Outbox) job(number uint64) (Job, bool) { return o.jobs.Find(Job{Number: number}) }

func (t *topic) outbox(id SubscriptionID) *Outbox {
	if t.jobs == nil {
		return nil
	}
	return t.jobs.ids[id]
}

// openOutbox returns a subscription's outbox, creating it on first use.
func (t *topic) openOutbox(id SubscriptionID) *Outbox {
	table := t.jobTable()
	o := table.ids[id]
	if o == nil {
		o = &Outbox{outboxHeader: outboxHeader{id: id}, topic: t, jobs: sorted.New(byJobNumber), due: sorted.New(byDue)}
		table.ids[id] = o
		table.outboxes.Set(o)
	}
	return o
}

// closeOutbox drops all pending deliveries of a subscription that is about to be removed, at the cost of one step.
func (s *State) closeOutbox(t *topic, id SubscriptionID) {
	o := t.outbox(id)
	if o == nil {
		return
	}
	if sub := o.subscription(); o.jobs.Len() > 0 && !sub.pending() {
		o.counters().Dropped += uint64(o.jobs.Len())
		s.addEvent(Event{Kind: JobsDropped, Topic: t.key, Subscription: id, Jobs: o.jobs.Len(), SourceARN: sub.sourceARN()})
	}
	t.jobs.past.keep(s.now, o)
	s.countOutbox(o, -1)
	s.endRedrive(o, 0)
	s.forgetOutbox(o)
}

// forgetOutbox removes an outbox from all indexes.
func (s *State) forgetOutbox(o *Outbox) {
	table := o.topic.jobs
	delete(table.ids, o.id)
	table.outboxes.Remove(o)
	s.changed.Remove(o)
	if o.departed != nil {
		table.departed.Remove(o.departed)
		s.forgetTokens(o.departed)
	}
}

// addJob assigns the next job number to j and adds it to the outbox.
func (s *State) addJob(o *Outbox, j Job) {
	o.topic.jobs.lastJob++
	j.Number, j.CreatedAt = o.topic.jobs.lastJob, s.now
	o.jobs.Set(j)
	o.due.Set(dueJob{j.DueAt, j.Number})
	s.countJobs(o, j.Kind, 1)
	s.touch(o)
}

func (s *State) removeJob(o *Outbox, j Job) {
	o.jobs.Remove(j)
	o.due.Remove(dueJob{j.DueAt, j.Number})
	s.countJobs(o, j.Kind, -1)
}

// setDue stores j with a new due time.
func (o *Outbox) setDue(j Job, at Time) {
	o.due.Remove(dueJob{j.DueAt, j.Number})
	j.DueAt = at
	o.jobs.Set(j)
	o.due.Set(dueJob{at, j.Number})
}

func (s *State) countJobs(o *Outbox, kind JobKind, n int) {
	o.topic.jobs.count += n
	if kind == Notification {
		o.topic.jobs.notifications += n
		s.recount(o.topic)
	}
	s.jobs += n
}

// countOutbox adds (sign 1) or subtracts (sign -1) an outbox's jobs in the totals. The first job gives the kind of all,
// because a confirmation is always alone in its outbox.
func (s *State) countOutbox(o *Outbox, sign int) {
	if j, ok := o.jobs.First(); ok {
		s.countJobs(o, j.Kind, sign*o.jobs.Len())
	}
}

// touch gives an outbox a new revision, so that ChangedSince yields it.
func (s *State) touch(o *Outbox) {
	s.changed.Remove(o)
	s.revision++
	o.revision = s.revision
	s.changed.Set(o)
}
