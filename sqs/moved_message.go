package sqs

// movedMessage is a message on its way from one queue to another.
type movedMessage struct {
	record
	group  string
	origin origin
}

// pack removes a message from the queue and returns it for moving. The caller must have called lift.
func (q *standardQueue) pack(slot uint32) movedMessage {
	p := movedMessage{record: *q.messages.records.at(slot)}
	p.group = q.messages.groups.name(p.record.group)
	p.origin = q.messages.origins.name(p.record.origin)
	q.messages.forget(slot)
	return p
}

// pack removes a message found by look or lookNext and returns it for moving. The rest of its group keeps its order.
func (q *fifoQueue) pack(slot uint32) movedMessage {
	f := q.fifo
	id := f.records.at(slot).group
	f.unfile(id)
	p := q.packUnfiled(slot)
	f.file(id)
	f.tidy()
	return p
}

// packUnfiled is like pack, for a message whose group the caller has already unindexed with unfile.
func (q *fifoQueue) packUnfiled(slot uint32) movedMessage {
	f := q.fifo
	p := movedMessage{record: *f.records.at(slot)}
	p.group = f.groups.names.name(p.record.group)
	p.origin = f.origins.name(p.record.origin)
	f.remove(slot)
	return p
}

func (q *standardQueue) leave(now Time, slot uint32) { q.messages.settle(slot, now, 0) }

func (q *fifoQueue) leave(Time, uint32) {}

func (q *standardQueue) unpack(now Time, p movedMessage) {
	m, r := &q.messages, p.record
	r.group, r.origin = m.groups.use(p.group), m.origins.use(p.origin)
	m.settle(m.enter(r), now, 0)
	if r.group != 0 {
		m.noteSend(r.group, now)
	}
}

func (q *fifoQueue) unpack(now Time, p movedMessage) {
	r := p.record
	r.sentAt, r.origin = now, q.fifo.origins.use(p.origin)
	q.fifo.add(r, p.group)
}
