package delivery

import (
	"net/netip"
	"strings"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
)

// The tests in this file open no connections and make no DNS lookups.

func TestAddressRule(t *testing.T) {
	networks := func(list string) []netip.Prefix {
		parsed, err := parseNetworks(list)
		testenv.Must(t, err)
		return parsed
	}
	const (
		loopback = "127.0.0.1 127.255.0.9 ::1 ::1%lo ::ffff:127.0.0.1 ::127.0.0.1 64:ff9b::7f00:1 2002:7f00:1::"
		private  = "10.0.0.1 172.16.0.1 192.168.1.1 100.64.0.1 fd12::1 fec0::1 ::ffff:10.0.0.1 64:ff9b::a00:1"
		public   = "192.0.2.1 172.32.0.1 2001:db8::1 64:ff9b::c000:201"
	)
	var (
		allowAll = addressRule{allowLoopback: true, allow: networks("0.0.0.0/0,::/0,169.254.169.254/32")}
		nested   = addressRule{deny: networks("0.0.0.0/0,::/0,10.1.1.0/24,10.2.0.0/16"), allow: networks("10.1.0.0/16,10.2.0.0/16")}
	)
	for _, tt := range []struct {
		rule              addressRule
		member, addresses string
		want              refusal
	}{
		{addressRule{}, "", public + " " + private, notRefused},
		{addressRule{}, "", loopback, refusedLoopback},
		{addressRule{allowLoopback: true}, "", loopback, notRefused},
		{addressRule{allow: networks("127.0.0.1/32")}, "", "127.0.0.1 ::ffff:127.0.0.1", notRefused},
		{addressRule{allow: networks("127.0.0.1/32")}, "", "127.0.0.2 ::1", refusedLoopback},
		{addressRule{denyPrivate: true}, "", private, refusedPrivate},
		{addressRule{denyPrivate: true, allow: networks("10.0.0.0/24")}, "", public + " 10.0.0.1", notRefused},
		{nested, "", "10.1.0.1 ::ffff:10.1.2.1", notRefused},
		{nested, "", public + " 10.1.1.1 10.2.0.1 fd12::1%eth0", refusedDenied},
		{allowAll, "", "0.0.0.0 0.1.2.3 :: ::ffff:0.0.0.0", refusedUnspecified},
		{allowAll, "", "224.0.0.1 255.255.255.255 ff02::1 ::ffff:239.1.1.1", refusedMulticast},
		{allowAll, "", "169.254.169.254 169.254.170.2 fe80::1 fe80::1%eth0", refusedLinkLocal},
		{allowAll, "", "::ffff:a9fe:a9fe ::a9fe:a9fe ::ffff:0:a9fe:a9fe 64:ff9b::a9fe:a9fe 64:ff9b:1::a9fe:a9fe 2002:a9fe:a9fe::1", refusedLinkLocal},
		{allowAll, "", "fd00:ec2::254 fd00:ec2::23%eth0 fd20:ce::254 168.63.129.16 ::ffff:100.100.100.200 192.0.0.192", refusedMetadata},
		{allowAll, "10.0.0.1", "10.0.0.1 ::ffff:10.0.0.1 64:ff9b::a00:1", refusedMember},
		{allowAll, "::ffff:10.0.0.1", "10.0.0.1", refusedMember},
		{allowAll, "10.0.0.1", "10.0.0.2 127.0.0.1", notRefused},
		{allowAll, "::", loopback, refusedMember},
		{allowAll, "0.0.0.0", public, notRefused},
	} {
		var members []netip.Addr
		if tt.member != "" {
			members = append(members, netip.MustParseAddr(tt.member))
		}
		for address := range strings.FieldsSeq(tt.addresses) {
			if got := tt.rule.check(netip.MustParseAddr(address), members); got != tt.want {
				t.Errorf("%s under %+v with members %v: got %q, want %q", address, tt.rule, members, got, tt.want)
			}
		}
	}
}

func TestEvidentAddresses(t *testing.T) {
	for want, hosts := range map[refusal]string{
		notRefused:       "hooks.test my_hook web1 1.test localhost.test 192.0.2.1",
		refusedLoopback:  "localhost LOCALHOST. app.localhost 127.0.0.1 ::1",
		refusedLinkLocal: "169.254.169.254 ::ffff:a9fe:a9fe",
		refusedMetadata:  "metadata.google.internal Metadata.Google.Internal. instance-data",
		refusedAmbiguous: "2130706433 127.1 0X7F000001 0177.0.0.1 127.0.0.1. 0 １２７.0.0.１",
	} {
		for host := range strings.FieldsSeq(hosts) {
			addresses, got := evidentAddresses(host)
			if len(addresses) > 0 {
				got = addressRule{}.check(addresses[0], nil)
			}
			equal(t, host, got, want)
		}
	}
}
