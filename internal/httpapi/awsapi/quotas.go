package awsapi

import (
	"maps"
	"sync"
	"time"
)

// errOverRate is sent as a throttling error, which SDKs retry after a pause.
var errOverRate = OverRate.With("")

// checkRate counts a request against the rate quota of the caller's account, only once even if it is retried
// internally. With access enforced, only signed requests count, so outsiders cannot use up the quota.
func (r *Request) checkRate() error {
	if r.counted || r.Service.RateExempt || r.Enforced() && !r.Caller.Signed {
		return nil
	}
	s := r.server
	account := s.broker.Identities().Account(r.Caller.Account)
	if account == nil || account.Quotas.Rate == 0 {
		return nil
	}
	if r.counted = s.rates.take(account.ID, account.Quotas.Rate, s.config.Now()); !r.counted {
		return errOverRate
	}
	return nil
}

// checkRateUnparsed throttles a large request before its body is parsed. Verifying a signature hashes
// the body, so it authenticates only if the account that the header claims has used up its rate.
func (r *Request) checkRateUnparsed(route Route) error {
	s := r.server
	service := s.signedService(r.credential)
	if service == nil || service.RateExempt || !r.IsQuery() && service != r.Service {
		return nil
	}
	claimed := r.claimedCaller()
	if r.Enforced() {
		claimed = r.holderOf(string(r.credential.KeyID()))
	}
	account := s.broker.Identities().Account(claimed.Account)
	if account == nil || account.Quotas.Rate == 0 || !s.rates.isEmpty(account.ID, account.Quotas.Rate, s.config.Now()) {
		return nil
	}
	r.Service = service // in the Query protocol, only the body could name a different service
	r.beginUnparsed(route)
	if r.authenticate() == nil {
		return r.checkRate()
	}
	return nil // the authentication failure is reported after parsing, as for any request
}

// minRatesSweep keeps a few buckets from being swept again and again.
const minRatesSweep = 1024

// rates has a token bucket for each key. A bucket holds the tokens that accrue in one second plus burst.
type rates struct {
	burst time.Duration

	mu     sync.Mutex
	fullAt map[string]time.Time // when the bucket will be full again
	kept   int                  // size of fullAt after the full buckets were last dropped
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
	if len(b.fullAt) > 2*b.kept+minRatesSweep { // a missing bucket is a full one
		maps.DeleteFunc(b.fullAt, func(_ string, at time.Time) bool { return at.Before(now) })
		b.kept = len(b.fullAt)
	}
	return true
}

// isEmpty reports whether take would fail.
func (b *rates) isEmpty(account string, perSecond int, now time.Time) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.fullAt[account].Sub(now)+time.Second/time.Duration(perSecond) > time.Second+b.burst
}

// ObserveQuota reports to Config.OverQuota that the request failed because of an account's quota.
func (r *Request) ObserveQuota(account, quota string) {
	if observe := r.Config.OverQuota; observe != nil {
		observe(account, quota)
	}
}
