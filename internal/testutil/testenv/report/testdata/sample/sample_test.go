package sample

import (
	"os"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
)

func TestPass(t *testing.T) {}

func TestSized(t *testing.T) {
	t.Run("rounds", func(t *testing.T) { testenv.Size(t, 1, 2, 3) })
}

func TestSameSize(t *testing.T) { testenv.Size(t, 1, 1, 3) }

func TestSlow(t *testing.T) {
	t.Log("not the reason")
	testenv.RequireAll(t)
}

func TestLong(t *testing.T) { testenv.RequireLong(t) }

func TestPrivileged(t *testing.T) {
	testenv.RequireAll(t)
	t.Skip("needs root")
}

func TestFail(t *testing.T) { t.Fail() }

func TestExit(t *testing.T) { os.Exit(3) }
