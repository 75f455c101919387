package manual_test

import "testing"

func TestFindingsPage(t *testing.T) {
	p := open(t, "findings.md")
	contains(t, p.RunExit("holdfast doctor", 1), "advice: queue 000000000000/fulfil: no-dead-letter-queue", "0 critical, 0 warning, 1 advice")
	contains(t, p.Run("/trouble"), `"subject":{"type":"queue","account":"000000000000","name":"fulfil"}`)
}
