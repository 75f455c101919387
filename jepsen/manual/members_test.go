package manual_test

import (
	"os"
	"strings"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/manual"
)

// changeMembership runs the membership sections of cluster.md.
func changeMembership(t *testing.T, p *manual.Page) {
	expectRefusal := func(command, reason string) {
		t.Helper()
		if said, code := p.Try(command); code != 1 || !strings.Contains(said, reason) {
			t.Fatalf("%s: got exit code %d, want a refusal with %q:\n%s", command, code, reason, said)
		}
	}
	p.Run("--data /srv/n1")
	p.Server("n1").AwaitReady()
	p.Shell("holdfast settings set inflight-limit 777")
	expectRefusal("holdfast member add n2=127.0.0.2:4568", "--cluster")

	p.Server("n1").Stop()
	p.Run("--config cluster.yaml")
	testenv.Contains(t, p.Run("member add"), "n1/", "n2/", "n3/")

	n3 := p.Server("n3")
	n3.Kill()
	testenv.Must(t, os.RemoveAll(p.Path("/srv/n3")))
	n3.Start()
	p.Await("the advice of the empty node", func() bool {
		return strings.Contains(n3.Output(), "holdfast member replace n3="+p.Address("127.0.0.3:4568"))
	})
	p.Await("a member that is down", func() bool { return strings.Contains(p.Shell("holdfast member list"), "down: ") })
	expectRefusal("holdfast member remove n2", "n3")
	p.Run("member replace")
	n3.AwaitReady()
	testenv.Contains(t, p.Shell("holdfast settings get inflight-limit --stale --admin 127.0.0.3:4567"), "777")

	p.Run("member move")
	p.Server("n2").AwaitReady()
	testenv.Contains(t, p.Shell("holdfast member list --admin 127.0.0.9:4567"), p.Address("127.0.0.9:4568"))

	p.Run("member remove")
	p.Server("n1").Stop()
	p.Run("holdfast serve")
	p.Server("n1").AwaitReady()
	testenv.Contains(t, p.Shell("holdfast settings get inflight-limit"), "777")
}
