package work

import (
	"context"
	"encoding/json"
	"fmt"
	"strconv"
	"sync"
	"time"

	"github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"
)

const (
	policyRefresh = 5 * time.Minute
	policyRetry   = 5 * time.Second
	// lastAttemptAge is the age of the oldest policy by which a handler is told of a last attempt.
	lastAttemptAge = time.Second
)

// queuePolicy is what a queue does with messages that keep failing, and whether it delivers any.
type queuePolicy struct {
	deadLetterARN   string
	maxReceiveCount int // 0 without a dead-letter queue
	parkAfter       int // 0 if the queue parks no groups
	paused          bool
	hasVisible      bool
}

func (p queuePolicy) isLastAttempt(receives int) bool {
	return p.maxReceiveCount > 0 && receives >= p.maxReceiveCount || p.parkAfter > 0 && receives >= p.parkAfter
}

// policyCache has the last policy that could be read. It may be stale, so a step that cannot be
// undone must not depend on get.
type policyCache struct {
	mu      sync.Mutex
	policy  queuePolicy
	readAt  time.Time // of the last read, even if that failed
	expires time.Time
	failing bool
}

// get returns the policy as of at most maxAge ago. If that cannot be read, it returns the last one that could.
func (c *policyCache) get(ctx context.Context, w *Worker, maxAge time.Duration) queuePolicy {
	c.mu.Lock()
	policy, valid := c.policy, time.Now().Before(c.expires) && time.Since(c.readAt) < maxAge
	c.mu.Unlock()
	if !valid {
		policy, _ = c.refresh(ctx, w)
	}
	return policy
}

// refresh reads the policy. With an error, it returns the last one that could be read.
func (c *policyCache) refresh(ctx context.Context, w *Worker) (queuePolicy, error) {
	policy, err := w.readPolicy(ctx)
	c.mu.Lock()
	defer c.mu.Unlock()
	if err != nil && !c.failing && ctx.Err() == nil {
		w.log.Warn("cannot read the queue's redrive policy", "err", err)
	}
	c.failing, c.readAt, c.expires = err != nil, time.Now(), time.Now().Add(policyRefresh)
	if err == nil {
		if policy.paused && !c.policy.paused {
			w.log.Warn("the queue is paused: it delivers no messages until it is resumed")
		}
		c.policy = policy
	} else if !isRejection(err) {
		c.expires = time.Now().Add(policyRetry)
	}
	return c.policy, err
}

// forgetFailure makes the next get repeat a read that has failed. What failed a receive has probably
// failed the read too, and the first messages after it need the policy.
func (c *policyCache) forgetFailure() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.failing {
		c.expires = time.Time{}
	}
}

func (w *Worker) readPolicy(ctx context.Context) (queuePolicy, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	out, err := w.client.GetQueueAttributes(ctx, &sqs.GetQueueAttributesInput{
		QueueUrl:       &w.queueURL,
		AttributeNames: []types.QueueAttributeName{types.QueueAttributeNameAll}, // AWS rejects the name ParkAfterReceives
	})
	if err != nil {
		return queuePolicy{}, err
	}
	var redrive struct {
		DeadLetterTargetArn string
		MaxReceiveCount     json.Number // a number or a string
	}
	if text := out.Attributes["RedrivePolicy"]; text != "" {
		if err := json.Unmarshal([]byte(text), &redrive); err != nil {
			return queuePolicy{}, fmt.Errorf("parse RedrivePolicy: %w", err)
		}
	}
	p := queuePolicy{deadLetterARN: redrive.DeadLetterTargetArn}
	p.maxReceiveCount, _ = strconv.Atoi(redrive.MaxReceiveCount.String())
	p.parkAfter, _ = strconv.Atoi(out.Attributes["ParkAfterReceives"])
	_, p.paused = out.Attributes["PausedUntil"] // absent once a pause has ended
	p.hasVisible = out.Attributes["ApproximateNumberOfMessages"] != "0"
	return p, nil
}
