package manual_test

import (
	"strings"
	"testing"
)

func TestTopicsPage(t *testing.T) {
	p := open(t, "topics.md")
	useAWS(t, p)
	serve(p)
	shown := p.Run("topic publish")
	contains(t, shown, "news", "goal")
	if strings.Contains(shown, "rain") {
		t.Errorf("the filtered message arrived:\n%s", shown)
	}
	contains(t, p.Run("topic match"), "filtered", `no match: the message has "weather"`)

	contains(t, p.Run("ReplayPolicy"), "orders.fifo")
	contains(t, call(p, "ReceiveMessage&QueueUrl=audit.fifo&WaitTimeSeconds=20"), "first", "Replayed")
}
