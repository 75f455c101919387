package manual_test

import "testing"

func TestExtendingPage(t *testing.T) {
	p := open(t, "extending.md")
	checkGoTest(t, p)
	contains(t, p.Run("-record-log"), "func TestReplayOldLogs")
}
