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
	// lastAttemptAge is the maximum age of the cached policy that may set Message.LastAttempt.
	lastAttemptAge = time.Second
)

// queuePolicy holds a queue's settings for messages that keep failing, and whether it is paused or has visible
// messages.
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

// policyCache holds the last queuePolicy that was read successfully. It may be stale, so irreversible steps must use
// refresh rather than get.
type policyCache struct {
	mu      sync.Mutex
	policy  queuePolicy
	readAt  time.Time // time of the last read, even if it failed
	expires time.Time
	failing bool
}

// get returns the policy, refreshing it if it is older than maxAge. If that fails, it returns the last known policy.
func (c *policyCache) get(ctx context.Context, w *Worker, maxAge time.Duration) queuePolicy {
	c.mu.Lock()
	policy, valid := c.policy, time.Now().Before(c.expires) && time.Since(c.readAt) < maxAge
	c.mu.Unlock()
	if !valid {
		policy, _ = c.refresh(ctx, w)
	}
	return policy
}

// refresh reads the policy from the queue. On failure, it returns the last known policy along with the error.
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

// forgetFailure makes the next get retry a failed policy read. Whatever made a receive fail probably broke that read
// too, and the first messages after recovery need the policy.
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
