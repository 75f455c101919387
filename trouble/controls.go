package trouble

import (
	"fmt"

	"holdfast.internal/sqs"
)

// examineControls reports paused queues and parked groups. Their messages are not delivered, but still expire.
func (r *Report) examineControls(q *queue) {
	if q.PausedUntil != 0 {
		r.seen(paused, q.subject(), "", func(sh shell) (string, string) {
			end := "until it is resumed"
			if q.PausedUntil != sqs.PausedForever {
				end = "for another " + span(q.PausedUntil.Sub(r.facts.Now))
			}
			return fmt.Sprintf("The queue is paused %s, with %s waiting. Consumers receive nothing, but messages still expire. "+
				"The command resumes the queue.", end, count(q.Visible+q.Delayed, "message")), sh.queue("resume", q)
		})
	}
	if g := q.LongestParked; q.ParkedGroups > 0 {
		r.began(parkedGroups, q.subject(), g.Since, func(sh shell) (string, string) {
			text := fmt.Sprintf("The queue has %s with %s. Parked messages are not delivered, but still expire. "+
				"Fix the cause, then unpark the group %s with the command.",
				count(q.ParkedGroups, "parked message group"), count(q.ParkedMessages, "message"), g.Name)
			if q.ParkedGroups > 1 {
				text += " To list the others, use holdfast queue parked."
			}
			return text, sh.queue("unpark", q, "--group="+g.Name) // with an equals sign, because an ID may begin with a hyphen
		})
	}
}

// hasUnparkedPoison reports whether consumers still receive a poison message. Poison.Count includes parked messages, so
// if groups are parked it checks LongestLock instead: an unparked poison message keeps its group locked the longest.
func (q *queue) hasUnparkedPoison() bool {
	return q.Poison.Count > 0 && (q.ParkedGroups == 0 || q.LongestLock.Receives >= poisonReceives)
}

// parksFirst reports whether a failing message parks its group before it can reach the dead-letter queue.
func (q *queue) parksFirst() bool {
	return q.ParkAfterReceives > 0 && q.ParkAfterReceives <= q.MaxReceiveCount
}
