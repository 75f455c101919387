package manual_test

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
)

func TestCloudWatchPage(t *testing.T) {
	p := open(t, "cloudwatch.md")
	useAWS(t, p)
	p.Shell("holdfast serve --test-mode --test-minute 1s")
	p.Server("n1").AwaitReady()

	var states, reasons sync.Map // the last state of each alarm by name, and the set of reasons seen
	webhook := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		var envelope struct{ SubscribeURL, Message string }
		var page struct{ AlarmName, OldStateValue, NewStateValue, NewStateReason string }
		json.NewDecoder(r.Body).Decode(&envelope)
		if envelope.SubscribeURL != "" {
			if response, err := http.Get(envelope.SubscribeURL); err == nil {
				response.Body.Close()
			}
		} else if json.Unmarshal([]byte(envelope.Message), &page) == nil {
			if page.OldStateValue != "INSUFFICIENT_DATA" || page.NewStateValue != "OK" { // the initial OK may arrive after a later state
				states.Store(page.AlarmName, page.NewStateValue)
			}
			reasons.Store(page.NewStateReason, true)
		}
	}))
	defer webhook.Close()
	p.Replace("http://127.0.0.1:8080", webhook.URL)
	awaitWarningPage := func(want string) {
		p.Await("a page with "+want, func() bool { got, _ := states.Load("warning-findings"); return got == want })
	}

	testenv.Contains(t, p.Run("holdfast apply"), "create alarm warning-findings")
	awaitOutput(p, "curl -sS http://127.0.0.1:4567/topics/000000000000/pager", `"confirmed":1`)
	testenv.Contains(t, p.Shell("holdfast apply paging.yaml"), "6 unchanged")
	p.Shell("holdfast doctor") // exits with 1 if the example raises any finding, even advice
	p.Run("set-alarm-state")
	p.Await("the test page", func() bool { _, ok := reasons.Load("Test page"); return ok })

	// Create a poison message in a queue that did not exist when the alarms were created.
	p.Shell("holdfast queue create jobs; holdfast queue send jobs j-1; for _ in 1 2 3; do holdfast queue receive jobs --visibility-timeout 0; done")
	awaitWarningPage("ALARM")
	call(p, "PurgeQueue&QueueUrl=jobs")
	awaitWarningPage("OK")

	testenv.Contains(t, p.Run("list-metrics"), "NumberOfMessagesPublished")
}
