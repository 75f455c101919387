package sqs

import "time"

// Tick does the time-driven work: it frees the names of deleted queues, runs move tasks, drops expired messages, and
// ends delays in queues that have many. It takes at most maxSteps steps, and NextTick reports whether more work is due.
func (s *State) Tick(at Moment) []Event {
	s.setTime(&at)
	s.working = QueueKey{}
	left := s.steps
	s.freeNames(at.Now, &left)
	s.recent.forget(at, forgottenPerTick)
	events := s.runTasks(at, &left)
	for s.schedule.Next() <= at.Now && left.take() {
		q := s.schedule.First()
		s.working = q.key
		s.observe(q)
		full := q.full(at)
		expired, freed := q.dropExpired(at.Now, &left)
		events = append(events, q.noteExpired(at, expired)...)
		q.upkeep(at, &left)
		s.reschedule(q)
		s.recount(q)
		if freed || full && !q.full(at) {
			events = append(events, Event{Kind: MessagesAvailable, Queue: q.key})
		}
	}
	s.working = QueueKey{}
	return events
}

// NextTick returns when Tick next has work to do, or false if nothing is scheduled. It is read-only.
func (s *State) NextTick() (Time, bool) {
	t := min(s.schedule.Next(), s.recent.due(s.now, s.rules))
	if len(s.reserved) > 0 {
		t = min(t, s.reserved[0].until)
	}
	for _, q := range s.moving {
		t = min(t, q.task().due())
	}
	return known(t)
}

// expect schedules a tick for the expiry of a message of q that was sent at sentAt.
func (s *State) expect(q *queue, sentAt Time) {
	s.schedule.Note(q, sentAt.Add(time.Duration(q.settings.retention)*time.Second))
}

// reschedule recomputes the exact time at which q next needs a tick.
func (s *State) reschedule(q *queue) {
	s.schedule.Remove(q)
	if oldest := q.oldest(); oldest != never {
		s.expect(q, oldest)
	}
	s.schedule.Note(q, q.upkeepDue(s.now, s.rules.DedupWindow))
}

func (q *standardQueue) upkeep(at Moment, left *steps) {
	if q.messages.delaysDue() <= at.Now {
		q.messages.endDelays(at.Now, left)
	}
}

func (q *fifoQueue) upkeep(at Moment, _ *steps) {
	q.fifo.dedup.Forget(at.Now, at.Rules.DedupWindow, forgottenPerTick)
	q.fifo.attempts.forget(at.Now)
}

func (q *standardQueue) upkeepDue(Time, time.Duration) Time { return q.messages.delaysDue() }

func (q *fifoQueue) upkeepDue(now Time, window time.Duration) Time {
	return min(q.fifo.dedup.Due(now, window), q.fifo.attempts.due(now))
}

func (q *standardQueue) upkeepAfterSend(Moment) Time { return q.messages.delaysDue() }

func (q *fifoQueue) upkeepAfterSend(at Moment) Time {
	if at.Rules.DedupWindow <= 0 {
		return never
	}
	return at.Now.WindowEnd(at.Rules.DedupWindow)
}
