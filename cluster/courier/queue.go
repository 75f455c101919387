package courier

import "slices"

// queue is a FIFO queue.
type queue[T comparable] []T

func (q *queue[T]) push(item T) { *q = append(*q, item) }

func (q *queue[T]) pop() T {
	item := (*q)[0]
	clear((*q)[:1])
	*q = (*q)[1:]
	return item
}

func (q *queue[T]) remove(item T) {
	*q = slices.DeleteFunc(*q, func(other T) bool { return other == item })
}

// accountQueue is a FIFO queue for each account. The accounts take turns.
type accountQueue[T comparable] struct {
	turns queue[string] // the accounts that have items
	items map[string]queue[T]
}

func (q *accountQueue[T]) push(account string, item T) {
	if q.items == nil {
		q.items = map[string]queue[T]{}
	}
	if len(q.items[account]) == 0 {
		q.turns.push(account)
	}
	q.items[account] = append(q.items[account], item)
}

// pop removes the next item of the first account that is eligible. The others keep their places.
func (q *accountQueue[T]) pop(eligible func(account string) bool) (item T, ok bool) {
	i := slices.IndexFunc(q.turns, eligible)
	if i < 0 {
		return item, false
	}
	account := q.turns[i]
	copy(q.turns[1:], q.turns[:i])
	q.turns.pop()
	items := q.items[account]
	item = items.pop()
	if len(items) == 0 {
		delete(q.items, account)
	} else {
		q.items[account] = items
		q.turns.push(account)
	}
	return item, true
}
