package manual_test

import "testing"

func TestOperationsPage(t *testing.T) {
	p := open(t, "operations.md")
	serve(p, "orders")
	call(p, "SendMessage&QueueUrl=orders&MessageBody=hello")
	contains(t, p.Run("status"), "leader", "1 visible")
	p.Server("n1").Stop()
	contains(t, p.Run("wal verify"), "CreateQueue")
}
