package sqs

import (
	"cmp"
	"slices"
)

// Damage marks a queue as damaged after one of its commands panicked. The queue may be inconsistent, so its message
// index is rebuilt. Afterwards it can only be inspected and deleted. Damage is the only change to a State that takes
// time proportional to the number of messages.
func (s *State) Damage(key QueueKey) {
	q := s.queues[key]
	if q == nil {
		return
	}
	q.damaged = true
	q.salvage(s.now)
	s.reschedule(q)
	s.recount(q)
}

// Working returns the queue that Tick was processing when it panicked, or false if there was none.
func (s *State) Working() (QueueKey, bool) { return s.working, s.working != QueueKey{} }

// remains holds messages salvaged from a damaged queue: either one run from a list, or a single record.
type remains struct {
	run    run
	record *record
	window Time
	group  string
	origin origin
}

// compare orders remains by sequence number. Ties are broken by content rather than by storage position, which may
// differ between replicas.
func (r remains) compare(s remains) int {
	return cmp.Or(
		cmp.Compare(r.run.sequence, s.run.sequence),
		cmp.Compare(r.run.count, s.run.count),
		cmp.Compare(r.run.body, s.run.body),
		cmp.Compare(r.window, s.window),
		cmp.Compare(r.group, s.group),
		r.origin.compare(s.origin),
	)
}

// salvage rebuilds a queue's message index from its individual runs and records, dropping invalid and duplicate ones.
func (q *standardQueue) salvage(now Time) {
	var m messages
	all := q.messages.remains()
	slices.SortFunc(all, remains.compare)
	latest := map[rank]Time{} // enqueue time of the last run, by delay and group
	free := uint64(1)         // lowest sequence number not yet used by a kept message
	for _, r := range all {
		end := r.run.sequence + uint64(r.run.count)
		possible := r.run.sequence >= free && end > r.run.sequence && end <= q.lastSequence+1 &&
			r.run.sentAt >= 0 && r.run.sentAt <= now
		if !possible {
			continue
		}
		if r.record != nil {
			kept := *r.record
			kept.group, kept.origin = m.groups.use(r.group), m.origins.use(r.origin)
			m.settle(m.enter(kept), now, kept.visibleAt)
			free = end
			continue
		}
		group, from := m.groups.use(r.group), m.origins.use(r.origin)
		kind := kindRank(r.window, group, from)
		if r.run.sentAt >= latest[kind] {
			m.send(r.run, r.window, r.group, r.origin)
			latest[kind] = r.run.sentAt
			free = end
		}
		m.groups.release(group)
		m.origins.release(from)
	}
	q.messages = m
}

// remains collects all runs and records, in an order that is the same on every
// replica.
func (m *messages) remains() (all []remains) {
	for l := range m.lists.all {
		skipped := l.skipped
		for j, c := range l.chunks {
			runs := c.runs
			if j == 0 {
				runs = runs[min(int(l.head), len(runs)):]
			}
			for _, r := range runs {
				lost := min(skipped, r.count)
				r.sequence, r.body, r.count = r.sequence+uint64(lost), r.body+uint64(lost), r.count-lost
				skipped = 0
				all = append(all, remains{run: r, window: max(l.window, 0), group: m.groups.lookup(l.group), origin: m.origins.lookup(l.origin)})
			}
		}
	}
	return append(all, m.records.remains(&m.groups, &m.origins)...)
}

// remains collects all records.
func (r *records) remains(groups *names[string], origins *names[origin]) (all []remains) {
	for _, p := range r.pages {
		for i := range p {
			r := &p[i]
			all = append(all, remains{
				run:    run{sequence: r.sequence, body: r.body, sentAt: r.sentAt, count: 1},
				record: r, group: groups.lookup(r.group), origin: origins.lookup(r.origin),
			})
		}
	}
	return all
}

// salvage rebuilds a FIFO queue's index from its individual records. It discards deduplication IDs and receive attempt
// IDs, which a damaged queue no longer needs.
func (q *fifoQueue) salvage(now Time) {
	all := q.fifo.records.remains(&q.fifo.groups.names, &q.fifo.origins)
	slices.SortFunc(all, remains.compare)
	f := &fifo{}
	free, latest := uint64(1), Time(0)
	for _, r := range all {
		kept := *r.record
		if kept.sequence < free || kept.sequence > q.lastSequence || kept.sentAt < latest || kept.sentAt > now || r.group == "" {
			continue
		}
		free, latest = kept.sequence+1, kept.sentAt
		kept.group, kept.origin = f.groups.use(r.group), f.origins.use(r.origin)
		if kept.visibleAt < 0 || !f.fits(&kept) {
			kept.visibleAt = 0
		}
		f.enter(kept)
	}
	f.fileAll()
	q.fifo = f
}

// Damaged reports whether the queue exists and is damaged. It is read-only.
func (s *State) Damaged(key QueueKey) bool {
	q := s.queues[key]
	return q != nil && q.damaged
}
