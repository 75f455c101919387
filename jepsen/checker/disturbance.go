package checker

import (
	"slices"
	"sort"
	"time"

	"holdfast.internal/jepsen/history"
)

// disturbance is an interval during which a fault was active or the harness was stalled.
type disturbance struct{ from, until time.Duration }

// faultLasts is an upper bound on the time to recover from a fault or stall.
const faultLasts = 30 * time.Second

func (r *run) addDisturbance(o *history.Operation) {
	d := disturbance{o.Call - o.Wait, o.Return}
	i := sort.Search(len(r.disturbances), func(i int) bool { return r.disturbances[i].from > d.from })
	r.disturbances = slices.Insert(r.disturbances, i, d)
}

// nearFault reports whether o may have overlapped a fault or stall, or the recovery from one.
func (r *run) nearFault(o *history.Operation) bool {
	return slices.ContainsFunc(r.disturbances, func(d disturbance) bool {
		return d.from < o.Return && o.Call-faultLasts < d.until
	})
}

// overdue returns the time by which a timeout that started at from, with deadline due, must have expired. It extends
// due by the slack and by any faults and stalls, during which the broker's clock may stop.
func (r *run) overdue(from, due time.Duration) time.Duration {
	if due == history.Never {
		return history.Never
	}
	due += r.options.Slack
	for _, d := range r.disturbances {
		switch {
		case d.from >= due:
			return due
		case d.until == history.Never:
			return history.Never
		case d.until > from:
			due, from = due+d.until-max(d.from, from), d.until
		}
	}
	return due
}
