package sns

// queuedDeliveries counts the notification jobs of a topic and its unfinished publishes. Such a
// publish counts once: which subscriptions it would have matched is not known. It follows no
// index, so it is safe on a topic whose command has panicked.
func (t *topic) queuedDeliveries() int {
	if t.jobs == nil {
		return len(t.fanOuts)
	}
	return len(t.fanOuts) + t.jobs.notifications
}

// pendingDeliveries is queuedDeliveries and the publishes that wait behind replays.
func (t *topic) pendingDeliveries() int {
	n := t.queuedDeliveries()
	if t.archive != nil {
		for _, r := range t.archive.replays {
			n += t.behindReplay(r)
		}
	}
	return n
}

// droppedWithTopic is pendingDeliveries without the fan-outs whose remaining subscriptions have all
// been removed, which has counted them already.
func (t *topic) droppedWithTopic(version uint32) int {
	n := t.pendingDeliveries()
	for _, f := range t.fanOuts {
		if version >= boundsVersion && !t.hasReceiverFor(f) {
			n--
		}
	}
	return n
}

func (t *topic) hasReceiverFor(f *fanOut) bool {
	for sub := range t.receivers.From(&subscription{number: f.cursor + 1}) {
		return sub.number <= f.last
	}
	return false
}

// awaitedBy counts the publishes that have not reached a subscription yet, jobs apart.
func (t *topic) awaitedBy(sub *subscription) int {
	n := t.behindReplay(t.replayOf(sub.id))
	for _, f := range t.fanOuts {
		if f.cursor < sub.number && sub.number <= f.last {
			n++
		}
	}
	return n
}

// behindReplay counts the publishes since the start of a replay that it has yet to deliver.
func (t *topic) behindReplay(r *replay) int {
	if r == nil || !r.running {
		return 0
	}
	end := r.next + t.backlog(r)
	return int(end - min(end, max(r.next, r.owed)))
}
