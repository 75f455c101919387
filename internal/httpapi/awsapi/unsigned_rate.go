package awsapi

import (
	"hash/maphash"
	"net/netip"
	"strconv"
	"time"
)

const (
	// deniedRate is how many unauthenticated requests per second may be denied to one client address.
	deniedRate = 100

	// deniedBurst lets an idle client accumulate this much extra time's worth of deniedRate.
	deniedBurst = 9 * time.Second

	// verifyRate is how many credentials per second are still verified for an address that has used up its denials.
	verifyRate = 200

	// addressBuckets bounds the memory of the denial rate limiter. Addresses with the same hash share a bucket.
	addressBuckets = 1 << 14
)

var errDeniedRate = Throttled.With("Too many requests from this address were denied. Try again.")

var addressSeed = maphash.MakeSeed()

// addressBucket returns the key of the client's address in Server.denials. IPv6 addresses are grouped by /64.
func (r *Request) addressBucket() string {
	address, _ := netip.ParseAddr(r.SourceIP())
	if address.Is6() {
		address = netip.PrefixFrom(address, 64).Masked().Addr()
	}
	return strconv.FormatUint(maphash.Comparable(addressSeed, address)%addressBuckets, 10)
}

// unauthenticated reports whether authentication is enabled and the request has no valid signature.
func (r *Request) unauthenticated() bool { return r.Enforced() && !r.Caller.Signed }

// countDenial counts a denied request without a valid signature against its client's address.
func (r *Request) countDenial() error {
	if s := r.server; r.unauthenticated() && !s.denials.take(r.addressBucket(), deniedRate, s.config.Now()) {
		return errDeniedRate
	}
	return nil
}

// checkDenials throttles an unsigned request, before any policy is evaluated for it, if its
// client's address has used up its denials.
func (r *Request) checkDenials() error {
	s := r.server
	if !r.unauthenticated() || !s.denials.isEmpty(r.addressBucket(), deniedRate, s.config.Now()) ||
		r.Action.OwnCredential && s.verifications.take(r.addressBucket(), verifyRate, s.config.Now()) {
		return nil
	}
	return errDeniedRate
}

// checkUnsignedRate applies the rate quota of the resource's owner to an unsigned request that a
// policy allows. Such requests have their own bucket, so that they cannot throttle the owner.
func (r *Request) checkUnsignedRate() error {
	resources := r.guard.Premises.Resources
	if r.counted || !r.unauthenticated() || len(resources) == 0 {
		return nil
	}
	s := r.server
	owner := s.broker.Identities().Account(resources[0].Key.Account)
	if owner == nil || owner.Quotas.Rate == 0 {
		return nil
	}
	if r.counted = s.unsignedRates.take(owner.ID, owner.Quotas.Rate, s.config.Now()); !r.counted {
		r.Caller.Account = owner.ID // for ObserveQuota
		return errOverRate
	}
	return nil
}
