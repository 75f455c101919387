package manual_test

import (
	"testing"

	"holdfast.internal/internal/testutil/testenv"
)

func TestGuaranteesPage(t *testing.T) {
	p := open(t, "guarantees.md")
	serve(p)
	testenv.Contains(t, p.Run("settings set"), "send-retry-window is 30s")
	checkGoTest(t, p)
	testenv.Contains(t, p.Run("go test"), "func BenchmarkSendRetryCost")
}
