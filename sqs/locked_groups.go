package sqs

// LockedGroup describes a FIFO group whose first message has been received but not deleted. The group stays locked when
// the visibility timeout ends, because no other message can overtake that one. Parked groups are not counted.
type LockedGroup struct {
	Name string
	// Since is the time of the first message's first receive. For a dead letter it is the time of the move, because a
	// dead letter keeps the first receive time from its source queue.
	Since    Time
	Receives int // times the first message was received from this queue
	InFlight int // number of the group's messages that are in flight
	Waiting  int // messages behind the first that are not in flight
}

func (f *fifo) byLock(slot uint32) rank {
	r := f.records.at(slot)
	return rank{at: max(r.firstReceivedAt, r.movedAt), sequence: r.sequence}
}

// locksGroup reports whether a record belongs in fifo.locks.
func (f *fifo) locksGroup(slot uint32) bool {
	r := f.records.at(slot)
	return r.received > 0 && f.chains.at(slot).prev == 0 && !f.groups.at(r.group).parked
}

// addLock puts a record into fifo.locks if it belongs there.
func (f *fifo) addLock(slot uint32) {
	if f.locksGroup(slot) {
		f.locks.add(slot, f.byLock)
	}
}

// removeLock undoes addLock.
func (f *fifo) removeLock(slot uint32) {
	if f.locksGroup(slot) {
		f.locks.remove(slot, f.byLock)
	}
}

// longestLocks returns up to limit locked groups, starting with the group that has been locked longest.
func (f *fifo) longestLocks(now Time, limit int) (groups []LockedGroup) {
	for head := range f.locks.all {
		if len(groups) == limit {
			break
		}
		groups = append(groups, f.lockedGroup(head, now))
	}
	return groups
}

// lockedGroup describes the group with the given first record. It visits at most MaxReceivedMessages records.
func (f *fifo) lockedGroup(head uint32, now Time) LockedGroup {
	r := f.records.at(head)
	entry := &f.groups.names.entries[r.group-1] // entry.uses is the number of messages in the group
	g := LockedGroup{Name: entry.name, Since: f.byLock(head).at, Receives: int(r.received)}
	for at := head + 1; at != 0 && f.records.at(at-1).visibleAt != 0; at = f.chains.at(at - 1).next {
		if f.records.at(at-1).visibleAt > now {
			g.InFlight++
		}
	}
	g.Waiting = int(entry.uses) - g.InFlight
	if r.visibleAt <= now {
		g.Waiting--
	}
	return g
}
