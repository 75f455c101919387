package delivery

import (
	"context"
	"net/netip"
	"net/url"
	"regexp"
	"strings"
)

func parseProxy(text string) (*url.URL, error) {
	if text == "" {
		return nil, nil
	}
	return parseURL(text, "http", "https")
}

// checkProxied applies the address rule to an endpoint that the proxy will dial. The proxy resolves names itself, often
// ones that this node cannot, and its result is the one that counts. The node therefore resolves a name only to enforce
// what the proxy cannot know: the operator's denied networks and the cluster members' ports. A single denied address
// rejects the endpoint, because the proxy may choose any of the addresses.
func (g *guard) checkProxied(ctx context.Context, endpoint *url.URL) (err error) {
	host, port := endpoint.Hostname(), portOf(endpoint)
	addresses, why := evidentAddresses(host)
	if why != notRefused {
		return &refusedError{host, why}
	}
	if addresses == nil && (g.rule.denyPrivate || len(g.rule.deny) > 0 || len(g.site.hostsWith(port)) > 0) {
		if addresses, err = g.lookUp(ctx, host); err != nil {
			return err
		}
	}
	for _, address := range addresses {
		if err := g.check(ctx, netip.AddrPortFrom(canonical(address), port)); err != nil {
			return err
		}
	}
	return nil
}

// endsInNumber matches hosts such as 127.1 and 0x7f000001, which inet_aton interprets as IP addresses.
var endsInNumber = regexp.MustCompile(`(^|\.)([0-9]+|0x[0-9a-f]*)$`)

// evidentAddresses returns a host's addresses, or the reason to reject it, if either is known without a DNS lookup.
func evidentAddresses(host string) ([]netip.Addr, refusal) {
	if address, err := netip.ParseAddr(host); err == nil {
		return []netip.Addr{address}, notRefused
	}
	name := strings.ToLower(strings.TrimRight(host, "."))
	switch {
	case !isPrintableASCII(host) || endsInNumber.MatchString(name):
		return nil, refusedAmbiguous
	case name == "localhost" || strings.HasSuffix(name, ".localhost"): // RFC 6761
		return []netip.Addr{netip.AddrFrom4([4]byte{127, 0, 0, 1}), netip.IPv6Loopback()}, notRefused
	case name == "metadata.google.internal" || name == "instance-data" || name == "instance-data.ec2.internal":
		return nil, refusedMetadata
	}
	return nil, notRefused
}
