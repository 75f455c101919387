package manual_test

import (
	"fmt"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/manual"
	"holdfast.internal/packaging/tool"
)

func TestClusterPage(t *testing.T) {
	p := open(t, "cluster.md")
	p.UseAWS(tool.Path(t, "aws"))
	checkOut(t, p)
	runSecureCluster(t, p)

	p.Replace("-base 9100", fmt.Sprint("-base ", freeTrialBase(t)))
	trial := p.Start("make cluster")
	defer trial.Stop()
	awaitOutput(p, "curl -fsS http://127.0.0.1:9000 -d Action=CreateQueue -d QueueName=hello", "/hello")
	awaitOutput(p, "holdfast queue list --admin 127.0.0.1:9010", "hello")
	trial.Stop()

	changeMembership(t, p)
}

func runSecureCluster(t *testing.T, p *manual.Page) {
	p.Run("cert ca")
	p.Run("--config cluster.yaml")
	awaitOutput(p, "holdfast status --admin 127.0.0.1:4567,127.0.0.2:4567,127.0.0.3:4567", "leader")
	testenv.Contains(t, p.Run("create-queue"), "/000000000000/orders")
	testenv.Contains(t, p.Shell("curl -sS -w '%{http_code}' http://127.0.0.3:4566 -d Action=ListQueues"), "</ErrorResponse>", "403")
	p.Server("n3").Kill()
	p.Shell("rm -r n3-data")
	p.Server("n3").Start()
	awaitOutput(p, "holdfast status --admin 127.0.0.1:4567,127.0.0.2:4567", "n3 down")         // n3 may have been the leader
	p.Shell("holdfast member replace n3=127.0.0.3:4568 --admin 127.0.0.3:4567,127.0.0.1:4567") // the CLI skips n3's admin address
	p.Server("n1").Kill()
	awaitOutput(p, "holdfast queue list --admin 127.0.0.3:4567", "orders")
	awaitOutput(p, "holdfast queue list", "orders") // the first address in HOLDFAST_ADMIN is down
	p.Server("n2").Kill()
	p.Server("n3").Kill()

	testenv.Contains(t, p.Run("--listen 10.0.0.1"), p.Address("10.0.0.1:4566"))
	awaitOutput(p, "curl -sS http://10.0.0.1:4567/status", "no cluster yet")
	p.Server("n1").Kill()
	p.Shell("unset AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY; export HOLDFAST_ADMIN=127.0.0.1:4567")
}
