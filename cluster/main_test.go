package cluster

import (
	"os"
	"runtime/debug"
	"testing"
)

func TestMain(m *testing.M) {
	debug.SetGCPercent(400) // the heap is small, so the default collects all the time
	os.Exit(m.Run())
}
