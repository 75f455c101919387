package queuecmd

import (
	"testing"

	"holdfast.internal/internal/testenv"
)

func TestMain(m *testing.M) {
	testenv.ClearEnvironment()
	m.Run()
}
