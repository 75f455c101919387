package checker

import (
	"slices"
	"sort"
	"time"

	"holdfast.internal/jepsen/history"
)

// disturbance is a time in which a fault lasted or the harness stood still.
type disturbance struct{ from, until time.Duration }

// faultLasts bounds how long the recovery from a disturbance takes.
const faultLasts = 30 * time.Second

func (r *run) addDisturbance(o *history.Operation) {
	d := disturbance{o.Call - o.Wait, o.Return}
	i := sort.Search(len(r.disturbances), func(i int) bool { return r.disturbances[i].from > d.from })
	r.disturbances = slices.Insert(r.disturbances, i, d)
}

// nearFault reports whether o may have been under way while a disturbance was felt.
func (r *run) nearFault(o *history.Operation) bool {
	return slices.ContainsFunc(r.disturbances, func(d disturbance) bool {
		return d.from < o.Return && o.Call-faultLasts < d.until
	})
}

// overdue returns from when on a broker is to blame if a window that began at from and
// was due to end at due has not ended. Its time may stand still in a disturbance.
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
