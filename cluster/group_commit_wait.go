package cluster

import "time"

const (
	// minGathered is the least number of callers that are waited for. Fewer are a light
	// load, and as many new commands may come by chance.
	minGathered = 16

	// maxCommitDelay bounds the wait after a commit that was slow.
	maxCommitDelay = 4 * time.Millisecond

	// maxSkipped is how many chances are passed over at most after a wait in vain: enough
	// to keep such waits out of the 99th percentile.
	maxSkipped = 255
)

// commitDelay decides whether the next entry waits for the callers that were just answered.
// Callers that send again at once miss an entry that leaves with the answer, and so split
// into groups of which each sits through the other's commit. Nothing tells them from
// others but a try, so tries become rare while they fail. The zero value waits for nobody.
type commitDelay struct {
	responded int // callers that are waited for; 0 between waits
	early     int // commands that were there when the wait began

	skip    int // chances to pass over before the next wait
	backoff int // skip after the next wait in vain
}

// begin returns how long the commands that are waiting may be held for the callers of an
// entry whose commit took so long. Unless that is 0, end must follow.
func (g *commitDelay) begin(responded, waiting int, commit time.Duration) time.Duration {
	// Less than a commit: in that time a steady flow would bring as many, too.
	timeout := min(commit*3/4, maxCommitDelay)
	if responded < minGathered || timeout == 0 {
		return 0
	}
	if g.skip > 0 {
		g.skip--
		return 0
	}
	g.responded, g.early = responded, waiting
	return timeout
}

// holds reports whether so many commands should wait for more.
func (g *commitDelay) holds(waiting int) bool { return waiting < g.early+g.responded }

// end ends the wait, if there is one. It has paid if all came back, or most of them and
// far more than it held up.
func (g *commitDelay) end(waiting int) {
	if g.responded == 0 {
		return
	}
	if came := waiting - g.early; came >= g.responded || came > max(g.responded/2, 2*g.early) {
		g.backoff /= 2
	} else {
		g.skip, g.backoff = g.backoff, min(2*g.backoff+1, maxSkipped)
	}
	g.responded, g.early = 0, 0
}
