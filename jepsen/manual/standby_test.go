package manual_test

import (
	"fmt"
	"strings"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/manual"
)

// standbyServe starts a node of the primary site, which contacts the given members first.
func standbyServe(p *manual.Page, i int, data, members string) *manual.Server {
	p.Shell(fmt.Sprintf("holdfast serve --config cluster.yaml --node n%[1]d --data %[2]s --listen 10.0.0.%[1]d:4566 --admin 10.0.0.%[1]d:4567 "+
		"--peer-cert n%[1]d.pem --peer-key n%[1]d-key.pem --cluster %[3]s", i, data, members))
	return p.Server(fmt.Sprint("n", i))
}

func TestStandbyPage(t *testing.T) {
	p := open(t, "standby.md")
	p.Shell("holdfast cert ca; for n in n1 n2 n3; do holdfast cert node $n; done; echo 'peer-ca: ca.pem' > cluster.yaml; export HOLDFAST_ADMIN=10.0.0.1:4567")
	var primary []*manual.Server
	for i := 1; i <= 3; i++ {
		primary = append(primary, standbyServe(p, i, fmt.Sprint("/srv/n", i), "n1=10.0.0.1:4568,n2=10.0.0.2:4568,n3=10.0.0.3:4568"))
	}
	send := func(s *manual.Server, body string) {
		s.AwaitReady()
		recoveryGet(t, s.API+"/000000000000/q?Action=SendMessage&MessageBody="+body)
	}
	primary[0].AwaitReady()
	recoveryGet(t, primary[0].API+"/?Action=CreateQueue&QueueName=q")
	send(primary[0], "replicated")
	p.Await("the state version of standbys", func() bool { // the cluster may have bootstrapped at an older one
		said, _ := p.Try("holdfast member promote s1")
		return !strings.Contains(said, "state version")
	})
	testenv.Contains(t, p.Run("--standby"), "s1 is a standby")

	standby := p.Server("s1")
	standby.Stop()
	send(primary[0], "within-the-lag")
	for _, s := range primary {
		s.Kill()
	}
	testenv.Contains(t, p.Shell("holdfast recover --dry-run /srv/s1"), "Without --supersede")
	p.Shell("cp -a /srv/s1 /srv/forgotten; holdfast recover /srv/forgotten")
	testenv.Contains(t, p.Shell("holdfast recover --supersede /srv/forgotten"), "Recovered", "stop serving only once")
	said := p.Run("--supersede")
	testenv.Contains(t, said, "May be missing: writes that n1, n2, n3 acknowledged", "including --cluster")
	if strings.Contains(said, "removed") || strings.Contains(said, "single node") || strings.Contains(said, "Without --supersede") {
		t.Errorf("got advice that does not apply to a failover:\n%s", said)
	}
	testenv.Contains(t, p.Shell("holdfast recover --supersede /srv/s1"), "already recovered")
	standby.Start()
	send(standby, "after-the-failover")

	for _, s := range primary {
		s.Start()
	}
	for _, s := range primary {
		p.Await("the fence", func() bool { return strings.Contains(recoveryGet(t, s.Admin+"/status"), "holdfast export") })
		if said, _ := p.Try("holdfast doctor --admin " + s.Admin); !strings.Contains(said, "superseded") || strings.Contains(said, "member-down") {
			t.Errorf("want a diagnosis that blames no other node, got:\n%s", said)
		}
		s.Stop()
	}
	testenv.Contains(t, p.Run("export")+p.Shell("cat old.jsonl"), "within-the-lag")
	testenv.Contains(t, p.Shell("holdfast recover --dry-run /srv/n1"), "which has superseded this one", "can be recovered")

	p.Run("snapshot save")
	if said, code := p.Try("holdfast recover --supersede /srv/drill"); code != 1 || !strings.Contains(said, "no old cluster to supersede") {
		t.Errorf("superseding from a restored backup: got exit code %d: %s", code, said)
	}

	// The page's move, in the opposite direction.
	back := standbyServe(p, 1, "/srv/n1-new", "n1=10.0.0.1:4568,s1=10.1.0.1:4568")
	p.Shell("export HOLDFAST_ADMIN=10.1.0.1:4567; holdfast member add n1=10.0.0.1:4568 --standby")
	p.Shell(strings.NewReplacer("s1", "n1", "n1", "s1").Replace(p.Take("member promote")))
	standby.Stop()
	send(back, "after-the-failback")
	received := recoveryGet(t, back.API+"/000000000000/q?Action=ReceiveMessage&MaxNumberOfMessages=10")
	testenv.Contains(t, received, "replicated", "after-the-failover", "after-the-failback")
}
