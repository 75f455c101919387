package cluster

import "time"

const (
	// minGathered is the fewest callers worth a commit delay. With fewer the load is light, and as many new commands
	// could arrive by chance.
	minGathered = 16

	// maxCommitDelay caps the commit delay after a slow commit.
	maxCommitDelay = 4 * time.Millisecond

	// maxSkipped caps how many entries skip the commit delay after an unsuccessful one. It is high enough to keep
	// unsuccessful delays out of the 99th percentile of latency.
	maxSkipped = 255
)

// commitDelay decides whether the next entry waits for the callers that just got their responses. Closed-loop callers
// would miss an entry that is proposed immediately, and split into groups that each wait through the other's commit.
// They can be recognized only by trying a delay, so unsuccessful delays back off exponentially. The zero value delays
// nothing.
type commitDelay struct {
	responded int // number of callers expected to return; 0 if no delay is active
	early     int // commands already waiting when the delay began

	skip    int // number of upcoming delays to skip
	backoff int // value of skip after the next unsuccessful delay
}

// begin starts a delay for the responded callers of an entry with the given commit latency, and returns its maximum
// duration. Unless that is 0, the caller must call end later.
func (g *commitDelay) begin(responded, waiting int, commit time.Duration) time.Duration {
	// The delay must be shorter than a commit, in which a steady stream would also bring that many commands.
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

// holds reports whether the waiting commands should keep waiting for more callers to return.
func (g *commitDelay) holds(waiting int) bool { return waiting < g.early+g.responded }

// end ends the delay, if any. It counts as successful if all callers returned, or if most did and they far outnumber
// the commands that were held up.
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
