package trouble

import "holdfast.internal/sqs"

// Standing is the health summary of one queue: its statistics and its worst finding.
type Standing struct {
	*sqs.QueueCensus
	Worst            Severity // highest severity among the queue's findings; empty if all are advice
	HoldsDeadLetters bool     // a queue or subscription uses this queue as its dead-letter queue
	DeadLetters      int      // messages in its dead-letter queue, which others may share
}

// Standings returns the summary of every queue, in the order of the input facts, and the time when the facts were read.
// The caller must not modify the slice.
func (r *Report) Standings() ([]Standing, sqs.Time) { return r.standings, r.facts.Now }

func (r *Report) standingsOf(queues []queue) []Standing {
	worst := map[Subject]Severity{}
	for _, kind := range r.groups {
		if kind.severity == Advice {
			continue
		}
		for _, n := range kind.notes {
			if worst[n.subject] == "" {
				worst[n.subject] = kind.severity
			}
		}
	}
	standings := make([]Standing, len(queues))
	for i, q := range queues {
		standings[i] = Standing{QueueCensus: &q.QueueCensus, Worst: worst[q.subject()], HoldsDeadLetters: q.holdsDeadLetters}
		if target := r.queues[q.DeadLetterTarget]; target != nil && target.Queue != q.Queue {
			standings[i].DeadLetters = target.Visible + target.InFlight + target.Delayed
		}
	}
	return standings
}
