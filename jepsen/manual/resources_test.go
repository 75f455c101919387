package manual_test

import (
	"os"
	"regexp"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
)

func TestResourcesPage(t *testing.T) {
	p := open(t, "resources.md")
	page, err := os.ReadFile("../../docs/resources.md")
	testenv.Must(t, err)
	shown := regexp.MustCompile("(?s)```text\n(.*?)\n```").FindAllStringSubmatch(string(page), -1)

	p.Run("serve --resources")
	testenv.Contains(t, p.Run("holdfast apply"), "dry run: 2 to create", shown[0][1])
	testenv.Contains(t, p.Run("scheduleGroups"), "create rule shop/large-orders", "create schedule default/weekday-report")
	testenv.Contains(t, p.RunExit("60s", 2), shown[1][1])
}
