package console_test

import (
	"context"
	"encoding/json"
	"testing"
	"time"

	"holdfast.internal/cluster"
	"holdfast.internal/httpapi/admin"
	"holdfast.internal/httpapi/console"
	"holdfast.internal/iam"
)

// oneOfThree is a node with the peers n2 and n3. A peer counts as up if reports has an entry for it.
type oneOfThree struct {
	admin.Node
	reports []cluster.Report
}

func withReports(reports ...cluster.Report) option {
	return func(c *admin.Config, _ *console.Config) { c.Node = oneOfThree{c.Node, reports} }
}

func (n oneOfThree) Reports(context.Context) []cluster.Report { return n.reports }

func (n oneOfThree) Ready() (bool, []string) {
	if len(n.reports) == 0 {
		return false, []string{"no leader"}
	}
	return true, nil
}

func (n oneOfThree) CurrentIdentities(ctx context.Context) (*iam.State, error) {
	if len(n.reports) == 0 {
		return nil, cluster.ErrNoLeader
	}
	return n.Node.CurrentIdentities(ctx)
}

func (n oneOfThree) Status() cluster.Status {
	status := n.Node.Status()
	status.Ready, status.Reasons = n.Ready()
	for i, name := range []string{"n2", "n3"} {
		status.Members = append(status.Members, cluster.MemberStatus{
			Name: name, Peer: name + ".example:4568", Console: "[::]:4567", Suffrage: "voter",
			Up: i < len(n.reports), LastContact: time.Duration(i+1) * time.Minute,
		})
	}
	return status
}

func TestMayIRestartOne(t *testing.T) {
	s := newSite(t)
	s.get("/cluster").want(200, "A restart causes downtime", "purge-wait", "holdfast settings set")
	n2 := cluster.Report{Name: "n2", Ready: true} // a report as an older release sends it
	s.serve(s.newPort(withReports(n2, cluster.Report{Name: "n3", Ready: true})))
	s.get("/cluster").want(200, "can be restarted one at a time")
	s.serve(s.newPort(withReports(n2, cluster.Report{Name: "n3"})))
	s.get("/cluster").want(200, "Do not restart any node now", "n3 is not ready")
	s.get("/").want(200, "Problems with 1 node", "not-ready")
	s.serve(s.newPort(withReports(n2)))
	s.get("/cluster").want(200, "Do not restart any node now", "n3 is down")
	s.get("/").want(200, "Problems with 1 node", "member-down", "Restart it with its data", "This node (n1) is ready", "2 / 3").lacks("No quorum")
}

// withStandby is a node whose cluster has a standby that is down.
type withStandby struct{ oneOfThree }

func (n withStandby) Status() cluster.Status {
	status := n.oneOfThree.Status()
	status.Members = append(status.Members, cluster.MemberStatus{Name: "s1", Suffrage: "nonvoter", Standby: true, StandbyLag: 44500 * time.Millisecond})
	return status
}

func TestStandbyShowsItsLagAndBlocksNoRestart(t *testing.T) {
	s := newSite(t)
	voters := withReports(cluster.Report{Name: "n2", Ready: true}, cluster.Report{Name: "n3", Ready: true})
	s.serve(s.newPort(func(c *admin.Config, console *console.Config) {
		voters(c, console)
		c.Node = withStandby{c.Node.(oneOfThree)}
	}))
	s.get("/cluster").want(200, "can be restarted one at a time", "standby-lagging", "45 s").lacks("Do not restart")
}

func TestTroubleOfAnotherMemberShows(t *testing.T) {
	body, _ := json.Marshal(admin.Status{
		Node: "n2", Ready: true, SendsHeld: []string{"disk"}, Backup: &admin.Backup{File: "last", Error: "no space left"},
		Certificates: []admin.Certificate{{Name: "peer", NotAfter: time.Now().Add(250 * time.Hour), State: admin.CertificateExpiring}},
	})
	s := newSite(t, withReports(cluster.Report{Name: "n2", Ready: true, Body: body}, cluster.Report{Name: "n3", Ready: true}))
	s.get("/").want(200, "Problems with 1 node", "sends-held", "holdfast cert renew n2")
	s.get("/cluster").want(200, "backpressure: disk", "10 days left", "no space left")
	s.wantPollToFit("/cluster")
}

func TestWithoutALeader(t *testing.T) {
	s := newSite(t)
	s.queue("orders").send("x")
	s.addReadToken()
	s.signInAs(ownAccount, "*")
	s.serve(s.newPort(asksEverybody, withReports()))
	s.get("/").want(503, "the root key works without a leader", "Sign in with another key")

	const band = `<p id="not-ready"><strong>`
	s.get(s.signInLink()).want(200, band, "not serving requests", "were not checked").lacks("orders")
	s.post("/sign-in", rootForm("")).want(200, band, "Problems with 3 nodes", "orders", "No quorum", `"outage">1 min<`, "Restore 1 of")
	s.get("/cluster").want(200, `href="http://n2.example:4567/console/"`)
	s.poll("/").want(200, `"not_ready":"no leader"`)
}
