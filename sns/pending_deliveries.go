package sns

// queuedDeliveries counts a topic's pending notifications and unfinished fan-outs. A fan-out counts once, because the
// subscriptions that it would match are unknown. No index is read, so this is safe after a command has panicked.
func (t *topic) queuedDeliveries() int {
	if t.jobs == nil {
		return len(t.fanOuts)
	}
	return len(t.fanOuts) + t.jobs.notifications
}

// pendingDeliveries returns queuedDeliveries plus the new publishes that running replays have yet to deliver.
func (t *topic) pendingDeliveries() int {
	n := t.queuedDeliveries()
	if t.archive != nil {
		for _, r := range t.archive.replays {
			n += t.behindReplay(r)
		}
	}
	return n
}

// droppedWithTopic counts the deliveries that deleting the topic drops. From boundsVersion, it excludes fan-outs whose
// remaining subscriptions were all removed, because those removals already counted them.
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

// awaitedBy counts the publishes that have not reached a subscription yet, excluding the jobs in its outbox.
func (t *topic) awaitedBy(sub *subscription) int {
	n := t.behindReplay(t.replayOf(sub.id))
	for _, f := range t.fanOuts {
		if f.cursor < sub.number && sub.number <= f.last {
			n++
		}
	}
	return n
}

// behindReplay counts the messages that were published since a replay started and that it has yet to deliver.
func (t *topic) behindReplay(r *replay) int {
	if r == nil || !r.running {
		return 0
	}
	end := r.next + t.backlog(r)
	return int(end - min(end, max(r.next, r.owed)))
}
