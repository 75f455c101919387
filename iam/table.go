package iam

import (
	"cmp"
	"slices"
	"sort"
	"strings"
)

// rowKey identifies a row of a table. The name is case-insensitive.
type rowKey struct{ account, name string }

func (k rowKey) compare(other rowKey) int {
	if order := strings.Compare(k.account, other.account); order != 0 {
		return order
	}
	return CompareNames(k.name, other.name)
}

// CompareNames compares names bytewise after lowercasing ASCII letters. All lists of names are sorted in this order.
func CompareNames(a, b string) int {
	for i := range min(len(a), len(b)) {
		if order := cmp.Compare(lower(a[i]), lower(b[i])); order != 0 {
			return order
		}
	}
	return cmp.Compare(len(a), len(b))
}

func lower(c byte) byte {
	if 'A' <= c && c <= 'Z' {
		return c + 'a' - 'A'
	}
	return c
}

type row interface{ key() rowKey }

// table is a slice of rows sorted by key.
type table[R row] []R

func (t table[R]) search(k rowKey) (int, bool) {
	return slices.BinarySearchFunc(t, k, func(r R, k rowKey) int { return r.key().compare(k) })
}

// get returns the row with key k, or the zero value if there is none.
func (t table[R]) get(k rowKey) (r R) {
	if i, found := t.search(k); found {
		r = t[i]
	}
	return r
}

// of returns the rows of an account.
func (t table[R]) of(account string) []R {
	from, _ := t.search(rowKey{account: account})
	to := sort.Search(len(t), func(i int) bool { return t[i].key().account > account })
	return t[from:to:to]
}

// put adds or replaces a row. It modifies t's backing array.
func (t table[R]) put(r R) table[R] {
	i, found := t.search(r.key())
	if !found {
		return slices.Insert(t, i, r)
	}
	t[i] = r
	return t
}

// remove deletes the row with key k, if there is one. It modifies t's backing array.
func (t table[R]) remove(k rowKey) table[R] {
	if i, found := t.search(k); found {
		return slices.Delete(t, i, i+1)
	}
	return t
}
