package queuecmd

import (
	"testing"

	"holdfast.internal/internal/testutil/testenv"
)

func TestMain(m *testing.M) {
	testenv.ClearEnvironment()
	m.Run()
}
