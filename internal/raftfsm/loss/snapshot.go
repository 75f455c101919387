package loss

import (
	"holdfast.internal/internal/pure/binding"
	"holdfast.internal/pure/fields"
	"holdfast.internal/sns"
)

// LedgerFields writes a Ledger, or reads one and returns it. A new Cause changes the encoding,
// and so needs a new state version.
func LedgerFields(f *fields.Walk, l Ledger) Ledger {
	for c := range l.totals {
		if Cause(c) != HandlerFailed || f.Since(binding.Version) {
			l.totals[c] = f.U64(l.totals[c])
		}
	}
	l.prunedAt = fields.Time(f, l.prunedAt)
	records := fields.List(f, l.sorted(), maxRecords, recordFields)
	if f.Reading {
		for _, r := range records {
			l.put(r)
		}
	}
	return l
}

func recordFields(f *fields.Walk, r Record) Record {
	r.Cause = fields.UpTo(f, r.Cause, causeCount-1)
	r.Account = f.Text(r.Account)
	r.Name = f.Text(r.Name)
	r.Count = f.U64(r.Count)
	r.First = fields.Time(f, r.First)
	r.Last = fields.Time(f, r.Last)
	f.Fixed(r.Latest.Subscription[:])
	r.Latest.Outcome = sns.Outcome(f.Byte(byte(r.Latest.Outcome)))
	r.Latest.DeadLettering = sns.Outcome(f.Byte(byte(r.Latest.DeadLettering)))
	if f.Since(sourceVersion) {
		r.Latest.SourceARN = f.Text(r.Latest.SourceARN)
	}
	return r
}
