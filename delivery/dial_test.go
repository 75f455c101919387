package delivery

import (
	"context"
	"errors"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"

	"golang.org/x/net/dns/dnsmessage"

	"holdfast.internal/internal/testutil/testenv"
)

// nameServer is a DNS server on loopback.
type nameServer struct {
	resolver *net.Resolver
	names    sync.Map // maps a name to its addresses; a name with no addresses gets a server failure
	asked    atomic.Int32
}

func startNameServer(t *testing.T) *nameServer {
	t.Helper()
	conn, err := net.ListenPacket("udp", "127.0.0.1:0")
	testenv.Must(t, err)
	t.Cleanup(func() { conn.Close() })
	s := &nameServer{resolver: &net.Resolver{
		PreferGo: true,
		Dial: func(context.Context, string, string) (net.Conn, error) {
			return net.Dial("udp", conn.LocalAddr().String())
		},
	}}
	go func() {
		packet := make([]byte, 1500)
		for {
			n, from, err := conn.ReadFrom(packet)
			if err != nil {
				return
			}
			var m dnsmessage.Message
			if m.Unpack(packet[:n]) == nil && len(m.Questions) == 1 {
				s.respond(&m)
				response, _ := m.Pack()
				conn.WriteTo(response, from)
			}
		}
	}()
	return s
}

func (s *nameServer) set(name string, addresses ...string) { s.names.Store(name+".", addresses) }

func (s *nameServer) respond(m *dnsmessage.Message) {
	s.asked.Add(1)
	q := m.Questions[0]
	m.Response, m.Authoritative = true, true
	value, known := s.names.Load(q.Name.String())
	addresses, _ := value.([]string)
	if !known {
		m.RCode = dnsmessage.RCodeNameError
	} else if len(addresses) == 0 {
		m.RCode = dnsmessage.RCodeServerFailure
	}
	header := dnsmessage.ResourceHeader{Name: q.Name, Class: q.Class}
	for _, text := range addresses {
		switch a := netip.MustParseAddr(text); {
		case a.Is4() && q.Type == dnsmessage.TypeA:
			m.Answers = append(m.Answers, dnsmessage.Resource{Header: header, Body: &dnsmessage.AResource{A: a.As4()}})
		case a.Is6() && q.Type == dnsmessage.TypeAAAA:
			m.Answers = append(m.Answers, dnsmessage.Resource{Header: header, Body: &dnsmessage.AAAAResource{AAAA: a.As16()}})
		}
	}
}

// closedPort reserves a port of 127.0.0.1 without listening on it, so that no other process can. The socket is
// connected, because macOS silently ignores connection attempts to a socket that is only bound.
func closedPort(t *testing.T) netip.AddrPort {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	testenv.Must(t, err)
	t.Cleanup(func() { listener.Close() })
	conn, err := net.DialTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)}, listener.Addr().(*net.TCPAddr))
	testenv.Must(t, err)
	t.Cleanup(func() { conn.Close() })
	return netip.MustParseAddrPort(conn.LocalAddr().String())
}

func TestRefusedAddressesSeeNoConnection(t *testing.T) {
	s := startServer(t, nil)
	for _, tt := range []struct {
		site Site
		want refusal
	}{
		{Site{}, refusedLoopback},
		{Site{Loopback: true, Ports: []string{s.address}}, refusedMember},
		{Site{Loopback: true, Ports: []string{"[::]:" + s.port}}, refusedMember},
		{Site{Loopback: true, Ports: []string{"gone.test:" + s.port, "n2.test:" + s.port}}, refusedMember},
	} {
		c, names := newResolvingClient(t, Rules{}, tt.site)
		names.set("n2.test", "127.0.0.1")
		names.set("hook.test", "127.0.0.1")
		names.set("mapped.test", "::ffff:127.0.0.1")
		for _, host := range []string{"127.0.0.1", "[::ffff:7f00:1]", "hook.test", "mapped.test"} {
			expect(t, c, notification("http://u:secret@"+host+":"+s.port), refused(tt.want))
			expect(t, c, notification("https://"+host+":0"+s.port), refused(tt.want))
		}
	}
	equal(t, "connections", s.opened.Load(), 0)
}

// Stories 15 and 16: the client tries every address of a host name, and the name may contain an underscore.
func TestNameWithSeveralAddresses(t *testing.T) {
	down := closedPort(t).String()
	up, err := net.Listen("tcp", strings.Replace(down, "127.0.0.1", "127.0.0.2", 1))
	if errors.Is(err, syscall.EADDRNOTAVAIL) {
		t.Skip("needs loopback addresses other than 127.0.0.1")
	}
	testenv.Must(t, err)
	s := newServer(t, func(w http.ResponseWriter, _ *http.Request) { w.Header().Set("Connection", "close") })
	s.Listener.Close()
	s.Listener = up
	s.Start()
	r := notification(strings.Replace(down, "127.0.0.1", "http://my_hook.test", 1))
	c, names := newResolvingClient(t, Rules{}, local)
	names.set("my_hook.test", "127.0.0.1", "127.0.0.2")
	expect(t, c, r, delivered)

	configure(t, c, Rules{Deny: "127.0.0.1/32"}, local)
	expect(t, c, r, delivered)
	names.set("my_hook.test", "127.0.0.1") // a name that was allowed earlier is checked again
	expect(t, c, r, refused(refusedDenied))

	configure(t, c, Rules{Deny: "127.0.0.2/32"}, local)
	names.set("my_hook.test", "127.0.0.2", "127.0.0.1") // retryable, because the allowed address may come up later
	expect(t, c, r, Result{Retryable, Unreachable, 0, ""})
	s.take(t, 2)
}

func TestNamesThatDoNotResolve(t *testing.T) {
	s := startServer(t, nil)
	c, names := newResolvingClient(t, Rules{}, Site{Loopback: true, Ports: []string{"n2.test:" + s.port}})
	expect(t, c, notification("http://gone.test/"), Result{Retryable, Unresolved, 0, "gone.test"})
	names.set("n2.test")
	expect(t, c, notification(s.URL), Result{Retryable, Unresolved, 0, "member's port"})
}

func TestListenerPorts(t *testing.T) {
	ports, err := ListenerPorts("127.0.0.1:4567")
	testenv.Must(t, err)
	equal(t, "of one address", strings.Join(ports, " "), "127.0.0.1:4567")
	ports, err = ListenerPorts("[::]:4567")
	testenv.Must(t, err)
	interfaces, err := net.InterfaceAddrs()
	testenv.Must(t, err)
	for _, a := range interfaces {
		if ip := a.(*net.IPNet).IP; ip.IsGlobalUnicast() && !slices.Contains(Site{Ports: ports}.hostsWith(4567), ip.String()) {
			t.Errorf("got %v, want %v among them", ports, ip)
		}
	}
}
