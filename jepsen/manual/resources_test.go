package manual_test

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

func TestResourcesPage(t *testing.T) {
	p := open(t, "resources.md")
	page, err := os.ReadFile("../../docs/resources.md")
	must(t, err)
	shown := regexp.MustCompile("(?s)```text\n(.*?)\n```").FindAllStringSubmatch(string(page), -1)

	p.Run("serve --resources")
	contains(t, p.Run("holdfast apply"), "dry run: 2 to create", shown[0][1])
	contains(t, p.Run("scheduleGroups"), "create rule shop/large-orders", "create schedule default/weekday-report")
	contains(t, p.RunExit("60s", 2), shown[1][1])
	contains(t, p.Run("_localstack"), strings.Split(shown[2][1], "\n")...)
}
