//go:build linux

package hosts_test

import (
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/fault"
)

func needIPv6(t *testing.T) {
	t.Helper()
	l, err := net.Listen("tcp6", "[::1]:0")
	if err != nil {
		t.Skipf("no IPv6: %v", err)
	}
	testenv.Must(t, l.Close())
}

func TestIPv6AndDualStack(t *testing.T) {
	if !isolated(t) {
		return
	}
	needIPv6(t)
	for listen, endpoints := range map[string][]string{
		"[::1]:1": {"http://[::1]:1"},
		"[::]:2":  {"http://[::1]:2", "http://127.0.0.1:2"},
		":3":      {"http://[::1]:3", "http://127.0.0.1:3"},
	} {
		n := start(t, fault.Options{Flags: []string{"--listen", listen, "--admin", "[::1]:0", "--insecure"}})
		for _, endpoint := range endpoints {
			q := openQueue(t, endpoint, "q")
			if !strings.HasPrefix(q.url, endpoint+"/") {
				t.Errorf("--listen %s: got queue URL %s, want one at %s", listen, q.url, endpoint)
			}
			testenv.Must(t, q.send("hello"))
		}
		n.expectMessages(len(endpoints))
	}
}

func TestMembersOverIPv6(t *testing.T) {
	if !isolated(t) {
		return
	}
	needIPv6(t)
	const members = "n1=[::1]:1,n2=[::1]:2"
	first, second := launchMember(t, 0, members, t.TempDir()), launchMember(t, 1, members, t.TempDir())
	awaitReady(first, second)
	sendOne(t, first.Endpoint())
	second.expectMessages(1)
}

// A member restarts with the same host name but a new address, as a Kubernetes pod does.
func TestMemberAtNewAddress(t *testing.T) {
	if !isolated(t) {
		return
	}
	names := filepath.Join(t.TempDir(), "hosts")
	place := func(third string) {
		testenv.Must(t, os.WriteFile(names, []byte("127.0.1.1 n1.test\n127.0.1.2 n2.test\n"+third+" n3.test\n"), 0o600))
	}
	place("127.0.1.3")
	mount(t, names, "/etc/hosts", "", unix.MS_BIND, "")
	t.Setenv("GODEBUG", "netdns=go") // use the pure Go resolver, as the static binary does
	var nodes []node
	for i := range 3 {
		nodes = append(nodes, launchMember(t, i, "n1=n1.test:4568,n2=n2.test:4568,n3=n3.test:4568", t.TempDir()))
	}
	awaitReady(nodes...)

	moved := nodes[2]
	moved.stop()
	place("127.0.2.33")
	sendOne(t, nodes[0].Endpoint())
	testenv.Must(t, moved.Restart(t.Context()))
	moved.awaitOutput("127.0.2.33:4568")
	sendOne(t, moved.Endpoint())
	for _, n := range nodes {
		n.expectMessages(2)
	}
}
