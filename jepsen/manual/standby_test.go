package manual_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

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
	time.Sleep(time.Second)                                // recover prints whole seconds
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
	p.Replace("2030-01-31T12:00:00Z", regexp.MustCompile(`acknowledged after (\S+Z)`).FindStringSubmatch(said)[1])
	testenv.Contains(t, p.Shell("holdfast recover --supersede /srv/s1"), "already recovered")
	p.Shell("holdfast serve --node s1 --data /srv/forgotten")
	p.Server("s1").Stop()
	testenv.Contains(t, p.Server("s1").Output(), "cannot fence")
	standby.Start()
	send(standby, "after-the-failover")
	testenv.Contains(t, p.Shell("holdfast status --admin 10.1.0.1:4567"), "supersedes")

	for _, s := range primary {
		s.Start()
	}
	for _, s := range primary {
		standbyExpectFenced(t, p, s)
		s.Stop()
	}
	p.Run("import")
	testenv.Contains(t, p.Shell("holdfast recover --dry-run /srv/n1"), "which has superseded this one", "can be recovered")

	standbyRehearse(t, p)

	// The page's move, in the opposite direction and with one node at each site.
	back := standbyServe(p, 1, "/srv/n1-new", "n1=10.0.0.1:4568,s1=10.1.0.1:4568")
	p.Shell("export HOLDFAST_ADMIN=10.1.0.1:4567; holdfast member add n1=10.0.0.1:4568 --standby")
	reverse := strings.NewReplacer("s1 s2 s3", "n1", "n1 n2 n3", "s1", "10.1.0.1", "10.0.0.1")
	p.Shell(reverse.Replace(p.Take("member promote")))
	p.Shell(reverse.Replace(p.Take("member remove")))
	standby.Stop()
	send(back, "after-the-failback")
	received := recoveryGet(t, back.API+"/000000000000/q?Action=ReceiveMessage&MaxNumberOfMessages=10")
	for _, body := range []string{"replicated", "within-the-lag", "after-the-failover", "after-the-failback"} {
		if strings.Count(received, body) != 1 {
			t.Errorf("want %s once in %s", body, received)
		}
	}
	if said := p.Shell("holdfast recover /srv/s1"); strings.Contains(said, "stop serving") {
		t.Errorf("a plain recovery must not promise the fence of an earlier failover:\n%s", said)
	}
}

// standbyExpectFenced waits until a node is fenced, and checks what it tells operators and clients.
func standbyExpectFenced(t *testing.T, p *manual.Page, s *manual.Server) {
	t.Helper()
	p.Await("the fence", func() bool { return strings.Contains(recoveryGet(t, s.Admin+"/status"), `"role":"superseded"`) })
	for _, command := range []string{"doctor", "status", "member list"} {
		said, _ := p.Try("holdfast " + command + " --admin " + s.Admin)
		if !strings.Contains(said, "superseded") || strings.Contains(said, "down") || strings.Contains(said, "0 visible") {
			t.Errorf("%s: want a diagnosis that suggests no other fault, got:\n%s", command, said)
		}
	}
	said, _ := p.Try("curl -s '" + s.API + "/?Action=CreateQueue&QueueName=late'")
	testenv.Contains(t, said, "superseded")
}

func standbyRehearse(t *testing.T, p *manual.Page) {
	t.Helper()
	p.Run("snapshot save")
	drill := p.Server("n1")
	testenv.Contains(t, recoveryGet(t, drill.API+"/?Action=GetQueueUrl&QueueName=q"), drill.API)
	drill.Stop()
	if said, code := p.Try("holdfast recover --supersede /srv/drill"); code != 1 || !strings.Contains(said, "no old cluster to supersede") {
		t.Errorf("superseding from a restored backup: got exit code %d: %s", code, said)
	}
}
