package console_test

import (
	"fmt"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"holdfast.internal/cluster"
	"holdfast.internal/cluster/peer"
	"holdfast.internal/internal/services"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/raftfsm"
)

// peerPort is a peer listener whose incoming data can be held back.
type peerPort struct {
	net.Listener
	gate sync.RWMutex
}

func (p *peerPort) hold() (release func()) {
	p.gate.Lock()
	return sync.OnceFunc(p.gate.Unlock)
}

func (p *peerPort) Accept() (net.Conn, error) {
	conn, err := p.Listener.Accept()
	return heldConn{conn, p}, err
}

type heldConn struct {
	net.Conn
	port *peerPort
}

func (c heldConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	c.port.gate.RLock()
	defer c.port.gate.RUnlock()
	return n, err
}

type member struct {
	*site
	peers *peerPort
}

// newCluster starts three nodes and returns them with the leader first.
func newCluster(t *testing.T, requestTimeout time.Duration) (members []member) {
	t.Helper()
	var targets []peer.Target
	for i := range 3 {
		port, err := net.Listen("tcp", "127.0.0.1:0")
		testenv.Must(t, err)
		members = append(members, member{peers: &peerPort{Listener: port}})
		targets = append(targets, peer.Target{Name: fmt.Sprint("n", i+1), Address: port.Addr().String()})
	}
	for i, m := range members {
		members[i].site = startSite(t, services.All(), cluster.Config{NodeName: targets[i].Name, Members: targets, PeerListener: m.peers, RequestTimeout: requestTimeout})
	}
	for _, m := range members {
		m.await("readiness", func() bool {
			ready, _ := m.node.Ready()
			return ready && m.node.Settings().Version == raftfsm.StateVersion
		})
	}
	leader := slices.IndexFunc(members, func(m member) bool { return strings.EqualFold(m.node.Status().Groups[0].Role, "leader") })
	members[0], members[leader] = members[leader], members[0]
	return members
}

func TestSavedFormShowsItsChangeOnALaggingFollower(t *testing.T) {
	t.Parallel()
	members := newCluster(t, time.Minute)
	leader, follower := members[0], members[1]
	leader.browser.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	form := leader.get("/queues/create")
	release := follower.peers.hold()
	defer release()
	next, err := form.URL.Parse(leader.submit(form, "Name", "orders").want(303).Header.Get("Location"))
	leader.must(err)
	follower.do("GET", follower.admin+next.Path, "").want(404)
	time.AfterFunc(200*time.Millisecond, release)
	follower.do("GET", follower.admin+next.RequestURI(), "").want(200, "Queue created.", "Send message").lacks("may not show")
}

func TestFormWithoutQuorumSaysWhetherTheChangeMayHaveHappened(t *testing.T) {
	t.Parallel()
	members := newCluster(t, time.Second)
	s := members[0]
	form := s.get("/queues/create")
	releaseOne, releaseOther := members[1].peers.hold(), members[2].peers.hold()
	defer releaseOne()
	defer releaseOther()
	s.submit(form, "Name", "proposed").want(503, `value="proposed"`, "may still be applied").lacks("Nothing was changed")
	s.await("the leader to step down", func() bool { _, reasons := s.node.Ready(); return slices.Contains(reasons, "no leader") })
	s.submit(form, "Name", "rejected").want(503, `value="rejected"`, "Nothing was changed").lacks("may still")
	s.get("/queues?done=queue+deleted").want(200, "Queue deleted. This node may not show the change yet.")

	releaseOne()
	releaseOther()
	s.await("a leader", func() bool { return s.node.Sync(t.Context()) == nil })
	s.get("/queues").want(200).lacks("rejected")
}
