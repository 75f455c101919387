package usage

import (
	"slices"
	"testing"
)

var (
	queues   = &Kind{Name: "queues", Class: Definitions, Itemized: true}
	rules    = &Kind{Name: "rules", Class: Definitions}
	messages = &Kind{Name: "messages", Class: Messages, Itemized: true}
	history  = &Kind{Name: "history items", Class: Records}
)

func TestLedgerSumsByAccountKindAndClass(t *testing.T) {
	var l Ledger
	l.Add("b", rules, Amount{Count: 1, Memory: 10})
	l.Add("a", rules, Amount{Count: 2, Memory: 20})
	l.Add("a", queues, Amount{Count: 1, Memory: 5})
	l.Add("a", history, Amount{Count: 7})
	l.Add("a", messages, Amount{Count: 3, Bodies: 3})
	l.Change("a", messages, Amount{Count: 3, Bodies: 3}, Amount{})

	want := []Item{
		{"a", history, Amount{Count: 7}},
		{"a", queues, Amount{Count: 1, Memory: 5}},
		{"a", rules, Amount{Count: 2, Memory: 20}},
		{"b", rules, Amount{Count: 1, Memory: 10}},
	}
	if got := slices.Collect(l.Items()); !slices.Equal(got, want) {
		t.Errorf("got items %v, want %v", got, want)
	}
	if got := l.OfClass("a", Definitions); got != (Amount{Count: 3, Memory: 25}) {
		t.Errorf("got definitions %+v", got)
	}
	if got := l.Total(); got != (Totals{Definitions: {Count: 4, Memory: 35}, Records: {Count: 7}}) {
		t.Errorf("got totals %+v", got)
	}
	if got, want := Others(l.Items()), []Item{{"", rules, Amount{Count: 3, Memory: 30}}}; !slices.Equal(got, want) {
		t.Errorf("got others %v, want %v", got, want)
	}
}

func TestLedgerForgetsAnAccountThatHoldsNothing(t *testing.T) {
	var l Ledger
	one := Amount{Count: 1}
	l.Add("a", queues, one)
	l.Add("a", messages, one)
	sendAndDelete := func() {
		l.Add("a", messages, one.Times(-1))
		l.Add("a", messages, one)
	}
	if n := testing.AllocsPerRun(10, sendAndDelete); n > 0 {
		t.Errorf("a message allocates %v times", n)
	}
	l.Add("a", queues, one.Times(-1))
	l.Add("a", messages, one.Times(-1))
	if len(l.accounts) > 0 {
		t.Errorf("got %v, want no account", l.accounts)
	}
}
