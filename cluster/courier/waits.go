package courier

import (
	"slices"
	"time"

	"holdfast.internal/sns"
)

// waitsPerSpan bounds the number of records: waits within 1/waitsPerSpan of a retry schedule's duration are merged.
const waitsPerSpan = 16

// waits records how long a failing lane had a job due and no attempt running, because other
// subscriptions had filled a shared limit. That time does not count towards being overdue.
type waits []wait

// wait is the total length of the waits that ended between the times first and last.
type wait struct {
	first, last sns.Time
	length      time.Duration
}

// add records a wait that ends now. Merging it with a recent one can only postpone a deadline.
func (w *waits) add(now sns.Time, length, span time.Duration) {
	switch n := len(*w); {
	case length <= 0:
	case n > 0 && now.Sub((*w)[n-1].first) < span/waitsPerSpan:
		(*w)[n-1].last = now
		(*w)[n-1].length += length
	default:
		*w = append(*w, wait{now, now, length})
	}
}

// since returns the total length of the waits that ended after t.
func (w *waits) since(t sns.Time) (total time.Duration) {
	for _, one := range *w {
		if one.last > t {
			total += one.length
		}
	}
	return total
}

// forget drops the waits that had ended by t.
func (w *waits) forget(t sns.Time) {
	*w = slices.DeleteFunc(*w, func(one wait) bool { return one.last <= t })
}
