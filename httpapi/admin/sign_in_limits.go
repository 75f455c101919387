package admin

import (
	"bytes"
	"maps"
	"net/netip"
	"sync"
	"time"

	"holdfast.internal/sqs"
)

const (
	codeLife       = time.Minute
	maxUnusedCodes = 20 // per access key, token or role

	attemptWindow    = time.Minute
	maxWrongAttempts = 5
)

// signInCodes holds the sign-in codes that have been issued but not used yet.
type signInCodes struct {
	mu     sync.Mutex
	claims map[string]claim
}

func (s *signInCodes) add(code string, c claim, now sqs.Time) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	unused := 0
	for code, other := range s.claims {
		if now >= other.Expires {
			delete(s.claims, code)
		} else if other.hasHolderOf(c) {
			unused++
		}
	}
	if unused >= maxUnusedCodes {
		return false
	}
	if s.claims == nil {
		s.claims = map[string]claim{}
	}
	c.Expires = now.Add(codeLife)
	s.claims[code] = c
	return true
}

// hasHolderOf reports whether two claims count against the same limit. The sessions of a role share one, because a
// caller can get any number of them.
func (c claim) hasHolderOf(other claim) bool {
	return c.roleID != "" && c.roleID == other.roleID || c.KeyID == other.KeyID && bytes.Equal(c.TokenHash, other.TokenHash)
}

func (s *signInCodes) take(code string, now sqs.Time) (claim, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	c, ok := s.claims[code]
	delete(s.claims, code)
	return c, ok && now < c.Expires
}

// signInAttempts limits failed sign-ins per client address. An attempt counts as failed from begin until forgive is
// called, so concurrent attempts cannot exceed the limit.
type signInAttempts struct {
	mu        sync.Mutex
	bySource  map[string]*wrongAttempts
	nextSweep sqs.Time
}

type wrongAttempts struct {
	count int
	until sqs.Time
}

func (s *signInAttempts) begin(address string, now sqs.Time) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.bySource == nil {
		s.bySource = map[string]*wrongAttempts{}
	}
	if now >= s.nextSweep {
		maps.DeleteFunc(s.bySource, func(_ string, a *wrongAttempts) bool { return now >= a.until })
		s.nextSweep = now.Add(attemptWindow)
	}
	source := attemptSource(address)
	a := s.bySource[source]
	if a == nil || a.count == 0 || now >= a.until {
		a = &wrongAttempts{until: now.Add(attemptWindow)}
		s.bySource[source] = a
	}
	if a.count >= maxWrongAttempts {
		return false
	}
	a.count++
	return true
}

func (s *signInAttempts) forgive(address string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if a := s.bySource[attemptSource(address)]; a != nil && a.count > 0 {
		a.count--
	}
}

// attemptSource returns the rate-limit key of an address. IPv6 is grouped by /64, which one machine often controls.
func attemptSource(address string) string {
	if ip, err := netip.ParseAddr(address); err == nil && ip.Unmap().Is6() {
		return netip.PrefixFrom(ip, 64).Masked().String()
	}
	return address
}
