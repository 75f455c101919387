package sqs

import (
	"cmp"
	"slices"
)

// DeleteQueue removes a queue and all its messages.
type DeleteQueue struct{ Queue QueueKey }

// Target implements Command.
func (c DeleteQueue) Target() QueueKey { return c.Queue }

func (c DeleteQueue) apply(s *State, at Moment) (Result, []Event, *Error) {
	q, err := s.found(c.Queue)
	if err != nil {
		return nil, nil, err
	}
	removed := q.noteAllRemoved(at, ByQueueDeletion, &s.deletedWithQueues)
	s.unlink(q)
	s.schedule.Remove(q)
	s.stopMoving(q)
	s.setUsage(q, charge{})
	delete(s.queues, q.key)
	i := s.place(q.key)
	s.directory = slices.Delete(s.directory, i, i+1)
	if at.Rules.DeleteWait > 0 {
		s.reserve(reservation{until: at.Now.Add(at.Rules.DeleteWait), key: q.key})
	}
	return Done{}, []Event{removed, {Kind: QueueDeleted, Queue: q.key}}, nil
}

// reservation prevents the name of a deleted queue from being reused until the given time.
type reservation struct {
	until Time
	key   QueueKey
}

func (r reservation) compare(s reservation) int {
	return cmp.Or(cmp.Compare(r.until, s.until), r.key.compare(s.key))
}

// reserve adds a reservation. It replaces any earlier one for the name, which can exist if DeleteWait was 0 in between.
func (s *State) reserve(r reservation) {
	if before, ok := s.reservedUntil[r.key]; ok {
		i, _ := slices.BinarySearchFunc(s.reserved, reservation{before, r.key}, reservation.compare)
		s.reserved = slices.Delete(s.reserved, i, i+1)
	}
	i, _ := slices.BinarySearchFunc(s.reserved, r, reservation.compare)
	s.reserved = slices.Insert(s.reserved, i, r)
	s.reservedUntil[r.key] = r.until
}

// isReserved reports whether a deleted queue's name is still unavailable. It compares times, so the name is free even
// before a tick removes the reservation.
func (s *State) isReserved(key QueueKey, at Moment) bool {
	return at.Rules.DeleteWait > 0 && s.reservedUntil[key] > at.Now
}

func (s *State) freeNames(now Time, left *steps) {
	n := 0
	for n < len(s.reserved) && s.reserved[n].until <= now && left.take() {
		delete(s.reservedUntil, s.reserved[n].key)
		n++
	}
	s.reserved = slices.Delete(s.reserved, 0, n)
}
