package delivery

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"sync/atomic"
	"syscall"
	"time"
)

// guard dials only the addresses that its addressRule allows.
type guard struct {
	rule     addressRule
	site     Site
	resolver *net.Resolver
	timeout  time.Duration // dial timeout; needed because net/http lets a dial outlive its request
}

type refusedError struct {
	address string
	why     refusal
}

func (e *refusedError) Error() string {
	return fmt.Sprintf("address %s refused: %s", e.address, e.why)
}

// dial tries each IP address of a host. Each is checked on the socket that is about to connect to it, so DNS cannot
// return one address for the check and another for the connection. The error is a *refusedError only if every address
// was blocked.
func (g *guard) dial(ctx context.Context, network, address string) (net.Conn, error) {
	var passed atomic.Bool // atomic because IPv4 and IPv6 are dialed concurrently
	dialer := net.Dialer{
		Timeout:  g.timeout,
		Resolver: g.resolver,
		ControlContext: func(ctx context.Context, _, resolved string, _ syscall.RawConn) error {
			to, err := netip.ParseAddrPort(resolved)
			if err != nil {
				return &refusedError{resolved, refusedAmbiguous}
			}
			if err := g.check(ctx, to); err != nil {
				return err
			}
			passed.Store(true)
			return nil
		},
	}
	conn, err := dialer.DialContext(ctx, network, address)
	if _, refused := errors.AsType[*refusedError](err); refused && passed.Load() { // the dialer returns only its first error
		return nil, fmt.Errorf("dial %s: no connection to those of its addresses that are allowed", address)
	}
	return conn, err
}

// check applies the address rule to a destination. Member host names are resolved on each call, since they may move.
func (g *guard) check(ctx context.Context, to netip.AddrPort) error {
	var members []netip.Addr
	for _, host := range g.site.hostsWith(to.Port()) {
		addresses, err := g.lookUp(ctx, host)
		if err != nil {
			return fmt.Errorf("tell %s from a member's port: %w", to, err)
		}
		members = append(members, addresses...)
	}
	if why := g.rule.check(to.Addr(), members); why != notRefused {
		return &refusedError{to.String(), why}
	}
	return nil
}

// lookUp resolves a host. If the name does not exist, it returns no addresses and no error.
func (g *guard) lookUp(ctx context.Context, host string) ([]netip.Addr, error) {
	addresses, err := g.resolver.LookupNetIP(ctx, "ip", host)
	if failed, ok := errors.AsType[*net.DNSError](err); ok && failed.IsNotFound {
		return nil, nil
	}
	return addresses, err
}
