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

// Class groups kinds of stored data by how their space is freed.
type Class uint8

// The classes.
const (
	// Definitions stay until their account deletes them. An account that has definitions cannot be deleted.
	Definitions Class = iota
	// Messages stay until they are consumed, delivered or expired. They count against storage quotas.
	Messages
	// Unfinished is accepted work that the broker finishes by itself. Finishing frees its space, so the work must never
	// wait for that space.
	Unfinished
	// Records are bookkeeping, which expires or has a limit of its own.
	Records

	classCount
)

// Kind is one sort of thing that a service stores. Kinds are compared by address.
type Kind struct {
	Name  string // plural, user-facing name
	Class Class
	// Itemized is true if exports and backup reports have dedicated records or fields for the kind. They list all other
	// kinds only by name and count.
	Itemized bool
}

// Amount is a quantity of stored items and the space that they use.
type Amount struct {
	Count  int // exact, and equal on all replicas
	Memory int // estimated bytes, excluding the bodies in the body store
	Bodies int // references to the body store; several can share a body
	// BodyBytes is the total size of the referenced bodies whose size the state records.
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

// Ledger tracks one service's usage by account and kind. The zero value is empty. Only Add and Change modify it.
type Ledger struct {
	// accounts has each account's items, sorted by kind name. An item that drops to zero stays while the account has
	// other items, so that sending and deleting messages does not allocate.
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

// Items yields all nonzero items, sorted by account and kind name.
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

// Excess reports by how many messages a storage quota is exceeded. A result of 0 or less means within the quota.
type Excess interface {
	AccountExcess(account string) int
	// QueueExcess returns the excess over the queue's quota or over its account's quota, whichever is larger.
	QueueExcess(account, queue string) int
}

// TagMemory estimates the bytes that a tag takes.
func TagMemory(key, value string) int {
	const overhead = 32
	return overhead + len(key) + len(value)
}

// PolicyMemory estimates the bytes that a policy's text and parsed form take. Each list element is parsed into its own
// structure, so many short elements take ten times the size of their text.
func PolicyMemory(text string) int {
	const copies, element = 2, 48
	return copies*len(text) + element*strings.Count(text, ",")
}
