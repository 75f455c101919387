package oidc

import (
	"context"
	"log/slog"
	"strings"
	"sync"
	"time"

	"holdfast.internal/iam"
)

const (
	retryAfter   = time.Minute // least time between two discoveries of one issuer, unless a provider of it is created
	refreshAfter = time.Hour
	keepFor      = 24 * time.Hour // while the issuer is down

	maxIssuers = 500
	maxRunning = 10 // discoveries per account; an issuer cannot be evicted during one
)

var errBusy = &DiscoveryError{advice: "The node is retrieving the keys of too many issuers."}

// Source is what a Cache needs from its node.
type Source struct {
	Fetch   Fetch
	Elapsed func() time.Duration // a monotonic clock
	Logger  *slog.Logger
	CA      string   // the certificates that Fetch trusts; what was discovered under others is forgotten
	Now     iam.Time // cluster time of the request
}

// Cache holds the keys that a node has discovered. These depend only on the issuer's URL, so all accounts share them.
// Stored keys belong to one account, and never enter the cache. The zero value is empty and safe for concurrent use.
type Cache struct {
	mu      sync.Mutex
	issuers map[string]*issuer // by URL, without a trailing slash
	running map[string]int     // the number of discoveries, by the account that started them
}

type issuer struct {
	account string // the first account that needed it
	ca      string // Source.CA
	keys    []iam.OIDCKey
	err     *DiscoveryError // of the last discovery
	running chan struct{}   // closed when the current discovery ends; nil if there is none

	retryAt, refreshAt, dropAt, usedAt time.Duration

	// The cluster times at which the last discovery began, and the one that found keys.
	triedFor, keysFor iam.Time
}

// keysOf returns the keys unless they may be older than p, so that re-creating a provider withdraws them.
func (e *issuer) keysOf(p *iam.OIDCProvider) []iam.OIDCKey {
	if p.Created > e.keysFor {
		return nil
	}
	return e.keys
}

// Keys returns the published keys with which to verify a token of provider p. It waits for a discovery only if the token
// is not signed by a known key, or if the keys are due for a refresh and the issuer is not known to be down.
func (c *Cache) Keys(ctx context.Context, from Source, p *iam.OIDCProvider, t *Token) ([]iam.OIDCKey, error) {
	url, now := "https://"+strings.TrimSuffix(p.Name, "/"), from.Elapsed()
	c.mu.Lock()
	defer c.mu.Unlock()
	e := c.entry(url, p.Account, from.CA, now)
	if e == nil {
		return nil, errBusy
	}
	if e.usedAt = now; now >= e.dropAt {
		e.keys = nil
	}
	keys := e.keysOf(p)
	c.mu.Unlock()
	_, err := t.payload(keys)
	c.mu.Lock()
	known := err == nil
	if known && now < e.refreshAt {
		return e.keys, nil
	}
	for e.running != nil && p.Created > e.triedFor {
		c.await(e.running)
	}
	if e.running == nil && (now >= e.retryAt || p.Created > e.triedFor) {
		if c.running[p.Account] < maxRunning {
			c.running[p.Account]++
			e.running, e.triedFor = make(chan struct{}), max(e.triedFor, p.Created, from.Now)
			go c.refresh(ctx, from, url, p.Account, e)
		} else if !known {
			return nil, errBusy
		}
	}
	if e.running != nil && (!known || e.err == nil) {
		c.await(e.running)
	}
	if keys = e.keysOf(p); e.err != nil && t.keyAmong(keys) == nil {
		return nil, e.err
	}
	return keys, nil
}

// await releases mu until a discovery ends, which it does with its context or after discoveryTimeout.
func (c *Cache) await(running chan struct{}) {
	c.mu.Unlock()
	<-running
	c.mu.Lock()
}

func (c *Cache) refresh(ctx context.Context, from Source, url, account string, e *issuer) {
	keys, err := discover(ctx, from.Fetch, url)
	log := from.Logger.With("provider", strings.TrimPrefix(url, "https://"), "account", account) // logs hide the path of a URL
	if err != nil {
		log.Warn("cannot retrieve the keys of an OIDC provider", "cause", err.detail)
	} else if len(keys) == 0 {
		log.Warn("an OIDC provider publishes no usable RSA or ECDSA key")
	}
	now := from.Elapsed()
	c.mu.Lock()
	defer c.mu.Unlock()
	if err == nil {
		e.keys, e.keysFor, e.refreshAt, e.dropAt = keys, e.triedFor, now+refreshAfter, now+keepFor
	}
	if c.running[account]--; c.running[account] == 0 {
		delete(c.running, account)
	}
	close(e.running)
	e.err, e.running, e.retryAt = err, nil, now+retryAfter
}

// entry finds or adds an issuer. It returns nil if there is no room.
func (c *Cache) entry(url, account, ca string, now time.Duration) *issuer {
	if c.issuers == nil {
		c.issuers, c.running = map[string]*issuer{}, map[string]int{}
	}
	if e := c.issuers[url]; e != nil && e.ca != ca {
		delete(c.issuers, url)
	}
	if c.issuers[url] == nil && c.running[account] < maxRunning && (len(c.issuers) < maxIssuers || c.evict()) {
		c.issuers[url] = &issuer{account: account, ca: ca, retryAt: now}
	}
	return c.issuers[url]
}

// evict removes the least recently used idle issuer of the account that has the most, so that one account cannot
// displace the keys of the others.
func (c *Cache) evict() bool {
	held := map[string]int{}
	for _, e := range c.issuers {
		held[e.account]++
	}
	var url string
	var victim *issuer
	for u, e := range c.issuers {
		if e.running == nil && (victim == nil || held[e.account] > held[victim.account] ||
			held[e.account] == held[victim.account] && e.usedAt < victim.usedAt) {
			url, victim = u, e
		}
	}
	delete(c.issuers, url)
	return victim != nil
}
