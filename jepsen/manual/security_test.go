package manual_test

import (
	"strings"
	"syscall"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/manual"
)

func TestSecurityPage(t *testing.T) {
	p := open(t, "security.md")
	p.Section(t, "Authentication", testAuthentication)
	p.Section(t, "Encryption at rest", testEncryptionAtRest)
	p.Section(t, "Certificates", testCertificates)
	p.Section(t, "Audit log", testAuditLog)
}

func testAuthentication(t *testing.T, p *manual.Page) {
	listAs := func(key string) string {
		return p.Shell(`curl -sS --aws-sigv4 aws:amz:us-east-1:sqs --user "` + key + `" -d Action=ListQueues http://10.0.0.1:4566/`)
	}
	const root, app = "$root:$(cat root.secret)", "$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY"
	p.Run("--secret-file root.secret")
	// Unlike the test's shell, a reader's shell does not export variables automatically.
	created := p.Shell("umask 022; set +a\n" + p.Take("user add") + "printenv AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY")
	testenv.Contains(t, created, "/000000000000/orders")
	testenv.Contains(t, p.Shell("ls -l app.env"), "-rw-------")
	testenv.Contains(t, listAs(root), "/orders")

	p.Shell("old=" + root)
	p.Server("n1").Stop()
	p.Run("new-root.secret")
	testenv.Contains(t, listAs("$old"), "InvalidClientTokenId")
	testenv.Contains(t, listAs("$root:$(cat new-root.secret)"), "/orders")
	testenv.Contains(t, listAs(app), "/orders")

	p.Shell("holdfast settings set access open")
	testenv.Contains(t, listAs("any:any"), "/orders")
	testenv.Contains(t, p.Run("--dry-run"), "access is enforce")
	testenv.Contains(t, listAs("any:any"), "InvalidClientTokenId")
}

func testEncryptionAtRest(t *testing.T, p *manual.Page) {
	const metrics = "curl -fsS http://127.0.0.1:4567/metrics"
	p.Run("/srv/encrypted")
	p.Server("n1").AwaitReady()
	testenv.Contains(t, p.Shell(metrics), "\nholdfast_encrypted 1")
	p.Server("n1").Stop()

	p.Shell("holdfast serve --data /srv/plain")
	p.Server("n1").AwaitReady()
	p.Shell("curl -fsS http://127.0.0.1:4566 -d Action=CreateQueue -d QueueName=orders")
	p.Run("snapshot save")
	p.Server("n1").Stop()
	p.Run("snapshot restore")
	p.Server("n1").AwaitReady()
	testenv.Contains(t, p.Shell(metrics), "\nholdfast_encrypted 1")
	testenv.Contains(t, p.Shell("holdfast queue list"), "orders")
}

func testAuditLog(t *testing.T, p *manual.Page) {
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
