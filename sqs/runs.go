package sqs

import (
	"slices"
	"sort"
)

const (
	chunkSize = 128     // runs in a full chunk: 4 KiB
	maxRun    = 1 << 31 // maximum number of messages in a run
)

// run represents count never-received messages with the same enqueue time and consecutive sequence and body numbers.
type run struct {
	sequence uint64
	body     uint64
	sentAt   Time
	count    uint32
}

// list holds the never-received messages that share a group, origin and delay, in sequence number order. Cluster time
// never decreases, so their enqueue, due and expiry times are sorted too, and only the head needs to be examined.
//
// Removing messages from the head only advances counters. Just the chunks slice and the last chunk are ever modified,
// and both are copied first if a Frozen refers to them.
type list struct {
	window  Time   // delay from enqueue until a message is due, padded for clock drift
	group   uint32 // name ID of the MessageGroupId
	origin  uint32 // name ID of the messages' origin; 0 unless they are copies of shared content
	head    uint16 // index of the first run in the first chunk
	skipped uint32 // messages already removed from the first run
	frozen  bool   // a Frozen shares the chunks, so they must be copied before a write

	chunks []chunk
	// These counters are cumulative over the lifetime of the list, so taken <= passed <= sent.
	taken  uint64 // messages removed from the head
	passed uint64 // messages marked as due
	sent   uint64 // messages appended
	next   rank   // enqueue time and sequence number of the first message not yet marked as due
}

// chunk holds up to chunkSize consecutive runs of a list.
type chunk struct {
	before uint64 // number of messages appended to the list before this chunk, including removed ones
	runs   []run
}

func (l *list) empty() bool { return l.taken == l.sent }

// headRank returns the enqueue time and sequence number of the first message.
func (l *list) headRank() rank {
	r := &l.chunks[0].runs[l.head]
	return rank{at: r.sentAt, sequence: r.sequence + uint64(l.skipped)}
}

// push appends a run. It extends the last run instead if the enqueue times are equal and the numbers are consecutive.
func (l *list) push(r run) {
	l.own()
	if l.passed == l.sent {
		if l.window == 0 {
			l.passed += uint64(r.count)
		} else {
			l.next = rank{at: r.sentAt, sequence: r.sequence}
		}
	}
	if !l.extend(r) {
		l.append(r)
	}
	l.sent += uint64(r.count)
}

// own copies the mutable parts of the list if a Frozen shares them. Call it before modifying the chunks.
func (l *list) own() {
	if !l.frozen {
		return
	}
	l.frozen = false
	l.chunks = slices.Clone(l.chunks)
	last := &l.chunks[len(l.chunks)-1]
	last.runs = append(make([]run, 0, cap(last.runs)), last.runs...)
}

func (l *list) extend(r run) bool {
	if l.empty() {
		return false
	}
	runs := l.chunks[len(l.chunks)-1].runs
	last := &runs[len(runs)-1]
	n := uint64(last.count)
	if last.sentAt != r.sentAt || last.sequence+n != r.sequence || last.body+n != r.body || n+uint64(r.count) > maxRun {
		return false
	}
	last.count += r.count
	return true
}

func (l *list) append(r run) {
	last := len(l.chunks) - 1
	if last < 0 || len(l.chunks[last].runs) == chunkSize {
		capacity := chunkSize
		if last < 0 {
			capacity = 1 // most lists are small
		}
		l.chunks = append(l.chunks, chunk{before: l.sent, runs: make([]run, 0, capacity)})
		last++
	}
	l.chunks[last].runs = append(l.chunks[last].runs, r)
}

// pop removes the first message and returns its rank and body number.
func (l *list) pop() (r rank, body uint64) {
	head := &l.chunks[0].runs[l.head]
	r, body = l.headRank(), head.body+uint64(l.skipped)
	l.taken++
	l.skipped++
	if l.skipped == head.count {
		l.skipped = 0
		l.head++
		if int(l.head) == len(l.chunks[0].runs) {
			l.drop(1)
		}
	}
	return r, body
}

// drop removes the first n chunks.
func (l *list) drop(n int) {
	l.own()
	l.head, l.skipped = 0, 0
	if n == len(l.chunks) {
		l.clear()
		return
	}
	clear(l.chunks[:n])
	l.chunks = l.chunks[n:]
}

// clear releases the chunks of an empty list, but keeps a single small chunk for reuse.
func (l *list) clear() {
	if len(l.chunks) == 1 && cap(l.chunks[0].runs) <= keptCapacity {
		l.chunks[0] = chunk{before: l.sent, runs: l.chunks[0].runs[:0]}
		return
	}
	l.chunks = nil
}

// after returns the position of the first remaining message that was sent after t.
func (l *list) after(t Time) (p listPlace) {
	p.chunk = sort.Search(len(l.chunks), func(i int) bool {
		runs := l.chunks[i].runs
		return len(runs) > 0 && runs[len(runs)-1].sentAt > t
	})
	if p.chunk == len(l.chunks) {
		p.ordinal = l.sent
		return p
	}
	c := &l.chunks[p.chunk]
	p.ordinal = c.before
	for p.run < len(c.runs) && c.runs[p.run].sentAt <= t {
		p.ordinal += uint64(c.runs[p.run].count)
		p.run++
	}
	p.rank = rank{at: c.runs[p.run].sentAt, sequence: c.runs[p.run].sequence}
	if p.ordinal <= l.taken { // that position was already consumed, so use the current head
		p.ordinal, p.chunk, p.run, p.rank = l.taken, 0, int(l.head), l.headRank()
	}
	return p
}

// listPlace is the position of a message in a list.
type listPlace struct {
	chunk, run int
	ordinal    uint64 // number of messages appended before this one; list.sent for the end of the list
	rank       rank
}

// dropTo removes all messages before p.
func (l *list) dropTo(p listPlace) {
	if p.ordinal == l.taken {
		return
	}
	l.taken = p.ordinal
	if p.chunk > 0 {
		l.drop(p.chunk)
	}
	if !l.empty() {
		l.head, l.skipped = uint16(p.run), 0
	}
	if l.passed < l.taken {
		l.passed, l.next = l.taken, p.rank
	}
}

// pass marks all messages before p as due.
func (l *list) pass(p listPlace) {
	if p.ordinal > l.passed {
		l.passed, l.next = p.ordinal, p.rank
	}
}

// resume marks the first ready messages as due, in a list that was just rebuilt from a snapshot with push. It returns
// false if no valid list could be in that state.
func (l *list) resume(ready uint64) bool {
	if l.empty() || ready > l.sent || (l.window == 0 && ready < l.sent) {
		return false
	}
	l.passed, l.next = ready, rank{}
	if ready == l.sent {
		return true
	}
	i := sort.Search(len(l.chunks), func(i int) bool { return l.chunks[i].before > ready }) - 1
	at := l.chunks[i].before
	for _, r := range l.chunks[i].runs {
		if at == ready {
			l.next = rank{at: r.sentAt, sequence: r.sequence}
			return true
		}
		at += uint64(r.count)
	}
	return false
}
