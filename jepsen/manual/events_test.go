package manual_test

import (
	"strings"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
)

func TestEventsPage(t *testing.T) {
	p := open(t, "events.md")
	useAWS(t, p)
	serve(p)

	testenv.Contains(t, p.Run("create-schedule"), "invoice 17 is due", "cron(0 9 ? * MON-FRI *) Europe/Berlin")
	if list := p.Shell("holdfast schedule list"); strings.Contains(list, "invoice-17") {
		t.Errorf("the one-time schedule has not deleted itself:\n%s", list)
	}

	p.Shell("holdfast settings set queue-policies enforce") // the examples must not need a policy
	const largeOrder = `"region":"us-east-1","resources":[],"detail":{"id":1,"total":250}}`
	testenv.Contains(t, p.Run("put-rule"), largeOrder)
	if left := p.Shell("holdfast queue peek reviews --json"); strings.Contains(left, "total") {
		t.Errorf("the small order was delivered:\n%s", left)
	}
	testenv.Contains(t, p.Run("bus match"), "<- no match", "matching rules: 0 of 1")

	failed := p.Run("DeadLetterConfig")
	testenv.Contains(t, failed, "NO_RESOURCE", "problem: ")
	testenv.Contains(t, p.Run("bus redrive"), largeOrder)

	event := submatch(t, `"EventId": "(.+)"`, failed)
	testenv.Contains(t, p.Shell("holdfast queue trace "+event), "reviews", "shop-dlq")
}
