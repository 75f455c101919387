package sns

import (
	"math"
	"slices"

	"holdfast.internal/internal/pure/binding"
	"holdfast.internal/internal/pure/sorted"
	"holdfast.internal/pure/fields"
)

// frozenJobs is a point-in-time copy of a jobTable, for a snapshot.
type frozenJobs struct {
	lastJob  uint64
	counters [Lambda + 1]JobCounters
	outboxes []frozenOutbox                // sorted by subscription ID
	past     sorted.List[pastConfirmation] // sorted by endpoint
}

// frozenOutbox is a point-in-time copy of an Outbox. It is kept small because apply blocks while all are copied.
type frozenOutbox struct {
	outboxHeader
	redrive *redrive          // nil if no redrive was ever started
	list    *sorted.List[Job] // pending deliveries; nil if there are none
}

func (z *frozenOutbox) jobs() *sorted.List[Job] {
	if z.list == nil {
		return new(sorted.New(byJobNumber))
	}
	return z.list
}

// freeze copies the table in time proportional to its outboxes and pages, not its jobs. A nil table yields nil.
func (t *jobTable) freeze() *frozenJobs {
	if t == nil {
		return nil
	}
	z := &frozenJobs{lastJob: t.lastJob, counters: t.counters, outboxes: make([]frozenOutbox, 0, t.outboxes.Len())}
	z.past = t.past.byEndpoint.Freeze()
	for o := range t.outboxes.All {
		frozen := frozenOutbox{outboxHeader: o.outboxHeader}
		if o.jobs.Len() > 0 {
			frozen.list = new(o.jobs.Freeze())
		}
		if o.redrive.StartedAt != 0 {
			frozen.redrive = new(o.redrive)
		}
		z.outboxes = append(z.outboxes, frozen)
	}
	return z
}

// appendBodies appends the body number of each pending notification.
func (z *frozenJobs) appendBodies(numbers []uint64) []uint64 {
	if z == nil {
		return numbers
	}
	for i := range z.outboxes {
		for j := range z.outboxes[i].jobs().All {
			if j.Kind == Notification {
				numbers = append(numbers, j.Body)
			}
		}
	}
	return numbers
}

// jobTable encodes a topic's pending deliveries, or decodes them into the current topic.
func (w *topicWalk) jobTable(f *fields.Walk, z frozenJobs) frozenJobs {
	z.lastJob = fields.UpTo(f, z.lastJob, maxNumber)
	for p := range z.counters {
		for _, n := range z.counters[p].all() {
			*n = f.U64(*n)
		}
	}
	if f.Reading {
		table := w.thawed.jobTable()
		table.lastJob, table.counters = z.lastJob, z.counters
	}
	w.pastConfirmations(f, &z.past)
	var last []byte
	fields.Stream(f, len(z.outboxes), slices.Values(z.outboxes), func(o frozenOutbox) frozenOutbox {
		return frozenOutbox{w.outboxHeader(o.outboxHeader), fields.Optional(f, o.redrive, redriveFields), jobsFields(f, o.jobs(), z.lastJob)}
	}, func(o frozenOutbox) {
		f.Check(slices.Compare(last, o.id[:]) < 0, "outboxes are not in order")
		last = o.id[:]
		if w.checkOutbox(&o); f.Err == nil {
			w.addOutbox(&o)
		}
	})
	return z
}

func (w *topicWalk) outboxHeader(h outboxHeader) outboxHeader {
	f := w.f
	f.Fixed(h.id[:])
	if f.Bool(h.departed != nil) {
		w.last = subscription{}
		h.departed = w.subscription(h.departed)
	}
	h.paused = f.Bool(h.paused)
	h.resumedAt = h.resumedAt.Walk(f)
	h.health = healthFields(f, h.health)
	h.confirmation.sentAt = h.confirmation.sentAt.Walk(f)
	h.confirmation.signatureVersion = f.Byte(h.confirmation.signatureVersion)
	return h
}

func healthFields(f *fields.Walk, h Health) Health {
	h.Failures = f.U32(h.Failures)
	h.FailingSince = h.FailingSince.Walk(f)
	h.LastFailure.At = h.LastFailure.At.Walk(f)
	h.LastFailure.Status = fields.UpTo(f, h.LastFailure.Status, math.MaxUint16)
	h.LastFailure.Detail = f.Text(h.LastFailure.Detail)
	return h
}

