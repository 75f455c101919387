package manual_test

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/manual"
)

// testCertificates runs under load: it renews all certificates, lets the leader's expire, restarts every node, and
// changes the key and the CA. No send may fail, and every node must have every message.
func testCertificates(t *testing.T, p *manual.Page) {
	c := &certifiedCluster{t: t, page: p, nodes: []string{"n1", "n2", "n3"}}
	c.start()

	c.underLoad(c.nodes, func() {
		before := c.status("n1").Certificates[0].NotAfter
		p.Run("cert renew $node")
		for _, node := range c.nodes {
			c.awaitLog(node, "peer certificates reloaded")
			if got := c.status(node).Certificates[0].NotAfter; got.Before(before.AddDate(0, 11, 0)) {
				t.Errorf("%s: got the end %v, want a year after %v", node, got, before)
			}
		}
		p.Shell("holdfast cert renew ca --valid-for 1s; cp ca.pem /etc/holdfast")
		c.awaitLog("n1", `(holdfast cert renew)","certificate":"peer-ca"`)
		testenv.Contains(t, p.Shell("holdfast cert renew n1"), "the CA expires at")
		p.Run("cert renew ca")
	})

	var leader string
	p.Await("a leader", func() bool { leader = c.status("n1").Leader; return leader != "" })
	c.underLoad(c.nodes, func() {
		p.Shell("node=" + leader + "; holdfast cert renew $node --valid-for 2s; cp $node.pem /etc/holdfast")
		c.awaitLog(leader, `"level":"ERROR","msg":"certificate has expired: renew it before the grace period ends (holdfast cert renew)","certificate":"peer"`)
	})
	testenv.Contains(t, p.RunExit("holdfast status", 1), "the peer certificate of "+leader+" expired at", "holdfast cert renew "+leader)
	for _, node := range append(c.others(leader), leader) {
		c.restart(node)
	}
	p.Shell("holdfast cert renew $node; cp $node.pem /etc/holdfast")
	p.Await("a good status", func() bool {
		_, code := p.Try("holdfast status --admin " + p.Server(leader).Admin)
		return code == 0
	})

	p.Shell("cp n2-key.pem /etc/holdfast/n1-key.pem") // the key no longer matches the certificate
	c.awaitLog("n1", "private key does not match")
	c.restart("n2")
	c.underLoad(c.nodes, func() {
		p.Run("--ca-dir")
		p.Run("cert ca --dir next")
		p.Run("cert node $node --dir next")
		p.Run("cp next/ca.pem")
	})
	c.restart("n3")
}

// certifiedCluster is the page's three-node TLS cluster, with one queue.
type certifiedCluster struct {
	t     *testing.T
	page  *manual.Page
	nodes []string
	sent  atomic.Int64
}

func (c *certifiedCluster) start() {
	c.page.Shell("HOLDFAST_REQUEST_TIMEOUT=1m")
	c.page.Run("cert ca")
	c.page.Run("serve")
	for i := 2; i <= 3; i++ {
		c.page.Shell(fmt.Sprintf(`holdfast serve --node n%[1]d --data n%[1]d --listen 10.0.0.%[1]d:4566 --admin 10.0.0.%[1]d:4567 \
			--cluster n1=10.0.0.1:4568,n2=10.0.0.2:4568,n3=10.0.0.3:4568 \
			--peer-ca /etc/holdfast/ca.pem --peer-cert /etc/holdfast/n%[1]d.pem --peer-key /etc/holdfast/n%[1]d-key.pem`, i))
	}
	for _, node := range c.nodes {
		c.page.Server(node).AwaitReady()
	}
	_, err := c.get(c.page.Server("n1").API + "/?Action=CreateQueue&QueueName=load")
	testenv.Must(c.t, err)
}

func (c *certifiedCluster) others(node string) []string {
	return slices.DeleteFunc(slices.Clone(c.nodes), func(n string) bool { return n == node })
}

// restart restarts a node under load, and waits until all are connected and have caught up.
func (c *certifiedCluster) restart(node string) {
	c.underLoad(c.others(node), func() {
		server := c.page.Server(node)
		server.Stop()
		server.Start()
		server.AwaitReady()
	})
	for _, n := range c.nodes {
		c.page.Await(n+" to catch up after the restart of "+node, func() bool {
			s := c.status(n)
			return s.Totals.Visible == c.sent.Load() && !slices.Contains(s.Members, struct{ Up bool }{false})
		})
	}
}

// underLoad sends messages through the nodes, without retries, while do runs.
func (c *certifiedCluster) underLoad(nodes []string, do func()) {
	var senders sync.WaitGroup
	defer senders.Wait()
	ctx, stop := context.WithCancel(c.t.Context())
	defer stop()
	for _, node := range nodes {
		url := c.page.Server(node).API + "/000000000000/load?Action=SendMessage&MessageBody=m"
		senders.Go(func() {
			for pace := time.Tick(10 * time.Millisecond); ctx.Err() == nil; <-pace {
				if _, err := c.get(url); err != nil {
					c.t.Errorf("send through %s: %v", node, err)
					return
				}
				c.sent.Add(1)
			}
		})
	}
	do()
}

func (c *certifiedCluster) awaitLog(node, text string) {
	c.t.Helper()
	c.page.Await(text+" from "+node, func() bool { return strings.Contains(c.page.Server(node).Output(), text) })
}

type certifiedStatus struct {
	Leader       string
	Members      []struct{ Up bool }
	Totals       struct{ Visible int64 }
	Certificates []struct {
		NotAfter time.Time `json:"not_after"`
	}
}

func (c *certifiedCluster) status(node string) (s certifiedStatus) {
	body, err := c.get(c.page.Server(node).Admin + "/status")
	testenv.Must(c.t, err)
	testenv.Must(c.t, json.Unmarshal(body, &s))
	return s
}

// get uses a new connection each time, because net/http silently retries failures on a reused connection.
func (*certifiedCluster) get(url string) ([]byte, error) {
	client := http.Client{Transport: &http.Transport{DisableKeepAlives: true}, Timeout: 2 * time.Minute}
	response, err := client.Get(url)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("%s: %s", response.Status, body)
	}
	return body, err
}
