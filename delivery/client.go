package delivery

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"sync/atomic"
)

// Client makes delivery attempts, and reuses connections between them. The zero value sends nothing until Configure is
// called. Client is safe for concurrent use.
type Client struct {
	resolver *net.Resolver // nil selects the system resolver

	configuring sync.Mutex
	current     atomic.Pointer[sender]
}

// sender makes delivery attempts under one set of rules. Its connections were checked against those rules, and are
// never reused under different ones.
type sender struct {
	parsedRules
	rules Rules
	site  Site
	err   error // why the rules are invalid; if it is set, the fields below are nil

	// Each guard has its own connection pool, so that a subscriber cannot reuse a connection opened for a function.
	subscribers, operator                   *guard
	endpointPool, functionPool, patternPool *pool
}

// Configure sets the rules for future attempts. It is cheap if nothing has changed. Existing connections are reused only
// if nothing but the functions has changed.
//
// If the rules fail Rules.Check, Configure returns that error, nothing is sent, and every attempt is
// Retryable until the rules are valid again.
func (c *Client) Configure(rules Rules, site Site) error {
	site.Ports = slices.Sorted(slices.Values(site.Ports))
	c.configuring.Lock()
	defer c.configuring.Unlock()
	if s := c.current.Load(); s != nil && s.rules == rules && s.site.equal(site) {
		return s.err
	}
	s := newSender(rules, site, c.resolver)
	if old := c.current.Load(); s.connectsLike(old) {
		s.endpointPool, s.functionPool, s.patternPool = old.endpointPool, old.functionPool, old.patternPool
		c.current.Store(s)
		return nil
	}
	c.current.Swap(s).closeIdle()
	return s.err
}

// connectsLike reports whether both senders are valid, and differ only in their functions.
func (s *sender) connectsLike(other *sender) bool {
	if other == nil || s.err != nil || other.err != nil {
		return false
	}
	rules := other.rules
	rules.Functions, rules.FunctionTimeout, rules.FunctionConcurrency = s.rules.Functions, s.rules.FunctionTimeout, s.rules.FunctionConcurrency
	return rules == s.rules && s.site.equal(other.site)
}

// poolOf returns the connections for a function. A pattern's URL obeys the address rules of subscriptions.
func (s *sender) poolOf(f *function) *pool {
	if f.pattern {
		return s.patternPool
	}
	return s.functionPool
}

// CloseIdleConnections closes the connections that no attempt uses.
func (c *Client) CloseIdleConnections() { c.current.Load().closeIdle() }

// Send makes one delivery attempt. The attempt is bounded by ctx and by Rules.Timeout, or by the function's timeout if
// there is one.
func (c *Client) Send(ctx context.Context, r Request) Result {
	s, unusable := c.sender()
	if s == nil {
		return unusable
	}
	timeout, pattern := s.rules.Timeout, false
	if r.Channel == Function {
		if f := s.functions.find(r.Endpoint, r.Callee); f != nil {
			timeout, pattern = f.Timeout, f.pattern
		}
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	result := s.send(ctx, &r)
	if result.Cause == TimedOut || result.Cause == Unreachable && errors.Is(ctx.Err(), context.DeadlineExceeded) {
		if ctx.Err() == nil {
			timeout = s.rules.Timeout // ctx has not expired, so the shorter connect timeout did
		}
		result.Cause, result.Detail = TimedOut, fmt.Sprintf("no answer within %v", timeout)
	}
	if pattern && result.Cause == AddressRefused {
		result.Class = Retryable // the settings are at fault, not the event
	}
	return result
}

// sender returns the current sender, or nil and the reason why nothing can be sent.
func (c *Client) sender() (*sender, Result) {
	s := c.current.Load()
	switch {
	case s == nil:
		return nil, Result{Class: Retryable, Cause: NotConfigured, Detail: "the rules are not known yet"}
	case s.err != nil:
		return nil, Result{Class: Retryable, Cause: NotConfigured, Detail: excerpt(s.err.Error())}
	}
	return s, Result{}
}

func newSender(rules Rules, site Site, resolver *net.Resolver) *sender {
	s := &sender{rules: rules, site: site}
	if s.parsedRules, s.err = rules.parse(); s.err != nil {
		return s
	}
	newGuard := func(rule addressRule) *guard {
		return &guard{rule: rule, site: site, resolver: resolver, timeout: rules.Timeout}
	}
	s.subscribers = newGuard(addressRule{allowLoopback: site.Loopback, denyPrivate: rules.DenyPrivate, allow: s.allow, deny: s.deny})
	s.operator = newGuard(addressRule{allowLoopback: true})
	s.functionPool = newPool(s.operator, s.roots, nil)
	s.patternPool = newPool(s.subscribers, s.roots, nil)
	if s.proxy != nil {
		s.endpointPool = newPool(s.operator, s.roots, s.proxy)
	} else {
		s.endpointPool = newPool(s.subscribers, s.roots, nil)
	}
	return s
}

func (s *sender) send(ctx context.Context, r *Request) Result {
	switch r.Channel {
	case HTTP:
		return s.notify(ctx, r)
	case Function:
		return s.invoke(ctx, r)
	case Mail:
		return s.mail(ctx, r)
	}
	return Result{Class: Permanent, Cause: BadEndpoint, Detail: "nothing is delivered by this protocol"}
}

func (s *sender) closeIdle() {
	if s != nil && s.err == nil {
		s.endpointPool.kept.CloseIdleConnections()
		s.functionPool.kept.CloseIdleConnections()
		s.patternPool.kept.CloseIdleConnections()
	}
}