func redriveFields(f *fields.Walk, r redrive) redrive {
	r.StartedAt = r.StartedAt.Walk(f)
	r.Running = f.Bool(r.Running)
	r.Rate = fields.UpTo(f, r.Rate, math.MaxInt)
	r.Moved = f.U64(r.Moved)
	r.Skipped = f.U64(r.Skipped)
	r.Foreign = f.U64(r.Foreign)
	r.Cancelled = f.Bool(r.Cancelled)
	r.Failure = Outcome(f.Byte(byte(r.Failure)))
	f.Fixed(r.from[:])
	r.queue = QueueARN{Region: f.Text(r.queue.Region), Account: f.Text(r.queue.Account), Name: f.Text(r.queue.Name)}
	r.cursor = f.U64(r.cursor)
	r.last = f.U64(r.last)
	r.dueAt = r.dueAt.Walk(f)
	return r
}

// jobsFields encodes or decodes an outbox's pending deliveries, each delta-encoded against its predecessor.
func jobsFields(f *fields.Walk, jobs *sorted.List[Job], lastJob uint64) *sorted.List[Job] {
	var before Job
	fields.Stream(f, jobs.Len(), jobs.All, func(j Job) Job {
		j.Number = fields.Rise(f, j.Number, before.Number, lastJob)
		j.Body = fields.Delta(f, j.Body, before.Body, maxNumber)
		j.CreatedAt = fields.Rise(f, j.CreatedAt, before.CreatedAt, never)
		j.DueAt = fields.Rise(f, j.DueAt, j.CreatedAt, never)
		j.Attempts = f.U32(j.Attempts)
		j.size = f.U32(j.size)
		j.Status = fields.UpTo(f, j.Status, math.MaxUint16)
		j.Kind = JobKind(f.Byte(byte(j.Kind)))
		j.Shape = Shape(f.Byte(byte(j.Shape)))
		if f.Since(binding.Version) {
			j.HandlerErrors = f.Byte(j.HandlerErrors)
		}
		f.Check(j.Number > before.Number, "two jobs of one number")
		f.Check(j.Kind.String() != "" && (j.Kind == Notification) == (j.Body != 0), "job that cannot be")
		f.Check(j.Shape == Enveloped || j.Shape == Raw, "job without a shape")
		before = j
		return j
	}, jobs.Set)
	return jobs
}

// checkOutbox fails the decoding if an outbox is inconsistent with its subscription.
func (w *topicWalk) checkOutbox(z *frozenOutbox) {
	f, sub, jobs := w.f, w.thawed.ids[z.id], z.jobs()
	if d := z.departed; d != nil {
		f.Check(sub == nil && d.id == z.id && d.pending() && d.extra().expires != 0, "departed subscription that cannot be")
		sub = d
	}
	if f.Check(sub != nil, "outbox without a subscription"); sub == nil {
		return
	}
	f.Check(sub.protocol.called() || sub.protocol == SQS && jobs.Len() == 0, "jobs of an endpoint that is not called")
	f.Check(!sub.pending() || jobs.Len() <= min(1, len(sub.extra().tokens)) && z.redrive == nil, "deliveries to an unconfirmed subscription")
	for j := range jobs.All {
		f.Check((j.Kind != Notification) == sub.pending() && j.CreatedAt <= w.state.now, "job that does not fit its subscription")
	}
}

// addOutbox adds a decoded outbox to its topic and rebuilds its index by due time.
func (w *topicWalk) addOutbox(z *frozenOutbox) {
	s, o := w.state, w.thawed.openOutbox(z.id)
	o.outboxHeader, o.jobs = z.outboxHeader, *z.jobs()
	if z.redrive != nil {
		o.redrive = *z.redrive
	}
	order := make([]dueJob, 0, o.jobs.Len())
	for j := range o.jobs.All {
		order = append(order, dueJob{j.DueAt, j.Number})
	}
	slices.SortFunc(order, byDue)
	for _, d := range order {
		o.due.Set(d)
	}
	s.countOutbox(o, 1)
	if o.jobs.Len() > 0 {
		s.touch(o)
	}
	if o.departed != nil {
		s.keepDeparted(o, o.departed)
	}
	if o.redrive.Running {
		s.redrives = append(s.redrives, o)
	}
}
