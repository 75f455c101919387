package manual_test

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
)

func TestDevelopmentPage(t *testing.T) {
	p := open(t, "development.md")
	linkMakefile(t, p)
	help := p.Run("make help")
	page, err := os.ReadFile("../../docs/development.md")
	testenv.Must(t, err)
	targets, _, _ := strings.Cut(string(page), "\n| Violation |")
	for _, row := range regexp.MustCompile("(?m)^\\| `(?:make )?([a-z`, -]+)` \\|").FindAllStringSubmatch(targets, -1) {
		for target := range strings.SplitSeq(row[1], "`, `") {
			testenv.Contains(t, help, "\n"+target+" ")
		}
	}
}

func TestExtendingPage(t *testing.T) {
	p := open(t, "extending.md")
	checkGoTest(t, p)
	testenv.Contains(t, p.Run("-record-log"), "func TestReplayOldLogs")
}
