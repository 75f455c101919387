package checker

import (
	"net/http"
	"slices"
	"time"

	"holdfast.internal/jepsen/history"
)

const (
	// recoveryTime is how long a node may fail every request when no fault explains the failures.
	recoveryTime = 10 * time.Second
	// outageCalls is the number of consecutive failed calls that counts as an outage.
	outageCalls = 5
	// callLasts is how long after a call starts a fault can still make it fail. It is assumed, because the history does
	// not record when a client timed out.
	callLasts = 5 * time.Second
)

// survivable lists the faults that must not stop the other nodes from serving if they affect only a minority.
var survivable = []string{"kill", "pause", "cut", "power"}

func checkRecovery(r *run, v *verdict) {
	for _, node := range sortedKeys(r.cluster.byNode) {
		samples := r.cluster.byNode[node]
		if i := slices.IndexFunc(samples, func(s history.Sample) bool { return s.Exit != 0 && s.Exit != exitDiverged }); i >= 0 {
			v.report(seenIn(samples[i]), "node %s exited with code %d, which no fault explains: %q", node, samples[i].Exit, samples[i].LastWords)
		}
		r.checkServes(v, node)
	}
}

// checkServes reports the first outage of a node that lasts too long.
func (r *run) checkServes(v *verdict, node string) {
	var failed []*history.Operation // the current run of consecutive failed calls
	for i := range r.all {
		o := &r.all[i]
		if o.Node != node || !o.Kind.ByClient() {
			continue
		}
		if o.Outcome == history.OK || o.Status != 0 && o.Status < http.StatusInternalServerError {
			failed = nil
			continue
		}
		failed = append(failed, o)
		from := failed[0].Call
		switch {
		case r.cluster.excuses(node, from, o.Call+o.Wait+callLasts):
			failed = nil
		case len(failed) >= outageCalls && o.Call-from > recoveryTime+r.cluster.stoodStill(from, o.Call+callLasts):
			v.report(shownBy(o, failed[0]), "node %s served none of the %d requests from %s s to %s s, although no fault kept it from a quorum; the last failed with %q",
				node, len(failed), seconds(from), seconds(o.Call), o.Error)
			return
		}
	}
}

// excuses reports whether a fault between from and until may have kept the node from serving.
func (c *cluster) excuses(node string, from, until time.Duration) bool {
	return slices.ContainsFunc(c.faultsWithin(from, until), func(f *history.Operation) bool {
		return !slices.Contains(survivable, f.Fault) || slices.Contains(f.Nodes, node) || 2*len(f.Nodes) >= len(c.byNode)
	})
}
