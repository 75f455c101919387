// Package usage is the accounting of the replicated state: what each account holds of each kind, in
// items, memory and stored bodies. It is pure.
//
// Every service keeps a Ledger up to date, and returns it from fsm.State.Usage. Backpressure, storage
// quotas, snapshot triggers, exports and findings read only the ledgers, so they need to know no service.
// A ledger is derived from its state, and is in no snapshot.
package usage

import (
	"iter"
	"maps"
	"slices"
	"strings"
)

// Class says what frees the space that a kind holds.
type Class uint8

// The classes.
const (
	// Definitions stay until their account deletes them. While an account has one, it cannot be deleted.
	Definitions Class = iota
	// Messages stay until they are consumed, delivered or expired. They count against storage quotas.
	Messages
	// Unfinished is accepted work that the broker finishes by itself, so it must never wait for the
	// space that it holds.
	Unfinished
	// Records are bookkeeping, which expires or has a limit of its own.
	Records

	classCount
)

// Kind is one sort of thing that a service stores. Kinds are compared by address.
type Kind struct {
	Name  string // in the plural, as users know it
	Class Class
	// Itemized says that exports and the report of a backup have records or fields for the kind.
	// They list all other kinds by name and count.
	Itemized bool
}

// Amount is how much is held.
type Amount struct {
	Count  int // is exact, and equal on all replicas
	Memory int // is an estimate in bytes, without the bodies in the body store
	Bodies int // references to the body store; several can share a body
	// BodyBytes is the size of those bodies whose size the state knows.
	BodyBytes int
}

// Plus returns the sum of two amounts.
func (a Amount) Plus(b Amount) Amount {
	return Amount{a.Count + b.Count, a.Memory + b.Memory, a.Bodies + b.Bodies, a.BodyBytes + b.BodyBytes}
}

// Minus returns the difference of two amounts.
func (a Amount) Minus(b Amount) Amount { return a.Plus(b.Times(-1)) }

// Times returns a multiple of an amount.
func (a Amount) Times(n int) Amount {
	return Amount{a.Count * n, a.Memory * n, a.Bodies * n, a.BodyBytes * n}
}

// Totals has an amount for each class.
type Totals [classCount]Amount

// Plus returns the sum of two totals.
func (t Totals) Plus(u Totals) Totals {
	for class := range t {
		t[class] = t[class].Plus(u[class])
	}
	return t
}

// Sum returns the amount of all classes.
func (t Totals) Sum() (sum Amount) {
	for _, a := range t {
		sum = sum.Plus(a)
	}
	return sum
}

// Item is what one account holds of one kind.
type Item struct {
	Account string
	Kind    *Kind
	Amount
}

// Ledger is what one service holds. The zero value is empty. Only Add and Change modify it.
type Ledger struct {
	// accounts has each account's items, sorted by the name of their kind. An item that drops to
	// zero stays while the account has others, so that the path of a message does not allocate.
	accounts map[string][]Item
	total    Totals
}

// Add adds an amount, which may be negative.
func (l *Ledger) Add(account string, kind *Kind, amount Amount) {
	if amount == (Amount{}) {
		return
	}
	l.total[kind.Class] = l.total[kind.Class].Plus(amount)
	items := l.accounts[account]
	for i := range items {
		if item := &items[i]; item.Kind == kind {
			item.Amount = item.Plus(amount)
			if item.isZero() && !slices.ContainsFunc(items, func(other Item) bool { return !other.isZero() }) {
				delete(l.accounts, account)
			}
			return
		}
	}
	if l.accounts == nil {
		l.accounts = map[string][]Item{}
	}
	i, _ := slices.BinarySearchFunc(items, kind.Name, func(item Item, name string) int { return strings.Compare(item.Kind.Name, name) })
	l.accounts[account] = slices.Insert(items, i, Item{account, kind, amount})
}

func (i *Item) isZero() bool { return i.Amount == Amount{} }

// Change replaces one amount with another.
func (l *Ledger) Change(account string, kind *Kind, from, to Amount) {
	if from != to {
		l.Add(account, kind, to.Minus(from))
	}
}

// Of returns what an account holds of a kind.
func (l *Ledger) Of(account string, kind *Kind) Amount {
	for _, item := range l.accounts[account] {
		if item.Kind == kind {
			return item.Amount
		}
	}
	return Amount{}
}

// OfClass returns what an account holds of all kinds of a class.
func (l *Ledger) OfClass(account string, class Class) (sum Amount) {
	for _, item := range l.accounts[account] {
		if item.Kind.Class == class {
			sum = sum.Plus(item.Amount)
		}
	}
	return sum
}

// Total returns what all accounts hold.
func (l *Ledger) Total() Totals { return l.total }

// Items yields all that is held, sorted by account and by the name of the kind.
func (l *Ledger) Items() iter.Seq[Item] {
	return func(yield func(Item) bool) {
		for _, account := range slices.Sorted(maps.Keys(l.accounts)) {
			for _, item := range l.accounts[account] {
				if !item.isZero() && !yield(item) {
					return
				}
			}
		}
	}
}

// ByKind sums up items over their accounts, in the order in which the kinds first appear.
func ByKind(items iter.Seq[Item]) (sums []Item) {
	for item := range items {
		if i := slices.IndexFunc(sums, func(sum Item) bool { return sum.Kind == item.Kind }); i >= 0 {
			sums[i].Amount = sums[i].Plus(item.Amount)
		} else {
			sums = append(sums, Item{Kind: item.Kind, Amount: item.Amount})
		}
	}
	return sums
}

// Others returns the sums of the kinds that users would miss in an export: those that are neither
// Itemized nor Records.
func Others(items iter.Seq[Item]) []Item {
	return slices.DeleteFunc(ByKind(items), func(sum Item) bool { return sum.Count == 0 || sum.Kind.Itemized || sum.Kind.Class == Records })
}

// Excess tells by how many messages a storage quota is exceeded. It is 0 or less if it is not.
type Excess interface {
	AccountExcess(account string) int
	// QueueExcess is the larger excess of a queue's own quota and of that of its account.
	QueueExcess(account, queue string) int
}

// TagMemory estimates the bytes that a tag takes.
func TagMemory(key, value string) int {
	const overhead = 32
	return overhead + len(key) + len(value)
}

// PolicyMemory estimates the bytes that the text of a policy and its parsed form take. Each element of
// a list is parsed into a structure of its own, so many short ones take ten times their text.
func PolicyMemory(text string) int {
	const copies, element = 2, 48
	return copies*len(text) + element*strings.Count(text, ",")
}
