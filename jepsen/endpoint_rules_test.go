package jepsen_test

import (
	"net/http"
	"os/exec"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/fault"
)

// expectRefusedAddresses waits until one node has logged words and the nodes have counted want rejected addresses.
func expectRefusedAddresses(t *testing.T, want int, words string, nodes ...*fault.Node) {
	t.Helper()
	awaitSaidByOne(t, words, nodes)
	awaitTrue(t, "the count of refused addresses", func() bool {
		return sumMetric(t, "holdfast_sns_refused_addresses_total", nodes...) >= float64(want)
	})
}

func awaitSaidByOne(t *testing.T, words string, nodes []*fault.Node) {
	t.Helper()
	awaitTrue(t, "a line of the log with "+words, func() bool {
		return slices.ContainsFunc(nodes, func(n *fault.Node) bool { return strings.Contains(n.Output(), words) })
	})
}

func subscribeURL(t *testing.T, b caller, url string) {
	t.Helper()
	insist(t, b, snsRequest("CreateTopic", "Name", "unconfirmed"))
	insist(t, b, snsRequest("Subscribe", "TopicArn", topicARN+"unconfirmed", "Protocol", "http", "Endpoint", url))
}

// An allow list never permits deliveries to a member's peer or admin port, and a deny rule set through one node still
// applies under the next leader.
func TestClusterRefusesAddresses(t *testing.T) {
	requireAll(t)
	var posts atomic.Int32
	hook := startWebhook(t, func(http.ResponseWriter, *http.Request, envelope) { posts.Add(1) })
	c := startTrio(t, "--sns-allow", "127.0.0.0/8")
	leader := c.leader()
	c.awaitHeard(leader, c.Others(leader)...)
	b := callersOf(c.Others(leader)...)[0]
	refused := 0
	for _, n := range c.Nodes() {
		for _, address := range []string{strings.TrimPrefix(n.Admin(), "http://"), c.member(leader, n).Peer} {
			subscribeURL(t, b, "http://"+address)
			subscribeURL(t, b, "http://[::ffff:"+strings.Replace(address, ":", "]:", 1))
			refused += 2
			expectRefusedAddresses(t, refused, address+" refused: it is a peer or admin port", c.Nodes()...)
		}
	}

	hook.subscribe(t, b, "t", "/hook", fourPhases)
	if code, said := command(t, leader, "settings", "set", "sns-deny", "127.0.0.1/32"); code != 0 {
		t.Fatal(said)
	}
	c.kill(leader)
	insist(t, b, snsRequest("Publish", "TopicArn", topicARN+"t", "Message", "m"))
	expectRefusedAddresses(t, 1, "it is in sns-deny", c.Others(leader)...)
	dead := map[string]int{}
	awaitTrue(t, "the dead letter", func() bool {
		collectDeadLetters(t, b, dead)
		return len(dead) > 0
	})
	if posts.Load() > 0 {
		t.Error("the denied endpoint was called")
	}
}

// Nodes whose API is exposed to a network (here a private test network) do not deliver to loopback addresses.
func TestClusterOnANetworkRefusesLoopback(t *testing.T) {
	requireAll(t)
	const address = "127.0.0.1:8080" // each host in the network has its own loopback interface
	network := newNetwork(t)
	var posts atomic.Int32
	server := &http.Server{Handler: http.HandlerFunc(func(http.ResponseWriter, *http.Request) { posts.Add(1) })}
	t.Cleanup(func() { server.Close() })
	for i := range 3 {
		l, err := network.Host(i).Listen("tcp", address)
		testenv.Must(t, err)
		go server.Serve(l)
	}
	c := startTrioWith(t, fault.ClusterOptions{Network: network})
	subscribeURL(t, caller{c.leader().Endpoint(), &http.Client{Transport: c.Transport()}}, "http://"+address)
	awaitSaidByOne(t, address+" refused: it is loopback", c.Nodes())
	if posts.Load() > 0 {
		t.Error("the endpoint was called")
	}
}

// A cluster bootstrapped by a release without the delivery settings uses their defaults after an upgrade, and logs the
// command that makes a flag take effect.
func TestUpgradeTellsOfDeliveryFlags(t *testing.T) {
	shareMachine(t)
	hook := startWebhook(t, func(http.ResponseWriter, *http.Request, envelope) {})
	node := readRecording(t, "c823ed7", 1).unpack(t, "--sns-deny", "127.0.0.0/8", "--sns-deny", "::1/128")[0]
	startAs(t, binary, node)
	b := callersOf(node)[0]
	hook.subscribe(t, b, "hooked", "/hook", fourPhases)
	awaitSaid(t, node, "change_with")
	told := between([]byte(node.Output()), `"change_with":"holdfast `, `"`)
	if said, err := exec.CommandContext(t.Context(), "sh", "-c", `"$0" `+told, binary).CombinedOutput(); err != nil {
		t.Fatalf("%s: %v: %s", told, err, said)
	}
	subscribeURL(t, b, hook.URL+"/denied")
	expectRefusedAddresses(t, 1, "it is in sns-deny", node)
}
