package cluster

import (
	"os"
	"runtime/debug"
	"testing"
)

func TestMain(m *testing.M) {
	debug.SetGCPercent(400) // with this small heap, the default setting would run the GC constantly
	os.Exit(m.Run())
}
