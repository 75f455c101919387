package trouble

import (
	"crypto/sha256"
	"fmt"
	"strings"

	"holdfast.internal/sqs"
)

const (
	maxRetention = 14 * day
	// sourceRetention is recommended for a source queue, because maxRetention would leave its dead letters no time.
	sourceRetention = 12 * day
	// minReceives is the lowest maxReceiveCount that tolerates one or two consumer restarts.
	minReceives = 5

	deadLetterSuffix = "-dlq"
)

// namesDeadLetterQueue reports whether the queue has a RedrivePolicy whose target is a different queue.
func (q *queue) namesDeadLetterQueue() bool {
	return q.DeadLetterTarget != (sqs.QueueKey{}) && q.DeadLetterTarget != q.Queue
}

func (r *Report) linkDeadLetterQueues() {
	for _, source := range r.facts.Queues {
		if target := r.queues[source.DeadLetterTarget]; target != nil && target.Queue != source.Queue {
			target.holdsDeadLetters, target.hasSourceQueue, target.largestInput = true, true, max(target.largestInput, source.MaxSize)
		}
	}
}

func (r *Report) examineRedrivePolicy(q *queue) {
	switch target := r.queues[q.DeadLetterTarget]; {
	case !q.namesDeadLetterQueue():
		if q.ParkAfterReceives == 0 && !q.holdsDeadLetters && !r.isMeantForDeadLetters(q) {
			r.configured(noDeadLetterQueue, q, func(sh shell) (string, string) {
				return fmt.Sprintf("The queue has no dead-letter queue. A message that always fails is redelivered for %s and then deleted.",
					span(q.Retention)), r.addDeadLetterQueue(sh, q)
			})
		}
	case q.Dangling:
		r.seen(deadLetterQueueGone, q.subject(), "", func(sh shell) (string, string) {
			return fmt.Sprintf("The dead-letter queue %s does not exist, so failing messages are redelivered until they expire.",
				q.DeadLetterTarget.Name), r.restore(sh, q.DeadLetterTarget)
		})
	case target != nil: // nil if the dead-letter queue was created while the facts were being collected
		r.examineRetentions(q, target)
		if q.MaxReceiveCount < minReceives && !q.parksFirst() {
			r.configured(fewReceives, q, func(sh shell) (string, string) {
				return fmt.Sprintf("maxReceiveCount is only %d. A consumer restart or a short outage can move valid messages to the dead-letter queue.",
					q.MaxReceiveCount), sh.setRedrivePolicy(q, target.Queue)
			})
		}
	}
}

// isMeantForDeadLetters reports whether a queue's name is that of another queue plus the suffix "-dlq".
func (r *Report) isMeantForDeadLetters(q *queue) bool {
	base, ok := strings.CutSuffix(strings.TrimSuffix(q.Queue.Name, sqs.FIFOSuffix), deadLetterSuffix)
	if ok && sqs.IsFIFO(q.Queue.Name) {
		base += sqs.FIFOSuffix
	}
	return ok && r.queues[sqs.QueueKey{Account: q.Queue.Account, Name: base}] != nil
}

func (r *Report) examineRetentions(q, target *queue) {
	// No finding if the target retains longer, or if q is itself a dead-letter queue and the target is at the maximum.
	if target.Retention > q.Retention || target.Retention == maxRetention && q.holdsDeadLetters {
		return
	}
	r.seen(shortDeadLetterRetention, q.subject(), "", func(sh shell) (text, command string) {
		text = fmt.Sprintf("The dead-letter queue %s retains messages for %s and this queue for %s, "+
			"so dead letters may expire before you can inspect them.", target.Queue.Name, span(target.Retention), span(q.Retention))
		if !sqs.IsFIFO(q.Queue.Name) {
			text += " Retention counts from the original send, not from the move."
		}
		if target.Retention < maxRetention {
			command = sh.set(target, sqs.MessageRetentionPeriod, seconds(maxRetention))
		}
		switch {
		case q.Retention < maxRetention || q.holdsDeadLetters:
			return text, command
		case q.NextExpiry != 0 && q.NextExpiry.Sub(r.facts.Now) < sourceRetention:
			return text + " Shorten this queue's retention period after its old messages are processed.", command
		}
		return text + " Because 14 days is the maximum, the command shortens this queue's retention period to " + span(sourceRetention) + ".",
			inTurn(command, sh.set(q, sqs.MessageRetentionPeriod, seconds(sourceRetention)))
	})
}

func (r *Report) addDeadLetterQueue(sh shell, q *queue) string {
	key := r.companion(q.Queue, deadLetterSuffix, sqs.IsFIFO(q.Queue.Name), func(other *queue) bool {
		return other.TakesDeadLettersOf(q.Queue) && other.DeadLetterTarget != q.Queue && other.Retention >= q.Retention
	})
	if r.queues[key] != nil {
		return sh.setRedrivePolicy(q, key)
	}
	return inTurn(r.restore(sh, key), sh.setRedrivePolicy(q, key))
}

func (sh shell) setRedrivePolicy(q *queue, target sqs.QueueKey) string {
	return sh.queue("set", q, deadLetterFlag(target), "--max-receive-count", fmt.Sprint(max(q.MaxReceiveCount, minReceives)))
}

// companion derives a queue name from another queue's or topic's name plus suffix. It appends a number if needed, until
// the name is either unused or belongs to an undamaged queue that satisfies fits.
func (r *Report) companion(of sqs.QueueKey, suffix string, fifo bool, fits func(*queue) bool) sqs.QueueKey {
	for n := 1; ; n++ {
		base, end := strings.TrimSuffix(of.Name, sqs.FIFOSuffix), suffix
		if n > 1 {
			end += fmt.Sprint("-", n)
		}
		if fifo {
			end += sqs.FIFOSuffix
		}
		if len(base)+len(end) > sqs.MaxQueueName { // truncate, and add a hash so that truncated names stay distinct
			end = fmt.Sprintf("-%.4x%s", sha256.Sum256([]byte(base)), end)
			base = base[:sqs.MaxQueueName-len(end)]
		}
		key := sqs.QueueKey{Account: of.Account, Name: base + end}
		if other := r.queues[key]; other == nil || !other.Damaged && fits(other) {
			return key
		}
	}
}
