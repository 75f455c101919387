package trouble

import "holdfast.internal/sqs"

// Standing is a queue as an examination has found it.
type Standing struct {
	*sqs.QueueCensus
	Worst            Severity // of its findings; empty if it has none but advice
	HoldsDeadLetters bool     // a queue or a subscription names it for that
	DeadLetters      int      // messages in its dead-letter queue, which others may share
}

// Standings lists all queues in the order of the facts, and tells when those were read.
// The caller must not change the list.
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
