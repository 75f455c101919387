package sqs

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"holdfast.internal/pure/fields"
)

// layout is the format number that starts an encoded State. Do not bump it for a new field; use fields.Walk.Since.
const layout = 1

// maxNumber is the largest value accepted for an ever-increasing number in a snapshot, so that it cannot overflow.
const maxNumber = math.MaxUint64 / 2

// ErrVersion means that a state was encoded with an unsupported layout.
var ErrVersion = errors.New("sqs: state of another version")

// errThaw is wrapped by every other error of Thaw.
var errThaw = errors.New("sqs: malformed state")

// Encode encodes the state for the given state version and passes it to write in parts. Each part is valid only during
// that call. States that will behave identically have identical encodings.
func (z *Frozen) Encode(version uint32, write func(part []byte)) {
	for i := range z.queues {
		if q := &z.queues[i]; q.groupOrder.numbers == nil {
			q.groupOrder = numberNames(q.groups, strings.Compare)
		}
	}
	fields.Encode(version, write, func(f *fields.Walk) {
		f.U64(layout)
		stateFields(f, *z)
	})
}

// Thaw decodes a State that Frozen.Encode wrote for the given state version. For any input, it returns either an error
// or a state that satisfies all invariants, and its allocations are proportional to len(data).
func Thaw(data []byte, version uint32) (*State, error) {
	f := &fields.Walk{Data: data, Reading: true, Version: version}
	if v := f.U64(0); f.Err == nil && v != layout {
		return nil, fmt.Errorf("%w: %d", ErrVersion, v)
	}
	s := stateFields(f, Frozen{})
	if err := f.End(); err != nil {
		return nil, fmt.Errorf("%w: %w", errThaw, err)
	}
	return s, nil
}

// stateFields encodes z or, when f is reading, decodes and returns a State.
func stateFields(f *fields.Walk, z Frozen) *State {
	s := New()
	s.now = z.now.Walk(f)
	s.lastIncarnation = f.U64(z.lastIncarnation)
	if f.Since(removalsVersion) {
		s.deletedWithQueues = f.U64(z.deletedWithQueues)
	}
	s.reserved = fields.Ascending(f, z.reserved, reservation.compare, func(f *fields.Walk, r reservation) reservation {
		return reservation{until: r.until.Walk(f), key: keyFields(f, r.key)}
	})
	for _, r := range s.reserved {
		s.reservedUntil[r.key] = r.until
	}
	f.Check(len(s.reservedUntil) == len(s.reserved), "name that is reserved twice")
	if f.Since(4) {
		s.recent = z.recent.walk(f, s.now)
	}

	w := &queueWalk{f: f, now: s.now}
	fields.Stream(f, len(z.queues), slices.Values(z.queues), w.queue, func(z frozenQueue) {
		q, last := w.thawed, len(s.directory)-1
		f.Check(last < 0 || s.directory[last].key.compare(q.key) < 0, "queues are not in order")
		f.Check(q.incarnation <= s.lastIncarnation, "queue of a later incarnation")
		s.insert(q)
		for _, t := range z.tasks {
			s.addTask(q, t)
		}
		s.schedule.Note(q, z.tickAt)
		if oldest := q.oldest(); oldest != never {
			s.expect(q, oldest)
		}
	})
	return s
}

// queueWalk encodes or decodes the queues of a snapshot, one at a time. Decoded messages go straight into the queue's
// index, so that they are never in memory twice.
type queueWalk struct {
	f       *fields.Walk
	now     Time
	frozen  frozenQueue // the queue being encoded; when decoding, its fields other than the messages
	thawed  *queue      // the queue being decoded
	groups  numbering[string]
	origins numbering[origin]
}

func (w *queueWalk) queue(frozen frozenQueue) frozenQueue {
	w.frozen = frozen
	f, z := w.f, &w.frozen
	z.key = keyFields(f, z.key)
	z.incarnation = f.U64(z.incarnation)
	z.createdAt = z.createdAt.Walk(f)
	z.modifiedAt = z.modifiedAt.Walk(f)
	z.purgedAt = z.purgedAt.Walk(f)
	z.tickAt = z.tickAt.Walk(f)
	z.lastSequence = fields.UpTo(f, z.lastSequence, maxNumber)
	for _, n := range z.counters.all() {
		*n = f.U64(*n)
	}
	if f.Since(removalsVersion) {
		z.counters.Expired = f.U64(z.counters.Expired)
		z.counters.Purged = f.U64(z.counters.Purged)
	}
	z.damaged = f.Bool(z.damaged)
	z.tags = fields.Ascending(f, z.tags, func(a, b Tag) int { return cmp.Compare(a.Key, b.Key) }, fields.Tag)
	z.settings.walk(f)
	z.tasks = w.tasks(z.tasks)
	if f.Since(activityVersion) {
		z.activity = fields.Optional(f, z.activity, w.activity)
	}
	w.groups = nameFields(f, z.groupOrder, strings.Compare, (*fields.Walk).Text)
	w.origins = nameFields(f, numberNames(z.origins, origin.compare), origin.compare, originFields)
	if f.Reading {
		w.thawed = &queue{header: z.header}
		w.thawed.empty()
		w.thawed.thaw(w)
	} else {
		z.encode(w)
	}
	return *z
}

