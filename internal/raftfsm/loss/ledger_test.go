package loss

import (
	"strconv"
	"testing"

	"holdfast.internal/sqs"
)

func TestFullLedgerStillCountsAndMakesRoomAfterTheWindow(t *testing.T) {
	var l Ledger
	now := sqs.Time(1)
	for i := range maxRecords + 1 {
		l.add(now, Key{Name: strconv.Itoa(i)}, 1, Delivery{})
	}
	if len(l.records) != maxRecords || l.Totals().Lost() != maxRecords+1 {
		t.Errorf("got %d records and %d lost, want %d and one more", len(l.records), l.Totals().Lost(), maxRecords)
	}
	l.add(now.Add(Window), Key{Name: "new"}, 1, Delivery{})
	if _, ok := l.records[Key{Name: "new"}]; !ok || len(l.records) != 1 {
		t.Errorf("got %d records, want only the new one", len(l.records))
	}
}

func TestCloneDoesNotSeeLaterDrops(t *testing.T) {
	var l Ledger
	l.add(1, Key{}, 1, Delivery{})
	clone := l.Clone()
	l.add(2, Key{}, 1, Delivery{})
	if got := clone.Recent(2); len(got) != 1 || got[0].Count != 1 {
		t.Errorf("got %+v, want one drop", got)
	}
}
