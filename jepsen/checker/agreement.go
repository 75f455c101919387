package checker

import (
	"slices"

	"holdfast.internal/jepsen/history"
)

// exitDiverged is the exit code of a node that detects that its state differs from that of the other replicas.
const exitDiverged = 8

// claim is a state digest, with the first sample in which a node reported it.
type claim struct {
	sample history.Sample
	sum    string
}

func checkAgreement(r *run, v *verdict) {
	running, whole, ended := digests{}, digests{}, map[string]bool{}
	for _, s := range r.cluster.samples {
		if s.Exit == exitDiverged && !ended[s.Node] {
			ended[s.Node] = true
			v.report(seenIn(s), "node %s exited because its state diverged from the other replicas: %q", s.Node, s.LastWords)
		}
		for _, d := range s.Digests {
			running.add(s, d)
		}
		if s.State.Index > 0 {
			whole.add(s, s.State)
		}
	}
	running.compare(v)
	whole.compare(v)
}

// digests maps a log index to the digests reported for it. Running and whole-state digests use separate maps.
type digests map[uint64][]claim

func (claims digests) add(s history.Sample, d history.Digest) {
	if !slices.ContainsFunc(claims[d.Index], func(c claim) bool { return c.sample.Node == s.Node && c.sum == d.Sum }) {
		claims[d.Index] = append(claims[d.Index], claim{s, d.Sum})
	}
}

func (claims digests) compare(v *verdict) {
	for _, index := range sortedKeys(claims) {
		v.counters[DigestsCompared] += len(claims[index]) - 1
		if usual, odd := extremes(claims[index]); usual.sum != odd.sum {
			where := seenIn(odd.sample)
			if len(claims[index]) == 2 && usual.sample.Node != odd.sample.Node {
				where.Node = "" // with only two digests, either node may be the wrong one
			}
			v.report(where, "after log entry %d, node %s has the state checksum %s, but node %s had %s: the same entries produced different states",
				index, odd.sample.Node, odd.sum, usual.sample.Node, usual.sum)
			return // digests are chained: all later ones differ too
		}
	}
}

// extremes returns the first claim with the most common checksum, and the first claim with a different checksum. If all
// claims agree, it returns the same claim twice.
func extremes(claims []claim) (usual, odd claim) {
	votes := map[string]int{}
	for _, c := range claims {
		votes[c.sum]++
	}
	usual = slices.MaxFunc(claims, func(a, b claim) int { return votes[a.sum] - votes[b.sum] })
	return usual, claims[max(0, slices.IndexFunc(claims, func(c claim) bool { return c.sum != usual.sum }))]
}
