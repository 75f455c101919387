package manual_test

import (
	"strings"
	"syscall"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
)

func TestAuditPage(t *testing.T) {
	p := open(t, "audit.md")
	p.Run("--audit-log")
	node := p.Server("n1")
	node.AwaitReady()
	awaitStatus := func(text string) {
		p.Await(text, func() bool { return strings.Contains(p.Shell("holdfast status"), text) })
	}
	p.Run("curl")
	awaitStatus("1 written, 0 lost")
	testenv.Contains(t, p.Run("grep"), `"queueName":"orders"`)

	p.Shell("mv audit.log old.log; mkdir audit.log")
	testenv.Must(t, syscall.Kill(node.PID(), syscall.SIGHUP))
	p.Shell("curl -fsS http://127.0.0.1:4566 -d Action=DeleteQueue -d QueueUrl=orders")
	awaitStatus("is a directory")
	testenv.Contains(t, p.Shell("curl -fsS http://127.0.0.1:4567/metrics"), "\nholdfast_audit_failing 1", `holdfast_audit_events_total{outcome="written"} 1`)
	p.Shell("rmdir audit.log")
	awaitStatus("2 written, 0 lost")
	testenv.Contains(t, p.Shell("cat audit.log"), "DeleteQueue")

	node.Stop()
	p.Shell("holdfast serve --audit-log -")
	node = p.Server("n1")
	node.AwaitReady()
	p.Shell("curl -fsS http://127.0.0.1:4566 -d Action=CreateQueue -d QueueName=other")
	p.Await("the event on stdout", func() bool { return strings.Contains(node.Output(), `"eventName":"CreateQueue"`) })
}
