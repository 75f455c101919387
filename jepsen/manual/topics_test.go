package manual_test

import (
	"strings"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
)

func TestTopicsPage(t *testing.T) {
	p := open(t, "topics.md")
	useAWS(t, p)
	serve(p)
	shown := p.Run("topic publish")
	testenv.Contains(t, shown, "news", "goal")
	if strings.Contains(shown, "rain") {
		t.Errorf("the filtered message arrived:\n%s", shown)
	}
	testenv.Contains(t, p.Run("topic match"), "filtered", `no match: the message has "weather"`)

	testenv.Contains(t, p.Run("ReplayPolicy"), "orders.fifo")
	testenv.Contains(t, call(p, "ReceiveMessage&QueueUrl=audit.fifo&WaitTimeSeconds=20"), "first", "Replayed")
}
