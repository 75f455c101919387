package trouble

import (
	"fmt"
	"time"

	"holdfast.internal/internal/loss"
	"holdfast.internal/sqs"
)

const (
	lateAfter       = 2 * time.Minute
	unreadAfter     = 5 * time.Minute
	inFlightPercent = 80

	// receivesVersion is the state version from which queues know their last receive.
	receivesVersion = 4
)

// expiryNotice is how long before its end a message is warned of. With a short retention,
// a day would take in messages that have only just come.
func expiryNotice(retention time.Duration) time.Duration {
	if retention < 2*day {
		return retention / 10
	}
	return day
}

func (r *Report) examineLosses(q *queue) {
	if since := q.NextExpiry.Add(-expiryNotice(q.Retention)); q.NextExpiry != 0 && since < r.facts.Now {
		r.began(expiring, q.subject(), since, func(sh shell) (string, string) {
			text := fmt.Sprintf("Retention deletes the oldest message in %s. ", span(q.NextExpiry.Sub(r.facts.Now)))
			if q.Retention == maxRetention {
				return text + "No queue can keep it longer: process or redrive it now.", sh.peek(q)
			}
			return text + "The command gains time: it keeps messages for 14 days.", sh.set(q, sqs.MessageRetentionPeriod, seconds(maxRetention))
		})
	}
	if q.Lost > 0 && r.facts.StateVersion < loss.Version { // later versions know when: examineDrops
		r.seen(lost, q.subject(), "", func(sh shell) (string, string) {
			return fmt.Sprintf("The queue has given up %s whose content was damaged on every node. Check the disks.", count(int(q.Lost), "message")),
				sh.queue("show", q)
		})
	}
}

func (r *Report) examineBacklog(q *queue) {
	if q.MaxInFlight > 0 && q.InFlight*100 >= q.MaxInFlight*inFlightPercent {
		r.seen(inFlightLimit, q.subject(), "", func(sh shell) (string, string) {
			return fmt.Sprintf("It has %s in flight, and hands out no more at %d.", count(q.InFlight, "message"), q.MaxInFlight),
				sh.queue("peek", q, "--state", "inflight")
		})
	}
	if q.holdsDeadLetters { // they are there to wait
		return
	}
	if q.Poison.Count > 0 {
		r.notePoison(q)
	}
	arrival := q.OldestSentAt
	if arrival == 0 {
		arrival = q.Poison.OldestSentAt
	}
	if arrival == 0 || q.Visible+q.InFlight == 0 {
		return
	}
	due := arrival.Add(q.Delay)
	idle := max(due, q.Activity.Since, q.Activity.LastReceiveAt)
	// While something is in flight, a locked group or the limit may be why receives get nothing.
	if r.facts.StateVersion >= receivesVersion && q.InFlight == 0 && r.facts.Now.Sub(idle) >= unreadAfter {
		r.began(unread, q.subject(), idle, func(sh shell) (string, string) {
			return fmt.Sprintf("It has %s waiting, and nobody has received any for %s. Start its consumer. "+
					"The command shows that the queue hands them out: it receives one, which counts as a try, and leaves it there.",
					count(q.Visible, "message"), span(r.facts.Now.Sub(idle))),
				sh.aws("sqs", "receive-message", "--queue-url", sh.queueURL(q), "--visibility-timeout", "0")
		})
	} else if q.OldestSentAt != 0 && r.facts.Now.Sub(due) > lateAfter {
		r.began(late, q.subject(), due.Add(lateAfter), func(sh shell) (string, string) {
			return fmt.Sprintf("The oldest message came %s ago, with %d visible and %d in flight: consumers are too few, slow or stuck.",
				span(r.facts.Now.Sub(arrival)), q.Visible, q.InFlight), sh.queue("show", q)
		})
	}
}

func (r *Report) notePoison(q *queue) {
	r.began(poison, q.subject(), q.Poison.OldestSentAt, func(sh shell) (string, string) {
		text := fmt.Sprintf("It has %s that consumers received three times or more and did not delete; the oldest was sent %s ago.",
			count(q.Poison.Count, "message"), span(r.facts.Now.Sub(q.Poison.OldestSentAt)))
		if q.namesDeadLetterQueue() {
			return text, sh.peek(q)
		}
		return text + " Without a dead-letter queue, only retention ends that.", r.addDeadLetterQueue(sh, q)
	})
}

func (r *Report) examineDeadLetters(q *queue) {
	if q.Visible == 0 {
		return
	}
	if q.TaskFailure != "" {
		r.seen(moveTaskFailed, q.subject(), "", func(sh shell) (string, string) {
			return fmt.Sprintf("The latest move task failed with %v, and the queue still has %s. Mend the cause, then redrive again.",
				q.TaskFailure, count(q.Visible, "message")), sh.peek(q)
		})
	}
	if !q.holdsDeadLetters {
		return
	}
	w := func(sh shell) (string, string) {
		return fmt.Sprintf("It holds %s. Look first, mend the cause, then redrive.", count(q.Visible, "dead letter")), sh.peek(q)
	}
	if q.OldestSentAt == 0 { // all were received three times, and have left the age
		r.seen(deadLetters, q.subject(), "", w)
		return
	}
	r.began(deadLetters, q.subject(), q.OldestSentAt, w)
}
