package trouble

import (
	"fmt"
	"strconv"

	"holdfast.internal/sqs"
)

func (r *Report) examineAttributes(q *queue) {
	// Consumers that send heartbeats may take longer than the timeout, and their backoffs and
	// deferrals count as expired timeouts. Only a stale handle shows that a consumer was late.
	late := q.Activity.LapsedLeases > 0 && q.Activity.OutdatedDeletes+q.Activity.OutdatedChanges > 0
	if p99 := q.Activity.Processing.P99; p99 > q.Visibility && late && q.Visibility < sqs.MaxVisibilityTimeout {
		r.seen(shortVisibility, q.subject(), "", func(sh shell) (string, string) {
			return fmt.Sprintf("The p99 processing time is %v, but the visibility timeout is %v, "+
					"so messages are redelivered while a consumer is still processing them. The command raises the timeout.", p99, q.Visibility),
				sh.set(q, sqs.VisibilityTimeout, seconds(min(2*p99, sqs.MaxVisibilityTimeout)))
		})
	}
	if q.largestInput > q.MaxSize {
		r.seen(sizeLimit, q.subject(), "", func(sh shell) (string, string) {
			return fmt.Sprintf("The queue's MaximumMessageSize is %d bytes, but a topic or source queue that feeds it accepts %d bytes. "+
					"Consumers may receive larger messages than they expect, and cannot send them to this queue again.", q.MaxSize, q.largestInput),
				sh.set(q, sqs.MaximumMessageSize, strconv.Itoa(q.largestInput))
		})
	}
	// Check only the KMS key. SqsManagedSseEnabled is true by default, so it does not show that a user wants
	// encryption.
	if q.HasKMSKey && !r.allEncrypted() {
		r.configured(notEncrypted, q, func(sh shell) (string, string) { return notEncryptedText, sh.set(q, sqs.KmsMasterKeyID, "") })
	}
}
