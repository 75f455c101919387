package manual_test

import "testing"

func TestAccountsPage(t *testing.T) {
	p := open(t, "accounts.md")
	p.Run("holdfast serve")
	p.Server("n1").AwaitReady()
	p.Run("account set")
	const create = "curl -sS http://127.0.0.1:4566 -d AWSAccessKeyId=111111111111 -d Action=CreateQueue -d QueueName="
	contains(t, p.Shell(create+"a; "+create+"b; "+create+"c"), "/111111111111/b", "OverLimit")
	contains(t, p.Shell("curl -fsS http://127.0.0.1:4567/metrics"), `holdfast_quota_refusals_total{account="111111111111",quota="queues"} 1`)
}
