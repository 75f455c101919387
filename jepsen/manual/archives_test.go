package manual_test

import "testing"

func TestArchivesPage(t *testing.T) {
	p := open(t, "archives.md")
	useAWS(t, p)
	serve(p, "audit.fifo")
	contains(t, p.Run("ReplayPolicy"), "orders.fifo")
	contains(t, call(p, "ReceiveMessage&QueueUrl=audit.fifo&WaitTimeSeconds=20"), "first", "Replayed")
}
