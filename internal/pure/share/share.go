// Package share divides a cluster-wide limit among accounts, so that one account cannot lock out the
// others. It is pure.
//
// Each account has a share of a twentieth of the limit. What accounts use beyond their shares comes
// from a common pool of the other nineteen twentieths. One account can therefore use the whole limit,
// and the shares of the others come on top of it, until the cluster holds twice the limit.
package share

import (
	"maps"
	"slices"
)

// Version is the state version from which accounts have shares. Before it, a limit bounds their total.
const Version = 6

// Limit is the most that one account can use.
type Limit int

const (
	sharesPerLimit = 20
	// OverallFactor is the multiple of a limit that all accounts together can use.
	OverallFactor = 2
)

// Share returns what an account can use even if the pool is exhausted.
func (l Limit) Share() int { return int(l) / sharesPerLimit }

// Usage is how much each account uses.
type Usage map[string]int

// Count returns the usage of items that each count as one.
func Count[T any](items []T, account func(T) string) Usage {
	u := Usage{}
	for _, item := range items {
		u[account(item)]++
	}
	return u
}

// Add adds n to an account's usage, and removes the account if its usage drops to zero.
func (u Usage) Add(account string, n int) {
	if u[account] += n; u[account] == 0 {
		delete(u, account)
	}
}

// remaining is what is left of a limit. Its values are negative if the limit is exceeded.
type remaining struct{ overall, pool int }

func (l Limit) remaining(version uint32, u Usage) remaining {
	r := remaining{overall: OverallFactor * int(l), pool: int(l) - l.Share()}
	if version < Version {
		r.overall = int(l) // without shares, the limit bounds the total and runs out no later than the pool
	}
	for _, account := range slices.Sorted(maps.Keys(u)) {
		r.overall -= u[account]
		r.pool -= max(0, u[account]-l.Share())
	}
	return r
}

func (l Limit) free(r remaining, used int) int {
	return max(0, min(r.overall, max(0, l.Share()-used)+max(0, r.pool)))
}

// Free returns how much an account can add. The result is at least the limit minus the total usage, so a caller that
// knows the total needs to call Free only if the total would exceed the limit.
func (l Limit) Free(version uint32, u Usage, account string) int {
	return l.free(l.remaining(version, u), u[account])
}

// Exceeded is for limits that drop old items instead of rejecting new ones. It reports whether an item must be dropped,
// and whether that item must belong to an account that uses more than its share.
func (l Limit) Exceeded(version uint32, u Usage) (exceeded, beyondShare bool) {
	r := l.remaining(version, u)
	exceeded = r.overall < 0 || r.pool < 0
	return exceeded, exceeded && version >= Version && r.pool < int(l)-l.Share()
}

// Reached returns the accounts that use some of the limit and can add nothing, sorted.
func (l Limit) Reached(version uint32, u Usage) (accounts []string) {
	r := l.remaining(version, u)
	for _, account := range slices.Sorted(maps.Keys(u)) {
		if n := u[account]; n > 0 && l.free(r, n) == 0 {
			accounts = append(accounts, account)
		}
	}
	return accounts
}
