package trouble

import (
	"fmt"
	"time"

	"holdfast.internal/internal/raftfsm/loss"
	"holdfast.internal/sqs"
)

const (
	lateAfter       = 2 * time.Minute
	unreadAfter     = 5 * time.Minute
	inFlightPercent = 80
	poisonReceives  = 3

	// receivesVersion is the state version from which queues record the time of their last receive.
	receivesVersion = 4
)

// expiryNotice returns how long before a message expires a warning is raised. It is normally one day, but less for a
// short retention period, where a full day would include messages that have only just arrived.
func expiryNotice(retention time.Duration) time.Duration {
	if retention < 2*day {
		return retention / 10
	}
	return day
}

func (r *Report) examineLosses(q *queue) {
	if since := q.NextExpiry.Add(-expiryNotice(q.Retention)); q.NextExpiry != 0 && since < r.facts.Now {
		r.began(expiring, q.subject(), since, func(sh shell) (string, string) {
			text := fmt.Sprintf("The oldest message expires in %s. ", span(q.NextExpiry.Sub(r.facts.Now)))
			if q.Retention == maxRetention {
				return text + "The retention period is already at its maximum, so process or redrive the message now.", sh.peek(q)
			}
			return text + "The command extends the retention period to 14 days.", sh.set(q, sqs.MessageRetentionPeriod, seconds(maxRetention))
		})
	}
	if q.Lost > 0 && r.facts.StateVersion < loss.Version { // in later versions, examineDrops reports losses with their times
		r.seen(lost, q.subject(), "", func(sh shell) (string, string) {
			return fmt.Sprintf("The queue has lost %s whose content was corrupt on every node. Check the disks.", count(int(q.Lost), "message")),
				sh.queue("show", q)
		})
	}
}

func (r *Report) examineBacklog(q *queue) {
	if q.MaxInFlight > 0 && q.InFlight*100 >= q.MaxInFlight*inFlightPercent {
		r.seen(inFlightLimit, q.subject(), "", func(sh shell) (string, string) {
			return fmt.Sprintf("The queue has %s in flight. At the limit of %d, consumers cannot receive more messages.",
				count(q.InFlight, "message"), q.MaxInFlight), sh.queue("peek", q, "--state", "inflight")
		})
	}
	if q.holdsDeadLetters { // a backlog is normal in a dead-letter queue
		return
	}
	if q.hasUnparkedPoison() {
		r.notePoison(q)
	}
	if q.PausedUntil != 0 {
		return
	}
	arrival := q.OldestSentAt
	if q.ParkedGroups > 0 {
		arrival = q.OldestUnparkedAt
	} else if arrival == 0 {
		arrival = q.Poison.OldestSentAt
	}
	if arrival == 0 || q.Visible+q.InFlight == 0 {
		return
	}
	due := arrival.Add(q.Delay)
	idle := max(due, q.Activity.Since, q.Activity.LastReceiveAt)
	// Report an unread queue only if nothing is in flight. Otherwise a locked group or the limit may explain the
	// idleness.
	if r.facts.StateVersion >= receivesVersion && q.InFlight == 0 && r.facts.Now.Sub(idle) >= unreadAfter {
		r.began(unread, q.subject(), idle, func(sh shell) (string, string) {
			return fmt.Sprintf("The queue has %s waiting, and no consumer has received a message for %s. Check that a consumer is running. "+
					"The command tests the queue by receiving one message without deleting it, which increases that message's receive count.",
					count(q.Visible, "message"), span(r.facts.Now.Sub(idle))),
				sh.queue("receive", q, "--visibility-timeout", "0")
		})
	} else if q.OldestSentAt != 0 && r.facts.Now.Sub(due) > lateAfter {
		r.began(late, q.subject(), due.Add(lateAfter), func(sh shell) (string, string) {
			oldest := "oldest message"
			if q.ParkedGroups > 0 {
				oldest += " that is not parked"
			}
			return fmt.Sprintf("The %s arrived %s ago, and the backlog is %d visible and %d in flight. "+
				"Consumers are stuck, cannot keep up, or are deferring messages.",
				oldest, span(r.facts.Now.Sub(arrival)), q.Visible, q.InFlight), sh.queue("show", q)
		})
	}
}

func (r *Report) notePoison(q *queue) {
	r.began(poison, q.subject(), q.Poison.OldestSentAt, func(sh shell) (string, string) {
		text := fmt.Sprintf("The queue has %s that consumers received at least three times without deleting. The oldest was sent %s ago.",
			count(q.Poison.Count, "message"), span(r.facts.Now.Sub(q.Poison.OldestSentAt)))
		if q.ParkedGroups > 0 {
			text += " These numbers include parked messages."
		}
		if q.namesDeadLetterQueue() || q.ParkAfterReceives > 0 {
			return text, sh.peek(q)
		}
		return text + " Without a dead-letter queue, such messages are redelivered until they expire.", r.addDeadLetterQueue(sh, q)
	})
}

func (r *Report) examineDeadLetters(q *queue) {
	if q.Visible == 0 {
		return
	}
	if q.TaskFailure != "" {
		r.seen(moveTaskFailed, q.subject(), "", func(sh shell) (string, string) {
			return fmt.Sprintf("The last redrive failed with %v, and the queue still has %s. Fix the cause, then redrive again.",
				q.TaskFailure, count(q.Visible, "message")), sh.peek(q)
		})
	}
	if !q.holdsDeadLetters {
		return
	}
	w := func(sh shell) (string, string) {
		return fmt.Sprintf("The queue holds %s. Inspect the messages and fix the cause.%s",
			count(q.Visible, "dead letter"), sh.redriveAdvice(q)), sh.peek(q)
	}
	if q.OldestSentAt == 0 { // OldestSentAt excludes messages received three times, so it is 0 if all were
		r.seen(deadLetters, q.subject(), "", w)
		return
	}
	r.began(deadLetters, q.subject(), q.OldestSentAt, w)
}

// redriveAdvice suggests a command for each kind of source, because "queue redrive" cannot return a subscription's dead
// letters.
func (sh shell) redriveAdvice(q *queue) (text string) {
	if q.hasSourceQueue {
		text = " To return messages to their source queue, use holdfast queue redrive."
	}
	switch n := len(q.sourceSubscriptions); {
	case n == 1:
		text += " To retry the failed deliveries of the subscription, use holdfast topic redrive " + sh.firstSourceSubscription(q) + "."
	case n > 1:
		text += fmt.Sprintf(" To retry failed deliveries, use holdfast topic redrive for each of the %d subscriptions that use this queue, "+
			"starting with %s.", n, sh.firstSourceSubscription(q))
	}
	switch n := len(q.sourceTargets); {
	case n == 1:
		text += " To retry the failed deliveries of the target, use " + onTarget("redrive", q.sourceTargets[0]) + "."
	case n > 1:
		text += fmt.Sprintf(" To retry failed deliveries, redrive each of the %d targets that use this queue, starting with %s.",
			n, onTarget("redrive", q.sourceTargets[0]))
	}
	if q.hasSourceTarget {
		text += " To move the dead letters of a deleted schedule or target, use holdfast queue redrive --to."
	}
	return text
}

func (sh shell) firstSourceSubscription(q *queue) string {
	return sh.arnOf(q.sourceSubscriptions[0].Topic, q.sourceSubscriptions[0].ID)
}
