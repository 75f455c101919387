package courier

import "holdfast.internal/sns"

// attemptCost is the cost of one attempt in tokens. A rate of one attempt per second refills one token per millisecond.
const attemptCost = 1000

// maxRate caps the attempts per second to prevent overflow. No real endpoint reaches it.
const maxRate = 1_000_000

// throttle is a token bucket that holds one second's worth of attempts. Its zero value is a full bucket.
type throttle struct {
	spent int64
	at    sns.Time
}

// next returns when the next attempt may start, given a limit of perSecond attempts per second; 0 means no limit.
func (t *throttle) next(now sns.Time, perSecond int) sns.Time {
	if perSecond == 0 {
		*t = throttle{}
		return now
	}
	rate := int64(min(perSecond, maxRate))
	t.spent, t.at = min(max(0, t.spent-int64(now-t.at)*rate), rate*attemptCost), now
	lacking := max(0, t.spent+attemptCost-rate*attemptCost)
	return now + sns.Time((lacking+rate-1)/rate)
}

// spend consumes the tokens for the attempt that next has allowed.
func (t *throttle) spend() { t.spent += attemptCost }
