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
	p.Server("n1").AwaitReady()
	p.Shell("holdfast doctor") // exits with 1 if the example raises any finding, even advice
	testenv.Contains(t, p.Run("holdfast apply"), "dry run: 2 to create", shown[0][1])
	testenv.Contains(t, p.Run("scheduleGroups"), "create rule shop/large-orders", "create schedule default/weekday-report")
	p.Shell("holdfast doctor")
	testenv.Contains(t, p.RunExit("60s", 2), shown[1][1])

	// The YAML blocks are complete files too.
	p.Shell("holdfast settings set lambda ship=http://127.0.0.1:9000/")
	for _, file := range regexp.MustCompile("(?s)```yaml\n(.*?)```").FindAllStringSubmatch(string(page), -1) {
		p.Shell("holdfast apply - <<'YAML'\n" + file[1] + "YAML")
	}
	testenv.Contains(t, p.Shell("holdfast doctor || true"), " 0 advice") // the alarm's topic has no subscriber, which is a warning
}
