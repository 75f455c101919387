package manual_test

import (
	"testing"

	"holdfast.internal/internal/testutil/testenv"
)

func TestDevelopmentPage(t *testing.T) {
	p := open(t, "development.md")
	linkMakefile(t, p)
	testenv.Contains(t, p.Run("make help"), "\ntest ", "\ntest-all ", "\ntest-long ", "\npackages ")
	p.Take("make packages") // packaging/test/install runs this block
}

func TestExtendingPage(t *testing.T) {
	p := open(t, "extending.md")
	checkGoTest(t, p)
	testenv.Contains(t, p.Run("-record-log"), "func TestReplayOldLogs")
}
