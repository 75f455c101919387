package manual_test

import "testing"

func TestGuaranteesPage(t *testing.T) {
	p := open(t, "guarantees.md")
	serve(p)
	contains(t, p.Run("settings set"), "send-retry-window is 30s")
	checkGoTest(t, p)
	contains(t, p.Run("go test"), "func BenchmarkSendRetryCost")
}