// records encodes or decodes the records in sequence number order. Decoded records are passed to add, with their group
// and origin fields holding snapshot numbers (see numbering) instead of name IDs.
func (w *queueWalk) records(add func(record)) {
	f, sorted := w.f, w.frozen.records.sorted()
	all := func(yield func(record) bool) {
		for _, r := range sorted {
			if !yield(*r.record) {
				return
			}
		}
	}
	var last record
	fields.Stream(f, len(sorted), all, func(r record) record {
		r.sequence = fields.Rise(f, r.sequence, last.sequence, w.frozen.lastSequence)
		r.body = fields.Delta(f, r.body, last.body, maxNumber)
		r.sentAt = fields.Delta(f, r.sentAt, last.sentAt, w.now)
		r.movedAt = r.movedAt.Walk(f)
		r.visibleAt = r.visibleAt.Walk(f)
		r.firstReceivedAt = r.firstReceivedAt.Walk(f)
		r.received = f.U32(r.received)
		r.carried = f.U32(r.carried)
		r.group = w.groups.number(f, r.group)
		r.origin = w.origins.number(f, r.origin)
		f.Check(r.sequence != last.sequence, "record without a sequence number of its own")
		last = r
		return r
	}, add)
}

// numbering assigns names the numbers 1, 2, ... in sorted order. Snapshots store these numbers because name IDs differ
// between replicas. 0 means no name.
type numbering[K comparable] struct {
	names   []K
	numbers []uint32 // indexed by name ID; used only when encoding
}

// numberNames numbers the names that are in use.
func numberNames[K comparable](entries []nameEntry[K], compare func(a, b K) int) numbering[K] {
	type named struct {
		name K
		id   uint32
	}
	used := make([]named, 0, len(entries))
	for i := range entries {
		if entries[i].uses > 0 {
			used = append(used, named{entries[i].name, uint32(i + 1)})
		}
	}
	slices.SortFunc(used, func(a, b named) int { return compare(a.name, b.name) })
	n := numbering[K]{names: make([]K, len(used)), numbers: make([]uint32, len(entries)+1)}
	for i, u := range used {
		n.names[i], n.numbers[u.id] = u.name, uint32(i+1)
	}
	return n
}

// nameFields encodes or decodes the sorted names of a numbering.
func nameFields[K comparable](f *fields.Walk, n numbering[K], compare func(a, b K) int, name func(*fields.Walk, K) K) numbering[K] {
	n.names = fields.Ascending(f, n.names, compare, name)
	var none K
	f.Check(len(n.names) == 0 || n.names[0] != none, "empty name")
	return n
}

// number encodes the snapshot number of a name ID, or decodes and returns a number.
func (n *numbering[K]) number(f *fields.Walk, id uint32) uint32 {
	var number uint32
	if !f.Reading {
		number = n.numbers[id]
	}
	return fields.UpTo(f, number, uint32(len(n.names)))
}

func (n *numbering[K]) name(number uint32) (name K) {
	if number != 0 {
		name = n.names[number-1]
	}
	return name
}

func originFields(f *fields.Walk, o origin) origin {
	o.source = keyFields(f, o.source)
	if o.passage = f.U32(o.passage); o.passage > 0 {
		f.Fixed(o.task[:])
		f.Check(o.task != TaskID{}, "passage of no task")
	}
	if o.copy.Shape = fields.UpTo(f, o.copy.Shape, math.MaxUint8); !o.copy.none() {
		f.Fixed(o.copy.Receiver[:])
		var generation [4]byte
		binary.BigEndian.PutUint32(generation[:], o.copy.Generation)
		f.Fixed(generation[:])
		o.copy.Generation = binary.BigEndian.Uint32(generation[:])
		if f.Since(CopyNoteVersion) {
			o.copy.Note = f.Text(o.copy.Note)
		}
	}
	return o
}

func keyFields(f *fields.Walk, k QueueKey) QueueKey {
	return QueueKey{Account: f.Text(k.Account), Name: f.Text(k.Name)}
}
