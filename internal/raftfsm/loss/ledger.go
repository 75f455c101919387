package loss

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

const (
	// Version is the state version from which a Ledger is kept.
	Version = 5
	// sourceVersion is the state version from which a Record names the rule or schedule of its last drop.
	sourceVersion = 6
	// Window is how long a Record outlives its last drop.
	Window = time.Hour

	// maxRecords bounds the number of records, which outlive their queues and topics. At the limit, a drop that would
	// need a new record is only added to the totals.
	maxRecords = 100_000
	pruneEvery = time.Minute
)

// Key identifies a Record. Cause determines whether Name is a queue name or a topic name.
type Key struct {
	Cause         Cause
	Account, Name string
}

func (k Key) compare(l Key) int {
	return cmp.Or(cmp.Compare(k.Cause, l.Cause), strings.Compare(k.Account, l.Account), strings.Compare(k.Name, l.Name))
}

// Record is a series of drops that were each less than Window apart.
type Record struct {
	Key
	Count       uint64
	First, Last sqs.Time
	Latest      Delivery
}

// Delivery describes a dropped delivery as sns.Event does. It is zero for a queue.
type Delivery struct {
	Subscription           sns.SubscriptionID
	Outcome, DeadLettering sns.Outcome
	SourceARN              string // empty in state versions before sourceVersion
}

func (r *Record) current(now sqs.Time) bool { return now < r.Last.Add(Window) }

// Ledger counts drops. The zero value is empty. It is not safe for concurrent use.
type Ledger struct {
	totals   Totals
	records  map[Key]Record
	prunedAt sqs.Time
}

// NewLedger returns a Ledger that continues from earlier totals.
func NewLedger(totals Totals) Ledger { return Ledger{totals: totals} }

// Clone returns a Ledger that later drops do not change.
func (l *Ledger) Clone() Ledger { return Ledger{l.totals, maps.Clone(l.records), l.prunedAt} }

// Totals counts all drops, including those of deleted queues and topics.
func (l *Ledger) Totals() Totals { return l.totals }

// Recent returns the records with a drop in the last Window, in the order of their keys.
func (l *Ledger) Recent(now sqs.Time) []Record {
	return slices.DeleteFunc(l.sorted(), func(r Record) bool { return !r.current(now) })
}

// ForgetAccount drops the records of a deleted account. The totals remain.
func (l *Ledger) ForgetAccount(account string) {
	maps.DeleteFunc(l.records, func(k Key, _ Record) bool { return k.Account == account })
}

func (l *Ledger) sorted() []Record {
	return slices.SortedFunc(maps.Values(l.records), func(a, b Record) int { return a.compare(b.Key) })
}

func (l *Ledger) add(now sqs.Time, key Key, count uint64, latest Delivery) {
	l.totals[key.Cause] += count
	l.prune(now)
	r, known := l.records[key]
	if !known && len(l.records) >= maxRecords {
		return
	}
	if !known || !r.current(now) {
		r = Record{Key: key, First: now}
	}
	r.Count, r.Last, r.Latest = r.Count+count, now, latest
	l.put(r)
}

func (l *Ledger) put(r Record) {
	if l.records == nil {
		l.records = map[Key]Record{}
	}
	l.records[r.Key] = r
}

func (l *Ledger) prune(now sqs.Time) {
	if now >= l.prunedAt.Add(pruneEvery) {
		l.prunedAt = now
		maps.DeleteFunc(l.records, func(_ Key, r Record) bool { return !r.current(now) })
	}
}
