package httpapi

import (
	"errors"
	"fmt"
	"sync"
	"time"

	"holdfast.internal/cluster"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// errOverRate is answered as throttling, which SDKs try again after a pause.
var errOverRate = fmt.Errorf("account is over its rate: %w", cluster.ErrOverloaded)

// checkRate counts a request against the rate of its caller's account, once however often it is
// decided. Nobody can use up the rate of an account without a key of it, and IAM stays free, so
// that the key that does can be revoked.
func (r *request) checkRate() error {
	if r.counted || r.enforced() && !r.caller.signed {
		return nil
	}
	s := r.server
	account := s.broker.Identities().Account(r.caller.account)
	if account == nil || account.Quotas.Rate == 0 {
		return nil
	}
	if service := r.service(); service != serviceSQS && service != serviceSNS {
		return nil
	}
	if r.counted = s.rates.take(account.ID, account.Quotas.Rate, s.config.Now()); !r.counted {
		return errOverRate
	}
	return nil
}

// rates has a token bucket for each account with a rate. It holds the requests of one second,
// plus those of burst.
type rates struct {
	burst time.Duration

	mu     sync.Mutex
	fullAt map[string]time.Time // when the bucket will be full again
}

func (b *rates) take(account string, perSecond int, now time.Time) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	owed := max(0, b.fullAt[account].Sub(now)) + time.Second/time.Duration(perSecond)
	if owed > time.Second+b.burst {
		return false
	}
	if b.fullAt == nil {
		b.fullAt = map[string]time.Time{}
	}
	b.fullAt[account] = now.Add(owed)
	return true
}

// isEmpty reports whether take would fail.
func (b *rates) isEmpty(account string, perSecond int, now time.Time) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.fullAt[account].Sub(now)+time.Second/time.Duration(perSecond) > time.Second+b.burst
}

// observeQuota tells Config.OverQuota if a quota is why the request fails.
func (r *request) observeQuota(err error) {
	observe := r.server.config.OverQuota
	if observe == nil {
		return
	}
	if e, ok := errors.AsType[*sqs.Error](err); ok && e.Reason == sqs.ReasonTooManyQueues {
		observe(r.caller.account, "queues")
	} else if e, ok := errors.AsType[*sns.Error](err); ok && e.Reason == sns.ReasonTooManyTopics {
		observe(r.caller.account, "topics")
	} else if errors.Is(err, errOverRate) {
		observe(r.caller.account, "rate")
	} else if account, ok := overStorageQuota(err); ok {
		observe(account, "storage")
	}
}

// overStorageQuota returns the account of the queue or topic that rejected a message because of a storage quota.
func overStorageQuota(err error) (account string, ok bool) {
	if e, ok := errors.AsType[*sqs.Error](err); ok && (e.Reason == sqs.ReasonQueueFull || e.Reason == sqs.ReasonAccountFull) {
		return e.Args[0], true
	}
	if e, ok := errors.AsType[*sns.Error](err); ok && e.Code == sns.OverLimit {
		return e.Args[0], true
	}
	return "", false
}

// hideFullQueue keeps the name of a subscribed queue from a publisher in another account.
func (r *request) hideFullQueue(err error) error {
	if e, ok := errors.AsType[*sns.Error](err); ok && e.Reason == sns.ReasonQueueFull && e.Args[0] != r.caller.account {
		return sns.Refuse(sns.OverLimit, sns.ReasonForeignQueueFull, r.caller.account)
	}
	return err
}
