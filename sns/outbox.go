package sns

import (
	"cmp"
	"iter"

	"holdfast.internal/internal/pure/sorted"
)

// Outbox holds the jobs of one subscription, and what is known of its endpoint. Its
// exported methods only read, and it is valid until the State changes.
type Outbox struct {
	outboxHeader
	topic    *topic
	redrive  redrive
	jobs     sorted.List[Job]    // by number
	due      sorted.List[dueJob] // the same; in no encoding
	revision uint64              // of its last change; in no encoding
	policy   *JobPolicy          // as it was last needed; in no encoding
	// redriveWaits says that the last RedriveStep got no further. It is in no encoding, and only
	// tells the leader how many records to propose.
	redriveWaits bool
}

// outboxHeader is what an Outbox is without its jobs and its redrive. A copy of it stays good.
type outboxHeader struct {
	id           SubscriptionID
	departed     *subscription // it was unsubscribed, and can be restored; else nil
	paused       bool
	resumedAt    Time
	health       Health
	confirmation confirmationState
}

// Health tells how the attempts of a subscription have gone.
type Health struct {
	Failures     uint32 // retryable ones in a row
	FailingSince Time   // the first of them
	LastFailure  Failure
}

// Failure is an attempt that failed.
type Failure struct {
	At     Time   // 0: there was none
	Status uint16 // of the answer; 0: there was none
	Detail string // what went wrong, and the beginning of the answer
}

// dueJob is the place of a job in the order of attempts.
type dueJob struct {
	at     Time
	number uint64
}

func byDue(a, b dueJob) int {
	return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(a.number, b.number))
}

func byJobNumber(a, b Job) int { return cmp.Compare(a.Number, b.Number) }

func byRevision(a, b *Outbox) int { return cmp.Compare(a.revision, b.revision) }

// Outbox returns that of a subscription; nil if it has none. It only reads.
func (s *State) Outbox(key SubscriptionKey) *Outbox {
	if t := s.anyTopic(key.Topic); t != nil {
		return t.outbox(key.ID)
	}
	return nil
}

// Revision rises whenever a job is made, or may be attempted sooner than before. It is
// of this State value, not replicated. It only reads.
func (s *State) Revision() uint64 { return s.revision }

// ChangedSince yields the subscriptions for which Revision has risen above a value, each
// once, with its latest revision and in the order of those. It only reads.
func (s *State) ChangedSince(revision uint64) iter.Seq2[uint64, SubscriptionKey] {
	return func(yield func(uint64, SubscriptionKey) bool) {
		for o := range s.changed.From(&Outbox{revision: revision + 1}) {
			if !yield(o.revision, o.key()) {
				return
			}
		}
	}
}

// Endpoint is where the jobs go, with the password that it may have.
func (o *Outbox) Endpoint() (Protocol, string) {
	sub := o.subscription()
	return sub.protocol, sub.endpoint
}

// Paused reports whether an operator holds the jobs back.
func (o *Outbox) Paused() bool { return o.paused }

// ResumedAt is when the last pause ended; 0 if there was none.
func (o *Outbox) ResumedAt() Time { return o.resumedAt }

// Health tells how the attempts have gone.
func (o *Outbox) Health() Health { return o.health }

// ByDue yields the numbers of the jobs with their due times, in the order of those.
func (o *Outbox) ByDue(yield func(number uint64, at Time) bool) {
	for d := range o.due.All {
		if !yield(d.number, d.at) {
			return
		}
	}
}

// ByAge yields the jobs, the oldest first.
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

// openOutbox returns the outbox of a subscription, which is made when it is first needed.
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

// closeOutbox drops the jobs of a subscription that is about to go, in one step.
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

// forgetOutbox takes an outbox out of all lists.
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

// addJob numbers a new job and puts it in.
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

// setDue stores a job with another due time.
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

// countOutbox adds or subtracts all jobs of an outbox. A confirmation is always the only one.
func (s *State) countOutbox(o *Outbox, sign int) {
	if j, ok := o.jobs.First(); ok {
		s.countJobs(o, j.Kind, sign*o.jobs.Len())
	}
}

// touch has ChangedSince yield an outbox.
func (s *State) touch(o *Outbox) {
	s.changed.Remove(o)
	s.revision++
	o.revision = s.revision
	s.changed.Set(o)
}
