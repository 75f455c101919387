package work

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/aws/arn"
	"github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"
)

// Receipt handle prefixes that select Holdfast's extensions to ChangeMessageVisibility.
const (
	prefixDefer      = "defer:"
	prefixDeadLetter = "dead-letter:"
	prefixPark       = "park:"
)

func (d *delivery) lose(reason error) {
	d.add(&d.stats.VisibilityLost, 1)
	d.log.Warn("visibility timeout lost: the message may be delivered again", "err", reason)
}

func (d *delivery) succeed(duplicate bool) {
	if duplicate {
		d.add(&d.stats.Duplicates, 1)
	} else {
		d.add(&d.stats.Succeeded, 1)
	}
	d.check("delete", d.delete())
}

// release makes a message that the worker will not finish visible again immediately.
func (d *delivery) release() { d.deferBy(0) }

func (d *delivery) fail(res result) {
	e := classify(res.err)
	switch e.class {
	case classDeferred, classThrottled:
		d.log.Info("message deferred", "err", res.err)
		d.deferBy(e.delay)
		return
	case classRetryAfter:
		d.retryAfter(e.delay, res.err)
	case classPermanent:
		if err := d.setAside(res.err); err != nil {
			d.log.Warn("cannot dead-letter or park the message", "err", err)
			d.retryAfter(d.backoff(), res.err)
		}
	case classTransient:
		d.retryAfter(d.backoff(), res.err)
	}
	d.add(&d.stats.Failed, 1)
	if d.policy.isLastAttempt(receiveCount(d.raw)) {
		d.add(&d.stats.LastAttemptsFailed, 1)
		d.log.Error("last attempt failed", "err", res.err)
		if notify := d.options.OnLastAttemptFailed; notify != nil {
			notify(cmp.Or(res.message, newMessage(d.raw, d.queue, d.policy)), res.err)
		}
	}
}

func (d *delivery) backoff() time.Duration {
	return clampDelay(fullJitter(d.options.Backoff, d.options.MaxBackoff, receiveCount(d.raw)))
}

func (d *delivery) retryAfter(delay time.Duration, cause error) {
	d.log.Warn("attempt failed", "err", cause, "delay", delay)
	d.check("retry", d.changeVisibility("", delay))
}

func (d *delivery) deferBy(delay time.Duration) {
	d.add(&d.stats.Deferred, 1)
	err := d.changeVisibility(prefixDefer, delay)
	if d.lacksExtension(err) {
		err = d.changeVisibility("", delay)
	}
	d.check("defer", err)
}

// setAside parks the message's group or moves the message to the dead-letter queue.
func (d *delivery) setAside(cause error) error {
	prefix, action := prefixDeadLetter, "dead-letter"
	if d.isFIFO() { // dead-lettering would break the order that parking is meant to keep
		policy, err := d.currentPolicy()
		if err != nil {
			return err
		}
		if policy.parkAfter > 0 {
			prefix, action = prefixPark, "park"
		}
	}
	err := d.changeVisibility(prefix, 0)
	if prefix == prefixDeadLetter && d.lacksExtension(err) {
		if err = d.copyToDeadLetterQueue(); err == nil {
			d.check("delete", d.delete())
		}
	}
	if err == nil {
		d.log.Error("message failed permanently", "action", action, "err", cause)
	}
	return err
}

// currentPolicy reads the queue's policy without using the cache, for steps that cannot be undone.
func (d *delivery) currentPolicy() (policy queuePolicy, _ error) {
	err := d.retry(d.requests, func(ctx context.Context) (err error) {
		policy, err = d.policies.refresh(ctx, d.Worker)
		return err
	})
	if err != nil {
		return queuePolicy{}, fmt.Errorf("read the queue's attributes: %w", err)
	}
	return policy, nil
}

// lacksExtension reports whether the server rejected a prefixed receipt handle as invalid. The result is not cached,
// because a cluster can be upgraded while the worker runs.
func (d *delivery) lacksExtension(err error) bool {
	if !hasCode(err, "ReceiptHandleIsInvalid") {
		return false
	}
	d.warnOfFallback.Do(func() {
		d.Worker.log.Warn("the server lacks Holdfast's queue controls: deferrals count as receives, and dead letters are copied")
	})
	return true
}

func (d *delivery) copyToDeadLetterQueue() error {
	policy, err := d.currentPolicy()
	if err != nil {
		return err
	}
	target, err := arn.Parse(policy.deadLetterARN)
	if err != nil {
		return errors.New("no dead-letter queue is known")
	}
	in := &sqs.SendMessageInput{MessageBody: d.raw.Body, MessageAttributes: d.raw.MessageAttributes}
	if group := d.raw.Attributes["MessageGroupId"]; group != "" {
		in.MessageGroupId = &group
	}
	if d.isFIFO() {
		// Deduplicate by message ID, as SQS does. The sender's deduplication ID could match that of a different dead
		// letter, and this message would then be dropped as a duplicate.
		in.MessageDeduplicationId = d.raw.MessageId
	}
	if trace := d.raw.Attributes["AWSTraceHeader"]; trace != "" {
		in.MessageSystemAttributes = map[string]types.MessageSystemAttributeValue{
			"AWSTraceHeader": {DataType: aws.String("String"), StringValue: &trace},
		}
	}
	return d.retry(d.requests, func(ctx context.Context) error {
		queue, err := d.client.GetQueueUrl(ctx, &sqs.GetQueueUrlInput{QueueName: &target.Resource, QueueOwnerAWSAccountId: &target.AccountID})
		if err != nil {
			return fmt.Errorf("find the dead-letter queue: %w", err)
		}
		in.QueueUrl = queue.QueueUrl
		_, err = d.client.SendMessage(ctx, in)
		return err
	})
}

// changeVisibility sets the visibility timeout with a single request. In a batch, an expired handle would have the same
// error code as an unknown prefix.
func (d *delivery) changeVisibility(prefix string, timeout time.Duration) error {
	return d.retry(d.requests, func(ctx context.Context) error {
		_, err := d.client.ChangeMessageVisibility(ctx, &sqs.ChangeMessageVisibilityInput{
			QueueUrl: &d.queueURL, ReceiptHandle: aws.String(prefix + *d.raw.ReceiptHandle), VisibilityTimeout: seconds(d.capped(timeout)),
		})
		return err
	})
}

func (d *delivery) delete() error {
	return d.retry(d.requests, func(ctx context.Context) error { return d.deletes.do(ctx, *d.raw.ReceiptHandle, 0) })
}

// check counts and logs err, if set, as a failure to report a handler's result to the queue.
func (d *delivery) check(action string, err error) {
	if err != nil {
		d.add(&d.stats.ReportErrors, 1)
		d.log.Warn("cannot report the result: the message returns after its visibility timeout", "action", action, "err", err)
	}
}
