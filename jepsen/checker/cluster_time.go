package checker

import (
	"time"

	"holdfast.internal/jepsen/history"
)

const (
	// timeLead is how far cluster time may run ahead of real time, in addition to 0.1% of the elapsed time.
	timeLead = 250 * time.Millisecond
	// paceSpan is the minimum interval over which the rate of cluster time is measured.
	paceSpan = 5 * time.Second
)

// checkClusterTime reports only the first wrong reading of cluster time, because later errors follow from it.
func checkClusterTime(r *run, v *verdict) {
	readings := r.cluster.timeReadings()
	v.counters[TimeReadings] += len(readings)
	previous, marks := map[uint64]history.Sample{}, map[uint64]history.Sample{} // per term: the last reading, and the start of the current paceSpan
	for _, s := range readings {
		if _, ok := marks[s.Term]; !ok {
			previous[s.Term], marks[s.Term] = s, s
		}
		first, before, mark := readings[0], previous[s.Term], marks[s.Term]
		most, least := s.Return-first.Call, s.Call-mark.Return
		switch {
		case advance(first, s) > most+most/1000+timeLead:
			v.report(seenIn(s), "cluster time at leader %s is %s ahead of real time, so visibility timeouts and delays expire early", s.Node, (advance(first, s) - most).Round(time.Millisecond))
		case before.Return < s.Call && advance(before, s) < 0:
			v.report(seenIn(s), "cluster time at leader %s went back by %s", s.Node, -advance(before, s))
		case least >= paceSpan && advance(mark, s) < least*9/10:
			v.report(seenIn(s), "cluster time at leader %s advanced by only %s in %s, so visibility timeouts and delays expire late", s.Node, advance(mark, s), least.Round(time.Millisecond))
		default:
			previous[s.Term] = s
			if least >= paceSpan {
				marks[s.Term] = s
			}
			continue
		}
		return
	}
}

// timeReadings returns the samples of leaders that are applying entries. Until a leader timestamps entries, it reports
// an estimate or its own wall clock instead of cluster time.
func (c *cluster) timeReadings() (readings []history.Sample) {
	previous := map[string]history.Sample{}
	for _, s := range c.samples {
		if !s.Ready || s.Role != history.Leader {
			continue
		}
		if p := previous[s.Node]; p.Term == s.Term && p.Applied < s.Applied {
			readings = append(readings, s)
		}
		previous[s.Node] = s
	}
	return readings
}

func advance(from, to history.Sample) time.Duration {
	return time.Duration(to.ClusterTime-from.ClusterTime) * time.Millisecond
}
