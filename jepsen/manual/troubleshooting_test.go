package manual_test

import (
	"testing"

	"holdfast.internal/internal/testutil/testenv"
)

func TestTroubleshootingPage(t *testing.T) {
	p := open(t, "troubleshooting.md")
	testenv.Contains(t, p.RunExit("holdfast doctor", 1), "advice: queue 000000000000/orders: no-dead-letter-queue", "0 critical, 0 warning, 1 advice")
	call(p, "SendMessage&QueueUrl=orders&MessageBody=hello")
	testenv.Contains(t, p.Run("status"), "leader", "1 visible")
	p.Server("n1").Stop()
	testenv.Contains(t, p.Run("wal verify"), "CreateQueue")
}
